/** The command of each step, and the same measurement for a browser. Each has the shown run. */
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { converge } from '../../membership/converge.ts';
import { measureScenario } from '../../scenario/measure-scenario.ts';
import { pushSum } from '../../subjects/push-sum.ts';
import { PLAYGROUND_DESIGNS } from '../designs.ts';
import { plannedEndMs } from '../run-end.ts';
import { scenarioFileOf, scenarioOf } from '../scenario.ts';
import type { PlaygroundSettings } from '../settings.ts';
import { lessonRun, pushSumOf, type LessonChoice } from './lessons.ts';

export interface Experiment<R> {
  /** The words after `hearsay sim`. */
  readonly command: string;
  /** The scenario that the command reads. */
  readonly file?: { readonly name: string; readonly text: string };
  /** Returns what the command prints with `--json`, as far as the answer needs it. */
  measure(): R;
}

export const SIZES = [5, 10, 20, 50, 100];
/** Seeds for a mean. More would delay the answer. */
export const RUNS = 10;
/** After so many rounds, the news of a lesson reaches no further node. */
const NEWS_ROUNDS = 40;

export const EXPERIMENTS = {
  tables: ({ seed, value }: LessonChoice) => ({
    command: `converge --nodes ${SIZES.join()} --fanout ${value} --peers 2 --mode push --runs 5`,
    measure() {
      const common = { design: 'heartbeat', mode: 'push', peers: 2, loss: 0 } as const;
      return SIZES.flatMap((nodes) =>
        seedsFrom(seed, 5).map((seed) =>
          converge({ ...common, nodes, fanout: Number(value), seed }),
        ),
      );
    },
  }),
  exchange(choice: LessonChoice) {
    const { file, measureWith } = scenarioIn(choice);
    const varied = [6, 100].flatMap((nodes) => RUMOR_MODES.map((mode) => ({ nodes, mode })));
    return {
      command:
        `sweep ${file.name} --vary nodes=6,100 ` +
        `--vary mode=${RUMOR_MODES.join()} --runs ${RUNS}`,
      file,
      measure: () =>
        varied.flatMap((settings) =>
          seedsFrom(choice.seed, RUNS).map((seed) => ({
            settings,
            ...measureWith({ ...settings, seed }),
          })),
        ),
    };
  },
  rumor: (choice: LessonChoice) => shownRun(choice, RUNS),
  repair: shownRun,
  timeout: shownRun,
  refutation: shownRun,
  link: shownRun,
  merge: shownRun,
  quorum: shownRun,
  failover: shownRun,
  slot: shownRun,
  copies: shownRun,
  zones: shownRun,
  interval: shownRun,
  'push-sum'(choice: LessonChoice) {
    const options = pushSumOf(choice);
    const { nodes, rounds } = options;
    return {
      command: `aggregate --nodes ${nodes} --rounds ${rounds} --loss ${choice.value}% --runs 1`,
      measure: () => pushSum(options),
    };
  },
  service: shownRun,
};

function shownRun(choice: LessonChoice, runs = 1) {
  const { file, measureWith } = scenarioIn(choice);
  return {
    command: `run ${file.name} --runs ${runs}`,
    file,
    measure: () => seedsFrom(choice.seed, runs).map((seed) => measureWith({ seed })),
  };
}

function scenarioIn(choice: LessonChoice) {
  const { clicks, settings } = lessonRun(choice)!;
  const endMs = plannedEndMs({ clicks, settings }) ?? NEWS_ROUNDS * settings.intervalMs;
  const text = `${JSON.stringify(scenarioFileOf(settings, clicks, endMs, ''), undefined, 2)}\n`;
  return {
    file: { name: `${choice.step}-${choice.value}.json`, text },
    measureWith: (changes: Partial<PlaygroundSettings>) =>
      measureScenario(scenarioOf({ ...settings, ...changes }, clicks, endMs), PLAYGROUND_DESIGNS),
  };
}

function seedsFrom(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, i) => first + i);
}
