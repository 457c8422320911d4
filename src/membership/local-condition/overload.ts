/**
 * Measures how long work waits for a CPU, on this node or on the others. Every deadline and
 * interval that could add work to an overload stretches with this one figure.
 *
 * Without that, a busy member is taken for a lost one. The retries, detours and suspicions then
 * make more members busy.
 */
import type { Peer } from '../../core/index.ts';
import { maySlowDown, type Pace } from '../contract/pace.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';
import { Delay } from './delay.ts';

interface PacedNode {
  readonly config: SharedConfig;
  readonly roster: { readonly live: number };
}

export class Overload implements Pace {
  /** By how much timers or replies keep being late; 0 without an overload. */
  delayMs = 0;
  lagFactor = 1;
  readonly #node: PacedNode;
  /** These two are created when something is first late. */
  #timers: Delay | undefined;
  #replies: Delay | undefined;
  #slowedMs = -Infinity;

  constructor(node: PacedNode) {
    this.#node = node;
  }

  get probeLagFactor(): number {
    return probeShare(this.lagFactor);
  }

  get ownLagFactor(): number {
    return probeShare(this.#factorOf(this.#timers?.ms ?? 0));
  }

  stretch(ms: number): number {
    return ms + MARGIN * this.delayMs;
  }

  wasOverloaded(now: number): boolean {
    return now - this.#slowedMs < MEMORY_MS;
  }

  noteTimer(now: number, dueMs: number): void {
    const { config } = this.#node;
    const lateMs = now - dueMs - config.gossipIntervalMs * LATE_SHARE;
    if (lateMs > 0 && config.adaptivePace) this.#timers ??= new Delay();
    this.#timers?.note(now, dueMs, lateMs);
    this.#replies?.expire(now);
    this.#update(now);
  }

  noteReply(now: number, from: Peer, askedMs: number, roundTrips = 1): void {
    const lateMs = this.#replyLateMs(now - askedMs, roundTrips);
    this.#replies?.note(now, askedMs, lateMs, from);
    this.#update(now);
  }

  noteAcceptance(now: number, tookMs: number): void {
    const lateMs = this.#replyLateMs(tookMs, ACCEPTANCE_ROUND_TRIPS);
    this.#replies?.assume(now, lateMs);
    this.#update(now);
  }

  /** The delay of its seed says little about the other members, so most of it is forgotten. */
  noteJoin(now: number): void {
    const lateMs = Math.min(this.#replies?.ms ?? 0, JOINED_MS_MAX);
    if (lateMs > 0) (this.#replies = new Delay()).assume(now, lateMs);
    this.#update(now);
  }

  #replyLateMs(tookMs: number, roundTrips: number): number {
    const { adaptivePace, probeTimeoutMs } = this.#node.config;
    const lateMs = tookMs / roundTrips - probeTimeoutMs;
    if (lateMs > 0 && adaptivePace) this.#replies ??= new Delay();
    return lateMs;
  }

  #update(now: number): void {
    this.delayMs = Math.max(this.#timers?.ms ?? 0, this.#replies?.ms ?? 0);
    this.lagFactor = this.#factorOf(this.delayMs);
    if (this.lagFactor > 1) this.#slowedMs = now;
  }

  /**
   * Rises steeply, so that little is queued before the load falls: to 10 at 100 ms, and to 32 at a
   * second. A small cluster has little work to save, so it keeps its pace until probes are at risk.
   */
  #factorOf(delayMs: number): number {
    const { config, roster } = this.#node;
    const isShort = delayMs < config.probeTimeoutMs * SMALL_SHARE;
    if (isShort && !maySlowDown(config, roster.live)) return 1;
    return 1 + Math.floor(Math.sqrt(delayMs));
  }
}

function probeShare(lagFactor: number): number {
  return Math.max(1, lagFactor >> 1);
}

/** Share of the gossip interval from which a timer is late: 20 ms by default. */
const LATE_SHARE = 0.1;
/** Delays vary, and a reply waits at both ends. */
const MARGIN = 4;
/** Share of the probe timeout from which a small cluster slows down. */
const SMALL_SHARE = 0.5;
/** A burst of news often brings an overload back. */
const MEMORY_MS = 60_000;
/** Other nodes are probably still waiting for that seed, so this one starts slowly. */
const JOINED_MS_MAX = 100;
/** The handshake, the request, and the seed's check. */
const ACCEPTANCE_ROUND_TRIPS = 3;
