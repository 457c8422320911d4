import { expect, test } from 'vitest';
import { scalesOf, symlogTicks } from './scales.ts';

type Growth = (x: number) => number;

function scales(xs: readonly number[], ...growths: readonly Growth[]): string {
  const lines = growths.map((growth) => xs.map((x) => ({ x, y: growth(x) })));
  return Object.values(scalesOf(xs, lines)).join('-');
}

test.each([[[10, 30, 100]], [[5, 10, 20, 50, 100]], [[10, 100, 1000]]])(
  'growth over the sizes %j is drawn as a straight line',
  (sizes) => {
    expect(scales(sizes, (n) => 1 + Math.log(n))).toBe('log-linear');
    expect(scales(sizes, (n) => 500 * n)).toBe('log-log');
    expect(scales(sizes, (n) => n - sizes[0]!)).toBe('linear-linear');
  },
);

test('lines that are far apart get logarithmic axes, even over a small range of sizes', () => {
  expect(scales([16, 36, 64], Math.log2, (n) => n * n)).toBe('log-log');
  expect(scales([16, 36, 64], Math.log2, (n) => n)).toBe('linear-linear');
});

test('linear growth on top of a large constant gets linear axes', () => {
  expect(scales([10, 100, 1000], (n) => 300 + n)).toBe('linear-linear');
});

test('one growing line is enough, and noise is not', () => {
  const sizes = [10, 30, 100];
  const flat: Growth = (n) => (n === 30 ? 95 : 100 + n / 50);
  expect(scales(sizes, flat)).toBe('log-linear');
  expect(scales(sizes, flat, (n) => 20 * n)).toBe('log-log');
});

test('evenly spaced values keep linear axes', () => {
  expect(scales([10, 40, 70, 100], (n) => 500 * n)).toBe('linear-linear');
  const rounds = Array.from({ length: 100 }, (_, i) => i);
  expect(scales(rounds, (round) => round)).toBe('linear-linear');
});

test('rare events get a logarithmic axis that includes 0', () => {
  const counts = [1150, 20, 3, 0, 0];
  expect(scales([0, 1, 2, 3, 4], (i) => counts[i]!)).toBe('linear-symlog');
  expect(symlogTicks(counts)).toEqual([0, 1, 10, 100, 1000, 10_000]);
});
