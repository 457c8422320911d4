import { expect, test } from 'vitest';
import { AgentNetwork, countUsed, measureSteady, shareLost } from './agent-network.ts';

test('traffic stays low and waits stay short as the network grows', async () => {
  const [small, large] = [
    await measureSteady(8, 0.7, 300_000, 1),
    await measureSteady(100, 0.7, 20_000, 1),
  ];
  expect(Math.max(small.bytesPerSecond, large.bytesPerSecond)).toBeLessThan(1000);
  expect(small.waitMs).toBeLessThan(1.25 * small.centralWaitMs);
  expect(large.waitMs).toBeLessThan(300);
  expect(small.failed + large.failed).toBe(0);
});

test.each([1, 2])('idle agents are all used, and a broken one hardly, seed %i', async (seed) => {
  expect(await countUsed(8, seed)).toBe(8);
  expect(await shareLost(seed)).toBeLessThan(0.05);
});

test('a rolling restart fails no call', async () => {
  const network = new AgentNetwork(8, 1);
  const { calls, world } = network;
  await network.discover();
  // Only the seed calls, because a process that leaves gives up its own calls.
  for (let i = 0; i < 300; i++)
    world.at(world.elapsedMs + 300 * i, () => network.call('a0', 10 + ((i * 977) % 3000)));
  for (let i = 1; i < 8; i++) {
    await world.run(5000);
    await world.stop(`a${i}`);
    world.restart(`a${i}`);
  }
  await world.until(() => calls.length === 300);
  await network.finish();
  expect(new Set(calls.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
});
