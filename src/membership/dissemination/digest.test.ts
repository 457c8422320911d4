import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { MemberTable } from '../members/member-table.ts';
import { STATUSES } from '../wire/member-codec.ts';
import { bucketsOf, difference, differingBuckets, hashesOf, slotsWith } from './digest.ts';

const world = new IsolatedNode();

/** A list of m0 … m999, of which the first `changed` have a newer version. */
function listWith(changed: number): MemberTable {
  const roster = new MemberTable(world.shared.interner);
  for (let i = 0; i < 1000; i++)
    roster.set(world.info(`m${i}`, { incarnation: Number(i < changed) }), 'alive');
  return roster;
}

test.for(STATUSES)('the hash of a member that is %s never changes', (status) => {
  const roster = new MemberTable(world.shared.interner);
  const info = world.info('m0');
  roster.set(info, status);
  expect(hashesOf(roster)).toEqual([(info.hash + STATUSES.indexOf(status)) >>> 0]);
});

test('buckets find the same differences as a full digest, with few of its hashes', () => {
  const [ours, theirs] = [listWith(0), listWith(3)];
  const digest = differingBuckets(theirs, [...bucketsOf(ours, 63).checksums], 16_000, 5);
  const found = difference(ours, digest.hashes, digest);
  expect(found).toEqual(difference(ours, hashesOf(theirs)));
  expect(found.ours.map((slot) => ours.info(slot)!.name)).toEqual(['m0', 'm1', 'm2']);
  expect(slotsWith(theirs, found.theirs)).toEqual(found.ours);
  expect(digest.hashes.length).toBeLessThan(150);
});

test('a digest with too little room covers whole buckets, starting at the given one', () => {
  const [ours, theirs] = [listWith(0), listWith(500)];
  const digest = differingBuckets(theirs, [...bucketsOf(ours, 63).checksums], 100, 62);
  expect(digest.buckets.slice(0, 3)).toEqual([62, 0, 1]);
  expect(digest.buckets.length + digest.hashes.length).toBeLessThanOrEqual(100);
  const slots = difference(ours, digest.hashes, digest).ours;
  expect(new Set(slots.map((slot) => theirs.info(slot)!.incarnation))).toEqual(new Set([1]));
});
