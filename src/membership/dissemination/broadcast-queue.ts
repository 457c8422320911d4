/**
 * Queue of membership updates to broadcast. Updates are piggybacked on every packet and sent in
 * gossip rounds. The gossip timer stops while the queue is empty.
 *
 * After ln N + c copies from each node, all have an update with probability exp(−e^−c) (Kermarrec
 * et al. 2003). Later rounds come slowly, so that pings and acks carry the remaining copies.
 */
import type { MemberUpdate } from '../members/member-info.ts';
import { TransmitQueue } from './transmit-queue.ts';
import { ln } from '../../core/logarithm.ts';
import { trimAccusers, updateListBytes, updateBytes } from '../wire/member-codec.ts';
import { MESSAGE_BYTES } from '../codec.ts';
import type { MembershipEnv } from '../env.ts';
import type { SharedConfig } from '../process-shared-data.ts';
import { Timer } from '../timers.ts';
import { isLate, maySlowDown, nextLagFactor } from '../members/timer-lag.ts';

export class BroadcastQueue {
  readonly #config: SharedConfig;
  readonly #queue = new TransmitQueue<MemberUpdate>();
  isGossiping = false;
  /** True while this node waits for the end of a burst of joins. */
  isHeld = false;
  /** Factor for intervals and timeouts: above 1 while timers are late. */
  lagFactor = 1;
  /** Also counted in a small cluster, where `lagFactor` stays 1. */
  lateTimers = 0;
  /** Number of updates queued since the queue was empty. */
  #queuedSinceIdle = 0;
  #nextRoundMs = 0;
  /** Number of the gossip timer that counts. A new update replaces the timer of a slow round. */
  timerNumber = 0;
  #roundsSinceUpdate = 0;
  /** Number of rounds that the next timer sends at once. */
  roundsAtOnce = 1;
  #nextHurryMs = 0;
  #isSlow = false;
  #dueMs = 0;
  gossipRounds = 0;
  queuedTotal = 0;
  sentTotal = 0;

  constructor(config: SharedConfig) {
    this.#config = config;
  }

  get size(): number {
    return this.#queue.size;
  }

  /** True if so many updates came at once that they competed for packets. */
  get isCrowded(): boolean {
    return this.#queuedSinceIdle >= CROWDED_MIN;
  }

  /** True if updates wait so long that push-pull is faster, and costs less. */
  get isOverloaded(): boolean {
    return this.#queue.bytes * this.lagFactor > PACKETS_QUEUED_MAX * this.#config.packetBytesMax;
  }

  /** Queues an update instead of the previous one about this member; starts the gossip timer. */
  push(env: MembershipEnv, slot: number, update: MemberUpdate, skipped = 0): void {
    const trimmed = trimAccusers(update, this.#config.packetBytesMax - MESSAGE_BYTES.ping);
    this.#queue.push(slot, trimmed, updateBytes(trimmed), skipped);
    this.queuedTotal++;
    this.#queuedSinceIdle = this.isGossiping && !this.#isSlow ? this.#queuedSinceIdle + 1 : 1;
    this.#roundsSinceUpdate = 0;
    if (!this.isGossiping || this.#isSlow) this.#startGossip(env);
  }

  /** Queues an update with just enough copies for most of the `reachable` members to get it. */
  pushToMost(
    env: MembershipEnv,
    slot: number,
    update: MemberUpdate,
    live: number,
    reachable: number,
  ): void {
    const copies = Math.round((COPIES_FOR_MOST * live) / Math.max(1, reachable));
    const limit = transmitLimit(this.#config.transmitLambda, live);
    this.push(env, slot, update, Math.max(0, limit - copies));
  }

  /**
   * Sends enough rounds for all members now, instead of one in each interval. The number of copies
   * stays the same. Call it after `push`. It works once in an interval.
   */
  hurry(env: MembershipEnv, live: number): void {
    if (env.now < this.#nextHurryMs || this.lagFactor > 1) return;
    const { gossipFanout, gossipIntervalMs } = this.#config;
    this.#nextHurryMs = env.now + gossipIntervalMs;
    this.roundsAtOnce = Math.ceil(Math.min(live - 1, ln(live) + SPARE_COPIES) / gossipFanout);
    this.#cancelTimer();
    this.#setTimer(env, 0);
  }

  /** Stops gossip until `release` or the next `push`. */
  hold(): void {
    this.#cancelTimer();
    this.isGossiping = false;
    this.isHeld = true;
  }

  release(env: MembershipEnv): void {
    if (this.isHeld) this.#startGossip(env);
  }

  noteLag(lateMs: number, live: number): void {
    if (isLate(lateMs, this.#config)) this.lateTimers++;
    this.lagFactor = nextLagFactor(this.lagFactor, lateMs, live, this.#config);
  }

  delete(slot: number): void {
    this.#queue.delete(slot);
  }

  clear(): void {
    this.#queue.clear();
  }

  /** Starts a gossip round. Returns false, and stops the timer, if the queue is empty. */
  startRound(env: MembershipEnv, live: number, isLeaving = false): boolean {
    const isUrgent = isLeaving || this.roundsAtOnce > 1;
    this.#roundsSinceUpdate += this.roundsAtOnce;
    this.roundsAtOnce = 1;
    this.isGossiping = this.#queue.size > 0;
    if (!this.isGossiping) return false;
    this.gossipRounds++;
    const { gossipFanout, gossipIntervalMs } = this.#config;
    const copies = this.#roundsSinceUpdate * gossipFanout;
    const mayBeSlow = !isUrgent && !this.isCrowded && maySlowDown(this.#config, live);
    this.#isSlow =
      mayBeSlow &&
      copies >= ln(live) + SPARE_COPIES &&
      this.#queue.bytes < this.#config.packetBytesMax;
    this.noteLag(env.now - this.#dueMs, live);
    const pauseMs = gossipIntervalMs * (isLeaving ? 1 : this.lagFactor);
    this.#nextRoundMs = env.now + pauseMs;
    this.#setTimer(env, this.#isSlow ? gossipIntervalMs * SLOW_FACTOR : pauseMs);
    return true;
  }

  /** Returns `bytes`, or more if the next update needs it. */
  roomFor(bytes: number): number {
    const listBytes = updateListBytes([]);
    return listBytes + this.#queue.roomFor(bytes - listBytes);
  }

  /**
   * Takes the updates that fit, and counts them as sent `times` times.
   *
   * @param urgent comes first, even if it does not fit
   */
  take(
    bytesMax: number,
    live: number,
    times: number,
    urgent: readonly MemberUpdate[],
  ): readonly MemberUpdate[] {
    const room = bytesMax - updateListBytes(urgent);
    const taken = this.#queue.take(room, times, transmitLimit(this.#config.transmitLambda, live));
    this.sentTotal += taken.length * times;
    if (urgent.length === 0) return taken;
    return [...urgent, ...taken.filter((update) => !urgent.includes(update))];
  }

  #startGossip(env: MembershipEnv): void {
    if (this.#isSlow) this.#cancelTimer();
    this.#isSlow = false;
    this.isHeld = false;
    this.isGossiping = true;
    // The first round comes soon, but at least one interval after the previous round. A short delay
    // gathers updates that arrive together.
    const waitMs = Math.max(0, this.#nextRoundMs - env.now);
    const gatherMs = env.random.float() * this.#config.gossipIntervalMs * GATHER_SHARE;
    this.#setTimer(env, waitMs + gatherMs);
  }

  #cancelTimer(): void {
    this.timerNumber = (this.timerNumber + 1) & 0xffff;
  }

  #setTimer(env: MembershipEnv, delayMs: number): void {
    this.#dueMs = env.now + delayMs;
    env.after(delayMs, Timer.Gossip, this.timerNumber);
  }
}

/** λ · ⌈log10(N + 1)⌉ */
export function transmitLimit(lambda: number, live: number): number {
  let digits = 0;
  for (let power = 1; power < live + 1; power *= 10) digits++;
  return lambda * digits;
}

/** A gossip round sends one packet to a few members. By default, ten rounds take 2 s. */
const PACKETS_QUEUED_MAX = 10;
/** A tenth of the interval: 20 ms by default. */
const GATHER_SHARE = 0.1;
/** Fewer updates fit into each packet, so they do not compete. */
const CROWDED_MIN = 16;
/** c: with whole rounds, about one update in 50 needs the slow copies. */
const SPARE_COPIES = 3;
/** Two seconds by default: pings and acks carry four copies meanwhile. */
const SLOW_FACTOR = 10;
/** If this many copies from each node arrive, about 70 % of the nodes get the update. */
const COPIES_FOR_MOST = 1.7;
