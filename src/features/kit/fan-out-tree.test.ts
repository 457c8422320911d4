import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hasTags, makeMemberInfo, type MemberInfo } from '../../membership/members/member-info.ts';
import { Xoshiro128 } from '../../core/index.ts';
import { isWithin, NO_RANGE, pickDelegate, splitRange } from './fan-out-tree.ts';

function memberInfo(nodeId: string): MemberInfo {
  return makeMemberInfo({
    name: nodeId,
    nodeId,
    peer: 1,
    generation: 1,
    firstGeneration: 1,
    incarnation: 0,
    streams: 'yes',
    tags: {},
    slot: -1,
    bytes: 50,
  });
}

const members = fc
  .uniqueArray(fc.nat(0xffffffff), { maxLength: 60 })
  .map((all) => all.map((one) => memberInfo(one.toString(16).padStart(16, '0'))));

test('each member is in one part; ranges do not overlap, and parts are about equal', async () => {
  await fc.assert(
    fc.property(members, fc.integer({ min: 1, max: 9 }), (all, countMax) => {
      const parts = splitRange(all, countMax);
      expect(parts).toHaveLength(Math.min(countMax, all.length));
      const held = parts.flatMap((part) => part.members.map(({ nodeId }) => nodeId));
      expect(held).toEqual(all.map(({ nodeId }) => nodeId).sort());
      for (const { range, members: own } of parts) {
        expect(all.filter(({ nodeId }) => isWithin(nodeId, range))).toHaveLength(own.length);
      }
      const sizes = parts.map((part) => part.members.length);
      if (sizes.length > 0) expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
  );
});

test('an empty range contains no nodeId', () => {
  for (const nodeId of ['0000000000000000', '8000000000000000', 'ffffffffffffffff']) {
    expect(isWithin(nodeId, NO_RANGE)).toBe(false);
  }
});

test('a delegate is a preferred member, or else any other', () => {
  const some = ['1', '2', '3'].map((digit) => memberInfo(digit.repeat(16)));
  const random = new Xoshiro128(1);
  const names = new Set<string | undefined>();
  for (let i = 0; i < 100; i++) names.add(pickDelegate(some, random, () => true)?.name);
  expect(names.size).toBe(3);
  expect(pickDelegate(some, random, ({ name }) => name === some[1]!.name)).toBe(some[1]);
  expect(some).toContain(pickDelegate(some, random, () => false));
  expect(pickDelegate([], random, () => true)).toBeUndefined();
});

test('hasTags needs all tags with equal values', () => {
  const tags = { role: 'worker', zone: 'b' };
  expect(hasTags(tags, {})).toBe(true);
  expect(hasTags(tags, { role: 'worker' })).toBe(true);
  expect(hasTags(tags, { role: 'worker', zone: 'a' })).toBe(false);
  expect(hasTags({}, { toString: 'x' })).toBe(false);
});
