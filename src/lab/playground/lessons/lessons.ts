/** The lessons. Each has steps, and a step has a run and one thing to change in it. */
import { parseLink, type LinkedRun } from '../link.ts';
import type { PlaygroundSettings } from '../settings.ts';
import { SPLIT_MS } from './scenes.ts';

export const LESSONS = {
  discovery: ['tables'],
  replicas: ['exchange'],
  rumors: ['rumor', 'repair'],
  failures: ['timeout', 'refutation', 'link'],
  partition: ['merge', 'quorum'],
  redis: ['failover', 'slot'],
  cost: ['copies', 'zones', 'interval'],
  sums: ['push-sum', 'service'],
} as const;

export type LessonName = keyof typeof LESSONS;
export type StepName = (typeof LESSONS)[LessonName][number];
export const LESSON_NAMES = Object.keys(LESSONS) as LessonName[];

/** What a link to a lesson says. */
export interface LessonChoice {
  readonly lesson: LessonName;
  readonly step: StepName;
  /** One of the step's `values`. */
  readonly value: string;
  readonly seed: number;
}

interface Step {
  /** Choices for the thing to change. The step opens with the first. */
  readonly values: readonly string[];
  /** Settings and faults, as in a link. Push-sum has no protocol, so a chart shows its run. */
  readonly run?: (value: string) => string;
  readonly scene?: (value: string) => PlaygroundSettings['scene'];
  /** The node whose table is shown first, if not n0. */
  readonly viewer?: number;
  readonly speed?: number | 'packets';
}

/** Packets that take 100 ms can be followed. */
const MEMBERS = 'question=members&latency=100';
const REDIS = `${MEMBERS}&preset=redis-cluster`;

export const STEPS: Readonly<Record<StepName, Step>> = {
  tables: {
    values: ['2', '3', '5'],
    run: (fanout) => `${MEMBERS}&preset=textbook&mode=push&nodes=8&fanout=${fanout}`,
    scene: () => ({ name: 'strangers' }),
    speed: 'packets',
  },
  exchange: {
    values: ['push', 'pull', 'push-pull'],
    run: (mode) => `preset=textbook&nodes=6&latency=200&mode=${mode}`,
    speed: 'packets',
  },
  rumor: {
    values: ['1', '2', '3'],
    run: (fanout) => `preset=textbook&nodes=200&spread=rumor&rival=anti-entropy&fanout=${fanout}`,
    speed: 2,
  },
  repair: {
    values: ['2', '10', '100'],
    run: () => `${MEMBERS}&nodes=5&do=partition:4@2000,heal@14000`,
    scene: (keys) => ({ name: 'repair', value: Number(keys) }),
  },
  timeout: {
    values: ['power-off', 'crash'],
    run: (fault) => `${MEMBERS}&nodes=6&do=${fault}:5@8000`,
    speed: 0.25,
  },
  refutation: {
    values: ['3', '20'],
    run: (seconds) => `${MEMBERS}&nodes=6&do=pause:5@8000,resume:5@${8000 + msOf(seconds)}`,
    speed: 0.5,
  },
  link: {
    values: ['3', '1', '0'],
    run: () => `${MEMBERS}&nodes=5`,
    scene: (helpers) => ({ name: 'broken-link', value: Number(helpers) }),
    speed: 0.25,
  },
  merge: {
    values: ['10', '30', '60'],
    run: (seconds) =>
      `${MEMBERS}&nodes=6&do=partition:0-2@${SPLIT_MS},heal@${SPLIT_MS + msOf(seconds)}`,
    scene: () => ({ name: 'writes' }),
  },
  quorum: {
    values: ['5', '3'],
    run: (nodes) =>
      `${MEMBERS}&nodes=${nodes}&do=partition:0-${(Number(nodes) - 3) / 2}@30000,heal@60000`,
    scene: () => ({ name: 'locks' }),
    speed: 2,
  },
  failover: {
    values: ['2', '5', '15'],
    run: () => `${REDIS}&nodes=6&do=power-off:0@6000`,
    scene: (seconds) => ({ name: 'slots', value: msOf(seconds) }),
    viewer: 1,
    speed: 0.25,
  },
  slot: {
    values: ['6', '12'],
    run: (nodes) => `${REDIS}&nodes=${nodes}`,
    scene: () => ({ name: 'slots', value: 15_000 }),
    speed: 0.5,
  },
  copies: { values: ['100', '1000', '10000'], run: (nodes) => `nodes=${nodes}`, speed: 0.25 },
  zones: {
    values: ['off', 'on'],
    run: () => 'question=members&nodes=40',
    scene: (state) => ({ name: 'zones', value: Number(state === 'on') }),
  },
  interval: {
    values: ['100', '50', '8'],
    run: (nodes) => `question=members&nodes=${nodes}`,
    scene: () => ({ name: 'interval' }),
    speed: 2,
  },
  'push-sum': { values: ['0', '5', '20'] },
  service: {
    values: ['6', '12', '50'],
    run: (nodes) => `${MEMBERS}&nodes=${nodes}`,
    scene: () => ({ name: 'service' }),
  },
};

export function lessonRun({ seed, step, value }: LessonChoice): LinkedRun | undefined {
  const { run, scene } = STEPS[step];
  if (run === undefined) return undefined;
  const linked = parseLink(`#v1&loss=0&seed=${seed}&${run(value)}`);
  return scene ? { ...linked, settings: { ...linked.settings, scene: scene(value) } } : linked;
}

function msOf(seconds: string): number {
  return 1000 * Number(seconds);
}
