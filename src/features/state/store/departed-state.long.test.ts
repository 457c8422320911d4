import { expect, test } from 'vitest';
import { World, type Cluster, type JoinClusterOptions } from '../../../entries/testing.ts';
import { ROW_BYTES } from '../table/entry-table.ts';

type Tuning = NonNullable<JoinClusterOptions['tuning']>;

/** Nodes that join `a`, one after the other. */
function clusterOf(tuning: Tuning) {
  const world = new World();
  const join = async (name: string, own: Tuning = {}): Promise<Cluster> => {
    let node: Cluster | undefined;
    world.start(name, async ({ joinCluster }) => {
      node = await joinCluster({ name, seeds: ['a'], tuning: { ...tuning, ...own } });
    });
    await world.until(() => node !== undefined);
    return node!;
  };
  /** Starts a member that writes, and leaves. */
  const visit = async (name: string, write: (node: Cluster) => void): Promise<void> => {
    const node = await join(name);
    write(node);
    await world.run(5000);
    await world.until(node.leave());
  };
  const warnings = (): string[] =>
    world.log.filter(({ text }) => text.includes('out of space')).map(({ text }) => text);
  return { world, join, visit, warnings };
}

function writeKeys({ state }: Cluster, count = 40): void {
  for (let i = 0; i < count; i++) state.set(`users/${i}`, i);
}

const sizesAt = (node: Cluster, ...names: string[]): number[] =>
  names.map((name) => node.stateOf(name).size);
const refusalsAt = (node: Cluster): number => node.load.turnedAway['data-departed'] ?? 0;
/** Room for 100 keys and a few more. */
const SMALL = { dataBytesMax: 70_000 };

test('live members get the room of departed ones, and all nodes drop the same', async () => {
  const { world, join, visit, warnings } = clusterOf(SMALL);
  const [a, b] = [await join('a'), await join('b')];
  for (const name of ['p1', 'p2']) await visit(name, writeKeys);
  expect(sizesAt(a, 'p1', 'p2')).toEqual([40, 40]);
  const live = await join('live');
  writeKeys(live);
  await world.run(60_000);
  for (const node of [a, b, live]) expect(sizesAt(node, 'p1', 'p2', 'live')).toEqual([0, 40, 40]);

  for (let i = 0; i < 60; i++) await world.until(a.map.set(`k${i}`, i));
  await world.run(60_000);
  const refusals = [a, b, live].map(refusalsAt);
  await world.run(300_000);
  expect([a, b, live].map(refusalsAt)).toEqual(refusals);
  expect([...sizesAt(b, 'p2', 'live'), b.map.size]).toEqual([0, 40, 60]);
  expect(b.load.turnedAway['data-departed-members']).toBe(2);
  expect(warnings()).toEqual([]);
});

test('a node with a lower limit does not take dropped state again and again', async () => {
  const { world, join, visit } = clusterOf({});
  const [a, b] = [await join('a'), await join('b', SMALL)];
  for (const name of ['p1', 'p2', 'p3']) await visit(name, writeKeys);
  let changes = 0;
  b.on('state-changed', () => changes++);
  await world.run(300_000);
  expect([sizesAt(a, 'p1', 'p2', 'p3'), sizesAt(b, 'p1', 'p2', 'p3'), changes]).toEqual([
    [40, 40, 40],
    [0, 40, 40],
    0,
  ]);
});

test('the state of a dead member goes last, and returns with it', async () => {
  const { world, join, visit } = clusterOf(SMALL);
  const [a, , away] = [await join('a'), await join('b'), await join('away')];
  writeKeys(away);
  await visit('p1', writeKeys);
  world.pause('away');
  await world.until(() => a.members.get('away')?.status === 'dead');
  writeKeys(a);
  expect(sizesAt(a, 'p1', 'away')).toEqual([0, 40]);
  writeKeys(a, 100);
  expect(sizesAt(a, 'away')).toEqual([0]);
  world.resume('away');
  await world.until(() => a.stateOf('away').size === 40);
});

test('large values of departed members make room', async () => {
  const { world, join, visit, warnings } = clusterOf({ valuesBytesMax: 100_000 });
  const [a, b] = [await join('a'), await join('b')];
  for (const i of [1, 2]) {
    await visit(`p${i}`, ({ state }) => state.set('k', new Uint8Array(45_000).fill(i)));
  }
  await visit('small', writeKeys);
  expect(sizesAt(b, 'p1', 'p2')).toEqual([1, 1]);
  await world.until(a.map.set('k', new Uint8Array(50_000)));
  await world.run(5000);
  expect([...sizesAt(b, 'p1', 'p2', 'small'), b.map.size]).toEqual([0, 1, 40, 1]);
  expect(warnings()).toEqual([]);
});

test.for([
  { name: 'is too large', own: 1, bytes: 90_000 },
  { name: 'needs the room of a value that a live member has too', own: 0, bytes: 85_000 },
])('a write that $name drops no state of departed members', async ({ own, bytes }) => {
  const { join, visit } = clusterOf({ valuesBytesMax: 100_000 });
  const a = await join('a');
  await visit('p1', ({ state }) => state.set('k', new Uint8Array(45_000)));
  a.state.set('own', new Uint8Array(45_000).fill(own));
  expect(() => a.state.set('more', new Uint8Array(bytes))).toThrow(/no room/);
  expect(sizesAt(a, 'p1')).toEqual([1]);
});

test('deletions of departed members do not push out those of live ones', async () => {
  const { world, join } = clusterOf(SMALL);
  const [a, p] = [await join('a'), await join('p')];
  writeKeys(p, 105);
  deleteKeys(p, 105);
  await world.run(5000);
  world.crash('p'); // Before its first mark.
  await world.until(() => a.members.get('p')?.status === 'dead');
  expect(deletedAt(a)).toBeGreaterThanOrEqual(105);
  for (let i = 0; i < 20; i++) await world.until(a.map.delete(`k${i}`));
  const deleted = a.counters().resources.find(({ what }) => what === 'bytes of deleted keys')!;
  expect(Math.floor(deleted.count / 620)).toBe(20);
});

test('large values that a failed member took with it do not delay new ones', async () => {
  const { world, join } = clusterOf({});
  const [a, b, gone] = [await join('a'), await join('b'), await join('gone')];
  gone.state.set('first', 1);
  await world.run(5000);
  for (let i = 0; i < 4; i++) gone.state.set(`k${i}`, new Uint8Array(1_000_000).fill(i));
  await world.until(() => a.load.parts['keys waiting for values'] === 4);
  world.crash('gone');
  await world.run(120_000);
  for (let i = 1; i <= 5; i++) {
    await world.until(b.map.set(`k${i}`, new Uint8Array(1000).fill(i)));
    await world.run(100);
    expect(a.map.has(`k${i}`)).toBe(true);
    await world.run(60_000);
  }
});

test('`departedStateMs` ends the state of a departed member, also for newcomers', async () => {
  const { world, join, visit } = clusterOf({ departedStateMs: 60_000 });
  const [a, keeper] = [await join('a'), await join('keeper', { departedStateMs: 3_600_000 })];
  writeKeys(keeper);
  await visit('p', writeKeys);
  await world.run(50_000);
  expect(sizesAt(a, 'p')).toEqual([40]);
  await world.run(80_000);
  const late = await join('late');
  const changed: string[] = [];
  for (const node of [a, late]) node.on('state-changed', ({ name }) => changed.push(name));
  await world.run(200_000);
  for (const node of [a, late]) expect(sizesAt(node, 'p', 'keeper')).toEqual([0, 40]);
  expect([sizesAt(keeper, 'p'), changed]).toEqual([[40], []]);
});

test('a dead member that returns after `departedStateMs` brings its state back', async () => {
  const { world, join } = clusterOf({ departedStateMs: 1000 });
  const [a] = [await join('a'), await join('b')];
  writeKeys(await join('p'));
  await world.run(5000);
  world.pause('p');
  await world.run(120_000);
  expect(sizesAt(a, 'p')).toEqual([0]);
  world.resume('p');
  await world.run(60_000);
  expect(sizesAt(a, 'p')).toEqual([40]);
});

/** Number of tombstones, by their memory. */
function deletedAt(node: Cluster): number {
  const { count } = node.counters().resources.find(({ what }) => what === 'bytes of deleted keys')!;
  return Math.floor(count / ROW_BYTES);
}

function deleteKeys({ state }: Cluster, count: number, stays = (_: number) => false): void {
  for (let i = 0; i < count; i++) if (!stays(i)) state.delete(`users/${i}`);
}

test('the deleted keys of members that have left shrink to a mark each', async () => {
  const { world, join, visit } = clusterOf({});
  const [a, b] = [await join('a'), await join('b')];
  for (const name of ['p1', 'p2', 'p3']) {
    await visit(name, (node) => (writeKeys(node, 300), deleteKeys(node, 300, (i) => i === 7)));
  }
  await world.run(5000);
  const late = await join('late');
  await world.until(late.synced);
  for (const node of [a, b, late]) {
    expect([...node.stateOf('p2').entries()]).toEqual([['users/7', 7]]);
    expect(deletedAt(node)).toBe(3 + 2); // `a` and `b` have empty marks.
  }
});

test('a mark in several keys keeps each value between the deleted ones', async () => {
  const { world, join, visit } = clusterOf({});
  const a = await join('a');
  const stays = (i: number): boolean => (i * i) % 7 < 2;
  await visit('p', (node) => (writeKeys(node, 1000), deleteKeys(node, 1000, stays)));
  await world.run(5000);
  const values = [...a.stateOf('p').entries()].map(([, value]) => value);
  expect(values).toEqual([...Array(1000).keys()].filter(stays));
  expect(deletedAt(a)).toBeLessThan(10);
});

test('a member that missed the deletions loses the keys, and brings none back', async () => {
  const { world, join } = clusterOf({});
  const [a, , away, p] = [await join('a'), await join('b'), await join('away'), await join('p')];
  writeKeys(p);
  await world.run(5000);
  world.partition([['away'], ['a', 'b', 'p']]);
  await world.until(() => p.members.get('away')?.status === 'dead');
  deleteKeys(p, 39);
  await world.until(p.leave());
  await world.run(120_000);
  expect([deletedAt(a), sizesAt(away, 'p')]).toEqual([1 + 2, [40]]);
  const changes = { a: 0, away: 0 };
  a.on('state-changed', () => changes.a++);
  away.on('state-changed', () => changes.away++);
  world.heal();
  await world.run(120_000);
  expect([sizesAt(a, 'p'), sizesAt(away, 'p'), changes]).toEqual([[1], [1], { a: 0, away: 39 }]);
});

test('the deleted keys of a dead member shrink too, and return with it', async () => {
  const { world, join } = clusterOf({});
  const [a, , p] = [await join('a'), await join('b'), await join('p')];
  writeKeys(p, 100);
  deleteKeys(p, 90);
  await world.run(70_000);
  const before = deletedAt(a);
  p.state.delete('users/90');
  await world.run(1000);
  world.pause('p');
  await world.run(60_000);
  expect([deletedAt(a), sizesAt(a, 'p')]).toEqual([1 + 2 + 1, [9]]);
  world.resume('p');
  await world.run(60_000);
  expect([deletedAt(a) > before, sizesAt(a, 'p')]).toEqual([true, [9]]);
});

test('a mark of an earlier instance does not touch the state of the next', async () => {
  const { world, join } = clusterOf({});
  const [a, p] = [await join('a'), await join('p')];
  writeKeys(p);
  deleteKeys(p, 30);
  for (const step of [() => p.leave(), () => p.join(), () => p.leave()]) await world.until(step());
  await world.run(5000);
  expect(sizesAt(a, 'p')).toEqual([10]);
});
