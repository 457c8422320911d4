import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { equalMemberInfo, equalTags, makeMemberInfo, type MemberInfo } from './member-info.ts';

const base: Omit<MemberInfo, 'hash'> = {
  name: 'api-1',
  nodeId: '00000000000000aa',
  peer: 3,
  generation: 1_700_000_000_000,
  firstGeneration: 1_700_000_000_000,
  incarnation: 1,
  streams: 'yes',
  tags: { role: 'worker' },
  slot: -1,
  bytes: 60,
};

test.each<[string, Partial<MemberInfo>]>([
  ['name', { name: 'api-2' }],
  ['nodeId', { nodeId: '00000000000000ab' }],
  ['peer', { peer: 4 }],
  ['generation', { generation: base.generation + 1 }],
  ['the upper bits of the generation', { generation: base.generation + 2 ** 32 }],
  ['firstGeneration', { firstGeneration: base.firstGeneration - 1 }],
  ['incarnation', { incarnation: 2 }],
  ['streams', { streams: 'no' }],
  ['tags', { tags: { role: 'cache' } }],
])('member data that differs in %s is not equal', (_what, change) => {
  expect(equalMemberInfo(makeMemberInfo(base), makeMemberInfo({ ...base, ...change }))).toBe(false);
});

test('equal content is equal, whatever the slot and size', () => {
  const copy = makeMemberInfo({ ...base, tags: { ...base.tags }, slot: 9, bytes: 99 });
  expect(equalMemberInfo(makeMemberInfo(base), copy)).toBe(true);
});

test('the hash depends only on name, instance and incarnation', () => {
  const { hash } = makeMemberInfo(base);
  expect(
    makeMemberInfo({ ...base, peer: 9, streams: 'no', tags: {}, firstGeneration: 1, slot: 5 }).hash,
  ).toBe(hash);
  const changes: Partial<MemberInfo>[] = [
    { name: 'api-2' },
    { nodeId: '00000000000000ab' },
    { generation: base.generation + 1 },
    { generation: base.generation + 2 ** 32 },
    { incarnation: 2 },
    { incarnation: 2 ** 32 - 1 },
  ];
  const hashes = changes.map((change) => makeMemberInfo({ ...base, ...change }).hash);
  expect(new Set([hash, ...hashes]).size).toBe(changes.length + 1);
  for (const one of hashes) expect(one).toBe(one >>> 0);
});

test('tags are equal if their keys and values are, in any order', async () => {
  const tags = fc.dictionary(fc.constantFrom('a', 'b', 'toString'), fc.constantFrom('1', '2'));
  await fc.assert(
    fc.property(tags, tags, (a, b) => {
      const sorted = (of: object): string => Object.entries(of).map(String).toSorted().join();
      expect(equalTags(a, b)).toBe(sorted(a) === sorted(b));
      expect(equalTags(a, Object.fromEntries(Object.entries(a).toReversed()))).toBe(true);
    }),
  );
});
