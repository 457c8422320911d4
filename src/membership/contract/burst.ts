/**
 * Decides when news is too frequent for gossip, and how often to sync instead. Membership and state
 * each have one.
 *
 * Gossip sends each item about a dozen times. A sync sends it once, but has a fixed cost. News
 * fills a leaky bucket, and while that overflows, a node syncs instead of forwarding. The first
 * syncs come four times as fast, because most bursts are over within a second.
 */
import { LeakyBucket } from '../../core/limits/leaky-bucket.ts';
import { maySlowDown, type Pace } from './pace.ts';
import type { SharedConfig } from './process-shared-data.ts';

export interface BurstingNode {
  readonly config: SharedConfig;
  readonly condition: Pick<Pace, 'lagFactor'>;
  readonly roster: { readonly live: number };
}

export class Burst {
  readonly #node: BurstingNode;
  /** Time between two syncs under a steady load. */
  readonly periodMs: number;
  readonly #bucket: LeakyBucket;
  #startMs = -Infinity;
  #endMs = -Infinity;

  /** @param intervals gossip intervals between two syncs under a steady load */
  constructor(node: BurstingNode, intervals: number) {
    this.#node = node;
    this.periodMs = intervals * node.config.gossipIntervalMs;
    this.#bucket = new LeakyBucket(BUCKET_PERIODS * this.periodMs);
  }

  /** @param share of the bucket that this news fills */
  add(now: number, share: number): void {
    if (!maySlowDown(this.#node.config, this.#node.roster.live)) return;
    // Short of CPU, news comes in slower and gossip costs more, so the bucket drains slower too.
    const sizeMs = BUCKET_PERIODS * this.steadyPauseMs;
    this.#bucket.resize(now, sizeMs);
    this.#bucket.add(now, share * sizeMs);
    if (this.holdsGossip(now)) this.extend(now);
  }

  /** Starts or prolongs the syncs. */
  extend(now: number): void {
    if (now >= this.#endMs) this.#startMs = now;
    this.#endMs = now + TAIL_PERIODS * this.steadyPauseMs;
  }

  holdsGossip(now: number): boolean {
    return this.#bucket.overflows(now);
  }

  /** True while this node handles the message that has started the burst. */
  isStarting(now: number): boolean {
    return now === this.#startMs;
  }

  /** Returns the time between two syncs, or undefined outside a burst. */
  pauseMs(now: number): number | undefined {
    if (now >= this.#endMs) return undefined;
    const { condition, config } = this.#node;
    const isEarly = now < this.#startMs + FAST_INTERVALS * config.gossipIntervalMs;
    return isEarly && condition.lagFactor <= 1 ? this.periodMs * FAST_SHARE : this.steadyPauseMs;
  }

  get steadyPauseMs(): number {
    return this.periodMs * Math.max(1, this.#node.condition.lagFactor * LAG_SHARE);
  }
}

/** Periods in which a full bucket drains. */
const BUCKET_PERIODS = 2;
/** Periods of syncs after the last overflow, which spread its last news. */
const TAIL_PERIODS = 4;
/** Gossip intervals with fast syncs: a second by default. */
const FAST_INTERVALS = 5;
const FAST_SHARE = 1 / 4;
/** Short of CPU, syncs slow down less than gossip: a burst needs only a handful at any pace. */
const LAG_SHARE = 0.4;
