import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128, type Status } from '../../core/index.ts';
import { makeMemberInfo, type MemberInfo } from './member-info.ts';
import { MemberInterner } from './member-interner.ts';
import { MemberTable } from './member-table.ts';

const STATUSES: readonly Status[] = ['alive', 'suspect', 'dead', 'left', 'evicted'];
const NAMES = Array.from({ length: 12 }, (_, i) => `n${i}`);

function infoOf(name: string, counter = 0): MemberInfo {
  return makeMemberInfo({
    name,
    nodeId: '00000000000000aa',
    peer: NAMES.indexOf(name) + 1,
    generation: 1,
    firstGeneration: 1,
    incarnation: counter,
    streams: 'yes',
    tags: {},
    slot: -1,
    bytes: 50,
  });
}

function tableOf(alive: number, dead = 0): MemberTable {
  const table = new MemberTable(new MemberInterner());
  for (let i = 0; i < alive + dead; i++) {
    table.set(infoOf(`m${i}`), i < alive ? 'alive' : 'dead');
  }
  return table;
}

type Step =
  | { readonly type: 'set'; readonly name: string; readonly counter: number; readonly to: Status }
  | { readonly type: 'delete'; readonly name: string };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('set' as const),
      name: fc.constantFrom(...NAMES),
      counter: fc.nat(2),
      to: fc.constantFrom(...STATUSES),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('delete' as const),
      name: fc.constantFrom(...NAMES),
    }),
  },
);

type Model = Map<string, { readonly info: MemberInfo; readonly status: Status }>;

function apply(table: MemberTable, model: Model, one: Step): void {
  if (one.type === 'delete') {
    table.delete(table.slot(one.name));
    model.delete(one.name);
    return;
  }
  const info = infoOf(one.name, one.counter);
  table.set(info, one.to);
  model.set(one.name, { info, status: one.to });
}

test('two tables with one interner behave like plain maps', async () => {
  const steps = fc.array(fc.tuple(fc.nat(1), step), { maxLength: 150 });
  await fc.assert(
    fc.property(steps, (all) => {
      const interner = new MemberInterner();
      const rosters = [new MemberTable(interner), new MemberTable(interner)];
      const models: Model[] = [new Map(), new Map()];
      for (const [view, one] of all) apply(rosters[view]!, models[view]!, one);
      rosters.forEach((table, view) => expectEqual(table, models[view]!));
      expect(interner.size).toBe(new Set(models.flatMap((model) => [...model.keys()])).size);
    }),
  );
});

test('tables that share their entries change independently', async () => {
  const changes = fc.array(fc.tuple(fc.nat(2), step), { maxLength: 150 });
  await fc.assert(
    fc.property(fc.array(step), changes, (before, after) => {
      const interner = new MemberInterner();
      const tables = [0, 1, 2].map(() => new MemberTable(interner));
      const common: Model = new Map();
      for (const one of before) apply(tables[0]!, common, one);
      for (const table of tables.slice(1)) table.share(tables[0]!);
      const models = tables.map(() => new Map(common));
      for (const [view, one] of after) apply(tables[view]!, models[view]!, one);
      tables.forEach((table, view) => expectEqual(table, models[view]!));
    }),
  );
});

test('addAlive does the same as set, for interned data and any other', async () => {
  const steps = fc.array(step, { maxLength: 40 });
  await fc.assert(
    fc.property(steps, steps, (before, after) => {
      const interner = new MemberInterner();
      const [source, table] = [new MemberTable(interner), new MemberTable(interner)];
      const model: Model = new Map();
      for (const one of before) apply(source, new Map(), one);
      for (const name of NAMES) {
        const info = source.info(source.slot(name)) ?? infoOf(name);
        table.addAlive(info);
        model.set(name, { info, status: 'alive' });
      }
      for (const slot of source.slots()) source.delete(slot);
      expectEqual(table, model);
      for (const one of after) apply(table, model, one);
      expectEqual(table, model);
      expect(interner.size).toBe(model.size);
    }),
  );
});

test('the content hash tells apart lists with the same checksum', () => {
  const hashes = [...STATUSES, undefined].flatMap((status) =>
    [1, 2].map((peer) => {
      const table = tableOf(2);
      if (status !== undefined) table.set({ ...infoOf('other'), peer }, status);
      return table.contentHash;
    }),
  );
  expect(new Set(hashes).size).toBe(2 * STATUSES.length + 1);
});

function expectEqual(table: MemberTable, model: Model): void {
  const live = [...model.values()].filter(
    ({ status }) => status === 'alive' || status === 'suspect',
  );
  let sum = 0;
  for (const { info } of live) sum = (sum + info.hash) % 2 ** 32;
  expect([table.size, table.live, table.checksum]).toEqual([model.size, live.length, sum]);
  const fresh = new MemberTable(new MemberInterner());
  for (const { info, status } of model.values()) fresh.set(info, status);
  expect(table.contentHash).toBe(fresh.contentHash);
  const slots = [...table.slots()];
  expect(slots).toHaveLength(model.size);
  const copy = [new Int32Array(model.size), new Uint32Array(model.size)] as const;
  table.copyHashes(...copy);
  const hashOf = (slot: number): number =>
    (table.info(slot)!.hash + STATUSES.indexOf(table.status(slot))) >>> 0;
  expect(copy.map((array) => Array.from(array))).toEqual([slots, slots.map(hashOf)]);
  expect(new Set(slots.map((slot) => table.info(slot)?.name))).toEqual(new Set(model.keys()));
  for (const name of NAMES) {
    const slot = table.slot(name);
    const known = model.get(name);
    expect(slot >= 0).toBe(known !== undefined);
    if (known === undefined) continue;
    expect(slot).toBeLessThan(table.capacity);
    expect(table.info(slot)?.hash).toBe(known.info.hash);
    expect(table.status(slot)).toBe(known.status);
    expect(table.slotOfInfo(known.info)).toBe(slot);
    expect(table.slotOfPeer(known.info.peer)).toBe(slot);
  }
}

test('the checksum depends only on the live members', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), fc.nat(), (steps, turn) => {
      const table = new MemberTable(new MemberInterner());
      const model: Model = new Map();
      for (const one of steps) apply(table, model, one);
      const straight = new MemberTable(new MemberInterner());
      const at = turn % (model.size + 1);
      const entries = [...model.values()];
      for (const { info, status } of [...entries.slice(at), ...entries.slice(0, at)]) {
        straight.set(info, status);
      }
      expect(straight.checksum).toBe(table.checksum);
    }),
  );
});

test('the checksum changes with the instance, the incarnation and a death', () => {
  const sum = (...list: [MemberInfo, Status][]): number => {
    const table = new MemberTable(new MemberInterner());
    for (const [info, status] of list) table.set(info, status);
    return table.checksum;
  };
  const a = infoOf('n0');
  const sums = [
    sum(),
    sum([a, 'alive']),
    sum([infoOf('n0', 1), 'alive']),
    sum([a, 'alive'], [infoOf('n1'), 'alive']),
  ];
  expect(new Set(sums).size).toBe(sums.length);
  expect(sum([a, 'suspect'])).toBe(sum([a, 'alive']));
  expect(sum([a, 'dead'])).toBe(sum());
});

test('two tables share equal data', () => {
  const interner = new MemberInterner();
  const [one, two] = [new MemberTable(interner), new MemberTable(interner)];
  const slot = one.set(infoOf('n0'), 'alive');
  expect(two.set(infoOf('n0'), 'dead')).toBe(slot);
  expect(two.info(slot)).toBe(one.info(slot));
});

test('a table does not know a slot that only another table uses', () => {
  const interner = new MemberInterner();
  const [one, two] = [new MemberTable(interner), new MemberTable(interner)];
  const info = infoOf('n0');
  one.set(info, 'alive');
  expect([two.slot('n0'), two.slotOfInfo(info), two.slotOfPeer(info.peer)]).toEqual([-1, -1, -1]);
  two.delete(0); // An unknown slot changes nothing.
  expect([two.size, interner.size]).toEqual([0, 1]);
});

test('the old peer of a member is unknown after a change', () => {
  const table = new MemberTable(new MemberInterner());
  const info = infoOf('n0');
  table.set(info, 'alive');
  table.set(makeMemberInfo({ ...info, peer: 77, incarnation: 1 }), 'alive');
  expect(table.slotOfPeer(info.peer)).toBe(-1);
  expect(table.slotOfPeer(77)).toBe(table.slot('n0'));
});

test.each([
  [40, 0],
  [40, 40],
])('pick is uniform over the live but self: %d alive, %d dead', (alive, dead) => {
  const table = tableOf(alive, dead);
  const self = table.slot('m3');
  const random = new Xoshiro128(7, 'pick');
  const counts = new Map<number, number>();
  const expected = 500;
  for (let i = 0; i < (alive - 1) * expected; i++) {
    const slot = table.pick(random, self);
    counts.set(slot, (counts.get(slot) ?? 0) + 1);
  }
  expect(counts.size).toBe(alive - 1);
  expect(counts.has(self)).toBe(false);
  let chiSquare = 0;
  for (const [slot, count] of counts) {
    expect(table.isLive(slot)).toBe(true);
    chiSquare += (count - expected) ** 2 / expected;
  }
  // 38 degrees of freedom: mean 38, standard deviation 8.7.
  expect(chiSquare).toBeLessThan(38 + 6 * 8.7);
});

test('pick finds the only live member among a thousand dead ones, or returns −1', () => {
  const random = new Xoshiro128(8);
  const table = tableOf(2, 1000);
  const [first, second] = [table.slot('m0'), table.slot('m1')];
  for (let i = 0; i < 50; i++) expect(table.pick(random, first)).toBe(second);
  table.set(infoOf('m1', 1), 'dead');
  expect(table.pick(random, first)).toBe(-1);
  expect(table.pick(random, -1)).toBe(first);
  expect(new MemberTable(new MemberInterner()).pick(random, -1)).toBe(-1);
});

test('pickSome returns different live members, or all of them if there are too few', async () => {
  const random = new Xoshiro128(9);
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 20 }), fc.nat(12), fc.nat(6), (alive, dead, count) => {
      const table = tableOf(alive, dead);
      const [self, not] = [table.slot('m0'), table.slot('m1')];
      const picked = table.pickSome(count, random, self, not);
      expect(new Set(picked).size).toBe(picked.length);
      expect(picked).not.toContain(self);
      expect(picked).not.toContain(not);
      expect(picked.every((slot) => table.isLive(slot))).toBe(true);
      expect(picked.length).toBe(Math.min(count, Math.max(0, alive - 2)));
    }),
    { numRuns: 1000 },
  );
});

test('a few live members after many tombstones are picked equally often', () => {
  const table = new MemberTable(new MemberInterner());
  for (let i = 0; i < 2000; i++) table.set({ ...infoOf(`gone${i}`), peer: 100 + i }, 'left');
  const [self, ...others] = NAMES.slice(0, 5).map((name) => table.set(infoOf(name), 'alive'));
  const random = new Xoshiro128(1, 'pick');
  const picks = Array.from({ length: 1000 }, () => table.pick(random, self!));
  for (const slot of others)
    expect(picks.filter((each) => each === slot).length).toBeGreaterThan(200);
});
