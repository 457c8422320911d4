/**
 * Slows a node down while its timers come late, because its process lacks CPU time. Without that,
 * late acks cause suspicions, and their gossip makes more acks late.
 */
import { sizeFactor } from './sync-interval.ts';
import type { SharedConfig } from './process-shared-data.ts';

/** True if intervals adapt, which saves too little in a small cluster. */
export function maySlowDown(config: SharedConfig, live: number): boolean {
  return config.adaptivePace && sizeFactor(live) > 1;
}

function isLate(lateMs: number, config: SharedConfig): boolean {
  return lateMs > config.gossipIntervalMs * LATE_SHARE;
}

/** Doubles the factor after a late timer, and lowers it by one after a punctual one. */
export function nextLagFactor(
  factor: number,
  lateMs: number,
  live: number,
  config: SharedConfig,
): number {
  const slowsDown = isLate(lateMs, config) && maySlowDown(config, live);
  return slowsDown ? Math.min(FACTOR_MAX, 2 * factor) : Math.max(1, factor - 1);
}

/** A slow join shows an overloaded seed or machine, so the node starts at the slowest pace. */
export function firstLagFactor(joinMs: number, live: number, config: SharedConfig): number {
  const isSlow = joinMs > SLOW_JOIN_PERIODS * config.probeIntervalMs;
  return isSlow && maySlowDown(config, live) ? FACTOR_MAX : 1;
}

/** 20 ms by default. */
const LATE_SHARE = 0.1;
/** Allows one repeated request, because a seed ignores some if a thousand nodes join at once. */
const SLOW_JOIN_PERIODS = 1.5;
const FACTOR_MAX = 10;
