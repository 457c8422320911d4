import { expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';
import { withCode } from '../../test/support/with-code.ts';
import { checkOptions } from './options/options-schema.ts';

const ZONED = { tags: { zone: 'east' }, tuning: { zones: true, zoneRelays: 2 } };

test('`zones` lists members and relays, also after the node has left', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', 'd'], ZONED);
  nodes.d.setTags({ zone: 'west' });
  await world.run(5000);
  expect(nodes.a.zones).toEqual([
    { name: 'east', members: 3, relays: [expect.any(String), expect.any(String)] },
    { name: 'west', members: 1, relays: ['d'] },
  ]);
  expect(nodes.d.zones).toEqual(nodes.a.zones);
  await settle(nodes.a.leave());
  expect(nodes.a.zones).toHaveLength(2);
});

test('each node warns once of zones that differ only in case', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c'], ZONED);
  const warnings = () => world.log.filter(({ text }) => text.includes('East and east differ'));
  nodes.c.setTags({ zone: 'East' });
  await world.run(5000);
  expect(warnings()).toHaveLength(3);
  nodes.b.setTags({ zone: 'East' });
  await world.run(5000);
  expect(warnings()).toHaveLength(3);
  expect(world.log.some(({ text }) => text.includes('its zone is now East'))).toBe(true);
  expect(() => nodes.b.setTags({ zone: 'east\n' })).toThrow(
    withCode('BAD_OPTION', /^tags: .*zone/),
  );
});

test('without the option, `zone` is an ordinary tag', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c'], { tags: ZONED.tags });
  nodes.b.setTags({ zone: 'East' });
  nodes.c.setTags({ zone: ' ' });
  await world.run(5000);
  expect(nodes.a.zones).toBeUndefined();
  expect(world.log.filter(({ text }) => text.includes('zone'))).toEqual([]);
});

test('`zone` as an option of joinCluster gets a hint', () => {
  const options = { name: 'a', zone: 'east' };
  expect(() => checkOptions(options)).toThrow(
    withCode('BAD_OPTION', /`zone`.*`tags\.zone`.*`tuning\.zones`/),
  );
});
