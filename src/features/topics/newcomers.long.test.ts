/** What a process gets that starts beside others, also while they leave. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Tuning } from '../../cluster/options/join-cluster-options.ts';
import { World } from '../../entries/testing.ts';
import type { TopicNotice } from './api/topic-notice.ts';

/** Processes that listen from their join on. Each notice is noted as 'a 1' or 'a gap 1-2'. */
class Shop {
  readonly world: World;
  readonly nodes: Record<string, Cluster> = {};
  readonly got: Record<string, string[]> = {};

  constructor(seed = 1) {
    this.world = new World({ seed });
  }

  start(name: string, seeds: string[], more: { replay?: true; tuning?: Tuning } = {}): void {
    const { replay, tuning } = more;
    const got: string[] = (this.got[name] = []);
    this.world.start(name, async ({ joinCluster }) => {
      const cluster = await joinCluster({ name, seeds, tuning, retry: true });
      cluster.topic('t').on((notice) => got.push(textOf(notice)), { replay });
      this.nodes[name] = cluster;
    });
  }

  async join(...[name, ...rest]: Parameters<Shop['start']>): Promise<void> {
    this.start(name, ...rest);
    while (this.nodes[name] === undefined) await this.world.run(1);
  }

  async publish(name: string, count: number, bytes = 10): Promise<void> {
    const topic = this.nodes[name]!.topic('t');
    for (let i = 0; i < count; i++)
      await this.world.until(topic.publish(new Uint8Array(bytes), { wait: true }));
  }

  /** The notices that a listener with `replay` would get now. */
  async stored(name: string): Promise<string[]> {
    const got: string[] = [];
    const stop = this.nodes[name]!.topic('t').on((n) => got.push(textOf(n)), { replay: true });
    await this.world.run(1);
    stop();
    return got;
  }

  keptBytes(name: string): number {
    return this.nodes[name]!.load.parts['bytes of events'] ?? 0;
  }
}

function textOf(notice: TopicNotice<unknown>): string {
  const { origin } = notice;
  return notice.type === 'gap'
    ? `${origin} gap ${notice.from}-${notice.to}`
    : `${origin} ${notice.seq}`;
}

function events(name: string, from: number, to: number): string[] {
  return Array.from({ length: to - from + 1 }, (_, i) => `${name} ${from + i}`);
}

test('events of an ended publisher expire, although no process lives for a minute', async () => {
  const shop = new Shop();
  await shop.join('n0', []);
  await shop.publish('n0', 1);
  for (let i = 1; i <= 35; i++) {
    await shop.join(`n${i}`, [`n${i - 1}`]);
    await shop.world.run(20_000);
    await shop.world.until(shop.nodes[`n${i - 1}`]!.leave());
    if (i === 25) shop.got.early = await shop.stored('n25');
  }
  expect([shop.got.early, await shop.stored('n35')]).toEqual([['n0 1'], []]);
});

test.for([1, 2, 3, 4])('newcomers with new seeds get no old events, seed %i', async (seed) => {
  const shop = new Shop(seed);
  await shop.join('a', []);
  await shop.join('gone', ['a']);
  await shop.publish('a', 20);
  await shop.publish('gone', 20);
  await shop.world.until(shop.nodes.gone!.leave());
  await shop.world.run(3000);
  shop.start('b', ['a']);
  for (const [name, before] of [
    ['c', 'b'],
    ['d', 'c'],
    ['e', 'd'],
  ])
    shop.start(name!, [before!]);
  await shop.world.run(8000);
  await shop.publish('a', 2);
  await shop.world.run(2000);
  for (const name of 'bcde') expect(shop.got[name]).toEqual(events('a', 21, 22));
  expect((await shop.stored('e')).toSorted()).toEqual(
    [...events('a', 1, 22), ...events('gone', 1, 20)].toSorted(),
  );
});

test('a process that has started alone later gets the events since its start', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.join('b', ['a']);
  await shop.publish('a', 3);
  await shop.publish('b', 3);
  await shop.world.run(1000);
  await shop.join('c', []);
  await shop.world.run(1000);
  await shop.publish('a', 2);
  await shop.publish('b', 2);
  await shop.world.until(shop.nodes.b!.leave());
  await shop.world.run(60_000);
  await shop.world.until(shop.nodes.c!.join({ seeds: ['a'] }));
  await shop.world.run(40_000);
  // Only b could have said that its last events are younger than c.
  expect(shop.got.c!.toSorted()).toEqual([...events('a', 4, 5), 'b gap 4-5']);
});

test('events that only a younger member has are a gap: nobody knows their time', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.publish('a', 3);
  await shop.world.run(1000);
  await shop.join('alone', []);
  await shop.world.run(1000);
  await shop.publish('a', 2);
  await shop.world.run(1000);
  await shop.join('b', ['a']);
  await shop.world.until(shop.nodes.a!.leave());
  await shop.world.until(shop.nodes.alone!.join({ seeds: ['b'] }));
  await shop.world.run(40_000);
  expect(shop.got.alone).toEqual(['a gap 1-5']);
  expect(await shop.stored('alone')).toEqual(events('a', 1, 5));
});

test('old events from behind a partition are no new ones when it heals', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.join('b', ['a']);
  await shop.publish('b', 2);
  await shop.world.run(1000);
  shop.world.partition([['a'], ['b']]);
  await shop.world.run(20_000);
  await shop.publish('b', 2);
  await shop.world.run(1000);
  shop.start('c', ['a']);
  shop.world.partition([['a', 'c'], ['b']]);
  await shop.world.run(20_000);
  await shop.publish('b', 1);
  shop.world.heal();
  await shop.world.run(60_000);
  expect(shop.got.c).toEqual(['b 5']);
});

test('an old event of a slow publisher is no new one, although it reaches all late', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.join('slow', ['a']);
  await shop.publish('slow', 1);
  await shop.world.run(3000);
  shop.world.apply({ type: 'slow', node: 'slow', byMs: 700 });
  await shop.publish('slow', 1);
  await shop.world.run(100);
  await shop.join('b', ['a']);
  await shop.world.run(8000);
  await shop.publish('slow', 1);
  await shop.world.run(3000);
  expect(shop.got.b).toEqual(['slow gap 2-2', 'slow 3']);
});

test('live events overtake a long replay, but not for a listener that wants it', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.publish('a', 1000, 4000);
  await shop.world.run(1000);
  await shop.join('b', ['a']);
  shop.start('c', ['a'], { replay: true });
  await shop.publish('a', 1);
  await shop.world.run(300);
  expect(shop.got.b).toEqual(['a 1001']);
  expect(shop.keptBytes('b')).toBeLessThan(1_000_000);
  const late: string[] = [];
  shop.nodes.b!.topic('t').on((notice) => late.push(textOf(notice)), { replay: true });
  await shop.publish('a', 1);
  await shop.world.run(2000);
  for (const got of [shop.got.c, late]) expect(got).toEqual(events('a', 1, 1002));
});

test('the replay outlasts a deploy in which the old process leaves at once', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.publish('a', 1000, 4000);
  await shop.world.run(60_000);
  await shop.join('b', ['a']);
  await shop.world.until(shop.nodes.a!.leave());
  await shop.world.run(5000);
  expect(await shop.stored('b')).toEqual(events('a', 1, 1000));
});

test.for([1, 2, 3, 4])('a busy newcomer gets the last events of two, seed %i', async (seed) => {
  const shop = new Shop(seed);
  await shop.join('a', []);
  await shop.join('b', ['a']);
  for (const name of 'ab') await shop.publish(name, 200, 2500);
  await shop.world.run(3000);
  await shop.join('c', ['a']);
  shop.world.pause('c');
  await shop.world.run(500);
  for (const name of 'ab') await shop.publish(name, 10, 2500);
  for (const name of 'ab') void shop.nodes[name]!.leave();
  await shop.world.run(2500);
  shop.world.resume('c');
  await shop.world.run(5000);
  expect(shop.got.c!.toSorted()).toEqual([...events('a', 201, 210), ...events('b', 201, 210)]);
});

test.for(['stays', 'leaves'])('events that left with their publisher are a gap: %s', (does) => {
  const node = new IsolatedNode().startAmong('b');
  const { nodeId } = node.info('b');
  const range = { nodeId, first: 1, last: 3 };
  node.receive('b', { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges: [range] });
  const starts = [{ ...range, oldTo: 0, ageMs: 0, unsureTo: 0, isCut: false }];
  node.receive('b', { type: 'topic-starts', scope: 'own', starts });
  const left = { info: node.info('b'), status: 'left', accusers: [], ageMs: 0 } as const;
  node.receive('b', { type: 'gossip', updates: [left] });
  node.run(does === 'stays' ? 15_000 : 2000);
  if (does === 'leaves') node.command((protocol, env) => protocol.leave(env));
  expect(node.eventsOf('events-missed')).toMatchObject([{ from: 1, to: 3, replayed: false }]);
});

test('with a budget of 0, events arrive, and a member that was away gets a gap', async () => {
  const shop = new Shop();
  const tuning = { eventBytesMax: 0 };
  await shop.join('a', [], { tuning });
  for (const name of 'bc') await shop.join(name, ['a'], { tuning });
  await shop.publish('a', 500, 2000);
  await shop.world.run(10_000);
  expect(shop.got.b).toEqual(events('a', 1, 500));
  for (const name of 'abc') expect(shop.keptBytes(name)).toBe(0);
  shop.world.partition([['a', 'b'], ['c']]);
  await shop.world.run(20_000);
  await shop.publish('a', 5);
  await shop.world.run(10_000);
  shop.world.heal();
  await shop.world.run(60_000);
  expect(shop.got.c!.slice(500)).toEqual(['a gap 501-505']);
  await shop.join('d', ['a'], { tuning, replay: true });
  await shop.world.run(10_000);
  expect(shop.got.d).toEqual(['a gap 1-505']);
  expect(await shop.world.until(shop.nodes.a!.leave())).toEqual({ reason: 'left' });
});

test('a replay over a long, slow link takes under a minute, and live events pass it', async () => {
  const shop = new Shop();
  const { world } = shop;
  await shop.join('a', []);
  await shop.publish('a', 400, 20_000);
  await world.run(10_000);
  world.latency({ type: 'uniform', minMs: 0, maxMs: 99 });
  world.bandwidth(5_000_000);
  await shop.join('b', ['a']);
  const delaysMs: number[] = [];
  shop.nodes.b!.topic<{ sentMs: number }>('live').on((notice) => {
    if (notice.type !== 'gap') delaysMs.push(world.elapsedMs - notice.value.sentMs);
  });
  for (let second = 0; second < 50; second++) {
    void shop.nodes.a!.topic('live').publish({ sentMs: world.elapsedMs, text: 'x'.repeat(2000) });
    await world.run(1000);
  }
  expect(shop.keptBytes('b')).toBe(shop.keptBytes('a'));
  expect(delaysMs).toHaveLength(50);
  // The first event is published at the moment of the join, when connections are still new.
  expect(Math.max(...delaysMs.slice(1))).toBeLessThan(300);
});

test('the replay gives way before the backlog of an absent member', async () => {
  const shop = new Shop();
  await shop.join('a', [], { tuning: { eventBytesMax: 1_000_000 } });
  for (const name of 'bc') await shop.join(name, ['a']);
  await shop.publish('b', 200, 4000);
  await shop.world.run(3000);
  shop.world.partition([['a'], ['b', 'c']]);
  await shop.world.run(20_000);
  await shop.publish('a', 200, 4000);
  await shop.world.run(10_000);
  expect(shop.keptBytes('a')).toBeLessThan(1_000_000);
  shop.world.heal();
  await shop.world.run(60_000);
  expect(shop.got.c!.slice(200)).toEqual(events('a', 1, 200));
  expect((await shop.stored('a'))[0]).toMatch(/^b gap 1-/);
});

test('no backlog waits for a member that has crashed', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.join('b', ['a']);
  await shop.publish('a', 1);
  await shop.world.run(3000);
  shop.world.crash('b');
  await shop.world.run(10_000);
  await shop.join('c', ['a']);
  for (const name of 'ac') await shop.publish(name, 200, 60_000);
  await shop.world.run(200_000);
  for (const name of 'ac') expect(shop.keptBytes(name)).toBeLessThan(2 * 8 * 2 ** 20);
});

test('a member that asks for one event again and again is named in a warning', () => {
  const node = new IsolatedNode().startAmong('b');
  node.command(({ topics }, env) =>
    topics.publish(env, { topic: 't', body: new Uint8Array(2000), format: 'bytes' }),
  );
  const ranges = [{ nodeId: node.command((protocol) => protocol.self.nodeId), from: 1, to: 1 }];
  const ask = (): void => node.receive('b', { type: 'topic-want', ranges });
  for (let i = 0; i < 20; i++) ask();
  for (let i = 0; i < 4; i++) {
    expect(node.eventsOf('receiver-lags')).toEqual([]);
    node.run(4000);
    ask();
  }
  expect(node.eventsOf('receiver-lags')).toMatchObject([{ name: 'b', why: 'no-tcp' }]);
});

test('events from after the meeting are new, however late the question comes', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  shop.world.start('b', async ({ joinCluster }) => {
    shop.nodes.b = await joinCluster({ name: 'b', seeds: ['a'] });
  });
  while (shop.nodes.b === undefined) await shop.world.run(1);
  shop.world.apply({ type: 'slow', node: 'b', byMs: 700 });
  const got: string[] = [];
  shop.nodes.b.topic('t').on((notice) => got.push(textOf(notice)));
  await shop.publish('a', 3);
  await shop.world.run(20_000);
  expect(got).toEqual(events('a', 1, 3));
});

test.for([1, 2, 3])(
  'a leave waits for a newcomer that pauses in its replay, seed %i',
  async (seed) => {
    const shop = new Shop(seed);
    const { nodes, world } = shop;
    await shop.join('a', []);
    await shop.publish('a', 1000, 500);
    await world.run(20_000);
    await shop.join('b', ['a']);
    await world.run(50);
    await shop.publish('a', 1);
    await world.run(10);
    world.pause('b');
    world.at(world.elapsedMs + 1300, () => world.resume('b'));
    await world.until(nodes.a!.leave());
    expect(await shop.stored('b')).toEqual(events('a', 1, 1001));
  },
);

test('events expire although their publisher restarts every four minutes', async () => {
  const shop = new Shop();
  await shop.join('a', []);
  await shop.join('job', ['a']);
  await shop.publish('job', 1);
  for (let i = 0; i < 5; i++) {
    await shop.world.run(240_000);
    shop.world.restart('job');
    expect(await shop.stored('a')).toEqual(i < 3 ? ['job 1'] : []);
  }
});

test('a newcomer that hangs does not shorten the patience with a slow member', async () => {
  const shop = new Shop();
  const { nodes, world } = shop;
  for (const name of 'abcd') await shop.join(name, name === 'a' ? [] : ['a']);
  await world.run(9000);
  shop.start('e', ['c']);
  while (nodes.c!.members.size < 5) await world.run(0.2);
  world.pause('e');
  await world.run(1000);
  world.bandwidth(64e6, 'b');
  await shop.publish('a', 700, 50_000);
  expect(JSON.stringify(world.log)).not.toContain('member b is consuming events too slowly');
});
