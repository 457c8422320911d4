import { describe, expect, test } from 'vitest';
import { lockCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster } from '../../../entries/testing.ts';
import { increment, MANY } from '../../../../test/state/locked-counter.ts';

describe.for(['voters', 'referee'] as const)('with %s', (decider) => {
  test('no way to hold a lock loses an update', async () => {
    const { nodes, settle } = await lockCluster(decider, {}, MANY);
    const all = Object.values(nodes);
    const ways = [
      (node: Cluster) => node.lock('n', () => increment(node)),
      (node: Cluster) => node.lock(['n', node.name], () => void increment(node)),
      (node: Cluster) =>
        node.lock('n', () =>
          node.map.set('n', (node.map.get<number>('n') ?? 0) + 1, { replicas: 0 }),
        ),
      async (node: Cluster) => {
        const handle = await node.acquire('n');
        void increment(node);
        await handle.release();
      },
    ];
    await settle(...all.map((node, i) => ways[i % ways.length]!(node)));
    expect(await settle(all[0]!.lock('n', () => all[0]!.map.get('n')))).toEqual([all.length]);
  });

  test('only the function whose lease has expired cannot write', async () => {
    const { nodes, settle, sleep, world } = await lockCluster(decider);
    let outcome: unknown;
    const held = nodes.b.lock('n', async () => {
      await sleep('b', 1000);
      outcome = await increment(nodes.b).catch(({ code }) => code);
      await sleep('b', 5000);
    });
    const lost = held.catch(({ code }) => code);
    await world.run(500);
    world.pause('b');
    await world.run(15_000);
    world.resume('b');
    await world.run(1000);
    expect(await settle(nodes.b.map.set('other', 1), lost)).toEqual([undefined, 'LOCK_LOST']);
    expect([outcome, nodes.b.map.has('n')]).toEqual(['LOCK_LOST', false]);
  });

  test('a holder with a full map runs, but cannot read an old value', async () => {
    const { nodes, settle, world } = await lockCluster(decider, { tuning: { mapEntriesMax: 1 } });
    await settle(nodes.a.lock('first', () => {}));
    const { leader } = nodes.a.lockStatus;
    const [reader, writer] = Object.values(nodes).filter(({ name }) => name !== leader);
    world.partition([[reader!.name]]);
    await settle(reader!.map.set('own', 1, { replicas: 0 }));
    await settle(writer!.lock('n', () => increment(writer!)));
    world.heal();
    const calls = [
      reader!.lock('n', () => 'ran'),
      reader!.lock('n', () => reader!.map.get('n')),
      reader!.lock('n', () => reader!.map.get('own')),
      reader!.acquire('n').then(() => reader!.map.get('n')),
    ];
    expect(await settle(...calls)).toEqual(['ran', 'MAP_UNAVAILABLE', 1, 'MAP_UNAVAILABLE']);
  });

  test('a large value on its way delays no first lock, and cannot be read in it', async () => {
    const { nodes, settle, world } = await lockCluster(decider);
    world.bandwidth(1e6, 'c');
    const value = new Uint8Array(1e6).map((_, i) => i * 7 + (i >> 9));
    await settle(nodes.a.lock('first', () => increment(nodes.a)));
    await settle(nodes.a.map.set('large', value));
    const read = (key: string) => nodes.c.lock(key, () => nodes.c.map.has(key));
    expect(await settle(read('other'), read('large'))).toEqual([false, 'MAP_UNAVAILABLE']);
  });

  test('a release does not wait for the writes of other code', async () => {
    const { nodes, sleep, world } = await lockCluster(decider);
    const held = nodes.a.lock('n', () => sleep('a', 500));
    await world.until(() => nodes.a.lockStatus.held === 1);
    await world.run(100);
    nodes.a.map.set('k', 1, { replicas: 5, timeoutMs: 80_000 }).catch(() => {});
    await expect(world.until(held, 1000)).resolves.toBeUndefined();
  });
});

test('a member that is no voter can write under a lock after a deploy of all voters', async () => {
  const seeds = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const options = { seeds, bind: '0.0.0.0', insecure: true };
  const { nodes, world } = await lockCluster('voters', options, ['a', 'b', 'c', 'worker']);
  const { worker } = nodes;
  worker.singleton('busy', { start: () => {}, stop: () => {} });
  for (const name of ['a', 'b', 'c', 'a', 'b', 'c']) {
    await world.stop(name);
    world.restart(name);
    await world.run(15_000);
    await world.until(
      worker.lock('n', () => increment(worker)),
      1000,
    );
  }
  expect(nodes.a.map.get('n')).toBe(6);
});

test.for([
  ['its lease', {}, 15_000],
  ['`holdMsMax`', { holdMsMax: 2000 }, 3000],
] as const)('a handle beyond %s refuses all writes until its release', async ([, limit, ms]) => {
  const { nodes, settle, world } = await lockCluster('referee');
  await world.until(nodes.b.acquire('sound', { leaseMs: 60_000 }));
  const handle = await world.until(nodes.b.acquire('n', limit));
  world.pause('b');
  await world.run(ms);
  world.resume('b');
  await world.run(10);
  const refusal = /nothing was written.*lost the lock "n": call release\(\)/;
  await expect(world.until(increment(nodes.b))).rejects.toThrow(refusal);
  expect(await settle(handle.release())).toEqual(['LOCK_LOST']);
  await settle(increment(nodes.b));
  expect(nodes.b.map.get('n')).toBe(1);
});

test('a write under a handle rejects if the lease ends on its way', async () => {
  const { nodes, settle, world } = await lockCluster('voters');
  await world.until(nodes.b.acquire('n'));
  world.partition([['b']]);
  expect(await settle(increment(nodes.b))).toEqual(['LOCK_LOST']);
});

test('work that outlives its singleton cannot write for a while', async () => {
  const { nodes, settle, sleep, world } = await lockCluster('referee');
  let ticks: Promise<void>[] = [];
  const tick = (ms: number) => sleep('a', ms).then(() => increment(nodes.a));
  const start = () => void (ticks = [tick(200), tick(15_000)]);
  const singleton = nodes.a.singleton('n', { start, stop() {} });
  await world.until(() => singleton.isRunning);
  await world.until(singleton.stop());
  expect(await settle(...ticks, increment(nodes.a))).toEqual(['LOCK_LOST', undefined, undefined]);
});

test('a generator is refused, because it would run after its lock or job', async () => {
  const { nodes, settle } = await lockCluster('referee');
  async function* run() {}
  const calls = [nodes.a.lock('n', run), nodes.a.runOnce('n', { due: nodes.a.wallMs }, run)];
  expect(await settle(...calls)).toEqual(['BAD_OPTION', 'BAD_OPTION']);
  expect(() => nodes.a.singleton('n', run)).toThrow(/call `cluster.acquire` inside the generator/);
});
