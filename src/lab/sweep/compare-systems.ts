/** The standard comparison of the designs: each of the first questions as a scenario. */
import { UsageError, Xoshiro128 } from '../../core/index.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { DESIGN_NAMES, type DesignName } from '../designs/trial.ts';
import { planSweep, withDesignKeys, type SweepPlan, type SweepValue } from './sweep-plan.ts';
import type { SweepOptions } from './sweep-plan.ts';

/** In table order: this library first, the textbook protocol last. */
export const COMPARED_DESIGNS: readonly DesignName[] = [
  ...DESIGN_NAMES.filter((name) => name !== 'heartbeat'),
  'heartbeat',
];

/** Enough seeds for large differences, in a few minutes. */
export const COMPARISON_DEFAULTS = { nodes: [10, 30, 100], runs: 3 };

/** Name of the parameter that only a standard comparison has. */
export const SITUATION = 'situation';
const SITUATIONS = ['join', 'crash', 'power-off', 'overload', 'partition'] as const;
/** `overload`: the messages of some nodes are held back while their timers keep running. */
export type Situation = (typeof SITUATIONS)[number];

/**
 * Time before the first change. Cassandra's detector needs about two minutes of heartbeats, and
 * traffic is measured in the second half: one push-pull interval of Serf with 100 nodes.
 */
export const WARM_UP_MS = 180_000;
/** The longest period of a timer with 30 nodes: Serf's reconnect interval. */
const PHASE_MS_MAX = 30_000;
export const PARTITION_MS = 90_000;

/** How long a run continues after its first change. */
export const OBSERVED_MS: Readonly<Record<Situation, number>> = {
  join: 30_000,
  crash: 80_000,
  'power-off': 80_000,
  overload: 135_000,
  partition: 2 * PARTITION_MS,
};

export interface ComparisonOptions extends Pick<SweepOptions, 'own'> {
  readonly designs: readonly SweepValue[];
  /** Cluster sizes. Traffic is measured at each, and everything else only at the middle one. */
  readonly sizes: readonly SweepValue[];
  readonly seeds: readonly number[];
  /** Other settings, such as `loss`. Each combination is compared separately. */
  readonly parameters?: SweepOptions['parameters'];
}

/** @throws UsageError if a cluster is too small */
export function planComparison({
  designs,
  own,
  parameters = [],
  seeds,
  sizes: given,
}: ComparisonOptions): SweepPlan {
  const sizes = [...new Set(given)].map(checkedSize).toSorted((a, b) => a - b);
  const compared = withDesignKeys({ name: 'design', values: designs });
  const plans = SITUATIONS.flatMap((situation) =>
    (situation === 'join' ? sizes : [middleOf(sizes)]).map((nodes) => {
      const { runs } = planSweep({
        data: scenarioOf(situation, nodes),
        parameters: [compared, ...parameters],
        own,
        // Traffic hardly depends on the seed.
        seeds: nodes === middleOf(sizes) ? seeds : seeds.slice(0, 1),
      });
      const settings = { situation, nodes };
      return runs.map((run) => ({
        settings: { ...settings, ...run.settings },
        scenario: withRandomPhase(run.scenario),
      }));
    }),
  );
  return {
    parameters: [
      { name: SITUATION, values: SITUATIONS },
      { name: 'nodes', values: sizes },
      compared,
      ...parameters,
    ],
    runs: plans.flat().map((run, index) => ({ ...run, index })),
    missingCommands: [],
  };
}

function checkedSize(size: SweepValue): number {
  if (typeof size === 'number' && Number.isInteger(size) && size >= NODES_MIN) return size;
  throw new UsageError(
    'BAD_OPTION',
    `nodes: expected a whole number of at least ${NODES_MIN}, not ${size}`,
  );
}

/** The cluster size at which faults are simulated. */
export function middleOf(sizes: readonly number[]): number {
  return sizes[Math.floor((sizes.length - 1) / 2)]!;
}

function scenarioOf(situation: Situation, nodes: number): object {
  const atMs = WARM_UP_MS;
  const untilMs = atMs + OBSERVED_MS[situation];
  switch (situation) {
    case 'join':
      return { nodes: [{ name: `n0..n${nodes - 1}` }, { name: 'new', atMs }], untilMs };
    case 'crash':
    case 'power-off':
      return { nodes, timeline: [{ atMs, type: situation, node: 'n2' }], untilMs };
    case 'overload': {
      const again = { node: `n1..n${Math.ceil(nodes / 10)}`, everyMs: 32_500, times: 4 };
      const timeline = [
        { atMs, type: 'starve', ...again },
        { atMs: atMs + 32_000, type: 'feed', ...again },
      ];
      return { nodes, timeline, untilMs };
    }
    case 'partition': {
      const groups = [`n0..n${Math.floor(nodes / 3) - 1}`];
      const timeline = [
        { atMs, type: 'partition', groups },
        { atMs: atMs + PARTITION_MS, type: 'heal' },
      ];
      return { nodes, timeline, untilMs };
    }
  }
}

/**
 * Delays all changes by a time that depends only on the seed. Nodes start together, so a fixed time
 * would always hit the same lucky or unlucky moment of their timers.
 */
function withRandomPhase(scenario: Scenario): Scenario {
  const { faults, nodes, seed, untilMs } = scenario;
  const delayMs = new Xoshiro128(seed, 'phase').below(PHASE_MS_MAX);
  const delayed = <T extends { readonly atMs?: number }>(change: T): T =>
    change.atMs === undefined ? change : { ...change, atMs: change.atMs + delayMs };
  return {
    ...scenario,
    nodes: typeof nodes === 'number' ? nodes : nodes.map(delayed),
    faults: faults.map(delayed),
    untilMs: untilMs + delayMs,
  };
}

/** A third of the nodes is separated: one or more. */
const NODES_MIN = 4;
