import type { Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. The defaults are those of Cassandra 5.0. */
export interface CassandraConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Contacted at startup, and occasionally afterwards. */
  readonly seeds: readonly Address[];
  readonly gossipIntervalMs: number;
  /** `phi_convict_threshold`: a node is marked down above this φ. */
  readonly phiThreshold: number;
  /** `ring_delay_ms`: how long a leaving node keeps gossiping. */
  readonly ringDelayMs: number;
}

export const CASSANDRA_DEFAULTS: Omit<CassandraConfig, 'name'> = {
  seeds: [],
  gossipIntervalMs: 1000,
  phiThreshold: 8,
  ringDelayMs: 30_000,
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function cassandraConfig(given: GivenOptions<CassandraConfig>): CassandraConfig {
  return checkConfig({ ...CASSANDRA_DEFAULTS, ...given }, RANGES);
}

const RANGES = {
  gossipIntervalMs: [10, 3_600_000],
  phiThreshold: [1, 100],
  ringDelayMs: [0, 3_600_000],
} as const;
