/** Takes a simulated cluster through a series of situations, and counts what each member sends. */
import { SILENT } from '../../src/core/logger.ts';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { memoryReferee, World, type Io } from '../../src/entries/testing.ts';

export type Situation = 'mass start' | 'idle' | 'join' | 'pause' | 'crash' | 'partition';
export type Cost = Record<'messages' | 'bytes' | 'connections', number>;

export type Costs = Partial<Record<Situation, Cost>>;

/** What each member does with a feature. Only the first one keeps writing, once a second. */
const FEATURES = {
  none: () => {},
  state(cluster: Cluster, everySecond: EverySecond) {
    cluster.state.set('load', 1);
    everySecond((i) => cluster.map.set('tick', i));
  },
  topics(cluster: Cluster, everySecond: EverySecond) {
    cluster.topic('news').on(() => {});
    everySecond((i) => cluster.topic('news').publish(i));
  },
  cache: (cluster: Cluster) => void cluster.cache('users').getOrLoad('key', () => 1),
  singleton: (cluster: Cluster) => void cluster.singleton('clock', { start() {}, stop() {} }),
};
type EverySecond = (write: (count: number) => Promise<unknown>) => void;

/** `dns` lists every member as a seed. `table` also shows which processes run. */
const DISCOVERY = {
  seeds: (names: string[]) => ({ seeds: names.slice(0, 3), startAloneAfterMs: 1000 }),
  dns: (names: string[]) => ({ seeds: names, startAloneAfterMs: 1000 }),
  table: () => ({}),
  referee: () => ({ referee: memoryReferee() }),
};

export interface Setup {
  readonly feature: keyof typeof FEATURES;
  readonly discovery: keyof typeof DISCOVERY;
}

/** Returns the cost for an average member during the first {@link WINDOW_MS} of each situation. */
export async function measure(setup: Setup, size: number, splits = true): Promise<Costs> {
  const world = new World({ seed: 1 });
  const names = Array.from({ length: size }, (_, i) => `m${i}`);
  const options = { ...DISCOVERY[setup.discovery](names), logger: SILENT };
  const clusters = new Map<string, Cluster>();
  const start = (name: string) =>
    world.start(name, async ({ joinCluster, sleep }) => {
      const cluster = await joinCluster(options);
      clusters.set(name, cluster);
      FEATURES[setup.feature](cluster, (write) => name === 'm0' && void repeat(write, sleep));
    });
  const count = async (act: () => unknown): Promise<Cost> => {
    const before = { ...world.counts.counters };
    const endMs = world.elapsedMs + WINDOW_MS;
    await act();
    await world.run(endMs - world.elapsedMs);
    const { bytes, dials, packets, streamMessages } = world.counts.counters;
    return {
      messages: (packets + streamMessages - before.packets - before.streamMessages) / size,
      bytes: (bytes - before.bytes) / size,
      connections: (dials - before.dials) / size,
    };
  };
  const costs: Costs = {
    'mass start': await count(() => names.forEach(start)),
    idle: await world.run(SETTLE_MS).then(() => count(() => {})),
    join: await count(() => start('newcomer')),
    pause: await count(async () => {
      world.pause('m5');
      await world.run(FAULT_MS);
      world.resume('m5');
    }),
    crash: await count(() => world.crash('newcomer')),
  };
  if (splits) {
    costs.partition = await count(async () => {
      world.partition([names.slice(0, size / 2 + 1), names.slice(size / 2 + 1)]);
      await world.run(FAULT_MS);
      world.heal();
    });
  }
  // A cluster that has fallen apart would be cheap.
  await world.until(() => names.every((name) => clusters.get(name)?.members.size === size));
  world.close();
  return costs;
}

async function repeat(write: Parameters<EverySecond>[0], sleep: Io['sleep']): Promise<void> {
  for (let i = 0; ; i++) {
    await write(i);
    await sleep(1000);
  }
}

const WINDOW_MS = 20_000;
/** Long enough for the others to declare an unresponsive member dead. */
const FAULT_MS = 12_000;
/** Covers the first election of a lock leader. */
const SETTLE_MS = 20_000;
