import { expect, onTestFinished, test } from 'vitest';
import { lockCluster, worldCluster } from '../../../../test/support/world-cluster.ts';
import { World, type Cluster } from '../../../entries/testing.ts';

/** Counts the rejections that nobody has handled. */
function countUnhandled(): () => Promise<number> {
  let count = 0;
  const listener = () => void count++;
  process.on('unhandledRejection', listener);
  onTestFinished(() => void process.off('unhandledRejection', listener));
  return () => new Promise((resolve) => setImmediate(() => resolve(count)));
}

/** `a` has the default limits, and `b` these. */
async function pairWith(tuning: object) {
  const world = new World();
  const nodes: Record<string, Cluster> = {};
  for (const name of ['a', 'b']) {
    world.start(name, async ({ joinCluster }) => {
      nodes[name] = await joinCluster(name === 'b' ? { tuning } : {});
    });
  }
  await world.run(5000);
  return { world, a: nodes['a']! };
}

test('a write waits for its only peer until that is declared dead', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b']);
  world.pause('b');
  const size = nodes.a.map.set('k', 1).then(() => nodes.a.members.size);
  const prompt = nodes.a.map.set('p', 1, { replicas: 0 }).then(() => nodes.a.members.size);
  expect(await settle(size, prompt)).toEqual([1, 2]);
});

test.for([
  [{ mapEntriesMax: 0 }, 'x'],
  [{ valuesBytesMax: 1000 }, 'x'.repeat(100_000)],
] as const)('a full peer says so: %o', async ([tuning, value]) => {
  const { a, world } = await pairWith(tuning);
  await expect(world.until(a.map.set('k', value), 5000)).rejects.toMatchObject({
    code: 'WRITE_UNCONFIRMED',
    message: expect.stringMatching(/no room.*may still spread/),
  });
});

test('failed writes that nobody awaits are logged once, and not thrown', async () => {
  const { a, world } = await pairWith({ mapEntriesMax: 0 });
  const unhandled = countUnhandled();
  for (let i = 0; i < 20; i++) void a.map.set(`k${i}`, i);
  await world.run(5000);
  expect(await unhandled()).toBe(0);
  expect(world.log.filter(({ text }) => text.includes('a member has no room'))).toHaveLength(1);
});

test('a write that is open when the node stops says that it may be lost', async () => {
  const { nodes, world } = await lockCluster('voters', { leaveTimeoutMs: 200 }, ['a', 'b']);
  world.pause('b');
  const written = nodes.a.map.set('k', 1).catch((error: Error) => error);
  await world.until(nodes.a.leave());
  expect(await written).toMatchObject({
    code: 'NOT_RUNNING',
    message: expect.stringContaining('may be lost'),
  });
});

test("a guest's event is on a member when `publish` resolves", async () => {
  const world = new World();
  const received: unknown[] = [];
  let seen: unknown[] | undefined;
  world.start('server', async ({ joinCluster }) => {
    const topic = (await joinCluster()).topic('t');
    topic.on((notice) => notice.type === 'event' && received.push(notice.value));
  });
  await world.run(5000);
  world.start('script', async ({ joinCluster }) => {
    const topic = (await joinCluster({ guest: true })).topic('t');
    world.loss(0.3);
    for (const value of [1, 2, 3]) await topic.publish(value);
    world.crash('script');
    seen = received;
  });
  await world.until(() => seen !== undefined);
  await world.run(5000);
  expect(seen).toEqual([1, 2, 3]);
});

test('in a small cluster, an event does not overtake a loop of awaited writes', async () => {
  const world = new World({ network: { latency: { type: 'uniform', minMs: 1, maxMs: 1 } } });
  const found: unknown[] = [];
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    world.start(name, async ({ joinCluster, sleep }) => {
      const cluster = await joinCluster();
      if (name !== 'a') return void cluster.topic('go').on(() => found.push(cluster.map.get('k')));
      await sleep(8000);
      for (let round = 0; round < 2; round++) {
        for (let i = 1; i <= 8; i++) await cluster.map.set('k', 10 * round + i);
        await cluster.topic('go').publish(round);
        await sleep(500);
      }
    });
  }
  await world.run(15_000);
  // The first round opens the channels.
  expect(found.slice(4)).toEqual([18, 18, 18, 18]);
});

test.for(['stays', 'crashes'])(
  'all members get the end of a loop whose writer %s',
  async (fate) => {
    const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd']);
    const values = () => [nodes.b, nodes.c, nodes.d].map(({ map }) => map.get('last'));
    world.latency({ type: 'constant', ms: 0.05 });
    await world.until(nodes.a.map.set('opens the channels', 1));
    await world.run(1000);
    const loop = async () => {
      for (let i = 0; i < 205; i++) await nodes.a.map.set('last', i);
      if (fate === 'crashes') world.crash('a');
      return values();
    };
    expect((await world.until(loop())).filter((value) => value === 204)).toHaveLength(1);
    await world.run(fate === 'crashes' ? 1000 : 3);
    expect(values()).toEqual([204, 204, 204]);
  },
);

test('a message does not overtake the writes of a loop', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', 'd']);
  const others = [nodes.b, nodes.c, nodes.d];
  for (const node of others) node.receive('read', () => node.map.get('last'));
  world.latency({ type: 'constant', ms: 0.05 });
  await settle(nodes.a.map.set('opens the channels', 1));
  await world.run(1000);
  const loop = async () => {
    for (let i = 0; i < 25; i++) await nodes.a.map.set('last', i);
    return Promise.all(others.map(({ name }) => nodes.a.send(name, 'read', null)));
  };
  expect(await world.until(loop())).toEqual([24, 24, 24]);
});
