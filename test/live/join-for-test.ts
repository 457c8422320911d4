import { onTestFinished } from 'vitest';
import { joinCluster, type Cluster, type DiscoveryOptions } from '../../src/entries/hearsay.ts';

/** Starts a real node that leaves after the test. Not for concurrent tests. */
export async function joinForTest(options: DiscoveryOptions): Promise<Cluster> {
  const cluster = await joinCluster(options);
  onTestFinished(async () => cluster.leave());
  return cluster;
}

export const names = (all: Iterable<{ readonly name: string }>) =>
  [...all].map(({ name }) => name).sort();

/** Resolves when the node knows these live members. */
export async function untilKnown(cluster: Cluster, wanted: readonly string[]): Promise<void> {
  const events = cluster.events();
  while (names(cluster.members).join() !== [...wanted].sort().join()) await events.next();
  await events.return();
}
