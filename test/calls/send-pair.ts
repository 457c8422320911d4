/** Simulated members for tests of `send`. */
import { worldCluster } from '../support/world-cluster.ts';

export async function pair() {
  const all = await worldCluster(['a', 'b', 'c']);
  const got: unknown[] = [];
  all.nodes.b.receive('echo', ({ payload }) => (got.push(payload), payload));
  all.nodes.b.receive('hang', async () => new Promise(() => {}));
  return { ...all, ...all.nodes, got };
}
