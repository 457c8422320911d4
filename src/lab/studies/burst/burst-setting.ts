/** The settings of a burst, with their defaults and the rules between them. */
import type { LatencyModel } from '../../../core/network/latency.ts';
import { refuse } from '../../basics/parameter.ts';
import type { Tuning } from '../../designs/adapter.ts';

export const CHANGE_NAMES = ['start', 'tags', 'restart', 'outage', 'merge', 'churn'] as const;
export type ChangeName = (typeof CHANGE_NAMES)[number];

/** Times are in milliseconds. */
export interface BurstSetting {
  readonly design: 'hearsay' | 'serf';
  readonly nodes: number;
  readonly change: ChangeName;
  /** Number of members that change. */
  readonly count?: number;
  /** Members per second, for `restart` and `churn`. */
  readonly rate?: number;
  readonly tagBytes: number;
  /** Number of departed members that the cluster remembers beforehand. */
  readonly tombstones?: number;
  readonly loss: number;
  /** CPU quota of each member, as a share of a core. Default: computing is free. */
  readonly cpu?: number;
  /** Number of members that also crash: 0 or 1. */
  readonly crash: number;
  /** Earliest time of the crash, from the start of the change. */
  readonly crashAfter?: number;
  /** How long to wait for agreement once the change has ended and the crash is due. */
  readonly limit: number;
}

export interface BurstOptions extends Partial<BurstSetting> {
  readonly change: ChangeName;
  readonly seed: number;
  readonly tuning?: Tuning;
  readonly latency?: LatencyModel;
}

export const BURST_DEFAULTS = {
  design: 'hearsay',
  nodes: 100,
  tagBytes: 200,
  loss: 0,
  crash: 1,
  limit: 120_000,
} as const;

/** These members stay up during a restart or churn, so that the others can join. */
export const SEEDS = 3;
/** 17 a second restarts 1,000 members in a minute. */
export const RATES: Readonly<Partial<Record<ChangeName, number>>> = { restart: 17, churn: 1 };

/** The share of members that change by default, and the number that must not change. */
const COUNTS: Readonly<Record<ChangeName, { readonly share: number; readonly spared: number }>> = {
  start: { share: 1, spared: 1 },
  tags: { share: 1, spared: 0 },
  restart: { share: 1, spared: SEEDS },
  outage: { share: 1 / 3, spared: 2 },
  merge: { share: 1 / 2, spared: 1 },
  churn: { share: 1 / 10, spared: SEEDS },
};

export function countMaxOf(change: ChangeName, nodes: number): number {
  return nodes - COUNTS[change].spared;
}

/**
 * Fills in what depends on the change, and drops what doesn't apply to it.
 *
 * @throws UsageError BAD_OPTION
 */
export function completeBurst(setting: BurstSetting): BurstSetting & { readonly count: number } {
  const { change, crash, design, nodes, tombstones } = setting;
  const countMax = countMaxOf(change, nodes);
  const { count = Math.min(countMax, Math.ceil(nodes * COUNTS[change].share)) } = setting;
  if (count > countMax)
    refuse(`count: expected 1 to ${countMax} for ${change} with ${nodes} nodes`);
  if (tombstones && design !== 'hearsay') refuse('--tombstones requires the hearsay design');
  const { rate = RATES[change], crashAfter, ...others } = setting;
  return {
    ...others,
    count,
    ...(change in RATES && { rate: rate! }),
    ...(crash > 0 && crashAfter !== undefined && { crashAfter }),
  };
}
