/**
 * Slows a node down while its timers come late, because its process lacks CPU time. Without that,
 * late acks cause suspicions, and their gossip makes more acks late.
 */
import { sizeFactor } from '../../../blocks/data/index.ts';
import type { SharedConfig } from '../process-shared-data.ts';

/** Doubles the factor after a late timer, and lowers it by one after a punctual one. */
export function nextLagFactor(
  factor: number,
  lateMs: number,
  live: number,
  { adaptivePace, gossipIntervalMs }: SharedConfig,
): number {
  const isLate = lateMs > gossipIntervalMs * LATE_SHARE && adaptivePace && sizeFactor(live) > 1;
  return isLate ? Math.min(FACTOR_MAX, 2 * factor) : Math.max(1, factor - 1);
}

/** A slow join shows an overloaded seed or machine, so the node starts at the slowest pace. */
export function firstLagFactor(joinMs: number, live: number, config: SharedConfig): number {
  const isSlow = joinMs > SLOW_JOIN_PERIODS * config.probeIntervalMs;
  return isSlow && config.adaptivePace && sizeFactor(live) > 1 ? FACTOR_MAX : 1;
}

/** 20 ms by default. */
const LATE_SHARE = 0.1;
/** Allows one repeated request, because a seed ignores some if a thousand nodes join at once. */
const SLOW_JOIN_PERIODS = 1.5;
const FACTOR_MAX = 10;
