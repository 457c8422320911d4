import { UsageError } from '../errors.ts';

/** Bandwidth of a link. */
export interface Bandwidth {
  /** Link speed, applied to each direction separately. */
  readonly bitsPerSecond: number;
  /** Size of the queue. A full queue drops packets. Default: 100 ms of traffic, at least 16 kB. */
  readonly queueBytesMax?: number;
}

/** Result of `BandwidthQueue.enqueue` if the queue was full. */
export const DROPPED = -1;

/** Common buffer size of routers: one round trip of a wide area network (Villamizar, Song 1994). */
const QUEUE_MS = 100;

/** Ten full packets, so that the first burst of a TCP connection (RFC 6928) fits. */
const QUEUE_BYTES_MIN = 16_384;

/** One direction of a link, with a tail-drop queue. */
export class BandwidthQueue {
  readonly #bytesPerMs: number;
  readonly #queueMsMax: number;
  /** Time at which the queue is empty. */
  #freeAt = -Infinity;

  constructor({ bitsPerSecond, queueBytesMax }: Bandwidth) {
    if (!(bitsPerSecond > 0 && bitsPerSecond < Infinity)) {
      throw new UsageError(
        'BAD_OPTION',
        `bandwidth: expected bits per second, not ${bitsPerSecond}`,
      );
    }
    if (queueBytesMax !== undefined && !(queueBytesMax >= 0)) {
      throw new UsageError(
        'BAD_OPTION',
        `bandwidth: expected a queue size in bytes, not ${queueBytesMax}`,
      );
    }
    this.#bytesPerMs = bitsPerSecond / 8_000;
    const bytesMax = queueBytesMax ?? Math.max(QUEUE_BYTES_MIN, this.#bytesPerMs * QUEUE_MS);
    this.#queueMsMax = bytesMax / this.#bytesPerMs;
  }

  /** Returns the milliseconds until the packet has left the link, or {@link DROPPED}. */
  enqueue(now: number, bytes: number): number {
    const freeAt = Math.max(now, this.#freeAt);
    const ownMs = bytes / this.#bytesPerMs;
    const waitMs = freeAt - now;
    // An idle link takes a packet of any size.
    if (waitMs > 0 && waitMs + ownMs > this.#queueMsMax) return DROPPED;
    this.#freeAt = freeAt + ownMs;
    return waitMs + ownMs;
  }
}
