import type { HearsayError } from '../../../core/index.ts';
import type { Job } from '../../kit/job.ts';
import { Heap, type HeapItem } from './heap.ts';
import type { Candidate } from './instance-order.ts';

export interface WaitingCall extends HeapItem {
  readonly job: Job;
  readonly startMs: number;
  /** Both remove it from its queue. */
  start(candidate: Candidate): void;
  fail(error: HearsayError): void;
  /** Moves to another queue if its key has a new owner. */
  followKey(): void;
}

/**
 * Decides which waiting call gets the next turn: that of the oldest job, so that begun work ends.
 *
 * In a lasting overload, every job would then start too late. So once a call has run out of time,
 * those whose job has stood still for long are *stale*. They only get turns that are left over, and
 * the one with the most time left comes first. Compare the adaptive LIFO in Maurer, "Fail at Scale"
 * (2015).
 */
export class WaitingCalls implements Iterable<WaitingCall> {
  readonly #fresh = new Heap<WaitingCall>();
  readonly #stale = new Heap<WaitingCall>();
  /** Results since a call has run out of time. */
  #results = Infinity;

  get size(): number {
    return this.#fresh.items.length + this.#stale.items.length;
  }

  /** Iterates over a copy. */
  [Symbol.iterator](): Iterator<WaitingCall> {
    return [...this.#fresh.items, ...this.#stale.items]
      .sort((a, b) => a.startMs - b.startMs || a.serial - b.serial)
      .values();
  }

  add(call: WaitingCall): void {
    this.#fresh.add(call, call.job.startMs);
  }

  delete(call: WaitingCall): boolean {
    return this.#fresh.delete(call) || this.#stale.delete(call);
  }

  next(now: number): WaitingCall | undefined {
    for (let call; (call = this.#fresh.items[0]);) {
      if (!this.#isStale(call, now)) return call;
      this.#fresh.delete(call);
      this.#stale.add(call, -call.job.deadlineMs);
    }
    return this.#stale.items[0];
  }

  /** Its rank among the calls of all callers: the age of its job, or minus that if it's stale. */
  priorityOf(call: WaitingCall, now: number): number {
    const { startMs } = call.job;
    if (this.#isStale(call, now)) return startMs - now;
    // In an overload its wait doesn't count, or this caller would outrank all others.
    return (this.#isOverloaded ? call.startMs : now) - startMs;
  }

  /** How long the call's job may stand still before the call is stale. */
  freshMsOf({ job }: WaitingCall): number {
    return this.#isOverloaded ? tenthOf(job) : Infinity;
  }

  handleResult(): void {
    this.#results++;
  }

  /** A call has no result. It needn't be a timeout, because a nested call is aborted instead. */
  handleLoss({ job }: WaitingCall, now: number): void {
    if (now > job.deadlineMs - tenthOf(job)) this.#results = 0;
  }

  get #isOverloaded(): boolean {
    return this.#results < CALM_RESULTS;
  }

  #isStale(call: WaitingCall, now: number): boolean {
    return now - Math.max(call.startMs, call.job.progressMs) > this.freshMsOf(call);
  }
}

function tenthOf({ deadlineMs, startMs }: Job): number {
  return (deadlineMs - startMs) / 10;
}

/** After so many results in a row, the overload is probably over. */
const CALM_RESULTS = 16;
