/**
 * Large values, split into chunks and identified by a hash.
 *
 * The hash is over the length and the list of chunk hashes: a hash tree with two levels (Merkle
 * 1987), as in BitTorrent v2. So each chunk can be checked when it arrives, and a node can serve
 * the chunks that it already has. The list takes 32 bytes for each chunk and is fetched first,
 * except for a value with only one chunk.
 */
import { parseWord } from '../../../core/bytes/node-id.ts';
import type { Content, ContentReference, Crypto, Reader, Writer } from '../../../core/index.ts';

export type { Content, ContentReference };

/** A chunk and its header fit into one stream message of 64 kB. */
export const CHUNK_BYTES = 60_000;

export const HASH_BYTES = 32;

/** 112.5 MB: the list of chunk hashes must fit into one message, too. */
export const CONTENT_BYTES_MAX = Math.floor(CHUNK_BYTES / HASH_BYTES) * CHUNK_BYTES;

export function chunkCount(length: number): number {
  return Math.ceil(length / CHUNK_BYTES);
}

/** Bytes of one chunk; `length` is that of the value. */
export function chunkLength(length: number, index: number): number {
  return Math.min(CHUNK_BYTES, length - index * CHUNK_BYTES);
}

/**
 * Splits a value into chunks. The bytes are not copied, so they must not change.
 *
 * @param trusted its reference, if that is known. Then the value is not hashed.
 */
export function contentOf(bytes: Uint8Array, crypto: Crypto, trusted?: ContentReference): Content {
  return new SplitValue(bytes, crypto, trusted);
}

class SplitValue implements Content {
  readonly reference: ContentReference;
  readonly chunks: readonly Uint8Array[];
  readonly #crypto: Crypto;
  #list: Uint8Array | undefined;

  constructor(bytes: Uint8Array, crypto: Crypto, trusted: ContentReference | undefined) {
    const { length } = bytes;
    this.#crypto = crypto;
    this.chunks = chunkCount(length) === 1 ? [bytes] : chunksOf(bytes);
    this.reference = trusted ?? { length, hash: contentHash(length, this.list, crypto) };
  }

  /** The hash of a single chunk is not kept, because members seldom ask for it. */
  get list(): Uint8Array {
    const { chunks } = this;
    if (chunks.length === 1) return this.#crypto.sha256(chunks[0]!);
    if (this.#list !== undefined) return this.#list;
    const list = new Uint8Array(chunks.length * HASH_BYTES);
    for (const [i, chunk] of chunks.entries()) list.set(this.#crypto.sha256(chunk), i * HASH_BYTES);
    return (this.#list = list);
  }
}

function chunksOf(bytes: Uint8Array): Uint8Array[] {
  return Array.from({ length: chunkCount(bytes.length) }, (_, i) =>
    bytes.subarray(i * CHUNK_BYTES, (i + 1) * CHUNK_BYTES),
  );
}

/** Hash of a value: SHA-256 over its length, in 6 bytes, and its list of chunk hashes. */
export function contentHash(length: number, list: Uint8Array, crypto: Crypto): string {
  const input =
    list.length === HASH_BYTES ? shortInput : new Uint8Array(LENGTH_BYTES + list.length);
  let left = length;
  for (let i = LENGTH_BYTES - 1; i >= 0; i--) {
    input[i] = left % 256;
    left = Math.floor(left / 256);
  }
  input.set(list, LENGTH_BYTES);
  return crypto.sha256(input).toHex();
}

/** True if the chunk has the hash at this index of the list. */
export function matchesHashList(
  chunk: Uint8Array,
  list: Uint8Array,
  index: number,
  crypto: Crypto,
): boolean {
  const hash = crypto.sha256(chunk);
  return hash.every((byte, i) => byte === list[index * HASH_BYTES + i]);
}

/** Map key for a reference. */
export function contentKey({ hash, length }: ContentReference): string {
  if (hash !== last.hash || length !== last.length)
    last = { hash, length, key: `${hash} ${length}` };
  return last.key;
}

/** One write looks its value up many times, and a `Map` must hash each new string. */
let last = { hash: '', length: -1, key: '' };

/** Returns the whole value, which must not be changed. */
export function wholeOf(content: Content): Uint8Array {
  return content.chunks.length === 1 ? content.chunks[0]! : joinChunks(content);
}

/** Returns a copy of the whole value. */
export function joinChunks({ reference, chunks }: Content): Uint8Array {
  const bytes = new Uint8Array(reference.length);
  for (const [i, chunk] of chunks.entries()) bytes.set(chunk, i * CHUNK_BYTES);
  return bytes;
}

const LENGTH_BYTES = 6;
/** Reused, because V8 moves a small array out of its heap before native code can read it. */
const shortInput = new Uint8Array(LENGTH_BYTES + HASH_BYTES);

/** SHA-256 hashes: 32 bytes on the wire, 64 hexadecimal digits in memory. */
export function writeHash(hash: string, to: Writer): void {
  for (let i = 0; i < 64; i += 8) to.u32(parseWord(hash, i));
}

export function readHash(from: Reader): string {
  return from.bytes(HASH_BYTES).toHex();
}
