/** Mail and confirmations in whole clusters. */
import { expect, test } from 'vitest';
import { nodeAt, startStateCluster } from '../../../../test/state/state-cluster.ts';
import type { Node, StateCluster } from '../../../../test/state/state-cluster.ts';
import { hearsayConfig, type HearsayConfig } from '../../../membership/config.ts';
import type { Message } from '../../../membership/messages.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { unbatched } from '../../channel/messages.ts';

function write(node: Node, key: string, bytes = 1): void {
  node.call(({ data }, env) =>
    data.mapSet(env, key, { kind: 'bytes', bytes: new Uint8Array(bytes) }),
  );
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

test('a write reaches all members in one hop, and nobody gossips it', () => {
  const { world, writer } = warmCluster(8, 1);
  const counts = countMessages(world);
  write(writer, 'k');
  world.run(100);
  expect(holders(world, 'k')).toBe(8);
  world.run(3000);
  expect([counts.get('data-mail'), counts.get('data-gossip')]).toEqual([7, undefined]);
});

test('a large cluster only gossips', () => {
  const { world, writer } = warmCluster(33, 1);
  const counts = countMessages(world);
  write(writer, 'k');
  world.run(3000);
  expect([holders(world, 'k'), counts.get('data-mail')]).toEqual([33, undefined]);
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

test('a member without channels gets writes by gossip', () => {
  const { world, writer } = warmCluster(4, 3);
  world.add('plain', hearsayConfig({ name: 'plain', seeds: [addressOf(1)], channels: false }));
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

test.each([true, false])('waiting writes have a window, channels: %s', (channels) => {
  const { world, writer } = warmCluster(3, 5, { channels });
  const counts = countMessages(world);
  let confirmed = 0;
  writer.on((event) => void (confirmed += Number(event.type === 'write-confirmed')));
  for (let i = 0; i < 2000; i++) {
    write(writer, `k${i}`);
    writer.call(({ data }, env) => data.replicaWaits.start(env, 'map', `k${i}`, 2));
  }
  world.run(0.5);
  expect(counts.get('replica-request')).toBe(channels ? 2 * 1024 : 2 * 64);
  expect(world.runUntil(() => confirmed === 4000, 5000)).toBe(true);
  expect(counts.get('replica-request')).toBeLessThan(8000);
});
