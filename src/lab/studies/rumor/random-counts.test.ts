import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../core/index.ts';
import { deviation, mean } from '../../basics/statistics.ts';
import { binomial, cellsHit } from './random-counts.ts';

const RUNS = 2000;

/** Expects the mean and standard deviation of many draws, within three standard errors. */
function expectSpread(draw: (random: Xoshiro128) => number, middle: number, spread: number): void {
  const random = new Xoshiro128(1);
  const values = Array.from({ length: RUNS }, () => draw(random));
  expect(Math.abs(mean(values) - middle)).toBeLessThan((3 * spread) / Math.sqrt(RUNS));
  expect(Math.abs(deviation(values) / spread - 1)).toBeLessThan(3 / Math.sqrt(2 * RUNS));
}

test.each([
  [50, 0.1],
  [300, 0.7],
  [1e9, 1e-7],
  [1e9, 1 - 1e-7],
  [100_000, 0.2],
  [1e9, 0.6],
])('successes in %d trials with probability %d', (trials, p) => {
  expectSpread(
    (random) => binomial(trials, p, random),
    trials * p,
    Math.sqrt(trials * p * (1 - p)),
  );
});

test('certain and impossible successes', () => {
  const random = new Xoshiro128(1);
  expect([0, 1, 1e-30].map((p) => binomial(1000, p, random))).toEqual([0, 1000, 0]);
});

test.each([
  [500, 1000, 800],
  [900_000, 1_000_000, 20_000],
  [900_000, 1_000_000, 3_000_000],
  [900_000, 1_200_000, 9_000_000],
])('%d of %d cells, hit by %d throws', (cells, limit, throws) => {
  // Chances that one cell, and that two cells, are missed by all throws.
  const [one, two] = [(1 - 1 / limit) ** throws, (1 - 2 / limit) ** throws];
  const variance = cells * one + cells * (cells - 1) * two - (cells * one) ** 2;
  expectSpread(
    (random) => cellsHit(cells, limit, throws, random),
    cells * (1 - one),
    Math.sqrt(variance),
  );
});
