/** Designs that can be searched, with their faults and options. */
import type { ScenarioCheck } from '../../../sim/scenario/scenario.ts';
import { OPERATOR_FAULTS } from './commands.ts';
import { EVERYDAY_FAULTS } from './everyday-faults.ts';
import { NETWORK_FAULTS } from './network-faults.ts';
import { NODE_FAULTS } from './node-faults.ts';
import { RARE_FAULTS, type RareFault } from './rare-faults.ts';
import { SCALE_FAULTS } from './scale-faults.ts';
import type { FaultGenerator, ScenarioChoices } from '../../basics/scenario-choices.ts';

/** Time to recover after the last fault. */
export const BOUND_MS = 60_000;

/**
 * Limit for a node among forty: ten timers for each member, and two for each indirect ping, when
 * half of the members ask it about the other half.
 */
const TIMERS_MAX = 1200;

export interface SearchTarget {
  readonly faults: Readonly<Record<string, FaultGenerator>>;
  readonly rare: readonly RareFault[];
  /** Random options that a user might choose. */
  config(choices: ScenarioChoices): Record<string, unknown>;
  /** True if the design has shared state, queries, topics and the commands of `featureCalls`. */
  readonly hasFeatures: boolean;
  /** Checks in addition to those for all designs. */
  readonly checks: readonly ScenarioCheck[];
}

export const SEARCH_TARGETS: Readonly<Record<string, SearchTarget>> = {
  hearsay: {
    faults: { ...NODE_FAULTS, ...NETWORK_FAULTS, ...OPERATOR_FAULTS },
    rare: [...RARE_FAULTS, ...EVERYDAY_FAULTS, ...SCALE_FAULTS],
    hasFeatures: true,
    config(choices) {
      const config: Record<string, unknown> = {};
      if (choices.chance(0.7)) config['tombstoneMs'] = choices.between(90_000, 120_000);
      if (choices.chance(0.5)) config['accusers'] = choices.between(2, 3);
      if (choices.chance(0.7)) config['massRefusal'] = true;
      if (choices.chance(0.2)) config['exchangeIntervalMs'] = choices.between(5_000, 20_000);
      if (choices.chance(0.1)) config[choices.pick(SWITCHES)] = false;
      if (choices.chance(0.2)) config['tags'] = { text: 'x'.repeat(choices.between(1, 500)) };
      if (choices.chance(0.2)) config['streams'] = 'yes';
      if (choices.chance(0.5)) config['fanOutMembersMin'] = 2;
      if (choices.chance(0.3)) config['zoneRelays'] = choices.between(1, 2);
      return config;
    },
    checks: [
      { type: 'convergence', boundMs: BOUND_MS, counters: true },
      { type: 'one-life', boundMs: BOUND_MS },
      { type: 'departure', boundMs: BOUND_MS / 2 },
      { type: 'no-stuck-suspicion', boundMs: 2 * BOUND_MS },
      { type: 'bounded', timersMax: TIMERS_MAX },
    ],
  },
  heartbeat: {
    faults: { ...NODE_FAULTS, ...NETWORK_FAULTS },
    rare: [],
    hasFeatures: false,
    config: () => ({}),
    checks: [{ type: 'convergence', boundMs: BOUND_MS }],
  },
};

export const SUBJECT_NAMES: readonly string[] = Object.keys(SEARCH_TARGETS);

/** Options that can be turned off without losing a guarantee. */
const SWITCHES = [
  'localHealth',
  'nacks',
  'dynamicSuspicion',
  'tellSuspect',
  'streamProbe',
  'refusal',
  'lastQuestion',
  'pauseGuard',
] as const;
