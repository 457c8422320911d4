import { expect, test } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import type { Answer } from './api/answers.ts';

async function cluster(options = {}, others: string[] = []) {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', ...others], options);
  const calls: string[] = [];
  for (const node of Object.values(nodes)) {
    node.answer('echo', ({ payload }) => (calls.push(node.name), payload));
    node.answer('report', () => LARGEST);
  }
  const read = async (name: string) => {
    const answers: Answer[] = [];
    const payload = name === 'echo' ? LARGEST : undefined;
    for await (const answer of nodes['a']!.query(name, payload)) answers.push(answer);
    answers.sort((one, other) => (one.from < other.from ? -1 : 1));
    return answers.map((answer) => ('error' in answer ? answer.error : answer.value === LARGEST));
  };
  const ask = async (...names: string[]) => (await settle(...names.map(read))).flat();
  return { ask, calls, read, settle, world };
}

test('64 queries of 64 kB reach each of twelve members once, and so do their answers', async () => {
  const { ask, calls } = await cluster({}, 'd e f g h i j k l'.split(' '));
  expect(await ask(...Array<string>(64).fill('echo'))).toEqual(Array(64 * 12).fill(true));
  expect(calls).toHaveLength(64 * 12);
});

test.each(['echo', 'report'])('a third member relays a large %s', async (name) => {
  const { ask, world } = await cluster();
  world.pairCut([['a', 'b']]);
  expect(await ask(name)).toEqual([true, true, true]);
});

test('a member that is paused for a moment still answers', async () => {
  const { read, settle, world } = await cluster();
  world.apply({ type: 'pause', node: 'b' });
  const answers = read('echo');
  await world.run(3500);
  world.apply({ type: 'resume', node: 'b' });
  expect((await settle(answers))[0]).toEqual([true, true, true]);
});

test.each(['echo', 'report'])('without TCP, a large %s is refused with the cause', async (name) => {
  const refusal = (cause: string) => ({ why: 'too-large', text: expect.stringContaining(cause) });
  const blocked = await cluster();
  for (const node of ['a', 'b', 'c']) blocked.world.tcpPort(node, 'drops');
  expect(await blocked.ask(name)).toEqual([true, refusal('TCP'), refusal('TCP')]);
});

test.each(['echo', 'report'])('a large %s arrives once TCP is no longer blocked', async (name) => {
  const { ask, world } = await cluster();
  for (const node of ['a', 'b', 'c']) world.tcpPort(node, 'drops');
  expect(await ask(name)).not.toEqual([true, true, true]);
  await world.run(15_000);
  for (const node of ['a', 'b', 'c']) world.tcpPort(node, 'sound');
  await world.run(60_000);
  expect(await ask(name)).toEqual([true, true, true]);
});

/** 65,536 bytes with its quotes. No two parts of it are equal. */
const LARGEST = Array.from({ length: 20_000 }, (_, i) => i)
  .join()
  .slice(0, 65_534);
