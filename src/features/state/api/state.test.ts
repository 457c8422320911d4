import { expect, test } from 'vitest';
import { SimulatedWorld } from '../../../../test/support/simulated-world.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import type { MapChange, StateChange } from './changes.ts';
import type { Overflow } from '../../kit/event-stream.ts';

const pair = async (world: SimulatedWorld) => world.joinAll({ a: {}, b: {} });

test('other members can read JSON and bytes in the state of a node', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  b.state.set('load', 0.7);
  b.state.set('jobs', [{ id: 1 }, null]);
  b.state.set('raw', Uint8Array.of(1, 2, 3));
  expect(b.state.get('load')).toBe(0.7);
  await world.run(2000);
  const state = a.stateOf('b');
  expect(Object.fromEntries(state.entries())).toEqual({
    load: 0.7,
    jobs: [{ id: 1 }, null],
    raw: Uint8Array.of(1, 2, 3),
  });
  expect([state.size, state.has('load'), [...state.keys('r')]]).toEqual([3, true, ['raw']]);
  expect([a.stateOf('c').size, a.stateOf('c').get('load')]).toEqual([0, undefined]);
  b.state.set('load', 1);
  expect([b.state.delete('jobs'), b.state.delete('jobs')]).toEqual([true, false]);
  await world.run(2000);
  expect(a.stateOf(b.self).get('load')).toBe(1);
  expect(state.has('jobs')).toBe(false);
});

test('state and map are iterable like a JavaScript Map', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  await world.until(a.map.set('limits/rate', 100));
  await world.until(a.map.set('mode', 'fast'));
  a.state.set('load', 0.7);
  expect(new Map(a.map)).toEqual(new Map<string, unknown>(a.map.entries()));
  expect(Object.fromEntries(a.map)).toEqual({ 'limits/rate': 100, mode: 'fast' });
  expect([...a.stateOf('a')]).toEqual([['load', 0.7]]);
  expect([...a.map.values('limits/')]).toEqual([100]);
});

/** `slice` shares memory, like that of a Node.js Buffer. */
class SharingBytes extends Uint8Array {
  override slice(from?: number, to?: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.buffer).subarray(from, to);
  }
}

test('bytes are copied when written and read, for every kind of Uint8Array', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  const given = SharingBytes.of(1, 2, 3);
  a.state.set('raw', given);
  given[0] = 9;
  expect(a.state.get('raw')).toEqual(Uint8Array.of(1, 2, 3));
  (a.state.get('raw') as Uint8Array)[0] = 9;
  expect(a.state.get('raw')).toEqual(Uint8Array.of(1, 2, 3));
});

interface Limits {
  readonly rate: number;
  readonly burst?: number;
}

test('objects with an interface type can be stored', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  const limits: Limits = { rate: 100 };
  a.state.set('limits', limits);
  await world.until(a.map.set('limits', limits));
  const kept = a.map.get<Limits>('limits');
  expect([kept?.rate, a.state.get('limits')]).toEqual([100, limits]);
});

test('values that are too large or not JSON, and invalid keys, are rejected', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  const cycle: { self?: unknown } = {};
  cycle.self = cycle;
  expect(() => a.state.set('x', undefined as never)).toThrow(withCode('VALUE_UNUSABLE'));
  expect(() => a.state.set('x', cycle as never)).toThrow(withCode('VALUE_UNUSABLE'));
  expect(() => a.state.set('x', 1n as never)).toThrow(withCode('VALUE_UNUSABLE'));
  const binary = [new ArrayBuffer(1), new Uint16Array(1), new DataView(new ArrayBuffer(1))];
  const others = [NaN, -Infinity, new Map(), new Set(), Promise.resolve(1), () => 1, Symbol('x')];
  for (const one of [...binary, ...others]) {
    expect(() => a.state.set('x', one as never)).toThrow(withCode('VALUE_UNUSABLE'));
    await expect(world.until(a.map.set('x', one as never))).rejects.toMatchObject({
      code: 'VALUE_UNUSABLE',
    });
  }
  for (const key of [5, null, ['k'], { length: 3 }, Symbol('k'), '\ud800', '\0x']) {
    expect(() => a.state.set(key as never, 1)).toThrow(withCode('KEY_UNUSABLE'));
    expect(() => a.state.delete(key as never)).toThrow(withCode('KEY_UNUSABLE'));
    const writes = [async () => a.map.set(key as never, 1), async () => a.map.delete(key as never)];
    for (const write of writes) {
      await expect(world.until(write())).rejects.toMatchObject({ code: 'KEY_UNUSABLE' });
    }
  }
  for (const prefix of [5, null, {}, Symbol('k')]) {
    expect(() => a.state.watch(prefix as never)).toThrow(withCode('KEY_UNUSABLE'));
    expect(() => a.map.watch(prefix as never)).toThrow(withCode('KEY_UNUSABLE'));
  }
  for (const bufferMax of [0, -1, NaN, 1.5, 'x' as never]) {
    expect(() => a.state.watch('', { bufferMax })).toThrow(withCode('BAD_OPTION'));
  }
  expect(() => a.state.set('', 1)).toThrow(withCode('KEY_UNUSABLE'));
  expect(() => a.state.set('x'.repeat(257), 1)).toThrow(withCode('KEY_UNUSABLE'));
  expect(() => a.state.set(undefined as never, 1)).toThrow(withCode('KEY_UNUSABLE'));
  expect(() => a.state.set('x', new Uint8Array(16 * 2 ** 20 + 1))).toThrow(
    withCode('VALUE_TOO_LARGE'),
  );
  expect([a.state.size, a.map.size]).toEqual([0, 0]);
  await world.until(a.leave());
  expect(() => a.state.set('x', 1)).toThrow(withCode('NOT_RUNNING'));
  expect(() => a.state.delete('x')).toThrow(withCode('NOT_RUNNING'));
  await expect(world.until(a.map.set('x', 1))).rejects.toMatchObject({ code: 'NOT_RUNNING' });
});

test('state stays readable after leaving, and is published again after rejoining', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  b.state.set('role', 'worker');
  await world.run(2000);
  await world.until(b.leave());
  expect(b.state.get('role')).toBe('worker');
  await world.run(2000);
  expect(a.stateOf('b').get('role')).toBe('worker'); // Remembered with the member.
  await world.until(b.join());
  b.state.set('more', true);
  await world.run(3000);
  expect(Object.fromEntries(a.stateOf('b').entries())).toEqual({ role: 'worker', more: true });
});

test('watching a prefix returns existing keys, then changes, until the node leaves', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  b.state.set('cpu/0', 1);
  b.state.set('disk', 5);
  await world.run(2000);
  const seen: string[] = [];
  const read = async (stream: AsyncIterable<StateChange | MapChange | Overflow>) => {
    for await (const change of stream) {
      if (change.type === 'overflow') seen.push(`lost ${change.dropped}`);
      else seen.push(`${change.key}=${JSON.stringify(change.value)}`);
    }
    seen.push('end');
  };
  void read(a.stateOf('b').watch('cpu/', { present: true }));
  b.state.set('cpu/1', 2);
  b.state.set('disk', 6);
  await world.run(2000);
  b.state.delete('cpu/0');
  await world.run(2000);
  expect(seen).toEqual(['cpu/0=1', 'cpu/1=2', 'cpu/0=undefined']);
  await world.until(a.leave());
  await world.run(1);
  expect(seen.at(-1)).toBe('end');
});

test('a watch that starts with existing keys returns no older changes after them', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  const seen: unknown[] = [];
  a.state.set('port', 1);
  a.state.set('port', 2);
  const changes = a.state.watch('port', { present: true });
  a.state.set('port', 3);
  void (async () => {
    for await (const change of changes) if (change.type !== 'overflow') seen.push(change.value);
  })();
  await world.run(1000);
  expect(seen).toEqual([2, 3]);
});

test('all members write to the shared map, the last write wins, and watchers see it', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const changes: unknown[] = [];
  a.on('map-changed', ({ key, value, before, by }) => changes.push([key, value, before, by]));
  await world.until(b.map.set('flags/x', true));
  await world.run(2000);
  await world.until(a.map.set('flags/x', 'no'));
  await world.until(a.map.set('other', 1));
  await world.run(2000);
  expect(Object.fromEntries(b.map.entries('flags/'))).toEqual({ 'flags/x': 'no' });
  expect([b.map.size, b.map.has('other'), [...b.map.keys()].sort()]).toEqual([
    2,
    true,
    ['flags/x', 'other'],
  ]);
  await world.until(b.map.delete('flags/x'));
  await world.run(2000);
  expect(a.map.get('flags/x')).toBeUndefined();
  const [lifeOfA, lifeOfB] = [a.self.nodeId, b.self.nodeId];
  expect(changes).toEqual([
    ['flags/x', true, undefined, lifeOfB],
    ['flags/x', 'no', true, lifeOfA],
    ['other', 1, undefined, lifeOfA],
    ['flags/x', undefined, 'no', lifeOfB],
  ]);
  await expect(a.map.set('x', undefined as never)).rejects.toMatchObject({
    code: 'VALUE_UNUSABLE',
  });
});

test('the first write to the map after a start resolves when it is applied', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  await world.until(a.map.set('k', 1));
  await world.run(1000);
  await world.until(b.leave());
  await world.until(b.join());
  await world.until(b.map.set('k', 2));
  expect(b.map.get('k')).toBe(2);
  await world.run(1000);
  expect(a.map.get('k')).toBe(2);
});

test('a write to the map fails after three seconds if the node cannot join', async () => {
  const world = new SimulatedWorld();
  const lonely = world.cluster('lonely', { seeds: ['10.9.9.9:7946'], retry: true });
  void lonely.join();
  await world.run(100);
  const write = world.until(lonely.map.set('k', 1), 3100);
  await expect(write).rejects.toMatchObject({ code: 'JOIN_TIMEOUT' });
  await world.until(world.cluster('late', {}, '10.9.9.9:7946').join());
  await world.until(lonely.synced);
  expect(lonely.map.has('k')).toBe(false);
});

test('the size of the map leaves out deleted keys, and values that are on their way', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  for (const key of ['kept', 'replaced', 'deleted', 'returned'])
    await world.until(a.map.set(key, 1));
  for (const key of ['deleted', 'returned']) await world.until(a.map.delete(key));
  const sizes = new Set<string>();
  b.on('map-changed', () => sizes.add(`${b.map.size} of ${[...b.map.keys()].length}`));
  for (const key of ['new', 'returned', 'replaced']) void a.map.set(key, key.repeat(500_000));
  await world.run(5000);
  expect([...sizes].sort()).toEqual(['3 of 3', '4 of 4']);
});
