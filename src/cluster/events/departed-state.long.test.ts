import { expect, test } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';

test.each([
  { crashed: 4000, alive: 0, tuning: {}, warnings: 1 },
  { crashed: 300, alive: 0, tuning: {}, warnings: 0 },
  { crashed: 3500, alive: 4000, tuning: {}, warnings: 0 },
  { crashed: 4000, alive: 0, tuning: { departedStateMs: 60_000 }, warnings: 0 },
])('a join warns if departed state dominates it: %j', async ({ tuning, warnings, ...keys }) => {
  const { nodes, world } = await worldCluster(['alive', 'crashed', 'new'], { tuning });
  await world.stop('new');
  for (const name of ['alive', 'crashed'] as const)
    for (let i = 0; i < keys[name]; i++) nodes[name].state.set(`online/${i}`, 1);
  await world.run(5000);
  world.crash('crashed');
  await world.run(2000);
  world.restart('new');
  await world.run(5000);
  expect(world.log.filter(({ text }) => text.includes('departedStateMs'))).toHaveLength(warnings);
});
