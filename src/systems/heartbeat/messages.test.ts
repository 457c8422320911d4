import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isNewer, outranks, STATUSES, type MemberEntry } from './messages.ts';

const entry = fc.record<MemberEntry>({
  name: fc.constant('a'),
  peer: fc.constant(7),
  incarnation: fc.integer({ min: 0, max: 2 }),
  heartbeat: fc.integer({ min: 0, max: 2 }),
  status: fc.constantFrom(...STATUSES),
});

const merge = (a: MemberEntry, b: MemberEntry): MemberEntry => (outranks(b, a) ? b : a);

test('merging is commutative, associative and idempotent', async () => {
  await fc.assert(
    fc.property(entry, entry, entry, (a, b, c) => {
      expect(merge(a, b)).toEqual(merge(b, a));
      expect(merge(a, merge(b, c))).toEqual(merge(merge(a, b), c));
      expect(merge(a, a)).toBe(a);
    }),
  );
});

test.each<[string, Partial<MemberEntry>, Partial<MemberEntry>]>([
  ['incarnation', { incarnation: 2, heartbeat: 1 }, { heartbeat: 9, status: 'left' }],
  ['then heartbeat', { heartbeat: 2 }, { heartbeat: 1, status: 'dead' }],
  ['then left', { status: 'left' }, { status: 'dead' }],
  ['then dead', { status: 'dead' }, { status: 'suspect' }],
  ['then suspect', { status: 'suspect' }, { status: 'alive' }],
])('an entry wins by %s', (_name, above, below) => {
  const base: MemberEntry = { name: 'a', peer: 7, incarnation: 1, heartbeat: 1, status: 'alive' };
  const [a, b] = [
    { ...base, ...above },
    { ...base, ...below },
  ];
  expect([outranks(a, b), outranks(b, a)]).toEqual([true, false]);
});

test('another status does not make an entry newer', () => {
  const alive: MemberEntry = { name: 'a', peer: 7, incarnation: 1, heartbeat: 1, status: 'alive' };
  const dead: MemberEntry = { ...alive, status: 'dead' };
  expect(isNewer(dead, alive)).toBe(false);
  expect(isNewer({ ...alive, heartbeat: 2 }, alive)).toBe(true);
  expect(isNewer({ ...alive, incarnation: 0, heartbeat: 2 }, alive)).toBe(false);
});
