import { hashText, type Book, type Peer } from '../../core/index.ts';
import type { AkkaConfig } from './config.ts';

/** The members that this node sends heartbeats to, and those that do not answer. */
export class FailureDetector {
  readonly #config: AkkaConfig;
  readonly #book: Book;
  readonly #histories = new Map<Peer, HeartbeatIntervals>();
  /** The members for which `#next` was computed. */
  #members: ReadonlyMap<Peer, unknown> = new Map();
  #next: readonly Peer[] = [];

  constructor(config: AkkaConfig, book: Book) {
    this.#config = config;
    this.#book = book;
  }

  /** Chooses the next members on the ring, and those that were unreachable before. */
  receivers(
    members: ReadonlyMap<Peer, unknown>,
    self: Peer,
    unreachable: ReadonlySet<Peer>,
    now: number,
  ): Iterable<Peer> {
    if (members !== this.#members) this.#next = this.#membersAfter(self, members);
    this.#members = members;
    const receivers = new Set([...this.#next, ...unreachable]);
    for (const peer of this.#histories.keys())
      if (!receivers.has(peer)) this.#histories.delete(peer);
    for (const peer of receivers)
      if (!this.#histories.has(peer))
        this.#histories.set(peer, new HeartbeatIntervals(now, this.#config.intervalMs));
    return receivers;
  }

  handleReply(from: Peer, now: number): void {
    this.#histories.get(from)?.add(now, this.#config.phiThreshold);
  }

  /** Marks a member as unreachable at once, because another instance runs at its address. */
  handleRestart(past: Peer): void {
    this.#histories.set(past, new HeartbeatIntervals(-Infinity, this.#config.intervalMs));
  }

  unreachable(now: number): ReadonlySet<Peer> {
    const { phiThreshold } = this.#config;
    const silent = [...this.#histories].filter(([, history]) => history.isAbove(phiThreshold, now));
    return new Set(silent.map(([peer]) => peer));
  }

  /** All nodes order the members alike, by a hash. */
  #membersAfter(self: Peer, members: ReadonlyMap<Peer, unknown>): Peer[] {
    const ring = Array.from(members.keys(), (peer) => {
      const nodeId = this.#book.nodeIdOf(peer);
      return [hashText(nodeId).toString(16).padStart(8, '0') + nodeId, peer] as const;
    });
    ring.sort(([a], [b]) => (a < b ? -1 : 1));
    const own = ring.findIndex(([, peer]) => peer === self);
    const next = [...ring.slice(own + 1), ...ring.slice(0, own)];
    return next.slice(0, MONITORED).map(([, peer]) => peer);
  }
}

/** Number of members that each one sends heartbeats to: `monitored-by-nr-of-members`. */
const MONITORED = 9;

const INTERVALS_MAX = 1000;
/** Smallest standard deviation that counts. */
const DEVIATION_MIN_MS = 100;
/** Pause that is still normal, such as a garbage collection. */
const PAUSE_MS = 3000;

/**
 * The φ-accrual failure detector (Hayashibara et al. 2004) with normally distributed intervals, in
 * the approximation that Akka uses. It computes only if φ is above a threshold, which needs no
 * logarithm.
 */
class HeartbeatIntervals {
  #lastMs: number;
  #count = 2;
  #sumMs: number;
  #squares: number;

  /** Starts with two guesses, a quarter of the interval below and above it. */
  constructor(now: number, intervalMs: number) {
    this.#lastMs = now;
    this.#sumMs = 2 * intervalMs;
    this.#squares = 2 * intervalMs ** 2 * (1 + 1 / 16);
  }

  /** As in Pekko, an outage stays out of the history, so it doesn't delay the next suspicion. */
  add(now: number, threshold: number): void {
    const wasUnreachable = this.isAbove(threshold, now);
    const intervalMs = now - this.#lastMs;
    this.#lastMs = now;
    if (wasUnreachable) return;
    if (this.#count === INTERVALS_MAX) {
      this.#sumMs -= this.#sumMs / INTERVALS_MAX;
      this.#squares -= this.#squares / INTERVALS_MAX;
    } else this.#count++;
    this.#sumMs += intervalMs;
    this.#squares += intervalMs ** 2;
  }

  isAbove(threshold: number, now: number): boolean {
    const mean = this.#sumMs / this.#count;
    const variance = Math.max(0, this.#squares / this.#count - mean ** 2);
    const deviation = Math.max(DEVIATION_MIN_MS, Math.sqrt(variance));
    const y = (now - this.#lastMs - mean - PAUSE_MS) / deviation;
    // The logistic approximation of the normal distribution.
    return y * (1.5976 + 0.070566 * y * y) > threshold * Math.LN10;
  }
}
