import { expect, onTestFinished, test } from 'vitest';
import { joinCluster, type Cluster } from '../../../src/entries/hearsay.ts';

const WAIT = { wait: true };
const NEVER = new Int32Array(new SharedArrayBuffer(4));
const STEPS: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'one topic': (cluster) => cluster.topic('rows').publish(1, WAIT),
  'two topics': async (cluster) => {
    await cluster.topic('rows').publish(1, WAIT);
    await cluster.topic('progress').publish(1);
  },
  'drained()': async (cluster) => {
    await cluster.topic('rows').drained();
    await cluster.topic('rows').publish(1);
  },
};

test.each(Object.keys(STEPS))('loops that find room let the event loop run: %s', async (name) => {
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(async () => void (await cluster.leave()));
  let hasTurned = false;
  setImmediate(() => (hasTurned = true));
  const loop = async (): Promise<boolean> => {
    for (let i = 0; i < 50; i++) {
      Atomics.wait(NEVER, 0, 0, 1); // The work of the program.
      await STEPS[name]!(cluster);
    }
    return hasTurned;
  };
  expect(await Promise.all([loop(), loop()])).toEqual([true, true]);
});
