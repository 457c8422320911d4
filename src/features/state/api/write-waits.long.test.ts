import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';

test.for([3, 40])('among %i, another member has a write when it resolves', async (count) => {
  const names = Array.from({ length: count }, (_, i) => `n${i}`);
  const { nodes, world } = await worldCluster(names);
  const [writer, ...others] = names.map((name) => nodes[name]!);
  world.loss(0.3);
  for (const [key, length] of [
    ['small', 1],
    ['mailed', 2000],
    ['fetched', 100_000],
  ] as const) {
    const copies = writer!.map
      .set(key, 'x'.repeat(length))
      .then(() => others.filter(({ map }) => map.has(key)).length);
    expect(await world.until(copies)).toBeGreaterThan(0);
  }
});
