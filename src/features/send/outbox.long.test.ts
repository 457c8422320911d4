import { expect, test } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import type { World } from '../../entries/testing.ts';
import { QUEUED_BYTES_MAX } from './outbox.ts';

/** `a` has made calls, whose results `b` finishes from one second on. */
async function calling(count: number, bytes: number, spreadMs: number) {
  const all = await worldCluster(['a', 'b', 'c', 'd']);
  const { nodes, sleep, world } = all;
  const result = Uint8Array.from({ length: bytes }, (_, i) => i % 251);
  nodes.b.receive<number>('render', ({ payload }) => sleep('b', payload).then(() => result));
  const outcomes = new Map<string, number>();
  const note = (outcome: string) => outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  for (let i = 0; i < count; i++) {
    const ms = 1000 + Math.floor((i * spreadMs) / count);
    nodes.a.send<Uint8Array>('b', 'render', ms, { timeoutMs: 240_000 }).then(
      (value) => note(Buffer.compare(value, result) === 0 ? 'result' : 'corrupt'),
      ({ code }) => note(code),
    );
  }
  await world.run(500);
  const queuedBytes = () =>
    nodes.b.counters().resources.find(({ what }) => what === 'bytes of queued messages')!.count;
  return { ...all, outcomes: () => Object.fromEntries(outcomes), queuedBytes };
}

test.each<[string, (world: World) => void, number]>([
  ['paused', (world) => world.pause('a'), 40_000],
  ['cut off', (world) => world.partition([['a']]), 8000],
  ['behind a firewall', (world) => world.pairCut([['a', 'b']], { mode: 'reject' }), 3000],
])('a caller that was %s gets every result', async (how, fault, forMs) => {
  const { outcomes, queuedBytes, world } = await calling(12, 500_000, forMs);
  fault(world);
  await world.run(forMs);
  if (how === 'paused') world.resume('a');
  else world.heal();
  await world.run(15_000);
  expect([outcomes(), queuedBytes()]).toEqual([{ result: 12 }, 0]);
});

test('a result that was half sent at the verdict arrives whole', async () => {
  const { outcomes, world } = await calling(3, 1_000_000, 0);
  world.bandwidth(8_000_000, 'b');
  await world.run(1000);
  world.pause('a');
  await world.run(20_000);
  world.resume('a');
  await world.run(20_000);
  expect(outcomes()).toEqual({ result: 3 });
});

test('results beyond the limit become errors', async () => {
  const { outcomes, queuedBytes, world } = await calling(1000, 1_000_000, 20_000);
  world.pause('a');
  world.always('bounded', () => queuedBytes() <= QUEUED_BYTES_MAX / 2 + 2 ** 21);
  await world.run(30_000);
  world.resume('a');
  await world.run(20_000);
  const { result = 0, RESULT_DROPPED: dropped = 0 } = outcomes();
  expect([result + dropped, result > 100]).toEqual([1000, true]);
}, 30_000);

test.each([
  ['loses power', 'powerOff', 240_000],
  ['crashes', 'crash', 8000],
] as const)('the results for a caller that %s are freed', async (_, fault, withinMs) => {
  const { queuedBytes, world } = await calling(20, 500_000, 5000);
  world[fault]('a');
  await world.run(withinMs + 2000);
  expect(queuedBytes()).toBe(0);
});

test('results for dead callers make room for a live one', async () => {
  const callers = Array.from({ length: 10 }, (_, i) => `c${i}`);
  const { nodes, settle, sleep, world } = await worldCluster(['w', 'x', 'y', ...callers]);
  const result = new Uint8Array(1_000_000);
  nodes['w']!.receive<number>('render', ({ payload }) => sleep('w', payload).then(() => result));
  for (const [i, name] of callers.entries()) {
    // Half of the results finish after the verdict.
    for (let k = 0; k < 150; k++)
      void nodes[name]!.send('w', 'render', 1000 + (k % 2) * 30_000 + i, { timeoutMs: 600_000 });
  }
  await world.run(500);
  for (const name of callers) world.powerOff(name);
  await world.run(60_000);
  const calls = Array.from({ length: 50 }, () => nodes['x']!.send('w', 'render', 0));
  expect((await settle(...calls)).filter((each) => typeof each === 'string')).toEqual([]);
}, 30_000);

test('a caller that only seemed to have crashed gets errors', async () => {
  const { nodes, outcomes, world } = await calling(5, 500_000, 0);
  world.oneWayCut(['b', 'c', 'd'], ['a'], { mode: 'reject' });
  await world.until(() => nodes.b.members.get('a')!.status === 'dead');
  await world.run(2000);
  world.heal();
  await world.run(15_000);
  expect(outcomes()).toEqual({ RESULT_DROPPED: 5 });
});
