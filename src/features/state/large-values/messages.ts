import type { ContentReference } from '../../../core/index.ts';

/** Messages that transfer large values in chunks. */
export type ChunkMessage = ChunkRequest | Chunk | ChunkUnavailable;

/**
 * Requests chunks of a value, and lists the chunks that the sender has. Chunks of an earlier
 * request that are no longer listed have arrived. By packet; answered by `chunk`s or by `lack`.
 */
export interface ChunkRequest {
  readonly type: 'want';
  readonly of: ContentReference;
  /** Bitmap of the sender's chunks, as in `ChunkSet`. */
  readonly have: Uint8Array;
  /** At most {@link REQUESTED_CHUNKS_MAX}. `LIST` requests the list of chunk hashes. */
  readonly indices: readonly number[];
}

/** One chunk, or the list of chunk hashes. By stream, on the bulk lane. */
export interface Chunk {
  readonly type: 'chunk';
  readonly of: ContentReference;
  readonly index: number;
  readonly have: Uint8Array;
  readonly bytes: Uint8Array;
}

/** The sender has only these chunks, or is too busy to send any. By packet. */
export interface ChunkUnavailable {
  readonly type: 'lack';
  readonly of: ContentReference;
  readonly have: Uint8Array;
  readonly isBusy: boolean;
}

/** Four times the number that this version requests at once. */
export const REQUESTED_CHUNKS_MAX = 16;
