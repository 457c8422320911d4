/** Queries of programs in a simulated world. */
import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Answer } from './answers.ts';
import { World } from '../../../sim/testing/world.ts';
import type { Cluster } from '../../../cluster/cluster.ts';

async function collect(answers: AsyncIterable<Answer>): Promise<Answer[]> {
  const all: Answer[] = [];
  for await (const answer of answers) all.push(answer);
  return all;
}

async function asked(seed: number) {
  const world = new World({ seed });
  const names = ['a', 'b', 'c', 'd'];
  const clusters = new Map<string, Cluster>();
  for (const name of names) {
    world.start(name, async ({ joinCluster, sleep }) => {
      const seeds = name === 'a' ? [] : ['a'];
      const cluster = await joinCluster({ name, seeds, retry: true });
      cluster.answer('nap', async ({ payload }) => {
        await sleep(Number(payload) * names.indexOf(name));
        return name;
      });
      clusters.set(name, cluster);
    });
  }
  await world.until(() => clusters.size === 4 && clusters.get('a')!.members.size === 4);
  await world.run(2000);
  const answers: Answer[] = [];
  const begunMs = world.elapsedMs;
  const query = clusters.get('a')!.query('nap', 400, { timeoutMs: 3000 });
  world.crash('d');
  const reading = (async () => {
    for await (const answer of query) answers.push(answer);
    return (await query.result).why;
  })();
  const why = await world.until(reading, 10_000);
  return { answers, why, tookMs: world.elapsedMs - begunMs };
}

test('handlers take their time to answer, and a crashed node yields an error', async () => {
  const { answers, why, tookMs } = await asked(1);
  expect(answers.map(({ value }) => value)).toEqual(['a', 'b', 'c', undefined]);
  expect(answers.at(-1)).toMatchObject({ from: 'd', error: { why: 'no-answer' } });
  // The query ends when the other node is known to be dead.
  expect(why).toMatch(/complete|deadline/);
  expect(tookMs).toBeGreaterThan(800);
  expect(tookMs).toBeLessThanOrEqual(3100);
});

test('equal seeds give equal answers at equal times', async () => {
  expect(await asked(2)).toEqual(await asked(2));
});

test('a paused member yields an error, unlike one without a handler', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  for (const name of ['a', 'c'] as const) nodes[name].answer('has', () => name === 'c');
  world.pause('c');
  const answers = nodes.a.query('has', 1, { timeoutMs: 500 });
  expect(await world.until(collect(answers))).toMatchObject([
    { from: 'a', value: false },
    { from: 'c', error: { why: 'no-answer' } },
  ]);
  expect([...answers.acks].sort()).toEqual(['a', 'b']);
});

test('a member that leaves without an answer yields an error before the timeout', async () => {
  const { nodes, world } = await worldCluster(['a', 'b']);
  nodes.b.answer('has', () => new Promise(() => void nodes.b.leave()));
  const answers = nodes.a.query('has', 1, { timeoutMs: 60_000 });
  expect(await world.until(collect(answers))).toMatchObject([
    { from: 'b', error: { why: 'no-answer' } },
  ]);
  expect(await world.until(answers.result)).toMatchObject({ why: 'complete' });
});
