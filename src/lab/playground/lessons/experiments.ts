/** The command of each step, and the same measurement for a browser. */
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { converge } from '../../membership/converge.ts';
import { spreadRumors, type RumorOptions } from '../../rumor/rumor.ts';
import { measureScenario } from '../../scenario/measure-scenario.ts';
import { SyncTrial } from '../../state/sync.ts';
import { exchangeRounds } from '../../subjects/exchange.ts';
import { pushSum } from '../../subjects/push-sum.ts';
import { measureQuorum } from '../../subjects/quorum.ts';
import { measureRedis } from '../../subjects/redis.ts';
import { PLAYGROUND_DESIGNS } from '../designs.ts';
import { plannedEndMs } from '../run-end.ts';
import { scenarioFileOf, scenarioOf } from '../scenario.ts';
import { stopOf } from '../settings.ts';
import { lessonRun, type LessonChoice } from './lessons.ts';

export interface Experiment<R> {
  /** The words after `hearsay sim`. */
  readonly command: string;
  /** The scenario that the command reads. */
  readonly file?: { readonly name: string; readonly text: string };
  /** Returns what the command prints with `--json`, as far as the answer needs it. */
  measure(): R;
}

export const SIZES = [5, 10, 20, 50, 100];
/** Long enough that the short intervals at the start weigh little. */
export const CALM_MS = 900_000;
const RUNS = 5;

export const EXPERIMENTS = {
  tables: ({ seed, value }: LessonChoice) => ({
    command:
      `converge --nodes ${SIZES.join()} --fanout ${value} --peers 2 --mode push --runs ` +
      `${RUNS}`,
    measure() {
      const common = { design: 'heartbeat', mode: 'push', peers: 2, loss: 0 } as const;
      return SIZES.flatMap((nodes) =>
        seedsFrom(seed).map((seed) => converge({ ...common, nodes, fanout: Number(value), seed })),
      );
    },
  }),
  exchange: ({ seed }: LessonChoice) => ({
    command: 'exchange --nodes 100 --runs 1',
    measure: () =>
      RUMOR_MODES.flatMap((mode) => exchangeRounds({ mode, nodes: 100, loss: 0, seed })),
  }),
  rumor: shownRumor,
  repair: ({ seed, value }: LessonChoice) => ({
    command: `sync --facts 1000 --differences ${value}`,
    measure() {
      const trial = new SyncTrial({ facts: 1000, differences: Number(value), seed });
      return (['full', 'digest', 'rateless'] as const).map((strategy) => trial.run({ strategy }));
    },
  }),
  timeout: shownScenario,
  refutation: shownScenario,
  link: shownScenario,
  merge: shownScenario,
  quorum: ({ seed, value }: LessonChoice) => ({
    command: `quorum --nodes ${value} --runs 1`,
    measure: () => measureQuorum({ nodes: Number(value), loss: 0, seed }),
  }),
  failover: shownRedis,
  slot: shownRedis,
  copies: shownRumor,
  zones: shownScenario,
  interval: (choice: LessonChoice) => shownScenario(choice, CALM_MS),
  'push-sum': ({ seed, value }: LessonChoice) => ({
    command: `aggregate --nodes 100 --rounds 40 --loss ${value}% --runs 1`,
    measure: () => pushSum({ nodes: 100, rounds: 40, loss: Number(value) / 100, seed }),
  }),
  service: shownScenario,
};

function shownScenario(choice: LessonChoice, untilMs?: number) {
  const run = lessonRun(choice)!;
  const endMs = untilMs ?? plannedEndMs(run)!;
  const scenario = scenarioFileOf(run.settings, run.clicks, endMs, '');
  const name = `${choice.step}-${choice.value}.json`;
  return {
    command: `run ${name} --runs 1`,
    file: { name, text: `${JSON.stringify(scenario, undefined, 2)}\n` },
    measure: () => [
      measureScenario(scenarioOf(run.settings, run.clicks, endMs), PLAYGROUND_DESIGNS),
    ],
  };
}

function shownRumor(choice: LessonChoice) {
  const { settings } = lessonRun(choice)!;
  const { fanout, mode, nodes, seed } = settings;
  const { k, stop } = stopOf(settings);
  const options: RumorOptions = { mode, fanout, stop, k, nodes, runs: 100, seed };
  return {
    command: `rumor --nodes ${nodes} --fanout ${fanout} --stop ${stop} --k ${k}`,
    measure: () => spreadRumors(options).result,
  };
}

function shownRedis(choice: LessonChoice) {
  const { nodes, scene, seed } = lessonRun(choice)!.settings;
  const timeoutMs = scene!.value!;
  return {
    command: `redis --nodes ${nodes} --timeout ${timeoutMs / 1000}s --runs 1`,
    measure: () => [measureRedis({ nodes, loss: 0, seed, timeoutMs })],
  };
}

function seedsFrom(first: number): number[] {
  return Array.from({ length: RUNS }, (_, i) => first + i);
}
