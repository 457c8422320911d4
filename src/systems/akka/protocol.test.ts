import { expect, test } from 'vitest';
import { seededCluster } from '../../../test/sim/seeded-cluster.ts';
import { unreachableIn } from './cluster-state.ts';
import { akka } from './protocol.ts';
import { akkaConfig, type AkkaConfig } from './config.ts';

function cluster(nodes: number, config: Partial<AkkaConfig> = {}) {
  const run = seededCluster(akka, nodes, (node) => akkaConfig({ ...node, ...config }));
  run.run(20_000);
  expect(run.hosts.every((host) => host.protocol.live === nodes)).toBe(true);
  return run;
}

test('the smaller side of a partition stops', () => {
  const run = cluster(5);
  run.apply({ type: 'partition', groups: [['n0', 'n1'], []] });
  run.run(60_000);
  expect(run.hosts.map((host) => host.isUp)).toEqual([false, false, true, true, true]);
  expect(run.host('n3').protocol.live).toBe(3);
});

test('of two equal sides, the one with the lowest address stays', () => {
  const run = cluster(4);
  run.apply({ type: 'partition', groups: [['n0', 'n2'], []] });
  run.run(60_000);
  expect(run.hosts.map((host) => host.isUp)).toEqual([true, false, true, false]);
});

test('without a resolver, an unreachable member holds up a node that wants to leave', () => {
  const run = cluster(5, { stableAfterMs: 0 });
  run.apply({ type: 'crash', node: 'n4' });
  run.run(10_000);
  run.host('n3').call((protocol, env) => protocol.leave(env));
  run.run(60_000);
  expect(run.host('n3').isUp).toBe(true);
  expect(run.host('n0').protocol.live).toBe(5);
});

test('the first member of a cluster is up at once', () => {
  const run = seededCluster(akka, 1, akkaConfig);
  run.run(1);
  expect(run.host('n0').protocol.ownMember.status).toBe('up');
});

test('a member is up once all have seen it, or weakly up if one is unreachable', () => {
  const run = cluster(5, { stableAfterMs: 0 });
  const statusOf = (name: string) => run.host(name).protocol.ownMember.status;
  expect(statusOf('n4')).toBe('up');
  run.apply({ type: 'power-off', node: 'n3' });
  run.run(10_000);
  run.add('new', akkaConfig({ name: 'new', seeds: [run.host(0).address], stableAfterMs: 0 }));
  run.run(60_000);
  expect(statusOf('new')).toBe('weakly-up');
});

test('a member that leaves is gone everywhere, and a restarted one replaces its past', () => {
  const run = cluster(5);
  run.host('n3').call((protocol, env) => protocol.leave(env));
  run.run(15_000);
  expect(run.host('n3').isUp).toBe(false);
  const namesAt = (name: string) =>
    Array.from(run.host(name).protocol.members(), (one) => one.name);
  expect(namesAt('n0').sort()).toEqual(['n0', 'n1', 'n2', 'n4']);
  run.apply({ type: 'restart', node: 'n4' });
  run.run(60_000);
  expect(run.host('n0').protocol.live).toBe(4);
  expect(run.host('n4').protocol.ownMember.status).toBe('up');
});

test('the past instance of a restarted node is down and unreachable at once', () => {
  const run = cluster(3);
  const past = run.host('n2').self;
  run.apply({ type: 'restart', node: 'n2' });
  const stateOf = () => run.host('n0').protocol.state;
  expect(run.runUntil(() => stateOf().members.get(past)?.status === 'down', 3000)).toBe(true);
  expect(unreachableIn(stateOf())).toEqual(new Set([past]));
});

test('changes on both sides of a short partition are merged', () => {
  const run = cluster(6);
  run.apply({ type: 'partition', groups: [['n0', 'n1', 'n2'], []] });
  for (const [name, seed] of [['a', 'n0'] as const, ['b', 'n5'] as const])
    run.add(name, akkaConfig({ name, seeds: [run.host(seed).address] }));
  run.run(3000);
  run.apply({ type: 'heal' });
  run.run(30_000);
  expect(run.hosts.map(({ protocol }) => protocol.live)).toEqual(Array(8).fill(8));
});
