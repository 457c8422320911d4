import { expect, test } from 'vitest';
import { widthOf } from '../../../cli/text/width.ts';
import { COMPARED_DESIGNS, planComparison } from '../../sweep/compare-systems.ts';
import { headOf, type SweepResults, type SweepRow } from '../../sweep/sweep-results.ts';
import { comparisonAnswer, comparisonText } from './comparison-text.ts';
import { SIM_TEXTS } from './texts.ts';

type Times = Readonly<Record<string, readonly (number | null)[]>>;

/** Results in which each design needs these seconds for everything, one value for each seed. */
function resultsOf(times: Times, change = (row: SweepRow): SweepRow => row): SweepResults {
  const seeds = Object.values(times)[0]!.map((_, i) => i);
  const plan = planComparison({ designs: Object.keys(times), sizes: [30], seeds });
  const rows = plan.runs.map(({ index, scenario: { design, seed }, settings }) => {
    const seconds = times[design]![seed] ?? null;
    const keys = ['crashKnown100Ms', 'joinKnown100Ms', 'separatedMs', 'healedMs'];
    if (design === 'akka') keys.push('crashUnreachableMs');
    const measures = {
      ...Object.fromEntries(keys.map((key) => [key, seconds && 1000 * seconds])),
      falseDeathViews: 45,
      stoppedNodes: 0,
      calmBytesPerNodePerSecond: 100,
    };
    return change({ run: index, seed, settings, measures, violations: 0, traceHash: '' });
  });
  return { head: headOf(plan), rows };
}

test.for<readonly [Times, RegExp]>([
  [{ serf: [8, 7, 9] }, /^With serf, .* in 8\.0 s\.$/],
  [{ serf: [8, 7, 9], akka: [28, 29, 30] }, /^serf .* soonest, in 8\.0 s; akka takes 29 s/],
  [{ serf: [8, 7, 9], akka: [null, null, null] }, /^serf .* soonest, .* akka takes >80 s/],
  // Lucky seeds: the ranges don't even overlap.
  [{ hearsay: [7.1, 7.2, 7.9], serf: [8, 8.2, 8.7] }, /7\.2 to 8\.2 s, with no clear winner/],
  // The confidence intervals are apart, but the runs are not.
  [
    { serf: [7, 7, 7, 7, 7, 7, 7, 8, 8], hearsay: [7.5, 7.5, 9, 9, 9, 9, 9, 9, 9] },
    /no clear winner after 9 runs/,
  ],
  [{ hearsay: [6.1, 7.4], akka: [22, 24] }, /after 2 runs\. So far, hearsay was always fastest/],
  [{ hearsay: [7], akka: [29] }, /no clear winner after one run\.$/],
  [{ serf: [8], hearsay: [0.3] }, /from 0\.3 s \(hearsay\) to 8\.0 s \(serf\)/],
  [{ hearsay: [1, 1, 1, null], akka: [70, 70, 70, 70] }, /no clear winner/],
  [
    { serf: [8, 7, 9], hearsay: [7.5, 7, 9], akka: [28, 29, 30], dynamo: [41, 50, 67] },
    /^serf and hearsay .* 7\.5 to 8\.0 s, with no clear winner; the others take 29 to 50 s/,
  ],
  [{ serf: [null, null, 8], akka: [null, null, null] }, /^No protocol .* within 80 s/],
])('the answer names a winner only outside the noise: %j', ([times, answer]) => {
  expect(comparisonAnswer(resultsOf(times), SIM_TEXTS.en)).toMatch(answer);
});

test('unfinished runs count as the slowest, leave the range open, and are named', () => {
  const text = comparisonText(resultsOf({ serf: [10, null, 20, null, 25] }), SIM_TEXTS.en);
  expect(text).toMatch(/^serf +25 +25 +25 +45 /m);
  expect(text).toMatch(/^serf +10– +10– +10– +45 /m);
  expect(text.replaceAll('\n', ' ')).toContain("serf, power: 2 of 5 runs didn't finish.");
});

test('false deaths are also a rate', () => {
  const text = comparisonText(resultsOf({ serf: [8] }), SIM_TEXTS.en);
  expect(text).toContain('serf: 20 false deaths per minute.');
});

test('a run that an error cut short has no count', () => {
  const failed = resultsOf({ serf: [8] }, (row) => ({ ...row, violatedCheck: 'failure' }));
  const text = comparisonText(failed, SIM_TEXTS.en).replaceAll('\n', ' ');
  expect(text).not.toContain('45');
  expect(text).toMatch(/ended early with an error.*: 5\./);
});

test.for(['en', 'zh'] as const)('the ranges of all designs fit 80 columns: %s', (language) => {
  const times = Object.fromEntries(COMPARED_DESIGNS.map((design) => [design, [7.1, 8.2, 9.3]]));
  const lines = comparisonText(resultsOf(times), SIM_TEXTS[language]).split('\n');
  expect(lines.filter((line) => line.includes('7.1–9.3'))).toHaveLength(COMPARED_DESIGNS.length);
  expect(lines.filter((line) => widthOf(line) > 80)).toEqual([]);
});

test("Akka's removal time in a file of 0.6 doesn't pass for the time until it is unused", () => {
  const savedBy06 = (seeds: readonly number[]) =>
    resultsOf({ serf: [8, 7, 9], akka: [28, 29, 30] }, (row) => {
      const { crashUnreachableMs: _, ...measures } = row.measures;
      return seeds.includes(row.seed) ? { ...row, measures } : row;
    });
  const text = comparisonText(savedBy06([0, 1, 2]), SIM_TEXTS.en);
  expect(text).toMatch(/^With serf, /);
  expect(text).toMatch(/^akka +- +- +29 /m);
  expect(text).toContain('0.6');
  const mixed = comparisonText(savedBy06([0, 1]), SIM_TEXTS.en);
  expect(mixed).toMatch(/^akka +30 +30 +29 /m);
  expect(mixed).not.toMatch(/didn't\sfinish/);
});
