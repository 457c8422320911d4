/**
 * Measures how long requests wait at the leader, so that a node sends fewer to an overloaded one.
 *
 * Membership's measure of delay ignores a single slow member, which is what the leader becomes when
 * everyone calls it. Only late replies count here, so a crashed leader is replaced as fast as ever.
 */
import type { NodeId } from '../../../core/index.ts';
import { TICK_MS } from '../contract/limits.ts';

export class LeaderLag {
  #ms = 0;
  #lastMs = 0;
  /** When a reply was last late. */
  #lateMs = -Infinity;
  /** The fastest round trip to the leader, which is the network's share of the others. */
  #fastest: { readonly leader: NodeId; readonly ms: number } | undefined;

  /** By how much the last reply was late. */
  ms(now: number): number {
    return this.isRecent(now) ? this.#ms : 0;
  }

  /** Stays true for a while, because the replies are prompt again as soon as all nodes rest. */
  isRecent(now: number): boolean {
    return now - this.#lateMs < MEMORY_MS;
  }

  /** The least time between two routine messages, such as renewals. */
  restMs(now: number): number {
    return this.isRecent(now) ? REST_MS + this.#ms : 0;
  }

  /** Returns the time to allow for a reply that takes up to `ms` without an overload. */
  stretch(now: number, ms: number): number {
    return ms + this.restMs(now) + 2 * this.ms(now);
  }

  /** Returns by how much a round trip to the leader was late. */
  latenessOf(leader: NodeId, tookMs: number): number {
    const ms = Math.min(tookMs, this.#fastest?.leader === leader ? this.#fastest.ms : TICK_MS);
    this.#fastest = { leader, ms };
    return tookMs - ms - JITTER_MS;
  }

  /** Takes the better of the last two replies, unless a retransmission can't explain this one. */
  note(now: number, lateMs: number): void {
    const sureMs = Math.max(0, Math.min(lateMs, this.#lastMs), lateMs - RETRANSMIT_MS);
    this.#ms = Math.min(sureMs, LAG_MS_MAX);
    this.#lastMs = lateMs;
    if (sureMs > 0) this.#lateMs = now;
  }
}

/** Round trips vary by this much without an overload. */
const JITTER_MS = 50;
/** Lost segments rarely delay a reply by more. */
const RETRANSMIT_MS = 1000;
/** With the longest tick added, even a leader that isn't overloaded doesn't call this silence. */
const REST_MS = 1100;
/** Bounds every wait that stretches with it. */
const LAG_MS_MAX = 3000;
/** After an overload, everything is as fast as before within this time. */
const MEMORY_MS = 10_000;
