import { expect, test } from 'vitest';
import { seededCluster } from '../../../test/sim/seeded-cluster.ts';
import { serf } from './protocol.ts';
import { SERF_PRESETS, serfConfig, type SerfConfig } from './config.ts';
import { suspicionMs } from './member-list.ts';

function cluster(nodes: number, config: Partial<SerfConfig> = {}) {
  const run = seededCluster(serf, nodes, (node) => serfConfig({ ...node, ...config }));
  run.run(20_000);
  return run;
}

test('each confirmation shortens a suspicion, down to a sixth', () => {
  const config = serfConfig({ name: 'a' });
  const times = [1, 2, 3].map((accusers) => Math.round(suspicionMs(config, 100, accusers)));
  expect(times).toEqual([48_000, 22_763, 8000]);
  expect(suspicionMs(config, 3, 1)).toBe(4000);
});

test('all members get an event once, and answer a query', () => {
  const run = cluster(30);
  const received: string[] = [];
  const answers: string[] = [];
  run.on((host, event) => {
    if (event.type === 'user-event') received.push(`${host.name} ${event.event.payload}`);
    if (event.type === 'query-answer') answers.push(event.name);
  });
  run.host('n3').call((protocol, env) => protocol.messages.publish(env, 'deploy', '1'));
  run.host('n4').call((protocol, env) => protocol.messages.ask(env, 'load', ''));
  run.run(10_000);
  expect(new Set(received).size).toBe(30);
  expect(received).toHaveLength(30);
  expect(new Set(answers).size).toBe(30);
});

test('separated parts merge, because members ask dead ones', () => {
  const run = cluster(10, SERF_PRESETS['consul-lan']);
  run.apply({ type: 'partition', groups: [['n0', 'n1', 'n2'], []] });
  run.run(60_000);
  expect(run.hosts.map((host) => host.protocol.live)).toEqual([3, 3, 3, 7, 7, 7, 7, 7, 7, 7]);
  run.apply({ type: 'heal' });
  run.run(90_000);
  expect(run.hosts.every((host) => host.protocol.live === 10)).toBe(true);
});
