/**
 * Slows a node down while its timers come late, because its process lacks CPU time. Without that,
 * late acks cause suspicions, and their gossip makes more acks late.
 */
import { sizeFactor } from '../../../blocks/data/index.ts';
import type { SharedConfig } from '../process-shared-data.ts';

export class TimerLag {
  readonly #config: SharedConfig;
  /** Factor for intervals and timeouts, 1 to {@link FACTOR_MAX}. */
  factor = 1;

  constructor(config: SharedConfig) {
    this.#config = config;
  }

  /** Doubles the factor after a late timer, and lowers it by one after a punctual one. */
  note(lateMs: number, live: number): void {
    const { adaptivePace, gossipIntervalMs } = this.#config;
    const isLate = lateMs > gossipIntervalMs * LATE_SHARE && adaptivePace && sizeFactor(live) > 1;
    this.factor = isLate ? Math.min(FACTOR_MAX, 2 * this.factor) : Math.max(1, this.factor - 1);
  }
}

/** 20 ms by default. */
const LATE_SHARE = 0.1;
const FACTOR_MAX = 10;
