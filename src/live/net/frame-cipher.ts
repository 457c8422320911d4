import { createCipheriv, createDecipheriv } from 'node:crypto';
import type { CipherGCM, DecipherGCM, KeyObject } from 'node:crypto';
import { TAG_BYTES, type UnsealFrame } from '../../core/index.ts';

const CIPHER = 'aes-256-gcm';
const CIPHER_OPTIONS = { authTagLength: TAG_BYTES };
const NONCE_BYTES = 12;
/** Ciphers made at once. Each takes about 1 kB. */
const STOCK_MAX = 16;
/** Most connections carry fewer frames, and need no stock. */
const FRAMES_PER_SPARE = 32;

/** AES-256-GCM for both directions of a connection. The number of a frame is its nonce. */
export class FrameCipher {
  readonly #ciphers: PerFrame<CipherGCM>;
  readonly #deciphers: PerFrame<DecipherGCM>;

  constructor(keyOut: KeyObject, keyIn: KeyObject) {
    this.#ciphers = new PerFrame((iv) => createCipheriv(CIPHER, keyOut, iv, CIPHER_OPTIONS));
    this.#deciphers = new PerFrame((iv) => createDecipheriv(CIPHER, keyIn, iv, CIPHER_OPTIONS));
  }

  /** Sets up the next frame of each direction, which takes longer than encrypting a small one. */
  prepare(): void {
    this.#ciphers.prepare();
    this.#deciphers.prepare();
  }

  /** Returns the head, the encrypted body, and the tag that covers both. */
  seal(head: Uint8Array, body: Uint8Array): readonly Uint8Array[] {
    const cipher = this.#ciphers.take();
    cipher.setAAD(head);
    const sealed = cipher.update(body);
    cipher.final(); // Always empty in GCM.
    return [head, sealed, cipher.getAuthTag()];
  }

  readonly unseal: UnsealFrame = (head, sealed) => {
    const decipher = this.#deciphers.take();
    decipher.setAAD(head);
    const end = sealed.length - TAG_BYTES;
    decipher.setAuthTag(sealed.subarray(end));
    const body = decipher.update(sealed.subarray(0, end));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    return body;
  };
}

/** Creates exactly one object for each nonce, in order. */
class PerFrame<T> {
  readonly #create: (nonce: Uint8Array) => T;
  #count = 0;
  readonly #stock: T[] = [];

  constructor(create: (nonce: Uint8Array) => T) {
    this.#create = create;
  }

  /** Creates several on a busy connection, because the first one pays for cold caches. */
  prepare(): void {
    if (this.#stock.length > 0) return;
    const size = Math.min(1 + Math.floor(this.#count / FRAMES_PER_SPARE), STOCK_MAX);
    while (this.#stock.length < size) this.#stock.push(this.#create(nonceOf(this.#count++)));
  }

  take(): T {
    this.prepare();
    return this.#stock.shift()!;
  }
}

/** Off the heap from the start, because native code would move a small array there each time. */
const frameNonce = Buffer.from(new ArrayBuffer(NONCE_BYTES));

/** Returns the number of a frame as a nonce, valid until the next call. */
function nonceOf(count: number): Uint8Array {
  frameNonce.writeUIntBE(count, NONCE_BYTES - 6, 6);
  return frameNonce;
}
