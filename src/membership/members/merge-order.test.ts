import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Status } from '../../core/index.ts';
import { makeMemberInfo, type MemberInfo } from './member-info.ts';
import { compareInstances, compareUpdates } from './merge-order.ts';

const NODE_IDS = ['0000000000000001', '0000000000000002'] as const;
const STATUSES: readonly Status[] = ['alive', 'suspect', 'dead', 'left', 'evicted'];

function infoOf(start: number, nodeId: string, counter: number): MemberInfo {
  return makeMemberInfo({
    name: 'x',
    nodeId,
    peer: NODE_IDS.indexOf(nodeId as (typeof NODE_IDS)[number]),
    generation: start,
    firstGeneration: start,
    incarnation: counter,
    streams: 'yes',
    tags: {},
    slot: -1,
    bytes: 50,
  });
}

/** Few different values, so that most pairs have some in common. */
const info = fc
  .tuple(fc.constantFrom(1, 2), fc.constantFrom(...NODE_IDS), fc.constantFrom(0, 1))
  .map(([start, nodeId, counter]) => infoOf(start, nodeId, counter));

test('the order is total', async () => {
  const pair = fc.tuple(info, fc.constantFrom(...STATUSES));
  await fc.assert(
    fc.property(pair, pair, pair, ([a, aStatus], [b, bStatus], [c, cStatus]) => {
      const ab = Math.sign(compareUpdates(a, aStatus, b, bStatus));
      const bc = Math.sign(compareUpdates(b, bStatus, c, cStatus));
      expect(Math.sign(compareUpdates(b, bStatus, a, aStatus)) + ab).toBe(0);
      const sameInstance = a.generation === b.generation && a.nodeId === b.nodeId;
      const equal = sameInstance && a.incarnation === b.incarnation && aStatus === bStatus;
      expect(ab === 0).toBe(equal);
      const ac = Math.sign(compareUpdates(a, aStatus, c, cStatus));
      expect(ab > 0 && bc > 0 ? ac : 1).toBe(1);
    }),
    { numRuns: 2000 },
  );
});

// The rows of the table in merge-order.ts. In each case the winner would lose by all later rows.

test('row 1: the later generation wins', () => {
  const [early, late] = [infoOf(1, NODE_IDS[1], 9), infoOf(2, NODE_IDS[0], 0)];
  expect(compareInstances(late, early)).toBeGreaterThan(0);
  for (const status of STATUSES) {
    expect(compareUpdates(late, 'alive', early, status)).toBeGreaterThan(0);
  }
});

test('row 2: if the generations are equal, the greater nodeId wins', () => {
  const [small, great] = [infoOf(1, NODE_IDS[0], 9), infoOf(1, NODE_IDS[1], 0)];
  expect(compareInstances(great, small)).toBeGreaterThan(0);
  expect(compareInstances(great, infoOf(1, NODE_IDS[1], 7))).toBe(0);
  for (const status of STATUSES) {
    expect(compareUpdates(great, 'alive', small, status)).toBeGreaterThan(0);
  }
});

test('row 3: `evicted` wins over `left`, and `left` over all observations', () => {
  const [low, high] = [infoOf(1, NODE_IDS[0], 0), infoOf(1, NODE_IDS[0], 9)];
  expect(compareUpdates(low, 'evicted', high, 'left')).toBeGreaterThan(0);
  for (const observed of ['alive', 'suspect', 'dead'] as const) {
    expect(compareUpdates(low, 'left', high, observed)).toBeGreaterThan(0);
    expect(compareUpdates(low, 'evicted', high, observed)).toBeGreaterThan(0);
  }
});

test('row 4: the higher incarnation wins over any observation', () => {
  const [low, high] = [infoOf(1, NODE_IDS[0], 0), infoOf(1, NODE_IDS[0], 1)];
  for (const observed of ['alive', 'suspect', 'dead'] as const) {
    expect(compareUpdates(high, 'alive', low, observed)).toBeGreaterThan(0);
  }
  expect(compareUpdates(high, 'left', low, 'left')).toBeGreaterThan(0);
  expect(compareUpdates(high, 'evicted', low, 'evicted')).toBeGreaterThan(0);
});

test('row 5: `dead` wins over `suspect`, and `suspect` over `alive`', () => {
  const one = infoOf(1, NODE_IDS[0], 1);
  expect(compareUpdates(one, 'suspect', one, 'alive')).toBeGreaterThan(0);
  expect(compareUpdates(one, 'dead', one, 'suspect')).toBeGreaterThan(0);
  expect(compareUpdates(one, 'dead', one, 'alive')).toBeGreaterThan(0);
});
