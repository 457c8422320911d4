import { expect, test } from 'vitest';
import { seededCluster } from '../../../test/sim/seeded-cluster.ts';
import { fabric } from './protocol.ts';
import { fabricConfig, type FabricConfig } from './config.ts';

function cluster(nodes: number, config: Partial<FabricConfig> = {}) {
  const run = seededCluster(fabric, nodes, (node) => fabricConfig({ ...node, ...config }));
  run.run(30_000);
  return run;
}

test('a push misses some peers, which get the block by asking', () => {
  const run = cluster(100);
  const times: number[] = [];
  const beganMs = run.elapsedMs;
  run.on((_host, event) => {
    if (event.type === 'block-added') times.push(run.elapsedMs - beganMs);
  });
  run.host('n5').call((protocol, env) => protocol.publish(env, 'block'));
  run.run(20_000);
  expect(times).toHaveLength(100);
  const pushed = times.filter((ms) => ms < 500).length;
  expect(pushed).toBeGreaterThan(80);
  expect(pushed).toBeLessThan(100);
});

test('peers elect a leader, and another one after its crash', () => {
  const run = cluster(10, { election: true });
  const leaders = () =>
    new Set(run.hosts.filter((host) => host.isUp).map((host) => host.protocol.leader));
  expect(leaders()).toEqual(new Set(['n0']));
  run.apply({ type: 'crash', node: 'n0' });
  run.run(40_000);
  expect(leaders()).toEqual(new Set(['n1']));
});

test('a new peer does not learn of dead peers as alive', () => {
  const run = cluster(6);
  run.apply({ type: 'power-off', node: 'n3' });
  run.run(40_000);
  const joined: string[] = [];
  run.on(({ name }, event) => {
    if (name === 'new' && event.type === 'member-joined') joined.push(event.member.name);
  });
  run.add('new', fabricConfig({ name: 'new', seeds: [run.host(0).address] }));
  run.run(20_000);
  expect(joined.sort()).toEqual(['n0', 'n1', 'n2', 'n4', 'n5']);
});

test('the sides of a partition find each other through the seed, however late', () => {
  const run = cluster(6);
  run.apply({ type: 'partition', groups: [['n0', 'n1', 'n2'], []] });
  run.run(900_000);
  expect(run.host('n5').protocol.live).toBe(3);
  run.apply({ type: 'heal' });
  run.run(60_000);
  expect(run.hosts.map(({ protocol }) => protocol.live)).toEqual(Array(6).fill(6));
});
