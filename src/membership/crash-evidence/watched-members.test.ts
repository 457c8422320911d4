import { expect, test } from 'vitest';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';
import type { HearsayConfig } from '../contract/config.ts';

/** Starts a cluster, and records suspicions and failures by the node that emits them. */
function started(nodes: number, config: Partial<HearsayConfig> = {}, seed = 1) {
  const { names, simulation } = new LargeCluster(nodes, { config, seed });
  const events = new Map<string, string[]>(names.map((name) => [name, []]));
  simulation.on(({ name }, event) => {
    if (event.type === 'member-suspected' && event.again) return;
    if (event.type === 'member-suspected' || event.type === 'member-failed')
      events.get(name)!.push(`${event.type} ${event.member.name}`);
  });
  simulation.run(10_000);
  const failures = (): string[] => [...events.values()].flat().filter((e) => e.includes('failed'));
  return { events, failures, names, simulation };
}

test.each([2, 3, 4, 9, 100])('all of %i know a crash at once, after its suspicion', (nodes) => {
  const { events, names, simulation } = started(nodes);
  simulation.apply({ type: 'crash', node: 'n0' });
  simulation.run(nodes < 10 ? 350 : 600);
  for (const name of names.slice(1)) {
    expect(events.get(name)).toEqual(['member-suspected n0', 'member-failed n0']);
  }
});

test('a watcher asks enough helpers, also if the option names only one', () => {
  const { failures, simulation } = started(20, { helpers: 1 });
  simulation.apply({ type: 'crash', node: 'n0' });
  simulation.run(350);
  expect(failures().length).toBeGreaterThan(0);
});

test.each<[Partial<HearsayConfig>, string[]]>([
  [{ refusal: false }, ['n0']],
  [{ accusers: 16 }, ['n0']],
  [{ massRefusal: true }, ['n0', 'n1', 'n2']],
])('with %j, closed watches cause no quick death of %j', (config, crashed) => {
  const { failures, simulation } = started(20, config);
  for (const node of crashed) simulation.apply({ type: 'crash', node });
  simulation.run(450);
  expect(failures()).toEqual([]);
});

test('a member that closes and refuses connections stays alive while it answers packets', () => {
  const { events, simulation } = started(4);
  simulation.apply({ type: 'listener-restart', node: 'n0', forMs: 3000 });
  simulation.run(10_000);
  expect(simulation.marks.get('disconnected')).toBe(3);
  expect([...events.values()].flat()).toEqual([]);
  simulation.run(30_000); // The watches return.
  simulation.apply({ type: 'crash', node: 'n0' });
  simulation.run(350);
  expect(events.get('n1')).toContain('member-failed n0');
});

test('a paused member survives a proxy that closes its connections and accepts new ones', () => {
  const { failures, simulation } = started(4);
  simulation.apply({ type: 'pause', node: 'n0' });
  simulation.apply({ type: 'listener-restart', node: 'n0', forMs: 1 });
  simulation.run(3000);
  expect([simulation.marks.get('disconnected'), failures()]).toEqual([3, []]);
});

test.each([1, 2, 3, 4, 5])('a firewall that rejects for a second is survived: seed %i', (seed) => {
  const { failures, simulation } = started(4, {}, seed);
  simulation.apply({ type: 'partition', groups: [['n0']], mode: 'reject' });
  simulation.run(1000);
  simulation.apply({ type: 'heal' });
  simulation.run(10_000);
  expect(failures()).toEqual([]);
});

test('a quick restart and a departure are no failures', () => {
  const { events, simulation } = started(30);
  simulation.host('n1').call((protocol, env) => protocol.leave(env));
  simulation.run(5000);
  expect([...events.values()].flat()).toEqual([]);
  simulation.apply({ type: 'restart', node: 'n0' });
  simulation.run(400);
  expect([...events.values()].flat()).toEqual([]);
});

test.each([30, 300])('a member of %i has three watchers', (nodes) => {
  const { simulation } = started(nodes);
  for (const node of ['n0', 'n1']) simulation.apply({ type: 'listener-restart', node, forMs: 1 });
  simulation.run(400);
  expect(simulation.marks.get('disconnected')).toBe(6);
});

test.each([1, 2, 3])('evictions during a burst are not reported as crashes: seed %i', (seed) => {
  const { failures, names, simulation } = started(60, {}, seed);
  for (const host of simulation.hosts)
    host.call((protocol, env) => protocol.setTags(env, { text: 'x'.repeat(200) }));
  simulation.run(500);
  for (const name of names.slice(-5))
    simulation.host('n0').call((protocol, env) => protocol.evict(env, name));
  simulation.run(5000);
  expect([failures(), simulation.host('n1').protocol.live]).toEqual([[], 55]);
});
