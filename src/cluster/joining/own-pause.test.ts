import { expect, test } from 'vitest';
import { World } from '../../entries/testing.ts';

test('a pause of the joining process does not count as silence of its seeds', async () => {
  const world = new World({ network: { latency: { type: 'constant', ms: 10 } } });
  const joined: string[] = [];
  const start = (name: string, seeds: string[]) =>
    world.start(name, async ({ joinCluster }) => {
      await joinCluster({ name, seeds, joinTimeoutMs: 5000 });
      joined.push(name);
    });
  start('a', []);
  await world.run(1000);
  start('b', ['a']);
  await world.run(5);
  world.pause('b');
  await world.run(20_000);
  world.resume('b');
  await world.run(5000);
  expect(joined).toEqual(['a', 'b']);
});
