import type { Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. The defaults are those of Akka 2.6 and Pekko 1. */
export interface AkkaConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Nodes to join. Without any, the node starts a cluster. */
  readonly seeds: readonly Address[];
  /** Interval for gossip, heartbeats and leader actions. */
  readonly intervalMs: number;
  /** `failure-detector.threshold`. */
  readonly phiThreshold: number;
  /**
   * `split-brain-resolver.stable-after`. With 0, unreachable members stay in the cluster, as they
   * do in Akka until its resolver is enabled.
   */
  readonly stableAfterMs: number;
}

export const AKKA_DEFAULTS: Omit<AkkaConfig, 'name'> = {
  seeds: [],
  intervalMs: 1000,
  phiThreshold: 8,
  stableAfterMs: 20_000,
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function akkaConfig(given: GivenOptions<AkkaConfig>): AkkaConfig {
  return checkConfig({ ...AKKA_DEFAULTS, ...given }, RANGES);
}

const RANGES = {
  intervalMs: [10, 3_600_000],
  phiThreshold: [1, 100],
  stableAfterMs: [0, 3_600_000],
} as const;
