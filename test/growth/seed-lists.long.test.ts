import { expect, test } from 'vitest';
import { World } from '../../src/entries/testing.ts';

function fleet() {
  const world = new World({ seed: 1 });
  const clusters = new Map();
  const warnings: string[] = [];
  const warn = (text: string) => void warnings.push(text);
  const logger = { debug() {}, info() {}, warn, error: warn };
  async function start(name: string, seeds: string[]) {
    world.start(name, async ({ joinCluster }) => {
      clusters.set(name, await joinCluster({ seeds, logger }));
    });
    await world.until(() => clusters.has(name));
  }
  async function startGroup(prefix: string, size: number) {
    const names = Array.from({ length: size }, (_, i) => `${prefix}${i}`);
    for (const name of names) await start(name, [names[0]!]);
    return names;
  }
  const sizes = () => new Set([...clusters.values()].map(({ members }) => members.size));
  return { world, start, startGroup, sizes, warnings };
}

test.for([0, 450, 997])('a node finds three members at index %i of 1,000 seeds', async (index) => {
  const { world, start, startGroup, sizes, warnings } = fleet();
  const dead = Array.from({ length: 997 }, (_, i) => `10.99.${i >> 7}.${1 + (i & 127)}:7946`);
  await start('new', dead.toSpliced(index, 0, ...(await startGroup('a', 3))));
  await world.run(60_000);
  expect(sizes()).toEqual(new Set([4]));
  expect(world.counts.counters.dials).toBeLessThan(1000);
  expect(warnings).toEqual([expect.stringContaining('the seed list has 1000 addresses')]);
});

test('seeds from two separate clusters merge them', async () => {
  const { world, start, startGroup, sizes, warnings } = fleet();
  const seeds = [...(await startGroup('a', 12)), ...(await startGroup('b', 12))];
  await world.run(5000);
  expect(sizes()).toEqual(new Set([12]));
  await start('new', seeds);
  await world.run(10_000);
  expect([sizes(), warnings]).toEqual([new Set([25]), []]);
});
