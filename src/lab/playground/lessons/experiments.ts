/** The measurement behind the answer of each step. The shown run is one of its runs. */
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { converge } from '../../studies/membership/converge.ts';
import { measureScenario } from '../../scenario/measure-scenario.ts';
import { pushSum } from '../../experiments/push-sum.ts';
import { PLAYGROUND_DESIGNS } from '../designs.ts';
import type { LinkedRun } from '../link.ts';
import { plannedEndMs } from '../run-end.ts';
import { roundAt } from '../run-status.ts';
import { scenarioOf } from '../scenario.ts';
import { SERVICE_BREAKS_MS } from '../scenes.ts';
import type { PlaygroundSettings } from '../settings.ts';
import { keyExchange } from './key-exchange.ts';
import { lessonRun, pushSumOf, type LessonChoice } from './lessons.ts';
import { NEVER, RunSearch } from './run-search.ts';

export const SIZES = [5, 10, 20, 50, 100];
export const COST_SIZES = [10, 100, 1000, 10_000];
/** Seeds for a mean. More would delay the answer. */
export const RUNS = 10;
/** After so many rounds, the news of a lesson reaches no further node. */
const NEWS_ROUNDS = 40;

export const EXPERIMENTS = {
  tables(choice: LessonChoice) {
    const { intervalMs } = lessonRun(choice)!.settings;
    const common = { design: 'heartbeat', mode: 'push', peers: 2, loss: 0 } as const;
    return SIZES.flatMap((nodes) =>
      seedsFrom(choice.seed, 5).map((seed) => {
        const run = converge({ ...common, nodes, fanout: Number(choice.value), seed });
        // Its own count follows the nodes' timers. The picture's follows the clock.
        return { ...run, rounds: run.timeMs === null ? null : roundAt(run.timeMs, intervalMs) };
      }),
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
  failover: measureFailover,
  slot: shownRun,
  copies: (choice: LessonChoice) => COST_SIZES.map((nodes) => measure(choice, { nodes })),
  zones: shownRun,
  interval: shownRun,
  'push-sum': (choice: LessonChoice) => pushSum(pushSumOf(choice)),
  service: measureFailedCheck,
};

/** Time at which the measurement of a run ends. */
export function measuredUntilMs(run: LinkedRun): number {
  return plannedEndMs(run) ?? NEWS_ROUNDS * run.settings.intervalMs;
}

function shownRun(choice: LessonChoice, runs = 1) {
  return seedsFrom(choice.seed, runs).map((seed) => measure(choice, { seed }));
}

/** Waits for the table, because a node uses a new master up to one tick after it learns of it. */
function measureFailover(choice: LessonChoice) {
  const search = new RunSearch(lessonRun(choice)!);
  const atMs = search.when((ms) =>
    search.column('slotOwner', ms).every((owner, node) => node === 0 || owner === 'n3'),
  );
  const usedMs = atMs === NEVER ? null : atMs - search.run.clicks[0]!.atMs;
  return [{ ...measure(choice), usedMs }];
}

/** Follows only the failed check. The usual measure is the slowest of all writes. */
function measureFailedCheck(choice: LessonChoice) {
  const scenario = scenarioFor(choice);
  const timesMs: number[] = [];
  const outcome = PLAYGROUND_DESIGNS[scenario.design]!.run(scenario, (run) => {
    run.on((_, event) => {
      const isChange = (event as { readonly type: string }).type === 'state-changed';
      if (isChange && run.elapsedMs >= SERVICE_BREAKS_MS) timesMs.push(run.elapsedMs);
    });
  });
  const isKnown = timesMs.length === scenario.nodes;
  return [{ ...outcome, knownMs: isKnown ? timesMs.at(-1)! - timesMs[0]! : null }];
}

function measure(choice: LessonChoice, changes?: Partial<PlaygroundSettings>) {
  return measureScenario(scenarioFor(choice, changes), PLAYGROUND_DESIGNS);
}

function scenarioFor(choice: LessonChoice, changes?: Partial<PlaygroundSettings>) {
  const run = lessonRun(choice)!;
  return scenarioOf({ ...run.settings, ...changes }, run.clicks, measuredUntilMs(run));
}

function seedsFrom(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, i) => first + i);
}
