import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../core/index.ts';
import { confidence95, couldBeEqual, mean } from './statistics.ts';

test.for([
  [3, 3, 1],
  [5, 20, 3],
  [30, 30, 1],
] as const)('the t-test rejects about one in 20 equal means: %i and %i values', ([m, n, scale]) => {
  const random = new Xoshiro128(m, 't-test');
  const normal = () => mean(Array.from({ length: 12 }, () => random.float() - 0.5));
  const estimate = (found: number, factor: number) => {
    const values = Array.from({ length: found }, () => factor * normal());
    return { found, mean: mean(values), confidence: confidence95(values) };
  };
  const results = Array.from({ length: 4000 }, () =>
    couldBeEqual(estimate(m, scale), estimate(n, 1)),
  );
  const share = results.filter((isEqual) => !isEqual).length / results.length;
  expect(share).toBeGreaterThan(0.04);
  expect(share).toBeLessThan(0.075);
});
