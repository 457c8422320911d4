/** The slots of one served name: its running calls, reserved turns and held questions. */
import type { NodeHandle } from '../../../../membership/api/node-handle.ts';
import type { Entrant, Gate, Outcome } from '../../../kit/gate.ts';
import type { MessageHandler } from '../../../kit/received-message.ts';
import { Breaker } from './breaker.ts';
import type { TurnAnswer } from './turns.ts';

export interface Question {
  readonly from: string;
  readonly wanted: number;
  readonly patienceMs: number;
  /** Time at which its call began to wait, by this node's clock. */
  readonly sinceMs: number;
  readonly isForced: boolean;
}

interface Reservation {
  readonly from: string;
  readonly atMs: number;
  count: number;
  readonly cancel: () => void;
}

export class Slots implements Gate {
  handler: MessageHandler<unknown>;
  concurrency: number;
  isWithdrawn = false;
  readonly #platform: NodeHandle['platform'];
  readonly #breaker = new Breaker();
  /** With their start times, oldest first. */
  readonly #running = new Map<Entrant, number>();
  /** Calls with a turn that wait for a slot. Each has the function that cancels its refusal. */
  readonly #queued = new Map<Entrant, (() => void) | undefined>();
  /** Calls of `cluster.send`, which have not asked for a turn, with their arrival times. */
  readonly #unannounced = new Map<Entrant, number>();
  readonly #reservations = new Set<Reservation>();
  #reserved = 0;
  readonly #held = new Map<Question, (answer: TurnAnswer) => void>();
  /** Average duration of a call. It starts high, so that one short call proves nothing. */
  #meanMs = Infinity;
  /** Average time from a turn to its call, which is a round trip. */
  #roundTripMs = 0;
  #isStarting = false;
  #onIdle: (() => void) | undefined;

  constructor({ platform }: NodeHandle, handler: MessageHandler<unknown>, concurrency: number) {
    this.#platform = platform;
    this.handler = handler;
    this.concurrency = concurrency;
  }

  get running(): number {
    return this.#running.size;
  }

  get queued(): number {
    return this.#queued.size + this.#unannounced.size;
  }

  /** Answers as soon as there is room, or with 0 when the patience is over. */
  ask(question: Question): TurnAnswer | Promise<TurnAnswer> {
    const answer = this.#answer(question);
    if (answer !== 0 || question.patienceMs < 1) return answer;
    return new Promise((resolve) => {
      const end = (later: TurnAnswer): void => {
        cancel();
        this.#held.delete(question);
        resolve(later);
      };
      const cancel = this.#platform.after(question.patienceMs, () => end(0));
      this.#held.set(question, end);
    });
  }

  /** Frees turns that a caller doesn't need. */
  release(from: string, count: number): void {
    while (count-- > 0 && this.#takeTurn(from));
    this.#advance();
  }

  /** Sends the callers that are waiting here to other instances. */
  turnAway(answer: TurnAnswer): void {
    for (const end of this.#held.values()) end(answer);
    for (const entrant of this.#queued.keys()) entrant.refuse();
  }

  /** Calls `callback` once no call is running or queued. It replaces an earlier one. */
  whenIdle(callback: () => void): void {
    this.#onIdle = callback;
    this.#advance();
  }

  enter(entrant: Entrant): void {
    const now = this.#platform.now();
    const turn = this.#takeTurn(entrant.from);
    if (turn === undefined) this.#unannounced.set(entrant, now);
    else {
      this.#roundTripMs += (now - turn.atMs - this.#roundTripMs) / 10;
      // A turn promises a short wait. If an earlier call takes long, another instance is better.
      const mustWait = this.#running.size + this.#queued.size >= this.concurrency;
      const waitMs = Math.max(
        BOUNCE_MS,
        2 * this.#roundTripMs + 2 * Math.min(this.#meanMs, 10 * this.#roundTripMs),
      );
      const cancel = mustWait ? this.#platform.after(waitMs, () => entrant.refuse()) : undefined;
      this.#queued.set(entrant, cancel);
    }
    this.#advance();
  }

  exit(entrant: Entrant, outcome: Outcome): void {
    const startMs = this.#running.get(entrant);
    this.#running.delete(entrant);
    this.#dequeue(entrant);
    if (startMs !== undefined) this.#note(outcome, startMs);
    this.#advance();
  }

  #note(outcome: Outcome, startMs: number): void {
    const now = this.#platform.now();
    if (outcome === 'failed') this.#breaker.handleFailure(now);
    if (outcome !== 'returned') return;
    this.#breaker.handleSuccess();
    if (this.#meanMs === Infinity) this.#meanMs = now - startMs + 4 * SHORT_MS;
    this.#meanMs += (now - startMs - this.#meanMs) / 10;
  }

  get #taken(): number {
    return this.#running.size + this.#queued.size + this.#reserved;
  }

  #advance(): void {
    if (this.#isStarting) return; // A synchronous handler has ended within the loop below.
    this.#isStarting = true;
    while (this.#giveSlot());
    this.#isStarting = false;
    if (this.#running.size + this.queued > 0) return;
    this.#onIdle?.();
    this.#onIdle = undefined;
  }

  /** Calls with a turn come first, and then whichever call has waited longest. */
  #giveSlot(): boolean {
    const [queued] = this.#queued.keys();
    if (queued !== undefined && this.#running.size < this.concurrency) return this.#start(queued);
    let oldest: Question | undefined;
    for (const each of this.#held.keys())
      if (!oldest || each.sinceMs < oldest.sinceMs) oldest = each;
    const [[unannounced, sinceMs = Infinity] = []] = this.#unannounced;
    const answer = oldest !== undefined && oldest.sinceMs <= sinceMs ? this.#answer(oldest) : 0;
    if (answer !== 0) {
      this.#held.get(oldest!)!(answer);
      return true;
    }
    return unannounced !== undefined && this.#taken < this.concurrency && this.#start(unannounced);
  }

  #start(entrant: Entrant): true {
    this.#dequeue(entrant);
    this.#running.set(entrant, this.#platform.now());
    entrant.start();
    return true;
  }

  #dequeue(entrant: Entrant): void {
    this.#queued.get(entrant)?.();
    this.#queued.delete(entrant);
    this.#unannounced.delete(entrant);
  }

  #answer({ from, isForced, sinceMs, wanted }: Question): TurnAnswer {
    const now = this.#platform.now();
    const restMs = Math.ceil(this.#breaker.restUntilMs - now);
    if (restMs > 0 && !isForced) return { restMs };
    const isOnTrial = this.#breaker.isTripped && !isForced;
    const limit = isOnTrial ? 1 : this.concurrency + this.#extra(now, now - sinceMs);
    const count = Math.min(wanted, limit - this.#taken);
    if (count <= 0) return 0;
    const expire = (): void => {
      this.#reservations.delete(reservation);
      this.#reserved -= reservation.count;
      this.#advance();
    };
    const reservation = {
      from,
      atMs: now,
      count,
      cancel: this.#platform.after(RESERVATION_MS, expire),
    };
    this.#reservations.add(reservation);
    this.#reserved += count;
    return count;
  }

  /**
   * Turns beyond the slots, because a slot would be idle for the round trip after each turn. That
   * matters for calls of up to ten round trips, once they have a backlog.
   */
  #extra(now: number, ageMs: number): number {
    const shortMs = Math.max(SHORT_MS, this.#roundTripMs);
    const [oldestMs = now] = this.#running.values();
    const isUsual = now - oldestMs <= Math.max(SHORT_MS, 2 * this.#meanMs);
    if (!isUsual || this.#unannounced.size > 0) return 0;
    const callsIn = (ms: number): number =>
      Math.min(EXTRA_MAX, (this.concurrency * ms) / this.#meanMs);
    const short = this.#meanMs <= shortMs ? Math.floor(callsIn(shortMs)) : 0;
    const hasBacklog = ageMs > this.#meanMs && this.#meanMs < 10 * this.#roundTripMs;
    // The turns for the next round trip are given while those of the last one are still queued.
    return hasBacklog ? Math.max(short, Math.ceil(callsIn(2 * this.#roundTripMs))) : short;
  }

  #takeTurn(from: string): Reservation | undefined {
    for (const reservation of this.#reservations) {
      if (reservation.from !== from) continue;
      this.#reserved--;
      if (--reservation.count === 0) {
        reservation.cancel();
        this.#reservations.delete(reservation);
      }
      return reservation;
    }
    return undefined;
  }
}

/** New calls queue here only if their expected wait is shorter than this, or a round trip. */
const SHORT_MS = 15;
/** Enough to hide a round trip, and small enough for one batch. */
const EXTRA_MAX = 64;
const BOUNCE_MS = 100;
/** A round trip, even across an ocean with a lost packet. Then the caller has probably died. */
const RESERVATION_MS = 1000;
