import { expect, test } from 'vitest';
import { seededCluster } from '../../../test/sim/seeded-cluster.ts';
import { statusChangeOf } from '../../lab/designs/status-change.ts';
import { cassandra } from './protocol.ts';
import { cassandraConfig, type CassandraConfig } from './config.ts';

function cluster(nodes: number, config: Partial<CassandraConfig> = {}) {
  const run = seededCluster(cassandra, nodes, (node) => cassandraConfig({ ...node, ...config }));
  run.run(60_000);
  return run;
}

test.each([
  [8, 16_000, 30_000],
  [12, 25_000, 40_000],
])('with a threshold of %i, a crash is noticed after %i to %i ms', (phiThreshold, min, max) => {
  const run = cluster(10, { phiThreshold });
  const times: number[] = [];
  run.on((_host, event) => {
    if (statusChangeOf(event)?.verdict === 'dead') times.push(run.elapsedMs - 60_000);
  });
  run.apply({ type: 'crash', node: 'n3' });
  run.run(60_000);
  expect(times).toHaveLength(9);
  expect(Math.min(...times)).toBeGreaterThan(min);
  expect(Math.max(...times)).toBeLessThan(max);
});

test('separated parts find each other through nodes that are down', () => {
  const run = cluster(10);
  run.apply({ type: 'partition', groups: [['n0', 'n1', 'n2'], []] });
  run.run(60_000);
  expect(run.hosts.map((host) => host.protocol.live)).toEqual([3, 3, 3, 7, 7, 7, 7, 7, 7, 7]);
  run.apply({ type: 'heal' });
  run.run(20_000);
  expect(run.hosts.every((host) => host.protocol.live === 10)).toBe(true);
});

test('gossip about a node that has left is ignored', () => {
  const run = cluster(5, { ringDelayMs: 5000 });
  run.host('n3').call((protocol, env) => protocol.leave(env));
  run.run(6000);
  run.apply({ type: 'restart', node: 'n3' });
  run.run(2000);
  expect(run.host('n1').protocol.live).toBe(4);
  run.run(20_000);
  expect(run.host('n1').protocol.live).toBe(5);
});

test('a node that restarts without its seed finds the nodes that it knew', () => {
  const run = cluster(5);
  run.apply({ type: 'crash', node: 'n0' });
  run.apply({ type: 'restart', node: 'n3' });
  run.run(4000);
  expect(run.host('n3').protocol.live).toBe(1);
  run.run(20_000);
  expect(run.host('n3').protocol.live).toBe(4);
});
