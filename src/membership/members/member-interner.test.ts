import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makeMemberInfo, type MemberInfo } from './member-info.ts';
import { MemberInterner, VERSIONS_PER_SLOT } from './member-interner.ts';

/** The same number as in member-interner.ts. */
const FREE_SLOTS_MIN = 64;

function infoOf(name: string, change: Partial<MemberInfo> = {}): MemberInfo {
  return makeMemberInfo({
    name,
    nodeId: '00000000000000aa',
    peer: 1,
    generation: 1,
    firstGeneration: 1,
    incarnation: 0,
    streams: 'yes',
    tags: {},
    slot: -1,
    bytes: 50,
    ...change,
  });
}

/** Returns the slot and the interned object. */
function hold(
  interner: MemberInterner,
  info: MemberInfo,
): { readonly slot: number; readonly info: MemberInfo } {
  const place = interner.retain(info);
  const slot = Math.floor(place / VERSIONS_PER_SLOT);
  return { slot, info: interner.info(slot, place % VERSIONS_PER_SLOT)! };
}

function holdName(interner: MemberInterner, name: string): number {
  return hold(interner, infoOf(name)).slot;
}

test('a name keeps its slot while a view uses it', () => {
  const interner = new MemberInterner();
  const slot = holdName(interner, 'a');
  expect(holdName(interner, 'a')).toBe(slot);
  expect(holdName(interner, 'b')).not.toBe(slot);
  interner.release(slot, 0);
  expect(interner.slot('a')).toBe(slot);
  interner.release(slot, 0);
  expect(interner.slot('a')).toBe(-1);
  expect([interner.size, interner.capacity]).toEqual([1, 2]);
});

test('a free slot is reused, oldest first, only if more than 64 slots are free', () => {
  const interner = new MemberInterner();
  const names = Array.from({ length: FREE_SLOTS_MIN + 1 }, (_, i) => `n${i}`);
  for (const name of names) holdName(interner, name);
  for (let slot = 0; slot < FREE_SLOTS_MIN; slot++) interner.release(slot, 0);
  expect(holdName(interner, 'new')).toBe(FREE_SLOTS_MIN + 1); // Only 64 slots are free.
  interner.release(FREE_SLOTS_MIN, 0);
  expect(holdName(interner, 'newer')).toBe(0);
  expect(holdName(interner, 'newest')).toBe(FREE_SLOTS_MIN + 2);
});

test('20,000 restarts need no more slots than members and free ones', () => {
  const interner = new MemberInterner();
  for (let i = 0; i < 20_000; i++) {
    holdName(interner, `n${i}`);
    if (i >= 10) interner.release(interner.slot(`n${i - 10}`), 0);
  }
  expect(interner.size).toBe(10);
  expect(interner.capacity).toBeLessThanOrEqual(10 + FREE_SLOTS_MIN + 2);
});

test('an additional release changes nothing', () => {
  const interner = new MemberInterner();
  const slot = holdName(interner, 'a');
  interner.release(slot, 0);
  interner.release(slot, 0);
  interner.release(slot, 7);
  expect(holdName(interner, 'b')).not.toBe(slot);
  expect(interner.size).toBe(1);
});

test('equal data becomes one object, with its slot', () => {
  const interner = new MemberInterner();
  const first = hold(interner, infoOf('a'));
  expect(first.info.slot).toBe(first.slot);
  expect(hold(interner, infoOf('a')).info).toBe(first.info);
  expect(interner.internInfo(infoOf('a'))).toBe(first.info);
  expect(hold(interner, first.info).info).toBe(first.info);
});

test('views can have different data for one name', () => {
  const interner = new MemberInterner();
  const first = hold(interner, infoOf('a'));
  const second = hold(interner, infoOf('a', { incarnation: 1 }));
  expect(second.slot).toBe(first.slot);
  expect(second.info).not.toBe(first.info);
  expect(interner.internInfo(infoOf('a'))).toBe(first.info);
  expect(interner.internInfo(infoOf('a', { incarnation: 1 }))).toBe(second.info);
  interner.release(first.slot, 0);
  const unknown = infoOf('a');
  expect(interner.internInfo(unknown)).toBe(unknown);
  expect(interner.info(first.slot, 0)).toBeUndefined();
  expect(interner.info(first.slot, 1)).toBe(second.info);
});

test('a freed version is used again', () => {
  const interner = new MemberInterner();
  for (let counter = 0; counter < 20_000; counter++) {
    const place = interner.retain(infoOf('a', { incarnation: counter }));
    expect(place % VERSIONS_PER_SLOT).toBe(counter % 2);
    if (counter > 0) interner.release(0, (counter - 1) % 2);
  }
});

test('data of an unknown name is not interned', () => {
  const interner = new MemberInterner();
  interner.release(holdName(interner, 'a'), 0);
  const unknown = infoOf('a');
  expect(interner.internInfo(unknown)).toBe(unknown);
  expect(interner.slotOfInfo(unknown)).toBe(-1);
});

test('the slot in old data is ignored if another name uses it now', () => {
  const interner = new MemberInterner();
  const old = hold(interner, infoOf('a')).info;
  interner.release(0, 0);
  for (let i = 1; i <= FREE_SLOTS_MIN; i++) interner.release(holdName(interner, `n${i}`), 0);
  expect(holdName(interner, 'b')).toBe(0); // The old slot of a.
  expect(interner.slotOfInfo(old)).toBe(-1);
  const { slot, info } = hold(interner, old);
  expect(interner.slotOfInfo(old)).toBe(slot);
  expect(info.slot).toBe(slot);
});

test('slotOfPeer returns the member that uses the peer', () => {
  const interner = new MemberInterner();
  const a = hold(interner, infoOf('a', { peer: 5 })).slot;
  const b = hold(interner, infoOf('b', { peer: 100_000 })).slot;
  expect([5, 100_000, 6, 2 ** 23].map((peer) => interner.slotOfPeer(peer))).toEqual([a, b, -1, -1]);
  interner.retain(infoOf('a', { peer: 6, incarnation: 1 }));
  expect(interner.slotOfPeer(6)).toBe(a);
  // The same slot of the address book, used again for another route.
  interner.retain(infoOf('b', { peer: 5 + 2 ** 24, incarnation: 1 }));
  expect(interner.slotOfPeer(5 + 2 ** 24)).toBe(b);
});

test('an instance with two names belongs to the first name', () => {
  const interner = new MemberInterner();
  const { slot, info } = hold(interner, infoOf('a', { peer: 5 }));
  const second = hold(interner, infoOf('b', { peer: 5 }));
  expect([interner.slotOfPeer(5), [...interner.conflictingSlotsOf(5)]]).toEqual([
    slot,
    [second.slot],
  ]);
  interner.release(slot, 0);
  interner.retain({ ...info, name: 'b', incarnation: 7 });
  expect(interner.slotOfPeer(5)).toBe(second.slot);
  for (const version of [0, 1]) interner.release(second.slot, version);
  expect([...interner.conflictingSlotsOf(5)]).toEqual([]);
});

test('slots are distinct after any sequence of calls', async () => {
  const name = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f');
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), name), { maxLength: 400 }), (steps) => {
      const interner = new MemberInterner();
      const holders = new Map<string, number>();
      for (const [holds, one] of steps) {
        const count = holders.get(one) ?? 0;
        if (holds) holdName(interner, one);
        else if (count > 0) interner.release(interner.slot(one), 0);
        holders.set(one, Math.max(0, count + (holds ? 1 : -1)));
      }
      const held = [...holders].filter(([, count]) => count > 0).map(([one]) => one);
      expect(interner.size).toBe(held.length);
      expect(new Set(held.map((one) => interner.slot(one))).size).toBe(held.length);
      for (const one of held) expect(interner.slot(one)).toBeGreaterThanOrEqual(0);
    }),
  );
});
