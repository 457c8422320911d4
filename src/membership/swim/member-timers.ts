import { ROUNDING_MS } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';

/**
 * Timers of one kind, by member. Timers cannot be cancelled, so one for each suspicion would let
 * forged suspicions fill the memory. Instead each member has at most one pending timer that is
 * early enough; if it fires too early, it is set again.
 */
export class MemberTimers {
  readonly #timer: number;
  /** Time of the earliest pending timer, by slot. */
  #pending: Map<number, number> | undefined;

  constructor(timer: number) {
    this.#timer = timer;
  }

  /** Makes a timer fire at this time or earlier. */
  set(env: MembershipEnv, slot: number, atMs: number): void {
    const pending = this.#pending?.get(slot);
    if (pending !== undefined && pending <= atMs) return;
    (this.#pending ??= new Map()).set(slot, atMs);
    env.after(Math.max(0, atMs - env.now), this.#timer, slot);
  }

  /** True if this time has come. Otherwise sets the timer that has just fired again. */
  isDue(env: MembershipEnv, slot: number, atMs: number): boolean {
    const pending = this.#pending?.get(slot);
    if (pending !== undefined && pending <= env.now + ROUNDING_MS) this.#pending?.delete(slot);
    if (env.now >= atMs - ROUNDING_MS) return true;
    if (atMs < Infinity) this.set(env, slot, atMs);
    return false;
  }
}
