/** How long changes take if computing costs time, and whether an overload multiplies their work. */
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { count, seconds, seeds } from '../support/measurement.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { changeInTurn, CHANGES, crowded, detectAfter, loseSeed } from './overload-runs.ts';
import { startAtOnce, throttleMinority, UNLOADED } from './overload-runs.ts';
import type { Change, Outcome } from './overload-runs.ts';

export async function* overloads(options: BenchOptions): AsyncIterable<Measurement> {
  const size = options.quick ? 40 : 100;
  yield* largeStarts(10 * size, seeds(3, options));
  yield* work(size, seeds(5, options));
  yield* failures(size, seeds(5, options));
}

async function* largeStarts(size: number, seedList: number[]): AsyncIterable<Measurement> {
  const start = `${count(size)} start at once`;
  const full = await runAll(seedList, (seed) => startAtOnce(size, seed, {}, { hasOffers: true }));
  yield timeLine(`${start}, a core each`, pick(full, 'start'), 4000);
  yield timeLine('then each offers a service', pick(full, 'offers'), 1000);
  const tenth = await runAll(seedList, (seed) => startAtOnce(size, seed, { quota: 0.1 }));
  yield timeLine(`${start}, a tenth of a core each`, pick(tenth, 'start'), 60_000);
  yield ratioLine('work ÷ that with a core each', pick(tenth, 'start'), pick(full, 'start'), 2);
}

const TITLES: Readonly<Record<Change, string>> = {
  start: 'start',
  offers: 'each offer a service',
  tags: 'each change a tag',
  partition: 'split in half',
  merge: 'merge again',
};

async function* work(size: number, seedList: number[]): AsyncIterable<Measurement> {
  const unloaded = await runAll(seedList, (seed) => changeInTurn(size, seed, UNLOADED));
  const loaded = await runAll(seedList, (seed) => changeInTurn(size, seed, crowded(size)));
  for (const name of CHANGES) {
    const what = `work ÷ unloaded: ${size} crowded members ${TITLES[name]}`;
    yield ratioLine(what, pick(loaded, name), pick(unloaded, name), 1.3);
  }
  yield ratioLine(
    `work ÷ unloaded: ${2 * size} start through a seed with a tenth of a core`,
    pick(await runAll(seedList, (s) => startAtOnce(2 * size, s, {}, { seedQuota: 0.1 })), 'start'),
    pick(await runAll(seedList, (seed) => startAtOnce(2 * size, seed, UNLOADED)), 'start'),
    2,
  );
  yield ratioLine(
    `work ÷ unloaded: ${size / 10} of ${size} have half the CPU time that idling takes`,
    await runAll(seedList, (seed) => throttleMinority(size, seed, 0.0005)),
    await runAll(seedList, (seed) => throttleMinority(size, seed, 1)),
    1.3,
  );
}

async function* failures(size: number, seedList: number[]): AsyncIterable<Measurement> {
  for (const [load, cpu, targetMs] of [
    ['a core each', {}, 3000],
    ['5 % of a core each', { quota: 0.05 }, 15_000],
  ] as const) {
    const slowest = await runAll(seedList, async (seed) => {
      const faults = ['crash', 'pause', 'powerOff'] as const;
      const runs = await runAll(faults, (fault) => loseSeed(size, seed, cpu, fault));
      const falseFailures = falseFailuresOf(runs);
      return { ...runs.toSorted((a, b) => b.ms - a.ms)[0]!, falseFailures };
    });
    yield timeLine(`the seed of ${size} fails in mid-start, ${load}`, slowest, targetMs);
  }
  yield ratioLine(
    'time to detect a lost machine 10 s after an overload ÷ without one',
    await runAll(seedList, (seed) => detectAfter(size, seed, 0.003)),
    await runAll(seedList, (seed) => detectAfter(size, seed, 1)),
    1.1,
    'ms',
  );
}

function timeLine(what: string, runs: Outcome[], targetMs: number): Measurement {
  const times = runs.map(({ ms }) => ms);
  return lineOf(what, runs, times, targetMs, (ms) => seconds(ms, 1));
}

/** Divides the runs with the same seed. */
function ratioLine(
  what: string,
  runs: Outcome[],
  baselines: Outcome[],
  target: number,
  figure: 'ms' | 'workMs' = 'workMs',
): Measurement {
  const ratios = runs.map((run, i) =>
    run.ms === Infinity ? Infinity : run[figure] / baselines[i]![figure],
  );
  return lineOf(what, runs, ratios, target, (ratio) => ratio.toFixed(2));
}

function lineOf(
  what: string,
  runs: Outcome[],
  figures: number[],
  target: number,
  format: (figure: number) => string,
): Measurement {
  const [middle, worst] = [median(sorted(figures)), Math.max(...figures)];
  const text = (figure: number): string => (figure < Infinity ? format(figure) : 'not finished');
  const falseFailures = falseFailuresOf(runs);
  return {
    what,
    on: `${runs.length} seeds`,
    measured: `median: ${text(middle)}; worst: ${text(worst)}; false failures: ${falseFailures}`,
    target: `≤ ${format(target)}, no false failure`,
    met: middle <= target && falseFailures === 0,
  };
}

function falseFailuresOf(runs: Outcome[]): number {
  return runs.reduce((sum, run) => sum + run.falseFailures, 0);
}

function pick<K extends string>(runs: Partial<Record<K, Outcome>>[], key: K): Outcome[] {
  return runs.map((run) => run[key]!);
}

/** One run at a time, because the largest take gigabytes. */
async function runAll<T, R>(cases: readonly T[], run: (one: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const one of cases) results.push(await run(one));
  return results;
}
