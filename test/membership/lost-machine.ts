/** Silent failures and absences in a simulated cluster, for tests and benchmarks. */
import type { DiscoveryOptions } from '../../src/cluster/options/join-cluster-options.ts';
import { SILENT } from '../../src/core/logger.ts';
import { LargeCluster } from './large-cluster.ts';
import { worldCluster } from '../support/world-cluster.ts';

export type Tuning = NonNullable<DiscoveryOptions['tuning']>;

/** A settled cluster, stopped at a moment of the probe period that depends on the seed. */
export function settledCluster(size: number, config: Tuning, seed: number, loss = 0): LargeCluster {
  const cluster = new LargeCluster(size, { config: { ...config, streams: 'yes' }, loss, seed });
  cluster.simulation.run(3000 + phaseMs(seed));
  return cluster;
}

/** Pauses a member until it's suspected. For two minutes, the others then verify every death. */
export function causeRefutation(cluster: LargeCluster, node: string): void {
  cluster.simulation.apply({ type: 'pause', node });
  cluster.timeOf('member-suspected', 1);
  cluster.simulation.apply({ type: 'resume', node });
  cluster.simulation.run(10_000);
}

/** Collects the deaths from now on. Each counts once, however many members report it. */
export function deathsIn({ simulation }: LargeCluster): ReadonlySet<string> {
  const deaths = new Set<string>();
  simulation.on((_host, event) => {
    if (event.type === 'member-failed') deaths.add(`${event.member.name} ${event.member.counter}`);
  });
  return deaths;
}

/** Takes a member away for a while. Returns true if nobody was declared dead. */
export function survives(cluster: LargeCluster, absence: 'blip' | 'pause', ms: number): boolean {
  const { names, simulation } = cluster;
  const node = names[simulation.seed % names.length]!;
  const deaths = deathsIn(cluster);
  const isBlip = absence === 'blip';
  simulation.apply(isBlip ? { type: 'partition', groups: [[node]] } : { type: 'pause', node });
  simulation.run(ms);
  simulation.apply(isBlip ? { type: 'heal' } : { type: 'resume', node });
  simulation.run(5000);
  return deaths.size === 0;
}

/** Calls a key's owner ten times a second. Returns the time from its power failure to a reply. */
export async function ringOutageMs(size: number, tuning: Tuning, seed: number): Promise<number> {
  const names = Array.from({ length: size }, (_, i) => `n${i}`);
  const options = { logger: SILENT, seeds: ['n0'], tuning };
  const { nodes, sleep, world } = await worldCluster(names, options, { seed });
  for (const name of names) nodes[name]!.receive('work', () => name);
  const ring = nodes['n0']!.ring('work');
  const key = names.concat('a', 'b', 'c').find((one) => ring.ownerOf(one)!.name !== 'n0')!;
  const victim = ring.ownerOf(key)!.name;
  let repliedMs: number | undefined;
  const call = async (): Promise<void> => {
    const owner = await ring.send(key, 'work').catch(() => victim);
    if (owner !== victim) repliedMs ??= world.elapsedMs;
  };
  void (async () => {
    for (;;) {
      void call();
      await sleep('n0', 100);
    }
  })();
  await world.run(1000 + phaseMs(seed));
  const fromMs = world.elapsedMs;
  world.powerOff(victim);
  await world.until(() => repliedMs !== undefined);
  world.close();
  return repliedMs! - fromMs;
}

/** Multiples of the golden ratio spread evenly over two periods. */
function phaseMs(seed: number): number {
  return ((seed * 0.618_034) % 1) * 2000;
}
