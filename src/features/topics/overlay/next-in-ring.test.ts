import { expect, test } from 'vitest';
import { nextInRing } from './next-in-ring.ts';

test('each member follows exactly one other in the ring', () => {
  const members = ['c', 'a', 'd', 'b'].map((nodeId) => ({ nodeId }));
  const next = ['a', 'b', 'c', 'd'].map((nodeId) => nextInRing(nodeId, members)?.nodeId);
  expect(next).toEqual(['b', 'c', 'd', 'a']);
  expect(nextInRing('a', [{ nodeId: 'a' }])).toBeUndefined();
});
