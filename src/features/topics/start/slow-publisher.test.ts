/** A process joins while a publisher with a slow link publishes an event every millisecond. */
import { expect, test } from 'vitest';
import { World } from '../../../entries/testing.ts';

const EVENTS = 100;
const PUBLISH_MS = 15_000;
const JOIN_MS = PUBLISH_MS + EVENTS / 2;

/** Counts the gaps. `joinCluster` takes 10 ms, and the listener is added `waitMs` later. */
async function gapsAfterJoin(roundTripMs: number, waitMs: number): Promise<number> {
  const world = new World({ seed: 1, network: { latency: { type: 'constant', ms: 1 } } });
  const publishedMs: number[] = [];
  const delivered: number[] = [];
  const gaps: { from: number; to: number }[] = [];
  let listenedMs = 0;
  world.start('seed', async (io) => void (await io.joinCluster({ name: 'seed', seeds: [] })));
  world.start('publisher', async (io) => {
    const topic = (await io.joinCluster({ name: 'publisher', seeds: ['seed'] })).topic('t');
    topic.on(() => {});
    await io.sleep(PUBLISH_MS - world.elapsedMs);
    world.apply({ type: 'slow', node: 'publisher', byMs: roundTripMs / 2 - 1 });
    while (publishedMs.length < EVENTS) {
      await topic.publish(publishedMs.push(world.elapsedMs));
      await io.sleep(1);
    }
  });
  await world.run(JOIN_MS);
  world.start('newcomer', async (io) => {
    const cluster = await io.joinCluster({ name: 'newcomer', seeds: ['seed'] });
    if (waitMs > 0) await io.sleep(waitMs);
    listenedMs = world.elapsedMs;
    cluster.topic('t').on((notice) => {
      if (notice.type === 'gap') gaps.push(notice);
      else delivered.push(notice.seq);
    });
  });
  await world.run(3000);
  world.close();
  for (const [i, atMs] of publishedMs.entries()) {
    const isInGap = gaps.some(({ from, to }) => from <= i + 1 && i + 1 <= to);
    if (atMs < JOIN_MS) expect(delivered).not.toContain(i + 1);
    if (atMs > listenedMs) expect(delivered.includes(i + 1)).toBe(!isInGap);
  }
  expect(delivered.at(-1)).toBe(EVENTS);
  return gaps.length;
}

test('there is no gap if a round trip is no longer than joinCluster took', async () => {
  expect(await gapsAfterJoin(10, 0)).toBe(0);
});

test('the time until the first listener is added counts as part of the join', async () => {
  expect(await gapsAfterJoin(22, 15)).toBe(0);
});

test('with longer round trips, the events from around the join become one gap', async () => {
  expect(await gapsAfterJoin(22, 0)).toBe(1);
});
