/** Answers that are longer than a stream can queue at once. */
import { expect, test } from 'vitest';
import { BROKEN, STREAM_QUEUE_BYTES_MAX } from '../core/index.ts';
import { Simulation } from '../sim/simulation.ts';
import { addressOf } from '../sim/simulation.ts';
import { hearsay } from '../cluster/protocol/index.ts';
import { hearsayConfig } from './contract/config.ts';

function startWorld() {
  const world = new Simulation({
    design: hearsay,
    seed: 1,
    network: { latency: { type: 'uniform', minMs: 1, maxMs: 20 }, loss: 0.01 },
  });
  const seed = world.add('seed', hearsayConfig({ name: 'seed' }));
  world.run(1000);
  return { world, seed };
}

function brokenInvariants({ marks }: { readonly marks: ReadonlyMap<string, number> }): string[] {
  return [...marks.keys()].filter((mark) => mark.startsWith(BROKEN));
}

test('a joining node gets a large map, also if it changes meanwhile', () => {
  const { world, seed } = startWorld();
  const bytes = new Uint8Array(500);
  const keys = 2 * Math.ceil(STREAM_QUEUE_BYTES_MAX / bytes.length);
  const write = (i: number): void => {
    seed.call(({ data }, env) => data.mapSet(env, `key-${i}`, { kind: 'bytes', bytes }));
  };
  for (let i = 0; i < keys; i++) write(i);
  const node = world.add('new', hearsayConfig({ name: 'new', seeds: [addressOf(0)] }));
  world.runUntil(() => [...node.protocol.data.mapEntries()].length > keys / 4, 10_000);
  for (let i = keys; i < keys + 10; i++) write(i);
  const size = (): number => [...node.protocol.data.mapEntries()].length;
  expect(world.runUntil(() => size() === keys + 10, 10_000)).toBe(true);
  expect(node.protocol.data.checksum).toEqual(seed.protocol.data.checksum);
  expect(brokenInvariants(world)).toEqual([]);
});

test('a joining node gets a long member list with full tags', () => {
  const { world, seed } = startWorld();
  const tags = { about: 'x'.repeat(480) };
  const members = Math.ceil(STREAM_QUEUE_BYTES_MAX / 480);
  const infos = Array.from({ length: members }, (_, i) => {
    const host = world.add(`m${i}`, hearsayConfig({ name: `m${i}`, tags, streams: 'yes' }));
    const { info } = host.call((protocol) => protocol);
    host.stop();
    return info;
  });
  seed.call((protocol, env) => protocol.loadMembers(env, infos));
  const node = world.add('new', hearsayConfig({ name: 'new', seeds: [addressOf(0)] }));
  expect(world.runUntil(() => node.protocol.live === members + 2, 5000)).toBe(true);
  expect(brokenInvariants(world)).toEqual([]);
});

test('two nodes with large maps find a few differences', () => {
  const { world, seed } = startWorld();
  const write = (from: number, to: number): void => {
    for (let i = from; i < to; i++) {
      const value = { kind: 'bytes', bytes: Uint8Array.of(i & 255) } as const;
      seed.call(({ data }, env) => data.mapSet(env, `key-${i}`, value));
    }
  };
  write(0, 9000);
  const node = world.add('new', hearsayConfig({ name: 'new', seeds: [addressOf(0)] }));
  const agree = (): boolean => {
    const [a, b] = [seed.protocol.data.checksum, node.protocol.data.checksum];
    return a.high === b.high && a.low === b.low;
  };
  expect(world.runUntil(agree, 10_000)).toBe(true);
  world.apply({ type: 'partition', groups: [['seed'], ['new']], mode: 'drop' });
  write(9000, 9100);
  world.run(1500);
  world.apply({ type: 'heal' });
  expect(agree()).toBe(false);
  expect(world.runUntil(agree, 20_000)).toBe(true);
});
