/** A short program in a simulated world: it joins, writes and leaves at once. */
import { World, type Cluster } from '../../src/entries/testing.ts';

export interface LeavingScript {
  readonly seed: number;
  readonly loss?: number;
  /** Members that stay. Default: 3. */
  readonly members?: number;
  readonly write: (cluster: Cluster, world: World) => unknown;
}

/** Runs the script. Returns its result, and what the other members have received. */
export async function runLeavingScript(options: LeavingScript) {
  const { seed, loss = 0, members = 3, write } = options;
  const world = new World({ seed, network: { loss } });
  const clusters: Cluster[] = [];
  const events: unknown[][] = [];
  for (let i = 0; i < members; i++) {
    world.start(`n${i}`, async ({ joinCluster, name }) => {
      const seeds = i === 0 ? [] : ['n0'];
      const cluster = await joinCluster({ name, seeds, retry: true });
      const received: unknown[] = [];
      cluster.topic('news').on((notice) => {
        received.push(notice.type === 'event' ? notice.value : notice.type);
      });
      clusters.push(cluster);
      events.push(received);
    });
  }
  await world.run(10_000);
  await world.until(() => clusters.length === members); // With loss, a join can take longer.
  let leftAfterMs: number | undefined;
  let undelivered: unknown;
  world.start('script', async ({ joinCluster, now }) => {
    const seeds = members === 0 ? [] : ['n0'];
    const cluster = await joinCluster({ name: 'script', seeds, retry: true });
    await write(cluster, world);
    const leavingMs = now();
    ({ undelivered } = await cluster.leave());
    leftAfterMs = now() - leavingMs;
  });
  await world.until(() => leftAfterMs !== undefined);
  await world.run(30_000);
  return { clusters, events, undelivered, leftAfterMs };
}

export async function writeEverything(cluster: Cluster): Promise<void> {
  await cluster.topic('news').publish('v2');
  cluster.state.set('role', 'script');
  await cluster.map.set('version', 'v2');
}
