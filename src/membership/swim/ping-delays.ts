/**
 * Measures the round trips of pings, even if an ack comes long after its probe has failed.
 *
 * A late ack also shows that its sender is slow rather than lost. For a while, that member then
 * gets more time to answer, and no pings by stream, because each would cost it a connection.
 */
import { BoundedMap, type Peer } from '../../core/index.ts';
import type { MembershipView } from './membership-view.ts';

export class PingDelays {
  readonly #view: MembershipView;
  /** The latest pings that may outlast their probe, by sequence number. Created on first use. */
  #unanswered: BoundedMap<number, { readonly to: Peer; readonly sentMs: number }> | undefined;
  /** The members whose last ack was late. Created on first use. */
  #slow: BoundedMap<Peer, { readonly tookMs: number; readonly untilMs: number }> | undefined;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** Remembers a ping whose ack may be late. */
  add(seq: number, to: Peer, sentMs: number): void {
    (this.#unanswered ??= new BoundedMap(UNANSWERED_MAX)).set(seq, { to, sentMs });
  }

  /** An ack through a helper says nothing about delay, because the ping may have been lost. */
  handleAck(now: number, from: Peer, seq: number): void {
    const ping = this.#unanswered?.get(seq);
    if (ping?.to !== from) return;
    this.#unanswered!.delete(seq);
    this.noteRoundTrip(now, from, ping.sentMs);
  }

  noteRoundTrip(now: number, from: Peer, sentMs: number): void {
    const { condition, config } = this.#view;
    const tookMs = Math.min(now - sentMs, TOOK_MS_MAX);
    const isLate = tookMs > config.probeTimeoutMs && config.adaptivePace;
    // A member that is slow for good says nothing about the load of the cluster.
    if (!isLate || this.#slow?.has(from) !== true) condition.noteReply(now, from, sentMs);
    if (!isLate) this.#slow?.delete(from);
    else
      (this.#slow ??= new BoundedMap(SLOW_MAX)).setNewest(from, {
        tookMs,
        untilMs: now + MEMORY_MS,
      });
  }

  /** Returns the last round trip to a slow member, or 0 for any other. */
  slowMs(now: number, peer: Peer): number {
    const { tookMs = 0, untilMs = -Infinity } = this.#slow?.get(peer) ?? {};
    return now < untilMs ? tookMs : 0;
  }
}

/** Acks that take as many probe intervals are still measured. */
const UNANSWERED_MAX = 16;
const SLOW_MAX = 16;
/** Bounds the time that a member can gain by faking a delay. */
const TOOK_MS_MAX = 4000;
const MEMORY_MS = 10_000;
