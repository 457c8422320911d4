import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';
import { Rendezvous } from '../members/rendezvous.ts';
import { hearsayConfig } from '../contract/config.ts';

function zoned(nodes: number, zoneSize: number) {
  const cluster = new LargeCluster(nodes, { zoneSize, config: { zones: true } });
  const events: string[] = [];
  cluster.simulation.on(({ index }, event) => {
    if (index === nodes - 1 && 'zone' in event) events.push(`${event.type} ${event.zone}`);
  });
  cluster.simulation.run(5000);
  return { cluster, simulation: cluster.simulation, events };
}

test('probes, updates, state and events mostly stay inside the zone, and reach all', () => {
  const [withZones, flat] = [true, false].map((zones) => {
    const cluster = new LargeCluster(120, { zoneSize: 40, config: { zones } });
    const [host, body] = [cluster.simulation.host('n7'), new Uint8Array(100)];
    host.call(({ topics }, env) => topics.start(env));
    cluster.simulation.run(10_000);
    expect(cluster.fail(['n0'])).toBeLessThan(8000);
    host.call(({ data }, env) => data.set(env, 'key', { kind: 'bytes', bytes: body }));
    expect(cluster.timeOf('state-changed', 118)).toBeLessThan(1500);
    host.call(({ topics }, env) => topics.publish(env, { topic: 't', body, format: 'bytes' }));
    expect(cluster.timeOf('event-published', 118)).toBeLessThan(500);
    return cluster.bytesBetweenZones;
  });
  expect(withZones! / flat!).toBeLessThan(0.15);
});

test.each([
  [1, 'crash'],
  [2, 'power-off'],
  [20, 'crash'],
  [20, 'power-off'],
] as const)('a zone of %i is lost by %s, and returns: one event each', (size, type) => {
  const { cluster, simulation, events } = zoned(3 * size, size);
  const members = cluster.names.slice(0, size);
  expect(cluster.fail(members, type)).toBeLessThan(20_000);
  for (const node of members) simulation.apply({ type: 'restart', node });
  simulation.run(40_000);
  expect(events).toEqual(['zone-lost z0', 'zone-returned z0']);
  expect(new Set(cluster.running.map(({ protocol }) => protocol.live))).toEqual(
    new Set([3 * size]),
  );
});

test('the next members take over if all relays of a zone fail', () => {
  const { cluster, simulation, events } = zoned(90, 30);
  const members = cluster.names.slice(0, 30).map((name) => ({ name }));
  const ranked = new Rendezvous('relays', members).ranked('z0').map(({ name }) => name);
  expect(cluster.fail(ranked.slice(0, 3))).toBeLessThan(6000);
  simulation.host(ranked[29]!).call((node, env) => node.setTags(env, { zone: 'z0', a: 'b' }));
  expect(cluster.timeOf('member-updated', 86)).toBeLessThan(1500);
  expect(events).toEqual([]);
});

test('a member that moves to a new zone is watched there, and its old zone is not lost', () => {
  const { cluster, simulation, events } = zoned(4, 1);
  simulation.host('n0').call((node, env) => node.setTags(env, { zone: 'new' }));
  expect(cluster.timeOf('member-suspected', 1)).toBe(Infinity);
  cluster.fail(['n0']);
  expect(events).toEqual(['zone-lost new']);
});

test('refuses a node without a zone, and zones without relays', () => {
  expect(() => hearsayConfig({ name: 'a', zones: true })).toThrow(
    withCode('BAD_OPTION', /^tags: .*zone=/),
  );
  expect(() => hearsayConfig({ name: 'a', zoneRelays: 0 })).toThrow(
    withCode('BAD_OPTION', /^zoneRelays: .*1 to 16/),
  );
  const host = zoned(2, 1).simulation.host('n0');
  expect(() => host.call((node, env) => node.setTags(env, {}))).toThrow(
    withCode('BAD_OPTION', /^tags: .*zone=/),
  );
});

test.each([1, 2, 3, 4, 5, 6])(
  'survivors get a write that went to failed relays (seed %i)',
  (seed) => {
    const cluster = new LargeCluster(36, { seed, zoneSize: 12, config: { zones: true } });
    const { names, simulation } = cluster;
    simulation.run(10_000);
    for (const node of names.slice(12, 22)) simulation.apply({ type: 'power-off', node });
    const value = { kind: 'bytes', bytes: new Uint8Array(1) } as const;
    simulation.host('n0').call(({ data }, env) => data.set(env, 'key', value));
    expect(cluster.timeOf('state-changed', 25)).toBeLessThan(15_000);
  },
);
