/** Two members do not reach each other, but both reach the others. Each feature works. */
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../src/entries/testing.ts';
import { worldCluster } from '../support/world-cluster.ts';

const LONG_TEXT = 'x'.repeat(1000);

describe.each([
  { name: 'drops', fault: { type: 'pair-cut', pairs: [['a', 'b']] } },
  { name: 'rejects', fault: { type: 'pair-cut', pairs: [['a', 'b']], mode: 'reject' } },
  { name: 'drops requests', fault: { type: 'one-way-cut', from: ['a'], to: ['b'] } },
  { name: 'drops replies', fault: { type: 'one-way-cut', from: ['b'], to: ['a'] } },
] as const)('if a link $name', ({ fault }) => {
  async function cutCluster({ count = 3, wasUsed = false, tuning = {} } = {}) {
    const others = Array.from({ length: count - 3 }, (_, i) => `n${i}`);
    const all = await worldCluster(['a', 'b', 'c', ...others], { tuning });
    const { a, b } = all.nodes as Record<'a' | 'b', Cluster>;
    for (const node of Object.values(all.nodes)) node.answer('echo', ({ payload }) => payload);
    if (wasUsed) await all.settle(a.send('b', 'open the channel'));
    all.world.apply(fault);
    return { ...all, a, b };
  }

  test.each([
    { count: 3 },
    { count: 5, wasUsed: true },
    { count: 20 },
    { count: 3, tuning: { packetBytesMax: 1024 } },
  ])('a query gets all answers with %o', async (options) => {
    const { a, settle } = await cutCluster(options);
    const all = Array.from({ length: options.count }, () => LONG_TEXT);
    expect(await settle(valuesOf(a.query('echo', LONG_TEXT)))).toEqual([all]);
  });

  test('later queries and messages take the relay at once', async () => {
    const { a, b, settle, world } = await cutCluster({ wasUsed: true });
    b.receive('echo', ({ payload }) => payload);
    await settle(valuesOf(a.query('echo', 0)));
    await world.run(30_000);
    expect(await settle(a.send('b', 'echo', 1, { timeoutMs: 150 }))).toEqual([1]);
    const soon = a.query('echo', LONG_TEXT, { names: ['b'], timeoutMs: 150 });
    expect(await settle(valuesOf(soon))).toEqual([[LONG_TEXT]]);
  });

  test('a relayed query keeps its timeout', async () => {
    const { a, b, settle } = await cutCluster();
    b.answer('time', ({ leftMs }) => leftMs > 50_000);
    const answers = a.query('time', null, { names: ['b'], timeoutMs: 60_000 });
    expect(await settle(valuesOf(answers))).toEqual([[true]]);
  });

  test.each([false, true])('writes get all copies, with an open channel: %s', async (wasUsed) => {
    const { a, b, settle } = await cutCluster({ wasUsed });
    const large = 'x'.repeat(300_000);
    const writes = [
      a.map.set('small', 1, { replicas: 2 }),
      a.map.set('large', large, { replicas: 2 }),
    ];
    expect(await settle(...writes)).toEqual([undefined, undefined]);
    expect([b.map.get('small'), b.map.get('large')]).toEqual([1, large]);
  });

  test.each([false, true])('a job gets each vote, with an open channel: %s', async (wasUsed) => {
    const { a, settle } = await cutCluster({ wasUsed });
    const result = a.runOnce('job', { voters: ['a', 'b'], due: a.wallMs }, () => {});
    expect(await settle(result)).toEqual(['ran']);
  });
});

async function valuesOf(answers: AsyncIterable<{ readonly value?: unknown }>): Promise<unknown[]> {
  const values: unknown[] = [];
  for await (const { value } of answers) values.push(value);
  return values;
}
