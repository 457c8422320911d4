/** Joined nodes in a simulated world, for tests of the API. */
import type { DiscoveryOptions } from '../../src/cluster/options/join-cluster-options.ts';
import { SILENT } from '../../src/core/logger.ts';
import { memoryReferee, World } from '../../src/entries/testing.ts';
import type { Cluster, Io, WorldOptions } from '../../src/entries/testing.ts';

/** `nodes[name]` is the latest instance, also after a restart. */
export async function worldCluster<N extends string>(
  names: readonly N[],
  options: DiscoveryOptions = {},
  worldOptions: WorldOptions = {},
) {
  const world = new World(worldOptions);
  const nodes = {} as Record<N, Cluster>;
  const sleeps = new Map<string, Io['sleep']>();
  for (const name of names) {
    world.start(name, async ({ joinCluster, sleep }) => {
      sleeps.set(name, sleep);
      nodes[name] = await joinCluster({
        name,
        seeds: names.slice(0, 3),
        startAloneAfterMs: 1000,
        ...options,
      });
    });
  }
  await world.run(20_000);
  /** Runs until all calls have settled. Returns their results, or the codes of their errors. */
  const settle = async (...calls: Promise<unknown>[]): Promise<unknown[]> => {
    let results: unknown[] | undefined;
    const running = world.until(() => results !== undefined);
    void Promise.all(calls.map((call) => call.catch((error) => error.code ?? error))).then(
      (all) => (results = all),
    );
    await running;
    return results!;
  };
  const sleep = (name: string, ms: number) => sleeps.get(name)!(ms);
  return { world, nodes, settle, sleep };
}

/** Nodes without names that can take locks, and their warnings from now on. */
export async function lockCluster<N extends string = 'a' | 'b' | 'c'>(
  decider: 'voters' | 'referee',
  options: DiscoveryOptions = {},
  names = ['a', 'b', 'c'] as N[],
) {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  // A function that is not declared complete gives the voters no list.
  const own = decider === 'referee' ? { referee: memoryReferee(), seeds: () => ['a'] } : {};
  const all = await worldCluster(names, {
    name: undefined,
    seeds: undefined,
    logger,
    ...own,
    ...options,
  });
  warnings.length = 0;
  return { ...all, warnings };
}
