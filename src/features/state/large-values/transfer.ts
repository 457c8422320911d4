/** What the two ways to fetch a value, `Batches` and `Downloads`, have in common. */
import type { Content, Crypto } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { StateEnv } from '../wire/env.ts';
import type { ContentStore } from '../table/content-store.ts';
import type { Offer } from './waiting-entries.ts';

export interface TransferParts {
  readonly view: FeatureView;
  readonly crypto: Crypto;
  readonly channels: Channels;
  readonly store: ContentStore;
  readonly pace: Pace;
  readonly rejected: Record<'invalid-chunks' | 'unrequested-chunks', number>;
  readonly isNeeded: (env: StateEnv, offer: Offer) => boolean;
  readonly noteProgress: (now: number, offer: Offer) => void;
  readonly deliver: (env: StateEnv, offer: Offer, content: Content) => void;
  /** `isFinal`: so many members were asked that another attempt is no use. */
  readonly fail: (env: StateEnv, offer: Offer, isFinal: boolean) => void;
}

/** All transfers share one link, so they share one window, and one measure of its speed. */
export class Pace {
  sourceCount = 0;
  /** Moving average of the wait for a chunk. */
  #averageMs = SLOW_MS / SLOW_FACTOR;

  /** Number of chunks to request from each source. */
  get share(): number {
    return Math.ceil(CHUNKS_REQUESTED / this.sourceCount);
  }

  /** After this much silence, other sources are asked for the same chunks. */
  get slowMs(): number {
    return Math.max(REPEAT_MS, SLOW_FACTOR * this.#averageMs);
  }

  /** The same for a first reply, which may need a new connection. */
  get firstReplyMs(): number {
    return Math.max(SLOW_MS, this.slowMs);
  }

  get stalledMs(): number {
    return Math.max(STALLED_MS, 2 * this.slowMs);
  }

  noteChunk(waitedMs: number): void {
    this.#averageMs += (waitedMs - this.#averageMs) / 4;
  }
}

/** Shared among the sources: 240 kB, or 19 ms of a link of 100 Mbit/s. */
export const CHUNKS_REQUESTED = 4;
/** Most round trips are shorter. */
export const REPEAT_MS = 250;
/** A chunk is slow if it takes this many times the average. */
const SLOW_FACTOR = 4;
/** Least time that a member gets for its first reply. */
export const SLOW_MS = 1000;
/** After this much silence, a request has failed. Opening a connection may take 5 s. */
const STALLED_MS = 6000;
