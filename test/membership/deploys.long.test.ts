/** New member names with each deploy. */
import { expect, test } from 'vitest';
import { Deploys, PODS, SLOW_PROBES } from '../support/deploys.ts';
import { worldCluster } from '../support/world-cluster.ts';

const MINUTE_MS = 60_000;
const NO_FAULTS = { missingKeys: 0, missingEvents: 0, repeatedEvents: 0, failedCalls: 0 };

test.for([4, 13])('with a deploy each %i minutes, no table grows', async (minutes) => {
  // The limits hold the state of about two deploys, and tombstones last for three or more.
  const limits = { dataBytesMax: 450_000, valuesBytesMax: 45_000, tombstoneMs: 40 * MINUTE_MS };
  const deploys = new Deploys({ ...SLOW_PROBES, ...limits });
  while (deploys.count < 14) await deploys.deploy(minutes * MINUTE_MS);
  expect(deploys.faults).toEqual(NO_FAULTS);
  /** Number of members that run, or have run within this time. */
  const within = (ms: number): number => PODS.length * (1 + Math.ceil(ms / MINUTE_MS / minutes));
  for (const { load } of deploys.nodes) {
    expect(load.members).toBeLessThanOrEqual(1 + within(limits.tombstoneMs));
    expect(load.parts['syncs for others']).toBeLessThanOrEqual(PODS.length);
    expect(load.parts['publishers']).toBeLessThanOrEqual(within(12 * MINUTE_MS));
  }
});

test('stored events of departed publishers make room for those of live ones', async () => {
  const gone = Array.from({ length: 8 }, (_, i) => `p${i}`);
  const { world, nodes } = await worldCluster(['a', 'b', 'c', ...gone]);
  const publish = async (name: string, topic: string): Promise<void> => {
    for (let i = 0; i < 130; i++) {
      await world.until(nodes[name]!.topic(topic).publish(new Uint8Array(62_000), { wait: true }));
    }
  };
  for (const name of gone) {
    await publish(name, 'old');
    await world.until(nodes[name]!.leave());
  }
  await world.run(3 * MINUTE_MS);
  await publish('a', 'new');
  let stored = 0;
  nodes.a!.topic('new').on(({ type }) => (stored += Number(type === 'event')), { replay: true });
  await world.run(1);
  expect(stored).toBe(130);
});
