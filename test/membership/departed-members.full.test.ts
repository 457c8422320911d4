/** What a process keeps about departed members, with the default retention of one day. */
import { expect, test } from 'vitest';
import { memoryReferee, World, type Cluster } from '../../src/entries/testing.ts';
import { PODS, SLOW_PROBES } from '../support/deploys.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** The members of the last 24 deploys, those that run, and the one that stays. */
const MEMBERS_MAX = 25 * PODS.length + 1;

/** Each deploy replaces the pods one by one. The first one crashes, and the others leave. */
class Service {
  readonly world = new World({}, { bury: true, snapshotEveryMs: HOUR_MS });
  readonly running = new Map<string, Cluster>();
  readonly #referee = memoryReferee();

  async start(machine: string): Promise<void> {
    this.world.start(machine, async ({ joinCluster }) => {
      const seeds = async (): Promise<string[]> => [...this.running.keys(), machine];
      const node = await joinCluster({ seeds, referee: this.#referee, tuning: SLOW_PROBES });
      node.topic('news').on(() => {});
      for (let i = 0; i < 10; i++) node.state.set(`users/${i}`, true);
      node.state.set('routes', machine.padEnd(2000));
      this.running.set(machine, node);
    });
    await this.world.until(() => this.running.has(machine));
  }

  async deploy(hour: number): Promise<void> {
    const { running, world } = this;
    for (const pod of PODS) {
      await this.start(`${pod}-${hour}`);
      const old = `${pod}-${hour - 1}`;
      if (running.has(old)) {
        if (pod !== PODS[0]) await world.until(running.get(old)!.leave());
        world.crash(old);
        running.delete(old);
      }
      await world.run(MINUTE_MS);
    }
    for (const node of running.values()) await world.until(useFeatures(node));
    await world.run(hour * HOUR_MS - world.elapsedMs);
  }
}

async function useFeatures(node: Cluster): Promise<void> {
  node.state.delete('users/0');
  await node.map.set('ready', true);
  await node.topic('news').publish('ready');
  await node.cache('users').getOrLoad('ada', () => 1);
  await node.cache('users').delete('ada');
  await node.lock('migrations', () => {});
}

function countsOf({ load: { members, parts } }: Cluster) {
  return {
    members,
    dataBytes: parts['bytes of state and map'],
    deletedBytes: parts['bytes of deleted keys'],
    valueBytes: parts['bytes of large values'],
    publishers: parts['publishers'],
    invalidators: parts['origins of invalidations'],
  };
}

test('with a deploy every hour, no count grows on the second day', async () => {
  const service = new Service();
  await service.start('base');
  let afterOneDay: ReturnType<typeof countsOf> | undefined;
  for (let hour = 1; hour <= 48; hour++) {
    await service.deploy(hour);
    if (hour < 25) continue;
    for (const [machine, node] of service.running) {
      const counts = countsOf(node);
      afterOneDay ??= counts;
      expect(counts, `${machine} after ${hour} hours`).toEqual(afterOneDay);
      expect(node.load.parts['message channels']).toBeLessThan(MEMBERS_MAX);
    }
  }
  expect(afterOneDay).toMatchObject({ members: MEMBERS_MAX, publishers: PODS.length + 1 });
  expect(Object.values(afterOneDay!)).not.toContain(undefined);
}, 1_200_000);
