/** Joined nodes in a simulated world, for tests of the API. */
import { World } from '../../src/entries/testing.ts';
import type { Cluster, JoinClusterOptions, WorldOptions } from '../../src/entries/testing.ts';

/** `nodes[name]` is the latest instance, also after a restart. */
export async function worldCluster<N extends string>(
  names: readonly N[],
  options: Partial<JoinClusterOptions> = {},
  worldOptions: WorldOptions = {},
) {
  const world = new World(worldOptions);
  const nodes = {} as Record<N, Cluster>;
  for (const name of names) {
    world.start(name, async ({ joinCluster }) => {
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
  return { world, nodes, settle };
}
