import { PACKET_BYTES_MAX, UsageError, type Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. */
export interface HeartbeatConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Contacted while this node knows no other live member, and to heal partitions. */
  readonly seeds: readonly Address[];
  /** `push`: a node sends its table. `pull`: it asks for the receiver's. `push-pull`: both. */
  readonly mode: HeartbeatMode;
  /** Number of members that get the table in each gossip round. */
  readonly fanout: number;
  readonly heartbeatIntervalMs: number;
  readonly gossipIntervalMs: number;
  /** Time without a new heartbeat after which a member is suspect. */
  readonly failureTimeoutMs: number;
  /** Time after which it is dead. It is removed after this and the failure timeout together. */
  readonly cleanupTimeoutMs: number;
  /** Maximum size of a message. A larger table is split. */
  readonly packetBytesMax: number;
}

export const HEARTBEAT_MODES = ['push', 'pull', 'push-pull'] as const;
export type HeartbeatMode = (typeof HEARTBEAT_MODES)[number];

/** Typical textbook values: one heartbeat per second, and suspicion after five seconds. */
export const HEARTBEAT_DEFAULTS: Omit<HeartbeatConfig, 'name'> = {
  seeds: [],
  mode: 'push-pull',
  fanout: 3,
  heartbeatIntervalMs: 1000,
  gossipIntervalMs: 500,
  failureTimeoutMs: 5000,
  cleanupTimeoutMs: 10_000,
  packetBytesMax: PACKET_BYTES_MAX,
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function heartbeatConfig(given: GivenOptions<HeartbeatConfig>): HeartbeatConfig {
  const config = checkConfig({ ...HEARTBEAT_DEFAULTS, ...given }, RANGES);
  if (!HEARTBEAT_MODES.includes(config.mode)) {
    throw new UsageError(
      'BAD_OPTION',
      `mode: expected push, pull or push-pull, not ${config.mode}`,
    );
  }
  if (config.cleanupTimeoutMs <= config.failureTimeoutMs) {
    throw new UsageError('BAD_OPTION', 'cleanupTimeoutMs: must be above failureTimeoutMs');
  }
  return config;
}

/** A packet must fit the largest entry. 65,507 bytes is the maximum of UDP over IPv4. */
const RANGES = {
  fanout: [1, 64],
  heartbeatIntervalMs: [10, 3_600_000],
  gossipIntervalMs: [10, 3_600_000],
  failureTimeoutMs: [20, 86_400_000],
  cleanupTimeoutMs: [20, 86_400_000],
  packetBytesMax: [256, 65_507],
} as const;
