/** The standard comparison of the designs: each of the first questions as a scenario. */
import { UsageError } from '../../core/index.ts';
import { DESIGN_NAMES, type DesignName } from '../membership/trial.ts';
import { planSweep, withDesignKeys, type SweepPlan, type SweepValue } from './sweep-plan.ts';
import type { SweepOptions } from './sweep-plan.ts';

/** In the order of tables: this library first, the textbook last. */
export const COMPARED_DESIGNS: readonly DesignName[] = [
  ...DESIGN_NAMES.filter((name) => name !== 'heartbeat'),
  'heartbeat',
];

/** Enough seeds for medians, in one or two minutes. */
export const COMPARISON_DEFAULTS = { nodes: [10, 30, 100], runs: 3 };

/** Name of the parameter that only a standard comparison has. */
export const SITUATION = 'situation';
const SITUATIONS = ['join', 'crash', 'power-off', 'overload', 'partition'] as const;
export type Situation = (typeof SITUATIONS)[number];

export interface ComparisonOptions extends Pick<SweepOptions, 'own'> {
  readonly designs: readonly SweepValue[];
  /** Numbers of nodes. Traffic is measured with each, the rest only with the middle one. */
  readonly sizes: readonly SweepValue[];
  readonly seeds: readonly number[];
  /** Further settings, such as `loss`. Each combination is a comparison of its own. */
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
      const { id, runs } = planSweep({
        data: scenarioOf(situation, nodes),
        parameters: [compared, ...parameters],
        own,
        // Traffic hardly depends on the seed.
        seeds: nodes === middleOf(sizes) ? seeds : seeds.slice(0, 1),
      });
      const settings = { situation, nodes };
      return {
        id,
        runs: runs.map((run) => ({ ...run, settings: { ...settings, ...run.settings } })),
      };
    }),
  );
  return {
    parameters: [
      { name: SITUATION, values: SITUATIONS },
      { name: 'nodes', values: sizes },
      compared,
      ...parameters,
    ],
    runs: plans.flatMap(({ runs }) => runs).map((run, index) => ({ ...run, index })),
    id: plans.map(({ id }) => id).join('-'),
    missingCommands: [],
  };
}

function checkedSize(size: SweepValue): number {
  if (typeof size === 'number' && Number.isInteger(size) && size >= NODES_MIN) return size;
  throw new UsageError(
    'BAD_OPTION',
    `nodes: expected whole numbers from ${NODES_MIN}, not ${size}`,
  );
}

/** The number of nodes with which faults are simulated. */
export function middleOf(sizes: readonly number[]): number {
  return sizes[Math.floor((sizes.length - 1) / 2)]!;
}

/** Clusters have formed after 30 s. The ends leave time for the slowest design. */
function scenarioOf(situation: Situation, nodes: number): object {
  switch (situation) {
    case 'join':
      // Traffic is measured from 90 to 180 s: one push-pull interval of Serf with 100 nodes.
      return {
        nodes: [{ name: `n0..n${nodes - 1}` }, { name: 'new', atMs: '180s' }],
        untilMs: '210s',
      };
    case 'crash':
    case 'power-off':
      return { nodes, timeline: [{ atMs: '30s', type: situation, node: 'n2' }], untilMs: '110s' };
    case 'overload': {
      const node = `n1..n${Math.ceil(nodes / 10)}`;
      const again = { node, everyMs: '32500ms', times: 4 };
      const timeline = [
        { atMs: '30s', type: 'starve', ...again },
        { atMs: '62s', type: 'feed', ...again },
      ];
      return { nodes, timeline, untilMs: '165s' };
    }
    case 'partition': {
      const groups = [`n0..n${Math.floor(nodes / 3) - 1}`];
      const timeline = [
        { atMs: '30s', type: 'partition', groups },
        { atMs: '120s', type: 'heal' },
      ];
      return { nodes, timeline, untilMs: '210s' };
    }
  }
}

/** A third of the nodes is separated: one or more. */
const NODES_MIN = 4;
