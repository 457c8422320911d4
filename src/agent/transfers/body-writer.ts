/** Writes a body only as fast as its client reads. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { inTurn } from './in-turn.ts';
import { SMALL_BYTES } from './memory-budget.ts';

export type Piece = string | Uint8Array | Chunks;

/** A large piece that several clients can share. */
export interface Chunks {
  /** The memory that it keeps alive. */
  readonly length: number;
  readonly chunks: Iterable<string | Uint8Array>;
}

/**
 * Returns the next piece of a body, a promise to wait for, or undefined at its end. It's no
 * generator, because a suspended one keeps its last values alive, and those can be large.
 */
export type TakePiece = () => Piece | Promise<unknown> | undefined;

/** Slices show the budget whether a client makes progress, and let other requests in between. */
export class BodyWriter {
  readonly #response: ServerResponse;
  readonly #take: TakePiece;
  #rest: Iterator<string | Uint8Array, undefined> | undefined;
  #isBusy = false;

  constructor(response: ServerResponse, take: TakePiece) {
    this.#response = response;
    this.#take = take;
  }

  async run(): Promise<void> {
    const response = this.#response;
    try {
      while (!response.writableEnded && !response.destroyed) {
        await (this.#isBusy ? inTurn(() => this.#step()) : this.#step());
        // A broken connection ends the loop.
        if (response.writableNeedDrain) await once(response, 'drain').catch(() => {});
      }
    } catch (error) {
      response.destroy();
      throw error;
    }
  }

  /** Joins short texts, because each write costs more than its bytes. */
  #step(): Promise<unknown> | void {
    const response = this.#response;
    const slice = this.#rest?.next().value;
    if (slice !== undefined) return void response.write(slice);
    let [text, piece] = ['', this.#take()];
    for (; typeof piece === 'string' && piece.length <= SMALL_BYTES; piece = this.#take()) {
      text += piece;
      if (text.length >= SMALL_BYTES) break;
    }
    const isFull = text.length >= SMALL_BYTES;
    if (text !== '') response.write(text);
    [this.#rest, this.#isBusy] = [undefined, !(piece instanceof Promise)];
    if (piece instanceof Promise) return piece;
    if (piece === undefined) response.end();
    else if (!isFull)
      this.#rest = (isChunks(piece) ? piece : chunksOf(piece)).chunks[Symbol.iterator]();
  }
}

export function chunksOf(text: string | Uint8Array): Chunks {
  const bytes = typeof text === 'string' ? Buffer.from(text) : text;
  const chunks = Array.from({ length: Math.ceil(bytes.length / SLICE_BYTES) }, (_, i) =>
    bytes.subarray(i * SLICE_BYTES, (i + 1) * SLICE_BYTES),
  );
  return { length: bytes.length, chunks };
}

export function isChunks(piece: Piece): piece is Chunks {
  return typeof piece === 'object' && 'chunks' in piece;
}

const SLICE_BYTES = 64 * 1024;
