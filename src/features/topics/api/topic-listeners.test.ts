import { expect, onTestFinished, test, vi } from 'vitest';
import { SimulatedWorld } from '../../../../test/support/simulated-world.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import type { TopicNotice } from './topic-notice.ts';

interface Deploy {
  readonly sha: string;
}

const pair = async (world: SimulatedWorld) => world.joinAll({ a: {}, b: {} });

/** Listener that records its notices in a short form. */
function notes(): {
  readonly received: string[];
  readonly note: (notice: TopicNotice<Deploy>) => void;
} {
  const received: string[] = [];
  const note = (notice: TopicNotice<Deploy>): void => {
    received.push(
      notice.type === 'gap'
        ? `gap ${notice.origin} ${notice.from}-${notice.to}`
        : `${notice.origin} ${notice.value.sha}${notice.replayed ? ' again' : ''}`,
    );
  };
  return { received, note };
}

test('all listeners of a topic get an event, also on the publisher', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const [ofA, ofB, other] = [notes(), notes(), notes()];
  a.topic<Deploy>('deploy').on(ofA.note);
  const stop = b.topic<Deploy>('deploy').on(ofB.note);
  b.topic<Deploy>('other').on(other.note);
  await world.until(a.topic<Deploy>('deploy').publish({ sha: '1' }));
  await world.run(1000);
  stop();
  await world.until(b.topic<Deploy>('deploy').publish({ sha: '2' }, { key: 'k' }));
  await world.run(1000);
  expect(ofA.received).toEqual(['a 1', 'b 2']);
  expect(ofB.received).toEqual(['a 1']);
  expect(other.received).toEqual([]);
});

test.each([
  { topics: [], parsed: 0 },
  { topics: ['other'], parsed: 0 },
  { topics: ['deploy', 'deploy'], parsed: 20 },
])('a member that listens to $topics parses $parsed of 20 events', async ({ topics, parsed }) => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  for (const topic of topics) b.topic(topic).on(() => {});
  await world.until(a.topic('deploy').publish('opens the channel'));
  await world.run(1000);
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  // The first event travels alone, and the others as a pack.
  for (let i = 0; i < 20; i++) void a.topic('deploy').publish('marked');
  await world.run(1000);
  expect(parse.mock.calls.flatMap(([text]) => text.match(/marked/g) ?? [])).toHaveLength(parsed);
});

test('bytes stay bytes, and an event names its publisher', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const raw = b.topic<Uint8Array>('raw').events();
  const next = raw.next();
  await world.until(a.topic<Uint8Array>('raw').publish(Uint8Array.of(1, 2), { key: 'k' }));
  const { value } = await world.until(next);
  expect(value).toEqual({
    type: 'event',
    value: Uint8Array.of(1, 2),
    key: 'k',
    origin: 'a',
    nodeId: a.self.nodeId,
    seq: 1,
    replayed: false,
  });
});

test('late listeners and late members get stored events if they ask for a replay', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  for (const sha of ['1', '2']) await world.until(a.topic<Deploy>('deploy').publish({ sha }));
  await world.run(1000);
  const [late, plain] = [notes(), notes()];
  b.topic<Deploy>('deploy').on(late.note, { replay: true });
  b.topic<Deploy>('deploy').on(plain.note);
  const c = world.cluster('c', { seeds: ['10.9.0.1:7946'] });
  const [lateMember, lateMemberPlain] = [notes(), notes()];
  c.topic<Deploy>('deploy').on(lateMember.note, { replay: true });
  c.topic<Deploy>('deploy').on(lateMemberPlain.note);
  await world.until(c.join());
  await world.run(3000);
  await world.until(a.topic<Deploy>('deploy').publish({ sha: '3' }));
  await world.run(1000);
  expect(late.received).toEqual(['a 1 again', 'a 2 again', 'a 3']);
  expect(plain.received).toEqual(['a 3']);
  expect(lateMember.received).toEqual(['a 1 again', 'a 2 again', 'a 3']);
  expect(lateMemberPlain.received).toEqual(['a 3']);
});

test('only listeners with `replay` get the gaps of earlier events', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const topic = a.topic<Deploy>('deploy');
  for (let i = 1; i <= 4100; i++) {
    await world.until(topic.publish({ sha: String(i) }));
    if (i % 500 === 0) await world.run(500);
  }
  await world.run(2000);
  const c = world.cluster('c', { seeds: ['10.9.0.1:7946'] });
  const [late, lateMember, plain] = [notes(), notes(), notes()];
  b.topic<Deploy>('deploy').on(late.note, { replay: true });
  c.topic<Deploy>('deploy').on(lateMember.note, { replay: true });
  c.topic<Deploy>('deploy').on(plain.note);
  await world.until(c.join());
  await world.run(5000);
  for (const { received } of [late, lateMember]) {
    expect(received).toHaveLength(4097);
    expect(received.slice(0, 2)).toEqual(['gap a 1-4', 'a 5 again']);
  }
  expect(plain.received).toEqual([]);
});

test('a full queue rejects with QUEUE_FULL, and drained() waits for room', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const { received, note } = notes();
  b.topic<Deploy>('t').on(note);
  const topic = a.topic<Deploy>('t');
  let sent = 0;
  const publishAll = async (): Promise<void> => {
    while (sent < 6000) {
      try {
        await topic.publish({ sha: String(sent) });
        sent++;
      } catch (error) {
        expect(error).toMatchObject({ code: 'QUEUE_FULL' });
        await topic.drained();
      }
    }
  };
  await world.until(publishAll());
  await world.run(5000);
  expect(received).toEqual(Array.from({ length: 6000 }, (_, i) => `a ${i}`));
});

test('wrong input is rejected, close() ends streams, and rejoining keeps listeners', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  expect(() => a.topic('')).toThrow(withCode('BAD_TOPIC'));
  const topic = a.topic<unknown>('t');
  await expect(topic.publish(undefined)).rejects.toMatchObject({ code: 'VALUE_UNUSABLE' });
  await expect(topic.publish(new Uint8Array(2 ** 20 + 1))).rejects.toMatchObject({
    code: 'EVENT_TOO_LARGE',
  });
  const ending = topic.events().next();
  topic.close();
  const over = { done: true, value: undefined };
  expect(await world.until(ending)).toEqual(over);
  const { received, note } = notes();
  b.topic<Deploy>('t').on(note);
  const reader = b.topic<Deploy>('t').events();
  await world.until(b.topic<Deploy>('t').publish({ sha: 'w' }));
  await world.until(b.leave());
  expect((await world.until(reader.next())).value).toMatchObject({ value: { sha: 'w' } });
  expect(await world.until(reader.next())).toEqual(over);
  await expect(b.topic<Deploy>('t').publish({ sha: 'x' })).rejects.toMatchObject({
    code: 'NOT_RUNNING',
  });
  await world.until(b.join());
  await world.until(topic.publish({ sha: 'y' }));
  await world.run(2000);
  expect(received).toEqual(['b w', 'a y']);
});

test('a trace shows the path of an event to each member', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const c = world.cluster('c', { seeds: ['10.9.0.1:7946'] });
  await world.until(c.join());
  await world.run(2000);
  await world.until(a.topic<Deploy>('deploy').publish({ sha: '1' })); // Links them.
  await world.run(1000);
  await world.until(a.topic<Deploy>('deploy').publish({ sha: '2' }, { trace: true }));
  await world.run(1000);
  const [traced] = b.traced();
  expect(traced).toEqual({ origin: 'a', nodeId: a.self.nodeId, seq: 2, topic: 'deploy' });
  const { roots, silent } = await world.until(b.trace(traced!));
  expect(silent).toEqual([]);
  const [root] = roots;
  expect(root).toMatchObject({ member: 'a', path: undefined, atMs: 0 });
  expect(root!.children.map(({ member }) => member).toSorted()).toEqual(['b', 'c']);
  expect(root!.children.map(({ path }) => path)).toEqual(['eager', 'eager']);
});

test('a reader that starts after the node has left ends at once', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  await world.until(a.leave());
  await expect(world.until(a.topic('deploy').events().next())).resolves.toMatchObject({
    done: true,
  });
});

test('a watcher finds a large value, and so does an event that awaits replicas', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const { a, b, c } = nodes;
  const found: string[] = [];
  for (const node of [b, c]) {
    const look = (by: string): number => found.push(`${by} ${node.map.has('reports/7')}`);
    node.topic<string>('reports').on(({ value }) => look(value!));
    void (async () => {
      for await (const _ of node.map.watch('reports/')) look('watch');
    })();
  }
  await world.run(1000);
  const replicas = a.members.size - 1;
  const written = a.map.set('reports/7', new Uint8Array(200_000), { replicas });
  void a.topic('reports').publish('early');
  await world.until(written.then(() => a.topic('reports').publish('late')));
  await world.run(1000);
  expect(found).toEqual(['early false', 'watch true', 'late true'].flatMap((each) => [each, each]));
});
