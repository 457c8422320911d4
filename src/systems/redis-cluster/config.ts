import { UsageError, type Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';
import { keySlot, parseSlots } from './slots.ts';

/** Times are in milliseconds. The defaults are those of Redis 7. */
export interface RedisClusterConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Nodes to meet at the start. */
  readonly seeds: readonly Address[];
  /** `cluster-node-timeout`: time without a pong after which a node is suspect. */
  readonly nodeTimeoutMs: number;
  /** Name of the master, for a replica. */
  readonly replicaOf: string;
  /**
   * A master's slots, such as `0-5460`. Defaults to the slot that its name hashes to, so every
   * master has a vote.
   */
  readonly slots: string;
}

export const REDIS_CLUSTER_DEFAULTS: Omit<RedisClusterConfig, 'name'> = {
  seeds: [],
  nodeTimeoutMs: 15_000,
  replicaOf: '',
  slots: '',
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function redisClusterConfig(given: GivenOptions<RedisClusterConfig>): RedisClusterConfig {
  const ranges = { nodeTimeoutMs: [100, 3_600_000] } as const;
  const config = checkConfig({ ...REDIS_CLUSTER_DEFAULTS, ...given }, ranges);
  const { replicaOf, name } = config;
  if (replicaOf === name) throw new UsageError('BAD_OPTION', 'replicaOf: must be a different node');
  if (replicaOf !== '' && config.slots !== '')
    throw new UsageError('BAD_OPTION', 'slots: cannot be set on a replica');
  parseSlots(config.slots);
  const own = replicaOf === '' ? String(keySlot(name)) : '';
  return { ...config, slots: config.slots === '' ? own : config.slots };
}
