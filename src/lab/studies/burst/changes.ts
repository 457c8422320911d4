/** The events in the life of a fleet that change many members at once. */
import { Xoshiro128 } from '../../../core/index.ts';
import { nodesBetween } from '../../designs/list-agreement.ts';
import type { BurstCluster } from './burst-cluster.ts';
import { SEEDS, type BurstSetting } from './burst-setting.ts';

/** A leaving member stops within two seconds. */
const DOWNTIME_MS = 3000;

export interface Change {
  /** Number of nodes that run beforehand, and of all nodes. */
  readonly running: number;
  readonly size: number;
  /** Runs before the warm-up. */
  readonly prepare?: (cluster: BurstCluster) => void;
  readonly steps: readonly Step[];
  /** Picks the member to crash, if there is one yet. Default: the latest watched participant. */
  readonly pickVictim?: (cluster: BurstCluster) => number | undefined;
}

interface Step {
  /** Time from the start of the change. */
  readonly atMs: number;
  readonly run: (cluster: BurstCluster) => void;
  /** Members that have done their part after this step, so one of them may crash. */
  readonly done: readonly number[];
}

export function planChange(
  { change, count, nodes, rate }: BurstSetting & { readonly count: number },
  seed: number,
): Change {
  const first = nodes - count;
  const changing = nodesBetween(first, nodes);
  const sizes = { running: nodes, size: nodes };
  const atOnce = (done: readonly number[], run: Step['run']): Change => ({
    ...sizes,
    steps: [{ atMs: 0, run, done }],
  });
  const rolling = (delayMs: number, offset: number): Step[] =>
    changing.flatMap((node, i): Step[] => {
      const atMs = (1000 * i) / rate!;
      return [
        { atMs, run: (cluster) => cluster.leave(node), done: [] },
        startStep(atMs + delayMs, node + offset, SEEDS),
      ];
    });
  switch (change) {
    case 'start': {
      const random = new Xoshiro128(seed, 'joins');
      const steps = changing.map((node) => startStep(random.float() * JOINS_WITHIN_MS, node, 1));
      // Waiting for a watch would hide that the watches of a mass start open late.
      const offset = random.below(count);
      const victims = [...changing.slice(offset), ...changing.slice(0, offset)];
      const pickVictim = (cluster: BurstCluster): number | undefined =>
        victims.find((node) => cluster.isMember(node) && cluster.isListed(node));
      return { ...sizes, running: first, steps, pickVictim };
    }
    case 'tags':
      return atOnce(changing, (cluster) => {
        for (const node of changing) cluster.changeTags(node);
      });
    case 'restart':
      return { ...sizes, steps: rolling(DOWNTIME_MS, 0) };
    case 'outage':
      return atOnce(nodesBetween(0, first), (cluster) => {
        for (const node of changing) cluster.fail(node, 'power-off');
      });
    case 'merge':
      return {
        ...atOnce(changing, ({ trial }) => trial.apply({ type: 'heal' })),
        prepare: (cluster) => cluster.split(first),
      };
    case 'churn':
      return { ...sizes, size: nodes + count, steps: rolling(0, count) };
  }
}

function startStep(atMs: number, node: number, seeds: number): Step {
  return { atMs, run: (cluster) => cluster.start(node, seeds), done: [node] };
}

/** All nodes of a mass start begin within this time. */
export const JOINS_WITHIN_MS = 10;
