/** Large values in whole clusters. */
import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { bytesOf } from '../entries/value.ts';
import {
  startStateCluster,
  nodeAt,
  type Node,
  type StateCluster,
  pendingBytes,
} from '../../../../test/state/state-cluster.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { hearsayConfig } from '../../../membership/contract/config.ts';

function large(length: number, salt: number): Uint8Array {
  return new Uint8Array(length).map((_, i) => (i * 7 + (i >> 9) + salt) & 0xff);
}

function set(host: Node, key: string, bytes: Uint8Array): void {
  host.call(({ data }, env) => data.set(env, key, { kind: 'bytes', bytes }));
}

function mapSet(host: Node, key: string, bytes: Uint8Array): void {
  host.call(({ data }, env) => data.mapSet(env, key, { kind: 'bytes', bytes }));
}

function holds(
  { protocol: { data } }: Node,
  name: string,
  key: string,
  bytes: Uint8Array,
): boolean {
  const value = name === '' ? data.mapGet(key) : data.get(name, key);
  const held = value && bytesOf(value);
  if (held?.length !== bytes.length) return false;
  for (let i = 0; i < held.length; i++) if (held[i] !== bytes[i]) return false;
  return true;
}

function everywhere(
  world: StateCluster,
  name: string,
  key: string,
  bytes: Uint8Array,
): () => boolean {
  const up = world.hosts.filter(({ isUp }) => isUp);
  return () => up.every((host) => holds(host, name, key, bytes));
}

/** Checks only each 100 ms, because comparing large values takes long. */
function until(world: StateCluster, isSo: () => boolean, withinMs: number): boolean {
  for (let ms = 0; ms < withinMs && !isSo(); ms += 100) world.run(100);
  return isSo();
}

test('large values of state and map reach all nodes despite packet loss', () => {
  const world = startStateCluster(8, 1, {}, 0.05);
  const values = [large(513, 1), large(60_000, 2), large(60_001, 3), large(300_000, 4)];
  for (const [i, bytes] of values.entries()) {
    set(nodeAt(world, 0), `k${i}`, bytes);
    mapSet(nodeAt(world, i), `m${i}`, bytes.slice(1));
  }
  for (const [i, bytes] of values.entries()) {
    expect(until(world, everywhere(world, 'n0', `k${i}`, bytes), 30_000)).toBe(true);
    expect(until(world, everywhere(world, '', `m${i}`, bytes.slice(1)), 30_000)).toBe(true);
  }
});

test('the previous value stays visible until the new one has arrived', () => {
  const world = startStateCluster(3, 2);
  const [author, reader] = [nodeAt(world, 0), nodeAt(world, 1)];
  set(author, 'k', large(100, 1));
  world.run(3000);
  const told: { version: number; known: boolean; pending: boolean }[] = [];
  const { data } = reader.protocol;
  const pendingAt: number[] = [];
  reader.on((event) => {
    if (event.type !== 'state-changed') return;
    const known = event.value !== undefined && bytesOf(event.value).length === 400_000;
    told.push({ version: event.version, known, pending: pendingBytes(data, 'k') !== undefined });
  });
  set(author, 'k', large(400_000, 2));
  for (let i = 0; i < 400 && !holds(reader, 'n0', 'k', large(400_000, 2)); i++) {
    world.run(5);
    if (pendingBytes(data, 'k') !== 400_000) continue;
    pendingAt.push(world.now);
    expect(holds(reader, 'n0', 'k', large(100, 1))).toBe(true);
    expect([...data.entries('n0')].map(({ version }) => version)).toEqual([1]);
  }
  expect(pendingAt.length).toBeGreaterThan(0);
  expect(told).toEqual([{ version: 2, known: true, pending: false }]);
});

test('a transfer is finished although its value is replaced, but not if it is deleted', () => {
  const world = startStateCluster(3, 3);
  world.apply({ type: 'bandwidth', bitsPerSecond: 2e6 });
  const [author, reader] = [nodeAt(world, 0), nodeAt(world, 2)];
  const versions: number[] = [];
  reader.on((event) => {
    if (event.type === 'state-changed') versions.push(event.version);
  });
  set(author, 'k', large(200_000, 1));
  while (pendingBytes(reader.protocol.data, 'k') === undefined) world.run(1);
  set(author, 'k', large(200_000, 2));
  expect(until(world, everywhere(world, 'n0', 'k', large(200_000, 2)), 10_000)).toBe(true);
  expect(versions).toEqual([1, 2]);
  set(author, 'k', large(200_000, 3));
  while (pendingBytes(reader.protocol.data, 'k') === undefined) world.run(1);
  author.call(({ data }, env) => data.delete(env, 'k'));
  world.run(3000);
  expect(versions).toEqual([1, 2, 4]);
  expect(reader.protocol.data.get('n0', 'k')).toBeUndefined();
});

test('a value is fetched from another member after its author has failed', () => {
  const world = startStateCluster(5, 4);
  const bytes = large(500_000, 5);
  mapSet(nodeAt(world, 0), 'm', large(1, 1)); // So that later writes do not wait.
  world.run(5000);
  world.apply({
    type: 'partition',
    groups: [
      ['n0', 'n1'],
      ['n2', 'n3', 'n4'],
    ],
    mode: 'drop',
  });
  set(nodeAt(world, 0), 'k', bytes);
  mapSet(nodeAt(world, 0), 'm', bytes);
  const other = nodeAt(world, 1);
  const both = () => holds(other, 'n0', 'k', bytes) && holds(other, '', 'm', bytes);
  expect(until(world, both, 5_000)).toBe(true);
  world.apply({ type: 'crash', node: 'n0' });
  world.apply({ type: 'heal' });
  expect(until(world, everywhere(world, 'n0', 'k', bytes), 60_000)).toBe(true);
  expect(until(world, everywhere(world, '', 'm', bytes), 60_000)).toBe(true);
});

test('a new member gets the value before one that is lost', () => {
  const world = startStateCluster(3, 8);
  const before = large(600, 1);
  mapSet(nodeAt(world, 0), 'm', before);
  world.run(3000);
  world.apply({ type: 'bandwidth', bitsPerSecond: 2e6 });
  mapSet(nodeAt(world, 2), 'm', large(500_000, 2));
  while (pendingBytes(nodeAt(world, 0).protocol.data, 'm') === undefined) world.run(1);
  world.apply({ type: 'crash', node: 'n2' });
  world.add('late', hearsayConfig({ name: 'late', seeds: [addressOf(0)] }));
  world.run(20_000);
  expect(holds(nodeAt(world, 3), '', 'm', before)).toBe(true);
});

/** Three members that have the entries of 24 values whose author crashed too soon. */
function withLostValues(): StateCluster {
  const world = startStateCluster(4, 9);
  mapSet(nodeAt(world, 0), 'first', large(1, 1)); // So that later writes do not wait.
  world.run(5000);
  world.apply({ type: 'bandwidth', node: 'n3', bitsPerSecond: 2e5 });
  for (let i = 0; i < 24; i++) mapSet(nodeAt(world, 3), `lost${i}`, large(70_000, i));
  while (pendingBytes(nodeAt(world, 0).protocol.data, 'lost23') === undefined) world.run(1);
  world.apply({ type: 'crash', node: 'n3' });
  world.run(30_000);
  return world;
}

test('values that no member has do not hold up larger ones', () => {
  const world = withLostValues();
  // More than a node fetches at a time, so that some queue behind the smaller, lost ones.
  const values = Array.from({ length: 6 }, (_, i) => large(80_000, i));
  for (const [i, bytes] of values.entries()) mapSet(nodeAt(world, 0), `m${i}`, bytes);
  world.run(5000);
  world.add('late', hearsayConfig({ name: 'late', seeds: [addressOf(0)] }));
  const hasAll = () => values.every((bytes, i) => holds(nodeAt(world, 4), '', `m${i}`, bytes));
  // Waiting for each lost value to stall would take a minute.
  expect(until(world, hasAll, 15_000)).toBe(true);
});

test('values that no member has are retried rarely', () => {
  const world = withLostValues();
  world.run(60_000);
  const before = world.counters.packets;
  world.run(60_000);
  // About 720 with the probes. Moving on as soon as everyone has replied would take 6,500.
  expect(world.counters.packets - before).toBeLessThan(900);
});

test('values over a limit are rejected at the writer and reported at a reader', () => {
  const world = startStateCluster(2, 5);
  const bound = { valueBytesMax: 100_000, valuesBytesMax: 150_000 };
  world.add('small', hearsayConfig({ name: 'small', seeds: [addressOf(0)], ...bound }));
  world.run(5000);
  const small = nodeAt(world, 2);
  const refused: string[] = [];
  small.on((event) => {
    if (event.type === 'value-refused') refused.push(`${event.name} ${event.key} ${event.length}`);
  });
  expect(() => set(small, 'k', large(100_001, 1))).toThrow(
    withCode('VALUE_TOO_LARGE', /100001 B .*100000 B/),
  );
  set(small, 'k', large(100_000, 1));
  // Own state may exceed the limit by a quarter.
  expect(() => set(small, 'l', large(87_501, 1))).toThrow(withCode('DATA_FULL', '87501 B'));
  expect([...small.protocol.data.entries('small')]).toHaveLength(1);
  set(nodeAt(world, 0), 'a', large(60_000, 1));
  set(nodeAt(world, 0), 'b', large(40_000, 1));
  set(nodeAt(world, 1), 'c', large(200_000, 1));
  world.run(5000);
  expect(refused).toEqual(['n0 a 60000']);
  expect(holds(small, 'n0', 'b', large(40_000, 1))).toBe(true);
  expect(small.protocol.data.get('n1', 'c')).toBeUndefined();
  expect(small.protocol.load.turnedAway['data-value-too-large']).toBeGreaterThan(0);
  // After a deletion there is room for the rejected value.
  small.call(({ data }, env) => data.delete(env, 'k'));
  world.run(180_000);
  expect(holds(small, 'n0', 'a', large(60_000, 1))).toBe(true);
});

test('large values of own state and the map are restored after a restart', () => {
  const world = startStateCluster(3, 6);
  const [own, shared] = [large(130_000, 1), large(70_000, 2)];
  set(nodeAt(world, 2), 'k', own);
  mapSet(nodeAt(world, 0), 'm', shared);
  world.run(5000);
  set(nodeAt(world, 2), 'l', large(1, 1)); // A crash may lose the last record.
  world.run(5000);
  for (const name of ['n0', 'n1', 'n2']) world.apply({ type: 'crash', node: name });
  world.apply({ type: 'restart', node: 'n2', saved: 'kept' });
  world.run(30_000);
  expect(holds(nodeAt(world, 2), 'n2', 'k', own)).toBe(true);
  expect(holds(nodeAt(world, 2), '', 'm', shared)).toBe(true);
});

test('no transfer is left after all values have arrived', () => {
  const world = startStateCluster(6, 7);
  for (let i = 0; i < 6; i++) set(nodeAt(world, i), 'k', large(100_000 + i, i));
  world.run(20_000);
  for (const host of world.hosts) {
    const { parts } = host.protocol.load;
    expect(parts['large values being fetched']).toBe(0);
    expect(parts['members fetching large values']).toBe(0);
    expect(parts['bytes of large values']).toBe(600_015);
  }
});
