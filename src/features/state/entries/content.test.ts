import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pureCrypto } from '../../../sim/sha256.ts';
import {
  CHUNK_BYTES,
  chunkCount,
  chunkLength,
  contentOf,
  contentHash,
  HASH_BYTES,
  matchesHashList,
  joinChunks,
  contentKey,
} from './content.ts';

const bytesOf = (length: number): Uint8Array =>
  new Uint8Array(length).map((_, i) => (i * 31 + (i >> 8)) & 0xff);

test('splits and joins values of any length', () => {
  for (const length of [1, 513, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 150_000]) {
    const bytes = bytesOf(length);
    const content = contentOf(bytes, pureCrypto);
    expect(content.reference.length).toBe(length);
    expect(content.chunks).toHaveLength(chunkCount(length));
    expect(content.list).toHaveLength(chunkCount(length) * HASH_BYTES);
    for (const [i, chunk] of content.chunks.entries()) {
      expect(chunk).toHaveLength(chunkLength(length, i));
      expect(matchesHashList(chunk, content.list, i, pureCrypto)).toBe(true);
    }
    expect(joinChunks(content).every((byte, i) => byte === bytes[i])).toBe(true);
    expect(joinChunks(content)).toHaveLength(length);
  }
});

test('the hash is SHA-256 over length and list', () => {
  // SHA-256 over six bytes of length and the SHA-256 hash of 'abc'.
  expect(contentOf(Uint8Array.of(97, 98, 99), pureCrypto).reference.hash).toBe(
    'e2857567a9cab7a589830c3dca35ac3371b242fc64ce321b0886d8c4267e33b8',
  );
});

test('another byte or another length gives another hash', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.nat(), (bytes, at) => {
      const { list, reference } = contentOf(bytes, pureCrypto);
      const other = Uint8Array.from(bytes);
      other[at % other.length]! ^= 1;
      expect(contentOf(other, pureCrypto).reference.hash).not.toBe(reference.hash);
      expect(contentHash(bytes.length + 1, list, pureCrypto)).not.toBe(reference.hash);
      expect(matchesHashList(other, list, 0, pureCrypto)).toBe(false);
    }),
    { numRuns: 50 },
  );
  const reference = { length: 1, hash: 'a' };
  expect(contentKey(reference)).not.toBe(contentKey({ ...reference, length: 2 }));
});
