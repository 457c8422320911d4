/** Identities for simulations. They protect nothing: these signatures need no secret. */
import {
  equalBytes,
  hashText,
  mix32,
  SIGNATURE_BYTES,
  SIGNING_KEY_BYTES,
  type SignatureScheme,
} from '../../core/index.ts';
import type { Identity } from './trust.ts';
import { FULL_ROLE, issueCertificate, NO_EXPIRY_MS, type Grant } from './certificate.ts';

/** A fast checksum of key and data, with the sizes of Ed25519. */
export const simulatedScheme: SignatureScheme = {
  publicKeyOf: (privateKey) => privateKey,
  sign: checksumOf,
  verify: (data, signature, publicKey) => equalBytes(signature, checksumOf(data, publicKey)),
};

/** Returns an identity certified by the simulated authority. Default: all rights. */
export function simulatedIdentity(
  name: string,
  grant: Partial<Grant> = {},
  scheme = simulatedScheme,
): Identity {
  const privateKey = bytesFrom(hashText(name), SIGNING_KEY_BYTES);
  const publicKey = scheme.publicKeyOf(privateKey);
  const defaults = { name, publicKey, role: FULL_ROLE, notBeforeMs: 0, notAfterMs: NO_EXPIRY_MS };
  const authorityKey = bytesFrom(0, SIGNING_KEY_BYTES);
  return {
    scheme,
    privateKey,
    certificate: issueCertificate({ ...defaults, ...grant }, authorityKey, scheme),
    trust: { authorities: [{ publicKey: scheme.publicKeyOf(authorityKey) }] },
  };
}

function checksumOf(data: Uint8Array, key: Uint8Array): Uint8Array {
  let hash = 1;
  for (const part of [key, data]) {
    for (let i = 0; i < part.length; i++) hash = Math.imul(hash ^ part[i]!, 0x01000193);
  }
  return bytesFrom(hash, SIGNATURE_BYTES);
}

function bytesFrom(seed: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = mix32(seed + i);
  return bytes;
}
