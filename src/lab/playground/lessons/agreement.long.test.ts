/**
 * The picture, the legend and the answer of each lesson agree. Seeds take turns through a step's
 * values. `HEARSAY_LESSON_SEEDS=25` runs more of them.
 */
import { expect, test } from 'vitest';
import { pushSumRounds } from '../../experiments/push-sum.ts';
import { legendCounts, Look, statesOf } from '../frame-looks.ts';
import { NodeState } from '../node-history.ts';
import { ListedAs } from '../opinions.ts';
import type { Field } from '../packet-words.ts';
import { roundAt } from '../run-status.ts';
import { LOCK_MS, REPAIR, SLOT_MOVES_MS } from '../scenes.ts';
import { lessonAnswer } from './answers.ts';
import { keyExchange } from './key-exchange.ts';
import { COURSE, lessonRun, pushSumOf, STEPS } from './lessons.ts';
import type { LessonChoice, StepName } from './lessons.ts';
import { NEVER, RunSearch } from './run-search.ts';
import { lessonMoments } from './stories.ts';

const SEEDS = Number(process.env['HEARSAY_LESSON_SEEDS'] ?? 2);
/** With this seed, discovery ends just after the clock has begun a round, but no node has. */
const SEED_FIRST = 5;

/** The run on screen, played to its end. */
class Screen extends RunSearch {
  constructor(choice: LessonChoice) {
    super(lessonRun(choice)!);
    this.reach(NEVER);
  }

  frameAt(ms: number) {
    const values = new Uint16Array(this.run.frameLength);
    this.run.frameAt(ms, values);
    return { question: this.run.settings.question, values };
  }

  legendAt(ms = this.run.elapsedMs): readonly number[] {
    return legendCounts(this.frameAt(ms));
  }

  /** The time in the caption; `NEVER` unless the legend is complete at that moment too. */
  convergedAfterMs(look: number): number {
    const { run } = this;
    const atMs = this.when((ms) => run.statusAt(ms).type === 'converged');
    const status = run.statusAt(atMs);
    if (status.type !== 'converged') return NEVER;
    return this.legendAt(atMs)[look] === status.running ? status.afterMs : NEVER;
  }

  firstMs(field: Field, value: string, node?: number): number {
    const has = (one: unknown, i: number): boolean => one === value && i === (node ?? i);
    return this.when((ms) => this.column(field, ms).some(has));
  }
}

/** The answer's figure, and how to compare a time with it. */
interface Answer {
  readonly text: string;
  number(pattern: RegExp): number;
  /** Answers have hundredths of a second, and tables are read every 25 ms. */
  isAt(pattern: RegExp, ms: number): void;
}

type Check = (answer: Answer, screen: Screen, choice: LessonChoice) => void;

const detection: Check = (answer, screen) => {
  const { atMs } = screen.run.clicks[0]!;
  const isNoticed = (ms: number) =>
    screen.legendAt(ms)[Look.Running]! < screen.run.settings.nodes - 1;
  answer.isAt(/suspected (\S+) s/, screen.when(isNoticed, atMs) - atMs);
  answer.isAt(/dead after (\S+) s/, screen.convergedAfterMs(Look.Knows));
};

const CHECKS: Record<Exclude<StepName, 'keys' | 'push-sum'>, Check> = {
  tables(answer, screen) {
    const { intervalMs } = screen.run.settings;
    const times = [screen.convergedAfterMs(Look.Running), screen.whenAll('members', 10)];
    for (const ms of times) expect(roundAt(ms, intervalMs)).toBe(answer.number(/by round (\d+)/));
  },
  exchange(answer, screen) {
    answer.isAt(/agree after (\S+) s/, screen.convergedAfterMs(NodeState.Informed));
    answer.isAt(/agree after (\S+) s/, screen.whenAll('version', 2));
  },
  rumor(answer, screen) {
    const missed = answer.text.includes('reaches all') ? 0 : answer.number(/misses (\d+) of/);
    expect(screen.legendAt()[NodeState.Unaware]).toBe(missed);
    expect(screen.run.statusAt(screen.run.elapsedMs, true)).toMatchObject(
      missed === 0 ? { type: 'converged' } : { type: 'ended', missed },
    );
  },
  repair: (answer, screen, { value }) =>
    answer.isAt(/keys at (\S+) s/, screen.whenAll('keys', REPAIR.keys + Number(value))),
  heartbeat: detection,
  timeout: detection,
  refutation(answer, screen) {
    const dead = [Look.Running + ListedAs.Dead, Look.Paused + ListedAs.Dead];
    const deadMs = screen.when((ms) => dead.includes(statesOf(screen.frameAt(ms))[5]!));
    expect(answer.text.startsWith('No node declares n5 dead')).toBe(deadMs === NEVER);
  },
  link(answer, screen) {
    const isShown = (as: ListedAs) =>
      screen.when((ms) => screen.legendAt(ms)[Look.Running + as]! > 0) !== NEVER;
    expect(answer.number(/suspicions: (\d+)/) > 0).toBe(isShown(ListedAs.Suspect));
    expect(answer.number(/dead: (\d+)/) > 0).toBe(isShown(ListedAs.Dead));
  },
  merge(answer, screen) {
    answer.isAt(/has C at (\S+) s/, screen.whenAll('merged', 'C'));
    const grantedMs = screen.firstMs('decided', 'granted', 1);
    if (grantedMs === NEVER) expect(answer.text).toContain('gives up');
    else answer.isAt(/lock until (\S+) s/, grantedMs);
  },
  quorum: (answer, screen) =>
    answer.isAt(/waits (\S+) s/, screen.firstMs('decided', 'granted', 1) - LOCK_MS),
  failover(answer, screen) {
    const isKnown = (ms: number) => screen.column('slotOwner', ms).join() === ',n3,n3,n3,n3,n3';
    answer.isAt(/master (\S+) s/, screen.when(isKnown) - screen.run.clicks[0]!.atMs);
  },
  slot: (answer, screen) =>
    answer.isAt(/after (\S+) s/, screen.whenAll('slotOwner', 'n0') - SLOT_MOVES_MS),
  copies: (answer, screen) =>
    answer.isAt(/nodes in (\S+) s/, screen.convergedAfterMs(NodeState.Informed)),
  zones(answer, { run }) {
    const perNode = run.counters.bytes / (run.elapsedMs / 1000) / run.settings.nodes;
    expect(answer.number(/sends (\d+) bytes/) / perNode).toBeCloseTo(1, 1);
  },
  interval(answer, screen) {
    const waits = screen.column('interval', screen.run.elapsedMs).map(Number);
    // A node varies its interval at random.
    expect(Math.max(...waits)).toBeLessThan(1.6 * answer.number(/about (\S+) s/));
  },
  service(answer, screen) {
    const rowsMs = screen.whenAll('health', 'fails') - screen.firstMs('health', 'fails');
    const pattern = /within (\S+) s/;
    // The table shows only the first twelve nodes.
    if (screen.run.settings.nodes <= 12) answer.isAt(pattern, rowsMs);
    else expect(rowsMs).toBeLessThan(1000 * answer.number(pattern) + 31);
  },
};

function answerOf(choice: LessonChoice): Answer {
  const text = lessonAnswer(choice).en;
  const number = (pattern: RegExp): number => Number(pattern.exec(text)![1]);
  const isAt = (pattern: RegExp, ms: number): void =>
    expect(Math.abs(ms - 1000 * number(pattern)), `${ms} ms: ${text}`).toBeLessThan(31);
  return { text, number, isAt };
}

const choices = COURSE.flatMap(({ lesson, step }) =>
  Array.from({ length: SEEDS }, (_, i): LessonChoice => {
    const { values } = STEPS[step];
    return { lesson, step, value: values[i % values.length]!, seed: SEED_FIRST + i };
  }),
);

test.for(choices)('$step with $value and seed $seed', (choice) => {
  const answer = answerOf(choice);
  const moments = lessonMoments(choice);
  expect(JSON.stringify(moments)).not.toMatch(/undefined|NaN|null|Infinity/);
  if (choice.step === 'keys') {
    const replicas = keyExchange(choice).states.at(-1)!;
    const stale = replicas.map(
      (own, node) =>
        own.filter(({ version }, i) => version < replicas[1 - node]![i]!.version).length,
    );
    expect(answer.text).toContain(`n0 has ${stale[0]} stale keys and n1 has ${stale[1]}.`);
  } else if (choice.step === 'push-sum') {
    const { estimates, summary } = [...pushSumRounds(pushSumOf(choice))].at(-1)!;
    const worst = Math.max(...estimates.map((one) => Math.abs(one / summary.exact - 1)));
    expect(answer.number(/off by (\S+)%/) / (100 * worst)).toBeCloseTo(1, 0.9);
  } else {
    const screen = new Screen(choice);
    const { elapsedMs, settings } = screen.run;
    const grid = Array.from({ length: 101 }, (_, i) => (i * elapsedMs) / 100);
    for (const ms of [...moments.map(({ atMs }) => atMs), ...grid])
      expect(screen.legendAt(ms).reduce((a, b) => a + b)).toBe(settings.nodes);
    CHECKS[choice.step](answer, screen, choice);
  }
});
