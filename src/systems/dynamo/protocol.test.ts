import { expect, test } from 'vitest';
import { seededCluster } from '../../../test/sim/seeded-cluster.ts';
import { dynamo } from './protocol.ts';
import { dynamoConfig, type DynamoConfig } from './config.ts';

function cluster(nodes: number, config: Partial<DynamoConfig> = {}) {
  const run = seededCluster(dynamo, nodes, (node) => dynamoConfig({ ...node, ...config }));
  run.run(20_000);
  const results: unknown[] = [];
  run.on((_host, event) => {
    if (event.type === 'put-done') results.push(event.isStored);
    if (event.type === 'get-done') results.push(event.values);
  });
  /** Runs a command and returns its result. */
  const ask = (node: string, command: (host: (typeof run.hosts)[number]) => void): unknown => {
    results.length = 0;
    command(run.host(node));
    run.run(3000);
    return results[0];
  };
  const put = (node: string, key: string, value: string) =>
    ask(node, (host) => void host.call((protocol, env) => protocol.put(env, key, value)));
  const get = (node: string, key: string) =>
    ask(node, (host) => void host.call((protocol, env) => protocol.get(env, key)));
  return { run, put, get };
}

test('a value survives the crash of any two nodes', () => {
  const { run, put, get } = cluster(6);
  expect(put('n0', 'color', 'red')).toBe(true);
  for (const node of ['n1', 'n2']) run.apply({ type: 'crash', node });
  run.run(20_000);
  expect(get('n5', 'color')).toEqual(['red']);
  expect(put('n5', 'color', 'blue')).toBe(true);
  expect(get('n4', 'color')).toEqual(['blue']);
});

test('a node that returns gets what was written in the meantime', () => {
  const { run, put } = cluster(3);
  run.apply({ type: 'crash', node: 'n2' });
  run.run(10_000);
  for (let i = 0; i < 20; i++) put('n0', `key ${i}`, 'x');
  run.apply({ type: 'restart', node: 'n2' });
  run.run(60_000);
  const keys = Array.from({ length: 20 }, (_, i) => `key ${i}`);
  const { protocol } = run.host('n2');
  expect(keys.filter((key) => protocol.versionsOf(key).length !== 1)).toEqual([]);
});

test('concurrent writes on both sides of a partition are kept, until the next write', () => {
  const { run, put, get } = cluster(6);
  put('n0', 'cart', 'book');
  run.apply({ type: 'partition', groups: [['n0', 'n1', 'n2'], []] });
  run.run(20_000);
  expect(put('n0', 'cart', 'book, pen')).toBe(true);
  expect(put('n5', 'cart', 'book, cup')).toBe(true);
  run.apply({ type: 'heal' });
  run.run(60_000);
  expect(new Set(get('n3', 'cart') as string[])).toEqual(new Set(['book, pen', 'book, cup']));
});

test('a hint reaches its node, even if only the writer could not reach it', () => {
  // No other node stores the value, so nothing but the hint can bring it.
  const { run, put } = cluster(6, { replicas: 1, reads: 1, writes: 1 });
  put('n0', 'color', 'red');
  const owner = run.hosts.find(({ protocol }) => protocol.versionsOf('color').length > 0)!;
  const writer = run.hosts.find((host) => host !== owner)!;
  run.apply({ type: 'pair-cut', pairs: [[writer.name, owner.name]] });
  run.run(60_000);
  expect(put(writer.name, 'color', 'blue')).toBe(true);
  run.run(5000);
  expect(owner.protocol.versionsOf('color').map(({ value }) => value)).toContain('blue');
});

test('a node that does not answer stays a member, until it is removed', () => {
  const { run } = cluster(4);
  run.apply({ type: 'power-off', node: 'n3' });
  run.run(60_000);
  const statusesOfN3 = () =>
    run.hosts
      .slice(0, 3)
      .map(({ protocol }) => [...protocol.members()].find(({ name }) => name === 'n3')!.status);
  expect(statusesOfN3()).toEqual(['dead', 'dead', 'dead']);
  run.apply({ type: 'restart', node: 'n3' });
  run.run(20_000);
  run.host('n3').call((protocol, env) => protocol.leave(env));
  run.run(20_000);
  expect(statusesOfN3()).toEqual(['left', 'left', 'left']);
});
