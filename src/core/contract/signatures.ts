/** Ed25519, or a stand-in of the same sizes in simulations. Signatures are deterministic. */
export interface SignatureScheme {
  publicKeyOf(privateKey: Uint8Array): Uint8Array;
  sign(data: Uint8Array, privateKey: Uint8Array): Uint8Array;
  /** Never throws. */
  verify(data: Uint8Array, signature: Uint8Array, publicKey: Uint8Array): boolean;
}

/** Signature of data that other members pass on, with the encoded certificate of its author. */
export interface Proof {
  readonly certificate: Uint8Array;
  readonly signature: Uint8Array;
}

/** Size of a public and of a private key. */
export const SIGNING_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/** Maximum size on the wire: with 2 bytes that give the length of the certificate. */
export function proofBytes(proof: Proof | undefined): number {
  return proof === undefined ? 0 : 2 + proof.certificate.length + SIGNATURE_BYTES;
}
