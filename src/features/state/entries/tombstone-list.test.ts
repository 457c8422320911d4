import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../../test/support/isolated-node.ts';
import { nodeAt, startStateCluster } from '../../../../test/state/state-cluster.ts';
import type { InlineValue } from './value.ts';

const VALUE: InlineValue = { kind: 'json', bytes: Uint8Array.of(49) };
const FEW = { stateEntriesMax: 4, mapEntriesMax: 4 };

test('a program that never has more than one key is never full', () => {
  const world = new IsolatedNode(FEW).start();
  for (let i = 0; i < 100; i++) {
    world.command(({ data }, env) => {
      data.set(env, `k${i}`, VALUE);
      data.mapSet(env, `k${i}`, VALUE);
      data.delete(env, `k${i}`);
      data.mapDelete(env, `k${i}`);
    });
  }
  const remembered = [...world.node.data.allEntries()].map(({ key, type }) => `${type} ${key}`);
  const last = ['k96', 'k97', 'k98', 'k99'];
  expect(remembered).toEqual([
    ...last.map((key) => `state ${key}`),
    ...last.map((key) => `map ${key}`),
  ]);
  const over = world.node.holdings().filter(({ count, countMax }) => count > countMax);
  expect(over).toEqual([]);
});

test('all nodes drop the same deletions, and then agree', () => {
  const world = startStateCluster(4, 1, FEW);
  for (let i = 0; i < 40; i++) {
    nodeAt(world, i % 4).call(({ data }, env) => {
      data.mapSet(env, `k${i}`, VALUE);
      data.set(env, `k${i}`, VALUE);
      data.mapDelete(env, `k${i}`);
      data.delete(env, `k${i}`);
    });
    if (i % 4 === 3) world.run(500);
  }
  world.run(20_000);
  const checksums = new Set(world.hosts.map(({ protocol }) => String(protocol.data.checksum.low)));
  expect(checksums.size).toBe(1);
  expect([...nodeAt(world, 0).protocol.data.allEntries()]).toHaveLength(4 + 4 * 4);
});

test('a deletion wins over old copies when many later ones have been forgotten', () => {
  const world = startStateCluster(3, 2, FEW);
  nodeAt(world, 0).call(({ data }, env) => data.set(env, 'old', VALUE));
  world.run(2000);
  world.apply({ type: 'partition', groups: [['n2']] });
  nodeAt(world, 0).call(({ data }, env) => data.delete(env, 'old'));
  for (let i = 0; i < 10; i++) {
    nodeAt(world, 0).call(({ data }, env) => data.set(env, `k${i}`, VALUE));
    nodeAt(world, 0).call(({ data }, env) => data.delete(env, `k${i}`));
  }
  world.run(5000);
  expect(nodeAt(world, 2).protocol.data.get('n0', 'old')).toEqual(VALUE);
  world.apply({ type: 'heal' });
  world.run(90_000);
  const values = world.hosts.map(({ protocol }) => protocol.data.get('n0', 'old'));
  expect(values).toEqual([undefined, undefined, undefined]);
});
