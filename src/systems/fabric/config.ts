import type { Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Times are in milliseconds. The defaults are those of Fabric 2 and 3. */
export interface FabricConfig {
  /** 1 … 128 bytes, unique in the cluster. */
  readonly name: string;
  /** Bootstrap peers. */
  readonly seeds: readonly Address[];
  /** `propagatePeerNum`: number of peers that get each new message. */
  readonly fanout: number;
  readonly aliveIntervalMs: number;
  /** `aliveExpirationTimeout`: time without a new message after which a peer is dead. */
  readonly expirationMs: number;
  readonly pullIntervalMs: number;
  /** `useLeaderElection`. */
  readonly election: boolean;
}

export const FABRIC_DEFAULTS: Omit<FabricConfig, 'name'> = {
  seeds: [],
  fanout: 3,
  aliveIntervalMs: 5000,
  expirationMs: 25_000,
  pullIntervalMs: 4000,
  election: false,
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function fabricConfig(given: GivenOptions<FabricConfig>): FabricConfig {
  return checkConfig({ ...FABRIC_DEFAULTS, ...given }, RANGES);
}

const RANGES = {
  fanout: [1, 64],
  aliveIntervalMs: [10, 3_600_000],
  expirationMs: [20, 86_400_000],
  pullIntervalMs: [10, 3_600_000],
} as const;
