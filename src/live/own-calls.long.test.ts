import { expect, onTestFinished, test } from 'vitest';
import { joinCluster, type Cluster } from '../entries/hearsay.ts';

const COUNT = 100;
const LONG = { timeoutMs: 120_000 };

async function alone(): Promise<Cluster> {
  const node = await joinCluster({ name: 'a', bind: '127.0.0.1:0', seeds: [] });
  onTestFinished(async () => void (await node.leave()));
  return node;
}

/** Counts the turns of the event loop in which `work` runs. */
function turnCounter() {
  const counter = { turns: 0, work };
  let isCounted = false;
  function work(): void {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    if (isCounted) return;
    isCounted = true;
    counter.turns++;
    setImmediate(() => (isCounted = false));
  }
  return counter;
}

test.each<[string, (node: Cluster) => Promise<unknown>]>([
  ['send', (node) => node.send('a', 'plain', 0, LONG)],
  ['ring.send', (node) => node.ring('r').send('key', 'plain', 0, LONG)],
  ['send to a served name', (node) => node.send('a', 'served', 0, LONG)],
  ['services.send', (node) => node.services.send('served', 0, LONG)],
])('a burst of %s to the own process lets the event loop run', async (_, call) => {
  const [node, counter] = [await alone(), turnCounter()];
  node.receive('plain', counter.work);
  node.services.serve('served', async () => counter.work());
  await Promise.all(Array.from({ length: COUNT }, () => call(node)));
  expect(counter.turns).toBeGreaterThan(COUNT / 4);
});

test('a stream to the own process lets the event loop run', async () => {
  const [node, counter] = [await alone(), turnCounter()];
  node.services.serve('endless', function* () {
    for (;;) yield counter.work();
  });
  let count = 0;
  for await (const _ of node.services.stream('endless', 0, LONG)) if (++count === COUNT) break;
  expect(counter.turns).toBeGreaterThan(COUNT / 4);
});

test('a slow reader lets the event loop run', async () => {
  const [node, counter] = [await alone(), turnCounter()];
  node.services.serve('burst', () => Array.from({ length: COUNT }).keys());
  for await (const _ of node.services.stream('burst', 0, LONG)) counter.work();
  expect(counter.turns).toBeGreaterThan(COUNT / 4);
});

test('a result stays behind the notifications of its handler', async () => {
  const [node, counter] = [await alone(), turnCounter()];
  let count = 0;
  node.receive('progress', () => (count++, counter.work()));
  node.receive('render', () => {
    for (let i = 0; i < 10; i++) node.notify('a', 'progress');
  });
  await node.send('a', 'render', 0, LONG);
  expect(count).toBe(10);
});
