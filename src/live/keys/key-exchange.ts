import { createCipheriv, createDecipheriv, createECDH, createSecretKey } from 'node:crypto';
import { deriveBytes, SECRET_BYTES } from '../net/secret.ts';

/**
 * Hides a new key from readers of the traffic that have the old key: ephemeral ECDH on P-256, HKDF
 * and AES key wrap (RFC 3394). All texts are base64. Methods throw for invalid input.
 */
export class KeyExchange {
  readonly #ecdh = createECDH('prime256v1');
  readonly publicKey = this.#ecdh.generateKeys('base64', 'compressed');

  wrap(secret: string, receiver: string): string {
    const cipher = createCipheriv(CIPHER, this.#sharedKey(receiver), WRAP_IV);
    return Buffer.concat([cipher.update(secret, 'base64'), cipher.final()]).toString('base64');
  }

  unwrap(wrapped: string, sender: string): string {
    const cipher = createDecipheriv(CIPHER, this.#sharedKey(sender), WRAP_IV);
    return Buffer.concat([cipher.update(wrapped, 'base64'), cipher.final()]).toString('base64');
  }

  #sharedKey(other: string): Uint8Array {
    const shared = createSecretKey(this.#ecdh.computeSecret(other, 'base64'));
    return new Uint8Array(deriveBytes(shared, new Uint8Array(), 'rotation', SECRET_BYTES));
  }
}

const CIPHER = 'id-aes256-wrap';
/** Initial value of the standard. */
const WRAP_IV = Buffer.alloc(8, 0xa6);
