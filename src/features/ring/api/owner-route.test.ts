import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster, Io } from '../../../entries/testing.ts';

const WORKER = { role: 'worker' };

/** `g` calls workers, which set their tag in the join and register `work` after `setUpMs`. */
async function gateway(names: readonly string[], setUpMs = 0) {
  const all = await worldCluster(['g']);
  const { nodes, settle, world } = all;
  const runs: string[] = [];
  const clusters = new Map<string, Cluster>();
  const worker = async (io: Io): Promise<void> => {
    const options = { name: io.name, seeds: ['g'], tags: WORKER, leaveTimeoutMs: 30_000 };
    const cluster = await io.joinCluster(options);
    clusters.set(io.name, cluster);
    await io.sleep(setUpMs);
    cluster.receive<number>('work', async ({ payload: ms }) => {
      runs.push(io.name);
      await io.sleep(ms);
      return io.name;
    });
  };
  for (const name of names) world.start(name, worker);
  await world.run(setUpMs + 1000);
  const ring = nodes.g.ring('r', { where: WORKER });
  const keyOf = (name: string): string =>
    Array.from({ length: 100 }, (_, i) => `k${i}`).find((k) => ring.ownerOf(k)?.name === name)!;
  /** Resolves to the result or the code, and the whole seconds that it took. */
  const timed = async (call: Promise<unknown>): Promise<unknown[]> => {
    const startMs = world.elapsedMs;
    return [...(await settle(call)), Math.floor((world.elapsedMs - startMs) / 1000)];
  };
  return { ...all, clusters, keyOf, ring, runs, timed, worker };
}

test('a call waits for a new owner to register its handler', async () => {
  const { keyOf, ring, timed, worker, world } = await gateway(['a'], 2000);
  await timed(ring.send('k', 'work', 0));
  world.start('b', worker);
  await world.until(() => ring.members.length === 2);
  expect(await timed(ring.send(keyOf('b'), 'work', 0))).toEqual(['b', 2]);
});

test('that wait ends 10 s after the join', async () => {
  const { keyOf, ring, timed, world } = await gateway(['a']);
  await timed(ring.send('k', 'work', 0));
  world.start('b', (io) => io.joinCluster({ name: 'b', seeds: ['g'], tags: WORKER }));
  await world.until(() => ring.members.length === 2);
  const call = () => ring.send(keyOf('b'), 'work', 0, { timeoutMs: 60_000 });
  expect(await timed(call())).toEqual(['NO_HANDLER', 10]);
  expect(await timed(call())).toEqual(['NO_HANDLER', 0]);
});

test('a misspelled name or tag fails immediately, even in a deploy', async () => {
  const { nodes, ring, timed, world } = await gateway(['a', 'b']);
  await timed(ring.send('k', 'work', 0));
  await world.stop('a');
  expect(await timed(ring.send('k', 'wrok'))).toEqual(['NO_HANDLER', 0]);
  const other = nodes.g.ring('r', { where: { role: 'wroker' } });
  expect(await timed(other.send('k', 'work'))).toEqual(['NO_SUCH_MEMBER', 0]);
});

test('calls before and during the restart of the only owner reach its successor', async () => {
  const { ring, runs, settle, world } = await gateway(['a'], 500);
  const calls = [ring.send('k', 'work', 2000)];
  await world.run(100);
  world.at(world.elapsedMs + 500, () => void calls.push(ring.send('k', 'work', 0)));
  await world.stop('a');
  calls.push(ring.send('k', 'work', 0));
  await world.run(1000);
  world.restart('a');
  expect([await settle(...calls), runs.length]).toEqual([['a', 'a', 'a'], 3]);
});

test('without a successor, calls fail from 10 s after the leave', async () => {
  const { ring, timed, world } = await gateway(['a']);
  await world.stop('a');
  const call = () => ring.send('k', 'work', 0, { timeoutMs: 60_000 });
  expect(await timed(call())).toEqual(['NO_SUCH_MEMBER', 9]);
  expect(await timed(call())).toEqual(['NO_SUCH_MEMBER', 0]);
});

test('a first call that is overtaken by the news of a leave goes to the next owner', async () => {
  const { clusters, keyOf, ring, runs, settle, world } = await gateway(['a', 'b']);
  const key = keyOf('a');
  world.pairCut([['g', 'a']]);
  expect((await settle(ring.send(key, 'work', 0), clusters.get('a')!.leave()))[0]).toBe('b');
  expect(runs).toEqual(['b']);
});

test('after a crash, the running call fails and the next one waits for the key', async () => {
  const { keyOf, ring, runs, settle, world } = await gateway(['a', 'b']);
  const key = keyOf('a');
  world.crash('a');
  const call = () => ring.send(key, 'work', 0);
  const retried = call().catch(async ({ code }) => [code, await call()]);
  expect([await settle(retried), runs]).toEqual([[['MEMBER_UNREACHABLE', 'b']], ['b']]);
});

test('a cancel ends the wait for a leaving owner, and the call never starts', async () => {
  const { clusters, keyOf, ring, runs, timed, world } = await gateway(['a', 'b']);
  const key = keyOf('a');
  void ring.send(key, 'work', 8000);
  await world.run(100);
  const left = clusters.get('a')!.leave();
  const stop = new AbortController();
  world.at(world.elapsedMs + 2500, () => stop.abort());
  await world.run(100);
  expect(await timed(ring.send(key, 'work', 0, { signal: stop.signal }))).toEqual(['ABORTED', 2]);
  await world.until(left);
  await world.run(2000);
  expect(runs).toEqual(['a']);
});
