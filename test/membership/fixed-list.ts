import type { Cluster } from '../../src/cluster/cluster.ts';
import type { DiscoveryOptions } from '../../src/cluster/options/join-cluster-options.ts';
import { World } from '../../src/sim/testing/world.ts';

/** Servers whose first `listed` are the seeds. Each writes a default if its map lacks the key. */
export function fixedList(count: number, listed = count, seed = 1, preset?: 'wan') {
  const world = new World({ seed });
  const seeds = Array.from({ length: listed }, (_, i) => `10.0.0.${i + 1}`);
  const options: { -readonly [K in keyof DiscoveryOptions]: DiscoveryOptions[K] } = { seeds };
  if (preset !== undefined) options.preset = preset;
  const clusters = new Map<string, Cluster>();
  const processes = Array.from({ length: count }, (_, i) =>
    world.start(`p${i}`, async ({ joinCluster, name }) => {
      clusters.delete(name);
      const cluster = await joinCluster({ bind: '0.0.0.0', insecure: true, ...options });
      await clusters.set(name, cluster).get(name)!.synced;
      if (cluster.phase === 'running' && !cluster.map.has('limit'))
        await cluster.map.set('limit', 10);
    }),
  );
  const stateOf = (name: string): string => {
    try {
      return String(clusters.get(name)?.map.get<number>('limit') ?? 'joining');
    } catch (error) {
      return (error as { code: string }).code;
    }
  };
  return {
    world,
    options,
    clusters,
    restart: (...names: string[]) => names.forEach((name) => world.restart(name)),
    /** Replaces the default with a real value. */
    fill: async (): Promise<void> => {
      await world.run(5000);
      await world.until(clusters.get('p0')!.map.set('limit', 5000));
      await world.run(3000);
    },
    /** Counts the running processes by what they read. */
    states: (): Record<string, number> => {
      const counts: Record<string, number> = {};
      for (const { name, state } of processes)
        if (state !== 'down') counts[stateOf(name)] = (counts[stateOf(name)] ?? 0) + 1;
      return counts;
    },
  };
}
