/** Cuts the bytes of a message that exceeds a batch into parts, and joins them again. */
import { coverageMark } from '../../core/index.ts';
import type { ChannelPart } from './messages.ts';

export function* partsOf(body: Uint8Array): Generator<ChannelPart> {
  const { length } = body;
  for (let offset = 0; offset < length; offset += PART_BYTES) {
    const bytes = body.subarray(offset, offset + PART_BYTES);
    yield { type: 'channel-part', length, offset, bytes };
  }
}

interface Incomplete {
  readonly body: Uint8Array;
  filled: number;
  /** Number of the next part in its channel. The sender skips parts whose deadline has passed. */
  nextSeq: number;
  expiresMs: number;
}

/** The message that each sender has begun. Its parts follow each other in the channel. */
export class PartJoiner<Sender> {
  /** Size of the incomplete messages. */
  bytes = 0;
  /** Messages that found no room, or were not completed. Their features repair the loss. */
  dropped = 0;
  readonly #incomplete = new Map<Sender, Incomplete>();

  /** Returns the bytes of a message with its last part. @param seq its number in the channel */
  add(sender: Sender, part: ChannelPart, seq: number, now: number): Uint8Array | undefined {
    const { length, offset, bytes } = part;
    if (offset === 0) this.#begin(sender, length, seq);
    const known = this.#incomplete.get(sender);
    if (known?.nextSeq !== seq || known.filled !== offset || known.body.length !== length) {
      this.#remove(sender);
      return undefined;
    }
    known.body.set(bytes, offset);
    known.filled += bytes.length;
    known.nextSeq++;
    known.expiresMs = now + PAUSE_MS_MAX;
    if (known.filled < length) return undefined;
    coverageMark('parts-joined');
    this.#remove(sender);
    return known.body;
  }

  /** Time since the last part of an incomplete message, or Infinity. */
  pauseMs(sender: Sender, now: number): number {
    return now + PAUSE_MS_MAX - (this.#incomplete.get(sender)?.expiresMs ?? -Infinity);
  }

  removeExpired(now: number): void {
    for (const [sender, { expiresMs }] of this.#incomplete) {
      if (expiresMs <= now) this.#remove(sender);
    }
  }

  #begin(sender: Sender, length: number, nextSeq: number): void {
    this.#remove(sender);
    if (this.bytes + length > INCOMPLETE_BYTES_MAX) {
      this.dropped++;
      return;
    }
    this.bytes += length;
    const body = new Uint8Array(length);
    this.#incomplete.set(sender, { body, filled: 0, nextSeq, expiresMs: 0 });
  }

  #remove(sender: Sender): void {
    const known = this.#incomplete.get(sender);
    if (known === undefined) return;
    if (known.filled < known.body.length) this.dropped++;
    this.bytes -= known.body.length;
    this.#incomplete.delete(sender);
  }
}

/** A part fits into a relayed batch. */
const PART_BYTES = 59 * 1024;
/** About 64 members can send the largest message at the same time. */
export const INCOMPLETE_BYTES_MAX = 64 * 2 ** 20;
/** A member that is silent for this long has been declared dead. */
const PAUSE_MS_MAX = 60_000;
