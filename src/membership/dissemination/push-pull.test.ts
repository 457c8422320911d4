import { expect, test } from 'vitest';
import { ENVELOPE_BYTES, STREAM_BYTES_MAX } from '../../core/index.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { hearsayCodec } from '../../cluster/protocol/codec.ts';
import { updateBytes } from '../wire/member-codec.ts';
import { PAGE_BYTES_MAX, sendList } from './list-pages.ts';
import { ListPages } from '../wire/pages.ts';

/** No probes and no reconnects. */
const CALM = { probeIntervalMs: 1_000_000, reconnectIntervalMs: 86_400_000 } as const;

function names(news: readonly MemberUpdate[]): string[] {
  return news.map((one) => one.info.name).toSorted();
}

test('each interval, a random live member gets a push-pull request', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c', 'd', 'x');
  world.gossip('b', world.update('x', 'dead'));
  world.run(40 * 30_000);
  const asked = world.sentOf('sync');
  expect(asked[0]!.atMs).toBeLessThan(30_000);
  for (let i = 1; i < asked.length; i++) {
    expect(asked[i]!.atMs - asked[i - 1]!.atMs).toBeCloseTo(30_000, 3);
  }
  expect(new Set(asked.map(({ to }) => to))).toEqual(
    new Set(['b', 'c', 'd'].map((name) => world.route(name))),
  );
  expect(asked.at(-1)?.message.checksum).toBe(world.node.checksum());
  expect(asked.every(({ token }) => token === 0)).toBe(true);
});

test('suspected members rarely get a request, unless all are suspected', () => {
  const world = new IsolatedNode({ ...CALM, exchangeIntervalMs: 100 }).startAmong(
    'b',
    'c',
    'd',
    'x',
  );
  world.gossip('b', world.suspicion('x', ['b']));
  world.run(20_000);
  const toSuspect = world.sentOf('sync', 'x').length;
  expect(world.sentOf('sync').length).toBeGreaterThan(190);
  expect(toSuspect).toBeLessThan(10); // Of 200 requests every 64th; without retries it would be 50.
  world.gossip('b', ...['b', 'c', 'd'].map((name) => world.suspicion(name, ['x'])));
  world.run(20_000);
  expect(world.sentOf('sync', 'x').length - toSuspect).toBeGreaterThan(20);
});

test('without other members, no request is sent', () => {
  const world = new IsolatedNode(CALM).start();
  world.run(300_000);
  expect(world.sent).toEqual([]);
});

test('equal checksums end the push-pull', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  world.receive('b', { type: 'sync', checksum: world.node.checksum() });
  expect(world.sent).toEqual([]);
});

test('if checksums differ, the responder sends its list by TCP and wants a reply', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  world.gossip('b', world.update('d', 'dead'), world.suspicion('c', ['b']));
  world.clearEffects();
  world.receive('b', { type: 'sync', checksum: 1 });
  const pages = world.sentOf('page', 'b');
  expect(pages).toHaveLength(1);
  expect(pages[0]!.token).toBeGreaterThan(0);
  expect(pages[0]!.message).toMatchObject({ last: true, wantsReply: true });
  expect(names(pages[0]!.message.updates)).toEqual(['b', 'c', 'd', 'self']);
});

test('the initiator returns only the updates that were missing', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c', 'd', 'e');
  world.gossip('b', world.suspicion('d', ['b']), world.update('f', 'left'));
  world.clearEffects();
  const theirs = [
    world.update('b'),
    world.update('c', 'alive', { incarnation: 3 }), // Newer than here.
    world.update('d'), // Older.
    { ...world.updateAboutSelf('alive') },
  ];
  world.receive('b', { type: 'page', updates: theirs.slice(0, 2), last: false, wantsReply: false });
  expect(world.sentOf('page')).toEqual([]);
  world.receive('b', { type: 'page', updates: theirs.slice(2), last: true, wantsReply: true });
  const [page] = world.sentOf('page', 'b');
  expect(names(page!.message.updates)).toEqual(['d', 'e', 'f']);
  expect(page!.message).toMatchObject({ last: true, wantsReply: false });
  expect(world.node.member('c')?.counter).toBe(3);
});

test('if nothing was missing, the initiator returns an empty last page', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  const news = [world.update('b'), world.updateAboutSelf('alive')];
  world.receive('b', { type: 'page', updates: news, last: true, wantsReply: true });
  expect(world.sentOf('page', 'b').map(({ message }) => message)).toEqual([
    { type: 'page', updates: [], last: true, wantsReply: false },
  ]);
});

test('updates from a push-pull between members are broadcast', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  world.receive('b', { type: 'page', updates: [world.update('z')], last: true, wantsReply: false });
  expect(world.eventsOf('member-joined')).toMatchObject([{ member: { name: 'z' } }]);
  world.run(1000);
  expect(world.updatesSent('z').length).toBeGreaterThan(0);
});

test('tombstones are sent with their age', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  world.gossip('b', { ...world.update('c', 'dead'), ageMs: 5000 });
  world.run(60_000);
  world.clearEffects();
  world.receive('b', { type: 'sync', checksum: 1 });
  const dead = world.sentOf('page')[0]!.message.updates.find(({ info }) => info.name === 'c');
  expect(dead).toMatchObject({ status: 'dead', ageMs: 65_000 });
});

test('a large member list is split into pages that fit a stream message', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  const tags = { long: 't'.repeat(400) };
  const many = Array.from({ length: 400 }, (_, i) => `m${i}`);
  for (const name of many) world.gossip('b', world.update(name, 'alive', { tags }));
  world.clearEffects();
  world.command((node, env) => sendList(env, node['view'], world.route('b'), { wantsReply: true }));
  expect(world.sentOf('page', 'b')).toHaveLength(1); // The next one waits until it has left.
  world.run(100);
  const pages = world.sentOf('page', 'b').map(({ message }) => message);
  expect(pages.length).toBeGreaterThan(2);
  expect(pages.map(({ last }) => last)).toEqual(pages.map((_, i) => i === pages.length - 1));
  expect(pages.map(({ wantsReply }) => wantsReply)).toEqual(pages.map(({ last }) => last));
  expect(names(pages.flatMap(({ updates }) => updates))).toEqual([...many, 'b', 'self'].toSorted());
});

test.each([
  [15, 0],
  [16, 1],
])('after %i updates at once, the member list is compared %i times', (updates, times) => {
  const world = new IsolatedNode({ exchangeIntervalMs: 3_600_000 }).startAmong('b', 'c');
  world.run(5000);
  world.clearEffects();
  const members = Array.from({ length: updates }, (_, i) => `m${i}`);
  for (const name of members) world.responsive.add(name);
  world.gossip('b', ...members.map((name) => world.update(name)));
  world.run(10_000);
  expect(world.sentOf('sync')).toHaveLength(times);
});

function pagesOf(list: readonly MemberUpdate[]): (readonly MemberUpdate[])[] {
  const pages = new ListPages(list, {
    bytesMax: PAGE_BYTES_MAX,
    read: (update) => update,
    bytesOf: updateBytes,
    toMessage: (updates) => updates,
  });
  const all: (readonly MemberUpdate[])[] = [];
  while (!pages.isDone) all.push(pages.next(0));
  return all;
}

test('pages are filled as far as possible', () => {
  const world = new IsolatedNode();
  const codec = hearsayCodec(world.shared);
  const list = Array.from({ length: 3000 }, (_, i) => world.update(`m${i}`));
  const pages = pagesOf(list);
  expect(pages.flat()).toEqual(list);
  pages.forEach((news, i) => {
    const bytes =
      codec.sizeOf({ type: 'page', updates: news, last: false, wantsReply: false }) +
      ENVELOPE_BYTES;
    expect(bytes).toBeLessThanOrEqual(STREAM_BYTES_MAX);
    if (i < pages.length - 1) expect(bytes).toBeGreaterThan(STREAM_BYTES_MAX - 100);
  });
  expect(pagesOf([])).toEqual([[]]);
});

test('of more than 64 incomplete member lists, the oldest is dropped', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  const updates = [world.update('b')];
  for (let i = 0; i < 65; i++) {
    world.receive(`m${i}`, { type: 'page', updates, last: false, wantsReply: false });
  }
  world.clearEffects();
  for (const name of ['m0', 'm1']) {
    world.receive(name, { type: 'page', updates: [], last: true, wantsReply: true });
  }
  expect(names(world.sentOf('page', 'm0')[0]!.message.updates)).toEqual(['b', 'self']);
  expect(names(world.sentOf('page', 'm1')[0]!.message.updates)).toEqual(['self']);
});

/** A node among 130 others, m0 … m129. */
function amongMany(): IsolatedNode {
  const many = Array.from({ length: 130 }, (_, i) => `m${i}`);
  const world = new IsolatedNode(CALM).startAmong(...many);
  world.clearEffects();
  return world;
}

/** The digest that this node sends. */
function digestOf(world: IsolatedNode): readonly number[] {
  world.receive('m0', { type: 'sync', checksum: 1 });
  const { hashes } = world.sentOf('digest', 'm0')[0]!.message;
  world.run(100);
  world.clearEffects();
  return hashes;
}

test('of a long member list, a responder sends hashes', () => {
  const world = amongMany();
  expect(new Set(digestOf(world)).size).toBe(131);
  world.receive('m0', { type: 'sync', checksum: 1 });
  expect([world.sentOf('digest').length, world.sentOf('page', 'm0').length]).toEqual([1, 0]);
});

test('after a digest, each node sends only what the other lacks', () => {
  const world = amongMany();
  const theirs = digestOf(world);
  world.gossip('m1', world.update('m7', 'dead'), world.suspicion('m8', ['m1']), world.update('z'));
  world.clearEffects();
  world.receive('m0', { type: 'digest', hashes: [...theirs, 77] });
  const [page] = world.sentOf('page', 'm0');
  expect(names(page!.message.updates)).toEqual(['m7', 'm8', 'z']);
  expect(page!.message).toMatchObject({ last: true, wantsReply: false });
  world.run(100);
  const wanted = world.sentOf('digest-want', 'm0')[0]!.message.hashes;
  expect(wanted).toHaveLength(3); // m7 and m8 in the status of before, and an unknown member.
  expect(wanted).toContain(77);
});

test('requested members are sent', () => {
  const world = amongMany();
  const [first, second] = digestOf(world);
  world.receive('m0', { type: 'digest-want', hashes: [first!, second!, 77] });
  expect(world.sentOf('page', 'm0')[0]!.message.updates).toHaveLength(2);
  world.run(100);
  world.clearEffects();
  world.receive('m0', { type: 'digest-want', hashes: [77] });
  expect(world.sentOf('page')).toEqual([]);
});

test('if too many members join for gossip, push-pulls find them', () => {
  const world = new IsolatedNode({ exchangeIntervalMs: 86_400_000 }).startAmong('b', 'c');
  world.run(5000);
  world.clearEffects();
  const tags = { long: 't'.repeat(400) };
  const joined = Array.from({ length: 60 }, (_, i) => world.update(`m${i}`, 'alive', { tags }));
  world.gossip('b', ...joined);
  for (const { info } of joined) world.responsive.add(info.name);
  world.run(1000);
  expect(world.sentOf('sync')).toHaveLength(10);
  world.run(60_000);
  expect(world.sentOf('sync')).toHaveLength(17); // Then at growing intervals, then no others.
  expect(
    new Set(world.sentOf('gossip').flatMap(({ message }) => message.updates)).size,
  ).toBeLessThan(joined.length);
});
