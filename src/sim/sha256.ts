import { sha256 } from '@noble/hashes/sha2.js';
import type { Crypto } from '../core/index.ts';

/** Hashes for simulations. They are synchronous, and the same in Node.js and in browsers. */
export const pureCrypto: Crypto = { sha256 };
