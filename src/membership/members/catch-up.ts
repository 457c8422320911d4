import type { MembershipEnv } from '../env.ts';
import { Timer } from '../timers.ts';

/**
 * Repeats the push-pull after many members have joined at once, because gossip about them would
 * take minutes. It ends after a few push-pulls without a difference.
 */
export class CatchUp {
  #roundsLeft = 0;

  /** Call it when gossip leaves a new member to push-pull. */
  start(env: MembershipEnv, live: number): void {
    const isWaiting = this.#roundsLeft > 0;
    this.#roundsLeft = ROUNDS;
    if (!isWaiting) this.#setTimer(env, live);
  }

  /** Call it with each push-pull. */
  handleTimer(env: MembershipEnv, live: number, lagFactor: number): void {
    this.#roundsLeft--;
    if (this.#roundsLeft > 0) this.#setTimer(env, live, lagFactor);
  }

  #setTimer(env: MembershipEnv, live: number, lagFactor = 1): void {
    const meanMs = Math.max(MS_MIN, (MS_MIN * lagFactor) / 2, live * MS_PER_MEMBER);
    env.after((0.5 + env.random.float()) * meanMs, Timer.CatchUp);
  }
}

/** Two nodes may lack the same members, so one push-pull without a difference is not enough. */
const ROUNDS = 3;
/** Limits the traffic of long lists: their digests cost 2 kB/s. */
const MS_PER_MEMBER = 2;
const MS_MIN = 1000;
