import { UsageError, type Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. The defaults come from the paper, where it gives them. */
export interface DynamoConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Nodes that all others know. */
  readonly seeds: readonly Address[];
  readonly gossipIntervalMs: number;
  /** Reply timeout. A slower node counts as failed. */
  readonly timeoutMs: number;
  /** Positions of each node on the ring. */
  readonly virtualNodes: number;
  /** N: number of nodes that store a value. */
  readonly replicas: number;
  /** R: number of replies required for a read. */
  readonly reads: number;
  /** W: number of nodes that must have stored a write. */
  readonly writes: number;
}

export const DYNAMO_DEFAULTS: Omit<DynamoConfig, 'name'> = {
  seeds: [],
  gossipIntervalMs: 1000,
  timeoutMs: 3000,
  virtualNodes: 16,
  replicas: 3,
  reads: 2,
  writes: 2,
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function dynamoConfig(given: GivenOptions<DynamoConfig>): DynamoConfig {
  const config = checkConfig({ ...DYNAMO_DEFAULTS, ...given }, RANGES);
  const { reads, replicas, writes } = config;
  if (Math.max(reads, writes) > replicas)
    throw new UsageError('BAD_OPTION', `reads and writes: must be at most ${replicas} (replicas)`);
  return config;
}

const RANGES = {
  gossipIntervalMs: [10, 3_600_000],
  timeoutMs: [10, 3_600_000],
  virtualNodes: [1, 1024],
  replicas: [1, 16],
  reads: [1, 16],
  writes: [1, 16],
} as const;
