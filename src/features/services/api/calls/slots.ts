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
  /** Calls that have arrived without a free slot. Those with a turn have a timer to cancel. */
  readonly #queued = new Map<Entrant, (() => void) | undefined>();
  readonly #reservations = new Set<Reservation>();
  #reserved = 0;
  readonly #held = new Map<Question, (answer: TurnAnswer) => void>();
  /** Starts high, so that calls only queue here after a dozen short ones. */
  #meanMs = 4 * SHORT_MS;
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
    return this.#queued.size;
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
    for (const [entrant, timer] of this.#queued) if (timer !== undefined) entrant.refuse();
  }

  /** Calls `callback` once no call is running or queued. It replaces an earlier one. */
  whenIdle(callback: () => void): void {
    this.#onIdle = callback;
    this.#advance();
  }

  enter(entrant: Entrant): void {
    const hasTurn = this.#takeTurn(entrant.from);
    const mustWait = this.#running.size + this.#queued.size >= this.concurrency;
    // A turn promises a short wait. If an earlier call takes long, another instance is better.
    const bounces = hasTurn && mustWait;
    const cancel = bounces ? this.#platform.after(BOUNCE_MS, () => entrant.refuse()) : undefined;
    this.#queued.set(entrant, cancel);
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
    if (outcome === 'threw') this.#breaker.handleFailure(now);
    if (outcome !== 'returned') return;
    this.#breaker.handleSuccess();
    this.#meanMs += (now - startMs - this.#meanMs) / 10;
  }

  /** Gives free slots to queued calls, and then to the oldest calls that are asking. */
  #advance(): void {
    if (this.#isStarting) return; // A synchronous handler has ended within the loop below.
    this.#isStarting = true;
    for (const entrant of this.#queued.keys()) {
      if (this.#running.size >= this.concurrency) break;
      this.#dequeue(entrant);
      this.#running.set(entrant, this.#platform.now());
      entrant.start();
    }
    this.#isStarting = false;
    if (this.#running.size === 0) {
      this.#onIdle?.();
      this.#onIdle = undefined;
    }
    while (this.#held.size > 0) {
      const oldest = [...this.#held.keys()].reduce((a, b) => (b.sinceMs < a.sinceMs ? b : a));
      const answer = this.#answer(oldest);
      if (answer === 0) return;
      this.#held.get(oldest)!(answer);
    }
  }

  #dequeue(entrant: Entrant): void {
    this.#queued.get(entrant)?.();
    this.#queued.delete(entrant);
  }

  #answer({ from, isForced, wanted }: Question): TurnAnswer {
    const now = this.#platform.now();
    const restMs = Math.ceil(this.#breaker.restUntilMs - now);
    if (restMs > 0 && !isForced) return { restMs };
    const limit = this.#breaker.isTripped && !isForced ? 1 : this.concurrency + this.#extra(now);
    const count = Math.min(wanted, limit - this.running - this.queued - this.#reserved);
    if (count <= 0) return 0;
    const expire = (): void => {
      this.#reservations.delete(reservation);
      this.#reserved -= reservation.count;
      this.#advance();
    };
    const reservation = { from, count, cancel: this.#platform.after(RESERVATION_MS, expire) };
    this.#reservations.add(reservation);
    this.#reserved += count;
    return count;
  }

  /** Short calls may queue, because the round trip after each turn would leave the slot idle. */
  #extra(now: number): number {
    const [oldestMs = now] = this.#running.values();
    if (now - oldestMs > SHORT_MS || this.#meanMs > SHORT_MS) return 0;
    return Math.min(EXTRA_MAX, Math.floor((this.concurrency * SHORT_MS) / this.#meanMs));
  }

  #takeTurn(from: string): boolean {
    for (const reservation of this.#reservations) {
      if (reservation.from !== from) continue;
      this.#reserved--;
      if (--reservation.count > 0) return true;
      reservation.cancel();
      return this.#reservations.delete(reservation);
    }
    return false;
  }
}

/** Calls queue here only if their expected wait is shorter than this. */
const SHORT_MS = 15;
/** Enough to hide a round trip, and small enough for one batch. */
const EXTRA_MAX = 64;
const BOUNCE_MS = 100;
/** A round trip, even across an ocean with a lost packet. Then the caller has probably died. */
const RESERVATION_MS = 1000;
