/** The lessons. Each has steps, and a step has a run and one thing to change in it. */
import type { PushSumOptions } from '../../experiments/push-sum.ts';
import { parseLink, type LinkedRun } from '../link.ts';
import type { Scene } from '../settings.ts';
import { REPAIR, SLOT_MOVES_MS, SPLIT_MS } from '../scenes.ts';

export const LESSONS = {
  discovery: ['tables'],
  replicas: ['exchange', 'keys'],
  rumors: ['rumor', 'repair'],
  failures: ['heartbeat', 'timeout', 'refutation', 'link'],
  partition: ['merge', 'quorum'],
  redis: ['failover', 'slot'],
  cost: ['copies', 'zones', 'interval'],
  sums: ['push-sum', 'service'],
} as const;

export type LessonName = keyof typeof LESSONS;
export type StepName = (typeof LESSONS)[LessonName][number];
export const LESSON_NAMES = Object.keys(LESSONS) as LessonName[];
/** All steps in the order of the course. */
export const COURSE = LESSON_NAMES.flatMap((lesson) =>
  LESSONS[lesson].map((step) => ({ lesson, step })),
);

/** What a link to a lesson says. */
export interface LessonChoice {
  readonly lesson: LessonName;
  readonly step: StepName;
  /** One of the step's `values`. */
  readonly value: string;
  readonly seed: number;
  /** What n0 writes in the step `exchange`, as `key=value`. */
  readonly write?: string;
}

interface Step {
  /** Choices for the thing to change. The step opens with the first. */
  readonly values: readonly string[];
  /** Settings and faults, as in a link. A step without them is a model with its own picture. */
  readonly run?: (value: string) => string;
  readonly scene?: (value: string) => Scene;
  readonly speed?: number | 'packets';
}

/** Packets that take 100 ms can be followed. */
const MEMBERS = 'question=members&latency=100';
const REDIS = `${MEMBERS}&preset=redis-cluster`;

/** A model has only rounds or messages. People can follow one in this time. */
export const MODEL_STEP_MS = 1000;
/** Long enough that the short intervals at the start weigh little. */
export const CALM_MS = 900_000;
/** Long enough that a majority without a leader elects one. */
const QUORUM_SPLIT_MS = 30_000;

export const STEPS: Readonly<Record<StepName, Step>> = {
  tables: {
    values: ['2', '3', '5'],
    run: (fanout) => `${MEMBERS}&preset=textbook&mode=push&nodes=10&fanout=${fanout}`,
    scene: () => ({
      name: 'strangers',
      untilMs: 4000,
      latency: { type: 'uniform', minMs: 1, maxMs: 20 },
    }),
    speed: 'packets',
  },
  exchange: {
    values: ['push', 'pull', 'push-pull'],
    run: (mode) => `preset=textbook&nodes=6&latency=200&mode=${mode}`,
    scene: () => ({ name: 'record' }),
    speed: 'packets',
  },
  keys: { values: ['push-pull', 'push', 'pull'] },
  rumor: {
    values: ['1', '2', '3'],
    run: (fanout) => `preset=textbook&nodes=200&spread=rumor&rival=anti-entropy&fanout=${fanout}`,
    speed: 2,
  },
  repair: {
    values: ['2', '10', '100'],
    run: () => `${MEMBERS}&nodes=5&do=partition:4@${REPAIR.cutMs},heal@${REPAIR.healMs}`,
    scene: (keys) => ({ name: 'repair', value: Number(keys), untilMs: 40_000 }),
  },
  heartbeat: {
    values: ['5', '8', '12'],
    run: () => `${MEMBERS}&preset=textbook&mode=push&nodes=6&fanout=2&do=power-off:5@8000`,
    scene: (seconds) => ({
      name: 'heartbeats',
      value: msOf(seconds),
      fromMs: 5000,
      untilMs: 12_000 + 3 * msOf(seconds),
    }),
  },
  timeout: {
    values: ['power-off', 'crash'],
    // Among six nodes, the first accuser tells all others itself, so gossip takes no second hop.
    run: (fault) => `${MEMBERS}&nodes=8&do=${fault}:5@8000`,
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
    run: (seconds) => split(5, msOf(seconds)),
    scene: (seconds) => ({
      name: 'partition',
      value: 2,
      untilMs: SPLIT_MS + msOf(seconds) + 20_000,
    }),
  },
  quorum: {
    values: ['5', '3'],
    run: (nodes) => split(Number(nodes), QUORUM_SPLIT_MS),
    scene: () => ({ name: 'partition', value: 1, untilMs: SPLIT_MS + QUORUM_SPLIT_MS + 20_000 }),
  },
  failover: {
    values: ['2', '5', '15'],
    run: () => `${REDIS}&nodes=6&do=power-off:0@6000`,
    scene: (seconds) => ({
      name: 'slots',
      value: msOf(seconds),
      untilMs: 15_000 + 2 * msOf(seconds),
    }),
    speed: 0.25,
  },
  slot: {
    values: ['6', '12'],
    run: (nodes) => `${REDIS}&nodes=${nodes}`,
    scene: () => ({ name: 'slots', value: 15_000, fromMs: SLOT_MOVES_MS - 200, untilMs: 5000 }),
    speed: 0.1,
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
    scene: () => ({ name: 'interval', untilMs: CALM_MS }),
    speed: 10,
  },
  'push-sum': { values: ['0', '5', '20'] },
  service: {
    values: ['6', '12', '50'],
    run: (nodes) => `${MEMBERS}&nodes=${nodes}`,
    scene: () => ({ name: 'service', untilMs: 12_000 }),
  },
};

export function lessonRun({ seed, step, value, write }: LessonChoice): LinkedRun | undefined {
  const { run, scene } = STEPS[step];
  if (run === undefined) return undefined;
  const linked = parseLink(`#v1&loss=0&seed=${seed}&${run(value)}`);
  return scene
    ? { ...linked, settings: { ...linked.settings, scene: { ...scene(value), write } } }
    : linked;
}

export function pushSumOf({ seed, value }: LessonChoice): PushSumOptions {
  return { nodes: 100, rounds: 40, loss: Number(value) / 100, seed };
}

/** Cuts off the smaller half of an odd number of nodes. */
function split(nodes: number, forMs: number): string {
  const faults = `partition:0-${(nodes - 3) / 2}@${SPLIT_MS},heal@${SPLIT_MS + forMs}`;
  return `${MEMBERS}&nodes=${nodes}&do=${faults}`;
}

function msOf(seconds: string): number {
  return 1000 * Number(seconds);
}
