import { expect, onTestFinished, test } from 'vitest';
import { joinCluster } from '../../../src/entries/hearsay.ts';

test('a loop of publish with `wait` lets the event loop run, also with room', async () => {
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(async () => void (await cluster.leave()));
  const topic = cluster.topic('rows');
  let hasTurned = false;
  setImmediate(() => (hasTurned = true));
  for (let i = 0; i < 100_000; i++) await topic.publish(i, { wait: true });
  expect(hasTurned).toBe(true);
});
