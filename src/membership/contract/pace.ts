import type { HearsayConfig } from './config.ts';
import type { SharedConfig } from './process-shared-data.ts';
import { sizeFactor } from './sync-interval.ts';

/** How much this node slows down because its timers are late. `local-condition/` decides. */
export interface Pace {
  /** Multiplies intervals and timeouts; 1 while timers are on time. */
  readonly lagFactor: number;
  /** The smaller factor for probes. Values up to 1 mean no slowdown. */
  readonly probeLagFactor: number;
  /** Reports how late a periodic timer fired. */
  noteLag(lateMs: number): void;
}

/** True if intervals adapt, which saves too little in a small cluster. */
export function maySlowDown(config: SharedConfig, live: number): boolean {
  return config.adaptivePace && sizeFactor(live) > 1;
}

/** Longer than a round trip, which the probe timeout bounds: 200 ms by default. */
export function hedgeAfterMs({ probeTimeoutMs }: HearsayConfig): number {
  return Math.min(probeTimeoutMs * HEDGE_SHARE, HEDGE_MS_MAX);
}

const HEDGE_SHARE = 0.4;
/** Half of the time after which the kernel repeats the SYN anyway. */
const HEDGE_MS_MAX = 500;
