/** A thousand short programs that join, publish, write and leave, with 10 % packet loss. */
import { expect, test } from 'vitest';
import { runLeavingScript } from './leaving-script.ts';

const RUNS = 1000;

test(`of ${RUNS} events and map keys, none is lost`, async () => {
  const lost: number[] = [];
  for (let seed = 1; seed <= RUNS; seed++) {
    const { clusters, events } = await runLeavingScript({
      seed,
      loss: 0.1,
      write: async (cluster) => {
        await cluster.topic('news').publish(seed);
        await cluster.map.set('version', seed);
      },
    });
    const hasEvent = events.every((received) => received.length === 1 && received[0] === seed);
    const hasKey = clusters.every(({ map }) => map.get('version') === seed);
    if (!hasEvent || !hasKey) lost.push(seed);
  }
  expect(lost).toEqual([]);
}, 600_000);
