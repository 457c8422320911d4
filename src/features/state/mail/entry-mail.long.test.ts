/** Mail and confirmations in whole clusters. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { identityOf } from '../../../../test/hostile/signed-cluster.ts';
import { blockTcp, nodeAt, startStateCluster } from '../../../../test/state/state-cluster.ts';
import type { Node, StateCluster } from '../../../../test/state/state-cluster.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { hearsayConfig, type HearsayConfig } from '../../../membership/contract/config.ts';
import type { Message } from '../../../membership/wire/messages.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { contentOf } from '../entries/content.ts';
import { pureCrypto } from '../../../sim/sha256.ts';
import { unbatched } from '../../channel/messages.ts';

function write(node: Node, key: string, bytes = 1): void {
  const value = { kind: 'bytes', bytes: new TextEncoder().encode(key.padEnd(bytes)) } as const;
  node.call(({ data }, env) => data.mapSet(env, key, value));
}

function countEvents(node: Node, type: string): () => number {
  let count = 0;
  node.on((event) => void (count += Number(event.type === type)));
  return () => count;
}

function sizeAt(node: Node): number {
  return [...node.protocol.data.mapEntries()].length;
}

function holders(world: StateCluster, key: string): number {
  return world.hosts.filter((host) => host.isUp && host.protocol.data.mapGet(key)).length;
}

/** Counts the messages that are sent from now on, by type. */
function countMessages(world: StateCluster): Map<string, number> {
  const counts = new Map<string, number>();
  world.observeMessages({
    handleReceipt() {},
    handleSend(message) {
      for (const { type } of unbatched(message as Message))
        counts.set(type, (counts.get(type) ?? 0) + 1);
    },
  });
  return counts;
}

/** A cluster in which n0 has written before. Without anti-entropy, only mail and gossip repair. */
function warmCluster(count: number, seed: number, config: Partial<HearsayConfig> = {}) {
  const world = startStateCluster(count, seed, { compareIntervalMs: 600_000, ...config });
  world.run(5000);
  const writer = nodeAt(world, 0);
  write(writer, 'first');
  world.run(20_000);
  return { world, writer };
}

/** Like `warmCluster`, but no channel opens. */
function clusterWithoutTcp(count: number, seed: number) {
  const world = startStateCluster(count, seed, { compareIntervalMs: 600_000 });
  world.run(5000);
  blockTcp(world);
  const writer = nodeAt(world, 0);
  write(writer, 'first');
  world.run(20_000);
  return { world, writer };
}

test('a write reaches all members in one hop, and nobody gossips it', () => {
  const { world, writer } = warmCluster(8, 1);
  const counts = countMessages(world);
  write(writer, 'k');
  world.run(100);
  expect(holders(world, 'k')).toBe(8);
  world.run(3000);
  expect([counts.get('data-parcel'), counts.get('data-gossip')]).toEqual([7, undefined]);
});

test('a large cluster only gossips', () => {
  const { world, writer } = warmCluster(33, 1);
  const counts = countMessages(world);
  write(writer, 'k');
  world.run(3000);
  expect([holders(world, 'k'), counts.get('data-parcel')]).toEqual([33, undefined]);
});

test.each([
  { fault: 'the writer crashes between two receivers', crashes: true },
  { fault: 'one link breaks', crashes: false },
])('the receivers pass mail on if $fault', ({ crashes }) => {
  const { world, writer } = warmCluster(8, 2);
  world.apply({ type: 'pair-cut', pairs: [['n0', 'n7']] });
  write(writer, 'k');
  world.run(100);
  expect(holders(world, 'k')).toBe(7);
  if (crashes) world.apply({ type: 'crash', node: 'n0' });
  world.run(4000);
  expect(nodeAt(world, 7).protocol.data.mapGet('k')).toBeDefined();
});

test('a member without TCP gets writes by gossip', () => {
  const { world, writer } = warmCluster(4, 3);
  world.add('plain', hearsayConfig({ name: 'plain', seeds: [addressOf(1)] }));
  world.run(5000);
  blockTcp(world);
  world.run(15_000);
  for (const key of ['cold', 'warm']) {
    write(writer, key);
    world.run(1000);
    expect(holders(world, key)).toBe(5);
  }
});

test('a paused member holds nothing up, and gets only the newest values', () => {
  const { world, writer } = warmCluster(4, 4);
  const paused = nodeAt(world, 3);
  let changes = 0;
  paused.on(({ type }) => void (changes += Number(type === 'map-changed')));
  world.apply({ type: 'pause', node: 'n3' });
  for (let round = 0; round < 10; round++) {
    for (let i = 0; i < 1000; i++) write(writer, `k${i}`, 400);
    write(writer, `round${round}`);
    world.run(140);
  }
  world.run(50);
  expect(holders(world, 'round9')).toBe(3);
  world.apply({ type: 'resume', node: 'n3' });
  world.run(1000);
  expect(paused.protocol.data.checksum).toEqual(writer.protocol.data.checksum);
  expect(changes).toBeLessThan(5000);
});

type Writer = Parameters<typeof write>[0];
let lastWaitId = 0;

function writeAndWait(writer: Writer, key: string, replicas: number, length = 10): void {
  const goal = {
    id: ++lastWaitId,
    type: 'map',
    key,
    replicas,
    locks: undefined,
    isDurable: false,
  } as const;
  const value = { kind: 'bytes', bytes: new Uint8Array(length).fill(lastWaitId) } as const;
  writer.call(({ data }, env) =>
    data.replicaWaits.start(env, goal, () => data.mapSet(env, key, value)),
  );
}

function countConfirmed(writer: Writer): () => number {
  let count = 0;
  writer.on((event) => void (count += event.type === 'writes-confirmed' ? event.ids.length : 0));
  return () => count;
}

test.each([true, false])('requests take the outbox or have a window, TCP: %s', (hasTcp) => {
  const { world, writer } = hasTcp ? warmCluster(3, 5) : clusterWithoutTcp(3, 5);
  const counts = countMessages(world);
  const confirmed = countConfirmed(writer);
  for (let i = 0; i < 2000; i++) writeAndWait(writer, `k${i}`, 2);
  world.run(0.5);
  expect(counts.get('replica-request')).toBe(hasTcp ? undefined : 2 * 64);
  expect(world.runUntil(() => confirmed() === 2000, 5000)).toBe(true);
  expect(counts.get('replica-request') ?? 0).toBeLessThan(8000);
});

test.each([513, 60_001, 65_536, 65_537])('only values above 64 kB are fetched: %i B', (bytes) => {
  const { world, writer } = warmCluster(4, 6);
  const counts = countMessages(world);
  write(writer, 'k', bytes);
  world.run(2000);
  expect([holders(world, 'k'), counts.has('want')]).toEqual([4, bytes > 65_536]);
});

test.each([4, 33])('a value of 2 kB is confirmed in the first round, members: %i', (count) => {
  const { world, writer } = warmCluster(count, 7, { gossipIntervalMs: 1000 });
  const confirmed = countConfirmed(writer);
  writeAndWait(writer, 'k', 2, 2000);
  expect(world.runUntil(() => confirmed() === 1, 400)).toBe(true);
  expect(holders(world, 'k')).toBeGreaterThan(2);
});

test('writes that nobody confirms do not delay a new one', () => {
  const { world, writer } = clusterWithoutTcp(3, 8);
  world.apply({ type: 'pause', node: 'n2' });
  const start = (wanted: number) => writeAndWait(writer, 'first', wanted);
  for (let i = 0; i < 500; i++) start(2);
  world.run(1010);
  const confirmed = countConfirmed(writer);
  start(1);
  world.run(50);
  expect(confirmed()).toBe(1);
});

test('only the writer hashes a value that travels with its write', () => {
  const { world, writer } = warmCluster(4, 9, { compareIntervalMs: 1000 });
  const sha256 = vi.spyOn(pureCrypto, 'sha256');
  onTestFinished(() => sha256.mockRestore());
  write(writer, 'k', 2000);
  world.run(5000);
  expect(holders(world, 'k')).toBe(4);
  expect(sha256.mock.calls.filter(([bytes]) => bytes.length === 2000)).toHaveLength(1);
});

test('with identities, false bytes are counted, and neither shown nor confirmed', () => {
  const world = startStateCluster(0, 9);
  for (const name of ['n0', 'n1'])
    world.add(name, hearsayConfig({ name, seeds: [addressOf(0)], identity: identityOf(name) }));
  world.run(5000);
  const writer = nodeAt(world, 0);
  write(writer, 'first');
  world.run(5000);
  const reader = nodeAt(world, 1);
  const receipts = vi.spyOn(writer.protocol.data.replicaWaits, 'handleAcks').mock.calls;
  const { reference } = contentOf(new Uint8Array(600).fill(1), pureCrypto);
  const value = { kind: 'bytes', ...reference } as const;
  const entry = {
    type: 'state',
    owner: writer.nodeId,
    key: 'k',
    version: 1,
    value,
    ageMs: 0,
  } as const;
  const deliver = (fill: number) => {
    const items = [{ entry, waitId: 1, bytes: new Uint8Array(600).fill(fill) }];
    const parcel = { type: 'data-parcel', isForAll: true, items } as const;
    reader.call((node, env) => node.data.handleMessage(env, node.member('n0')!.peer, parcel));
    world.run(100);
    return [reader.protocol.data.get('n0', 'k') !== undefined, receipts.length > 0];
  };
  expect(deliver(0)).toEqual([false, false]);
  expect(reader.protocol.load.turnedAway['invalid-chunks']).toBe(1);
  expect(deliver(1)).toEqual([true, true]);
});

test('a new member fetches many values in few requests', () => {
  const { world, writer } = warmCluster(2, 10);
  for (let i = 0; i < 1000; i++) write(writer, `k${i}`, 1000);
  world.run(20_000);
  const counts = countMessages(world);
  world.add('late', hearsayConfig({ name: 'late', seeds: [addressOf(1)] }));
  world.run(2000);
  expect(sizeAt(nodeAt(world, 2))).toBe(1001);
  expect((counts.get('chunk') ?? 0) + counts.get('values-reply')!).toBeLessThan(10);
});

test('a member that never reads its mail again is reported once, and holds nobody up', () => {
  const { world, writer } = warmCluster(3, 11, { compareIntervalMs: 30_000 });
  const reports = countEvents(writer, 'mail-dropped');
  world.apply({ type: 'pair-cut', pairs: [['n0', 'n2']] });
  for (let i = 0; i < 1000; i++) write(writer, `k${i}`, 3000);
  world.run(1500);
  expect(sizeAt(nodeAt(world, 1))).toBe(1001);
  world.run(200_000);
  const { parts, turnedAway } = writer.protocol.load;
  expect([reports(), turnedAway['data-mail-dropped'], parts['writes to mail']]).toEqual([1, 1, 0]);
  expect(sizeAt(nodeAt(world, 2))).toBe(1001);
});

test('without TCP small values arrive, and the lack of the others is reported once', () => {
  const { world, writer } = warmCluster(2, 12);
  const reader = nodeAt(world, 1);
  const reports = countEvents(reader, 'values-overdue');
  for (const node of ['n0', 'n1']) world.apply({ type: 'tcp-port', node, is: 'drops' });
  world.apply({ type: 'forget-flows' });
  for (let i = 0; i < 100; i++) write(writer, `k${i}`, 3000);
  write(writer, 'small');
  world.run(200_000);
  const { turnedAway } = reader.protocol.load;
  expect([sizeAt(reader), reports(), turnedAway['values-overdue']]).toEqual([2, 1, 1]);
  for (const node of ['n0', 'n1']) world.apply({ type: 'tcp-port', node, is: 'sound' });
  world.run(60_000);
  expect(sizeAt(reader)).toBe(102);
});

test.for([false, true])('a first burst is gossiped only if no channel opens: %s', (isCut) => {
  const world = startStateCluster(4, 1, { compareIntervalMs: 600_000 });
  world.run(5000);
  if (isCut) world.apply({ type: 'pair-cut', pairs: [['n0', 'n3']] });
  const counts = countMessages(world);
  for (let i = 0; i < 200; i++) write(nodeAt(world, 0), `k${i}`, 50);
  world.run(5000);
  expect(world.hosts.map(sizeAt)).toEqual([200, 200, 200, 200]);
  expect(counts.get('data-gossip')! > 50).toBe(isCut);
});

test.for([1, 2, 3])('a burst before a leave reaches a cut-off member, seed %i', async (seed) => {
  const tuning = { compareIntervalMs: 600_000 };
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', 'd'], { tuning }, { seed });
  world.pairCut([['a', 'd']]);
  for (let i = 0; i < 200; i++) nodes.a.state.set(`k${i}`, i);
  await world.run(50);
  await settle(nodes.a.leave());
  await world.run(2000);
  expect([...nodes.d.stateOf('a').entries()]).toHaveLength(200);
});
