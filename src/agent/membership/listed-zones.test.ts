import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { listZones } from './listed-zones.ts';

const agents = new Agents();
const inZone = (zone: string) => ({ tags: { zone }, tuning: { zones: true } });

test('a failed zone is listed until its members are evicted, a zone that left is not', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', 'd'], inZone('west'));
  nodes.c.setTags({ zone: 'north' });
  nodes.d.setTags({ zone: 'east' });
  await world.run(5000);
  await settle(nodes.c.leave());
  world.crash('d');
  await world.run(30_000);
  const counts = () => listZones(nodes.a, 'west').zones.map((zone) => [zone.name, zone.members]);
  expect(counts()).toEqual([
    ['west', 2],
    ['east', 0],
  ]);
  nodes.a.evict('d');
  expect(counts()).toEqual([['west', 2]]);
});

test('the list has a limit, and begins with the own zone', () => {
  const zones = Array.from({ length: 100 }, (_, i) => ({ name: `z${i}`, members: 1, relays: [] }));
  const listed = listZones({ zones, members: { all: () => [] } as never }, 'z99');
  expect([listed.zones.length, listed.zones[0]?.name, listed.zonesOmitted]).toEqual([
    64,
    'z99',
    36,
  ]);
});

test('info and metrics show zones only with the option, and their names as text', async () => {
  const a = await agents.start({ name: 'a', http: '0', ...inZone('east') });
  const tags = { zone: '"\u001B' };
  const b = await agents.start({ name: 'b', http: '0', seeds: [a.address], tags });
  const metricsOf = async ({ agent }: typeof a) => (await fetch(`${agent.url}/metrics`)).text();
  await expect
    .poll(() => metricsOf(a))
    .toContain(String.raw`hearsay_zone_members{zone="\"\\u{1b}"} 1`);
  expect(await metricsOf(b)).not.toContain('hearsay_zone_members');
  expect(await b.client.info()).toMatchObject({ quality: 'sound', zone: tags.zone, zones: null });
});
