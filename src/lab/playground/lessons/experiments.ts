/** The measurement behind the answer of each step. The shown run is one of its runs. */
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { converge } from '../../studies/membership/converge.ts';
import { measureScenario } from '../../scenario/measure-scenario.ts';
import { pushSum } from '../../experiments/push-sum.ts';
import { PLAYGROUND_DESIGNS } from '../designs.ts';
import type { LinkedRun } from '../link.ts';
import { plannedEndMs } from '../run-end.ts';
import { scenarioOf } from '../scenario.ts';
import type { PlaygroundSettings } from '../settings.ts';
import { keyExchange } from './key-exchange.ts';
import { lessonRun, pushSumOf, type LessonChoice } from './lessons.ts';

export const SIZES = [5, 10, 20, 50, 100];
export const COST_SIZES = [10, 100, 1000, 10_000];
/** Seeds for a mean. More would delay the answer. */
export const RUNS = 10;
/** After so many rounds, the news of a lesson reaches no further node. */
const NEWS_ROUNDS = 40;

export const EXPERIMENTS = {
  tables({ seed, value }: LessonChoice) {
    const common = { design: 'heartbeat', mode: 'push', peers: 2, loss: 0 } as const;
    return SIZES.flatMap((nodes) =>
      seedsFrom(seed, 5).map((seed) => converge({ ...common, nodes, fanout: Number(value), seed })),
    );
  },
  exchange(choice: LessonChoice) {
    const varied = [6, 100].flatMap((nodes) => RUMOR_MODES.map((mode) => ({ nodes, mode })));
    return varied.flatMap((settings) =>
      seedsFrom(choice.seed, RUNS).map((seed) => ({
        settings,
        ...measure(choice, { ...settings, seed }),
      })),
    );
  },
  keys: keyExchange,
  rumor: (choice: LessonChoice) => shownRun(choice, RUNS),
  repair: shownRun,
  heartbeat: shownRun,
  timeout: shownRun,
  refutation: shownRun,
  link: shownRun,
  merge: shownRun,
  quorum: shownRun,
  failover: shownRun,
  slot: shownRun,
  copies: (choice: LessonChoice) => COST_SIZES.map((nodes) => measure(choice, { nodes })),
  zones: shownRun,
  interval: shownRun,
  'push-sum': (choice: LessonChoice) => pushSum(pushSumOf(choice)),
  service: shownRun,
};

/** Time at which the measurement of a run ends. */
export function measuredUntilMs(run: LinkedRun): number {
  return plannedEndMs(run) ?? NEWS_ROUNDS * run.settings.intervalMs;
}

function shownRun(choice: LessonChoice, runs = 1) {
  return seedsFrom(choice.seed, runs).map((seed) => measure(choice, { seed }));
}

function measure(choice: LessonChoice, changes: Partial<PlaygroundSettings>) {
  const run = lessonRun(choice)!;
  const scenario = scenarioOf({ ...run.settings, ...changes }, run.clicks, measuredUntilMs(run));
  return measureScenario(scenario, PLAYGROUND_DESIGNS);
}

function seedsFrom(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, i) => first + i);
}
