/** Ed25519, or a stand-in of the same sizes in simulations. Signatures are deterministic. */
export interface SignatureScheme {
  publicKeyOf(privateKey: Uint8Array): Uint8Array;
  sign(data: Uint8Array, privateKey: Uint8Array): Uint8Array;
  /** Never throws. */
  verify(data: Uint8Array, signature: Uint8Array, publicKey: Uint8Array): boolean;
}

/** Signature on data that other members forward, with the author's encoded certificate. */
export interface Proof {
  readonly certificate: Uint8Array;
  readonly signature: Uint8Array;
}

/** Size of a public or private key. */
export const SIGNING_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/** Maximum size on the wire, including the certificate's 2-byte length prefix. */
export function proofBytes(proof: Proof | undefined): number {
  return proof === undefined ? 0 : 2 + proof.certificate.length + SIGNATURE_BYTES;
}
