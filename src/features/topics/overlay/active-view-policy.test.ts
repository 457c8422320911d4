import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../core/index.ts';
import { ActiveViewPolicy, degreeMax, degreeTarget, shouldBridge } from './active-view-policy.ts';

test('up to nine nodes form a full mesh', () => {
  expect([1, 2, 9, 10, 1000].map(degreeTarget)).toEqual([0, 1, 8, 6, 6]);
  expect([2, 9, 1000].map(degreeMax)).toEqual([8, 8, 8]);
});

test('a full node swaps a link only for an urgent request, at most every 500 ms', () => {
  const view = new ActiveViewPolicy();
  expect(view.decide(0, 7, 100, 'ask')).toBe('grant');
  expect(view.decide(0, 8, 100, 'ask')).toBe('refuse');
  expect(view.decide(0, 8, 100, 'urge')).toBe('swap');
  expect(view.decide(499, 8, 100, 'urge')).toBe('refuse');
  expect(view.decide(500, 8, 100, 'urge')).toBe('swap');
  expect([0, 2, 3].map((degree) => view.priorityFor(degree))).toEqual(['urge', 'urge', 'ask']);
});

test('only some of the nodes that see members return request a link to them', () => {
  const random = new Xoshiro128(1);
  const asking = (returned: number): number =>
    Array.from({ length: 1000 }, () => shouldBridge(returned, 1000, random)).filter(Boolean).length;
  expect(asking(1)).toBeGreaterThan(0);
  expect(asking(1)).toBeLessThan(20);
  expect(asking(500)).toBe(1000);
});
