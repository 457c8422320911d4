import { createPrivateKey, createPublicKey, sign, verify, type KeyObject } from 'node:crypto';
import { SIGNING_KEY_BYTES, type SignatureScheme } from '../../core/index.ts';

/** Ed25519 (RFC 8032) with 32-byte keys. Don't modify a key's bytes after using it. */
export const ed25519: SignatureScheme = {
  publicKeyOf: (privateKey) => {
    const der = createPublicKey(privateKeyObject(privateKey)).export({
      format: 'der',
      type: 'spki',
    });
    return new Uint8Array(der.subarray(-SIGNING_KEY_BYTES));
  },
  sign: (data, privateKey) => new Uint8Array(sign(null, data, privateKeyObject(privateKey))),
  verify: (data, signature, publicKey) => {
    try {
      return verify(null, data, publicKeyObject(publicKey), signature);
    } catch {
      return false;
    }
  },
};

/** Importing a key takes longer than a signature. */
const privateKeys = new WeakMap<Uint8Array, KeyObject>();
const publicKeys = new WeakMap<Uint8Array, KeyObject>();

/** Start of a private key in PKCS #8 (RFC 8410). */
const PKCS8_HEAD = Buffer.from('302e020100300506032b657004220420', 'hex');

function privateKeyObject(bytes: Uint8Array): KeyObject {
  if (!privateKeys.has(bytes)) {
    const key = Buffer.concat([PKCS8_HEAD, bytes]);
    privateKeys.set(bytes, createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
  }
  return privateKeys.get(bytes)!;
}

function publicKeyObject(bytes: Uint8Array): KeyObject {
  if (!publicKeys.has(bytes)) {
    const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(bytes).toString('base64url') };
    publicKeys.set(bytes, createPublicKey({ key, format: 'jwk' }));
  }
  return publicKeys.get(bytes)!;
}
