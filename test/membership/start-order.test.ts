/** Nodes with equal options become one cluster, in whichever order they start. */
import { expect, test } from 'vitest';
import { World, type Cluster, type JoinClusterOptions } from '../../src/entries/testing.ts';

const NAMES = ['a', 'b', 'c'];

/** Every node has the same seeds: all nodes, itself included. */
class StartOrder {
  readonly world = new World();
  readonly #clusters = new Map<string, Cluster>();

  start(names: readonly string[], options: Partial<JoinClusterOptions> = {}): void {
    for (const name of names) {
      this.world.start(name, async ({ joinCluster }) => {
        const given = { name, seeds: NAMES, startAloneAfterMs: 5000, ...options };
        this.#clusters.set(name, await joinCluster(given));
      });
    }
  }

  cluster(name: string): Cluster {
    return this.#clusters.get(name)!;
  }

  sizes(): number[] {
    return NAMES.map((name) => this.#clusters.get(name)?.members.size ?? 0);
  }

  async until(...sizes: number[]): Promise<void> {
    await this.world.until(() => this.sizes().join() === sizes.join(), 60_000);
  }
}

test('a node starts alone if no seed answers, and the others join it', async () => {
  const nodes = new StartOrder();
  nodes.start(['b']);
  await nodes.until(0, 1, 0);
  expect(nodes.world.elapsedMs).toBeGreaterThanOrEqual(5000);
  nodes.start(['c']);
  await nodes.until(0, 2, 2);
  nodes.start(['a']);
  await nodes.until(3, 3, 3);
});

test('nodes that all started alone merge, and the last write to each key wins', async () => {
  const nodes = new StartOrder();
  nodes.start(NAMES);
  nodes.world.partition(NAMES.map((name) => [name]));
  await nodes.until(1, 1, 1);
  for (const name of ['b', 'a', 'c']) {
    const { map, state } = nodes.cluster(name);
    await nodes.world.until(map.set('last', name));
    await nodes.world.until(map.set(name, 1));
    state.set('own', name);
    await nodes.world.run(100);
  }
  await nodes.world.until(nodes.cluster('a').map.delete('last'));
  nodes.world.heal();
  await nodes.until(3, 3, 3);
  await nodes.world.run(60_000);
  for (const cluster of NAMES.map((name) => nodes.cluster(name))) {
    expect(Object.fromEntries(cluster.map.entries())).toEqual({ a: 1, b: 1, c: 1 });
    expect(NAMES.map((name) => cluster.stateOf(name).get('own'))).toEqual(NAMES);
  }
});

test('a node that was off for long and starts alone brings no deleted key back', async () => {
  const nodes = new StartOrder();
  const tuning = { tombstoneMs: 60_000, compareIntervalMs: 5000 };
  nodes.start(NAMES, { dataDir: 'data', tuning });
  await nodes.until(3, 3, 3);
  await nodes.world.until(nodes.cluster('b').map.set('old', 1));
  await nodes.world.run(10_000);
  nodes.world.crash('a');
  await nodes.world.until(nodes.cluster('b').map.delete('old'));
  await nodes.world.run(200_000);
  nodes.world.partition([['a'], ['b', 'c']]);
  nodes.world.restart('a');
  await nodes.until(1, 2, 2);
  expect(nodes.cluster('a').map.get('old')).toBe(1);
  nodes.world.heal();
  await nodes.until(3, 3, 3);
  await nodes.world.run(60_000);
  expect(NAMES.map((name) => nodes.cluster(name).map.get('old'))).toEqual(Array(3).fill(undefined));
});
