import { expect, test } from 'vitest';
import { srvWeights } from './srv-weights.ts';

test.for([
  { weights: [1, 1, 1], expected: [256, 256, 256] },
  { weights: [100, 101], expected: [256, 256] },
  { weights: [20, 30], expected: [512, 768] },
  { weights: [0.5, 2], expected: [256, 1024] },
  { weights: [1, 1000], expected: [66, 65_535] },
])('$weights become $expected', ({ weights, expected }) => {
  expect(srvWeights(weights)).toEqual(expected);
});
