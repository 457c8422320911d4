import type { Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. The names are those of memberlist's configuration. */
export interface SerfConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Nodes to join. */
  readonly seeds: readonly Address[];
  readonly probeIntervalMs: number;
  readonly probeTimeoutMs: number;
  /** Number of members asked to ping an unresponsive one on this node's behalf. */
  readonly indirectChecks: number;
  /** A suspicion lasts at least this many probe intervals, times log10 of the cluster size. */
  readonly suspicionMult: number;
  /** Without confirmations it lasts this many times longer. */
  readonly suspicionMaxTimeoutMult: number;
  /** An update is sent this many times, times log10 of the cluster size. */
  readonly retransmitMult: number;
  readonly gossipIntervalMs: number;
  readonly gossipNodes: number;
  readonly pushPullIntervalMs: number;
  /** Time until a new address can reuse a dead node's name. 0: only once it's removed. */
  readonly deadNodeReclaimMs: number;
  /** Tags, encoded, at most 512 bytes. */
  readonly meta: Uint8Array;
}

const LAN: Omit<SerfConfig, 'name' | 'seeds' | 'meta'> = {
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  indirectChecks: 3,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  retransmitMult: 4,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  pushPullIntervalMs: 30_000,
  deadNodeReclaimMs: 0,
};

const WAN: typeof LAN = {
  ...LAN,
  probeIntervalMs: 5000,
  probeTimeoutMs: 3000,
  suspicionMult: 6,
  gossipIntervalMs: 500,
  gossipNodes: 4,
  pushPullIntervalMs: 60_000,
};

/** The settings of programs that use memberlist. */
export const SERF_PRESETS = {
  serf: LAN,
  'consul-lan': LAN,
  'consul-wan': WAN,
  alertmanager: { ...LAN, pushPullIntervalMs: 60_000 },
} as const;

const NO_META = new Uint8Array(0);

export const SERF_DEFAULTS: Omit<SerfConfig, 'name'> = { ...LAN, seeds: [], meta: NO_META };

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function serfConfig(given: GivenOptions<SerfConfig>): SerfConfig {
  return checkConfig({ ...SERF_DEFAULTS, ...given }, RANGES);
}

const RANGES = {
  probeIntervalMs: [10, 3_600_000],
  probeTimeoutMs: [5, 3_600_000],
  indirectChecks: [0, 64],
  suspicionMult: [1, 100],
  suspicionMaxTimeoutMult: [1, 100],
  retransmitMult: [1, 100],
  gossipIntervalMs: [10, 3_600_000],
  gossipNodes: [1, 64],
  pushPullIntervalMs: [100, 3_600_000],
  deadNodeReclaimMs: [0, 86_400_000],
} as const;
