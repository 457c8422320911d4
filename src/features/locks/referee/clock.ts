/** Limits the wall clock of this node by the referee's, so that one wrong clock harms no job. */
import type { LockEnv } from '../contract/env.ts';

export class RefereeClock {
  /** Least and greatest value of the referee's clock minus the steady clock of this node. */
  #leastMs = -Infinity;
  #mostMs = Infinity;

  /** The referee has read its clock at some time between `sentMs` and now. */
  handleAnswer(env: LockEnv, sentMs: number, wallMs: number | undefined): void {
    if (wallMs === undefined || !Number.isFinite(wallMs)) return;
    this.#leastMs = wallMs - env.now - TOLERANCE_MS;
    this.#mostMs = wallMs - sentMs + TOLERANCE_MS;
    const aheadMs = env.wallMs - this.timeMs(env);
    if (Math.abs(aheadMs) > TOLERANCE_MS) env.emit({ type: 'lock-clock-differs', aheadMs });
  }

  timeMs({ now, wallMs }: LockEnv): number {
    return Math.min(Math.max(wallMs, now + this.#leastMs), now + this.#mostMs);
  }
}

/** Clocks differ by up to a second, and Kubernetes tells only whole seconds. */
const TOLERANCE_MS = 2000;
