import { onTestFinished } from 'vitest';
import { joinCluster, type Cluster, type DiscoveryOptions } from '../../src/entries/hearsay.ts';

/** Starts a real node that leaves after the test. Not for concurrent tests. */
export async function joinForTest(options: DiscoveryOptions): Promise<Cluster> {
  const cluster = await joinCluster(options);
  onTestFinished(async () => cluster.leave());
  return cluster;
}
