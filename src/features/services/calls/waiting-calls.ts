import type { HearsayError } from '../../../core/index.ts';
import type { Job } from '../../kit/job.ts';
import { Heap, type HeapItem } from './heap.ts';
import type { Candidate } from './instance-order.ts';

export interface WaitingCall extends HeapItem {
  readonly job: Job;
  readonly startMs: number;
  /** Its own deadline or that of its job, whichever comes first. */
  readonly deadlineMs: number;
  /** The timeout that ends at `deadlineMs`. */
  readonly timeoutMs: number;
  /** Both remove it from its queue. */
  start(candidate: Candidate): void;
  fail(error: HearsayError): void;
  /** Moves to another queue if its key has a new owner, or out of this one if it has to pause. */
  place(): void;
  /** True if this member has declined it, and wants no new attempt yet. */
  avoids(member: string, now: number): boolean;
}

/**
 * Decides which waiting call gets the next turn: that of the oldest job, so that begun work ends.
 *
 * In a lasting overload, every job would then start too late. So once a call has waited long in
 * vain, those whose job has stood still for long are *stale*. They only get turns that are left
 * over, and the one with the most time left comes first. Compare the adaptive LIFO in Maurer, "Fail
 * at Scale" (2015).
 */
export class WaitingCalls implements Iterable<WaitingCall> {
  readonly #fresh = new Heap<WaitingCall>();
  readonly #stale = new Heap<WaitingCall>();
  /** Results since a call has waited in vain. */
  #results = 0;
  #overloadEndMs = -Infinity;

  get size(): number {
    return this.#fresh.items.length + this.#stale.items.length;
  }

  /** Iterates over a copy. */
  [Symbol.iterator](): Iterator<WaitingCall> {
    return this.unsorted()
      .sort((a, b) => a.startMs - b.startMs || a.serial - b.serial)
      .values();
  }

  unsorted(): WaitingCall[] {
    return [...this.#fresh.items, ...this.#stale.items];
  }

  add(call: WaitingCall): void {
    this.#fresh.add(call, call.job.startMs);
  }

  delete(call: WaitingCall): boolean {
    return this.#fresh.delete(call) || this.#stale.delete(call);
  }

  /** Returns the call that gets the next turn at this member. */
  next(member: string, now: number): WaitingCall | undefined {
    for (let call; (call = this.#fresh.items[0]) && this.#isStale(call, now);) {
      this.#fresh.delete(call);
      this.#stale.add(call, -call.deadlineMs);
    }
    const mayGo = (call: WaitingCall): boolean => !call.avoids(member, now);
    return this.#fresh.find(mayGo) ?? this.#stale.find(mayGo);
  }

  /** Its rank among the calls of all callers: the age of its job, or minus that if it's stale. */
  priorityOf(call: WaitingCall, now: number): number {
    const { startMs } = call.job;
    if (this.#isStale(call, now)) return startMs - now;
    // In an overload its wait doesn't count, or this caller would outrank all others.
    return (this.#isOverloaded(now) ? call.startMs : now) - startMs;
  }

  /** How long the call's job may stand still before the call is stale. */
  freshMsOf({ timeoutMs }: WaitingCall, now: number): number {
    return this.#isOverloaded(now) ? LONG_SHARE * timeoutMs : Infinity;
  }

  handleResult(): void {
    this.#results++;
  }

  /** A call has timed out or was cancelled. If it started early, its handler is to blame. */
  handleLoss({ job, timeoutMs }: WaitingCall, waitEndMs: number, now: number): void {
    if (waitEndMs - job.startMs <= LONG_SHARE * timeoutMs) return;
    this.#results = 0;
    this.#overloadEndMs = Math.max(this.#overloadEndMs, now + CALM_TIMEOUTS * timeoutMs);
  }

  #isOverloaded(now: number): boolean {
    return this.#results < CALM_RESULTS && now < this.#overloadEndMs;
  }

  #isStale(call: WaitingCall, now: number): boolean {
    // Giving up a begun job wastes its earlier steps, so it may wait longer.
    const factor = call.job.progressMs > call.job.startMs ? 2 : 1;
    return now - Math.max(call.startMs, call.job.progressMs) > factor * this.freshMsOf(call, now);
  }
}

/** A wait is long if it takes this share of the timeout. */
export const LONG_SHARE = 0.1;
/** After so many results or timeout periods without a loss, the overload is probably over. */
const CALM_RESULTS = 16;
const CALM_TIMEOUTS = 6;
