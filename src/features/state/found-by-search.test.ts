/** Bugs of state and map that the search has found, each reduced to one node. */
import { expect, test } from 'vitest';
import { report } from '../../../test/membership/discovery.ts';
import { admit, lastPage, newcomer, SEEDS } from '../../../test/membership/joining-node.ts';
import { READY, SYNCING, welcome } from '../../../test/membership/joining-node.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { withGuestTag } from '../../membership/members/guest.ts';
import { ANNOUNCEMENT_SEQ, encodeAnnouncement } from '../../membership/wire/announcement.ts';
import { referenceOf, type MapEntry } from './entries/entry.ts';
import type { EntryRow } from './table/entry-table.ts';
import { MapCompleteness } from './map/map-completeness.ts';
import { COUNT_WORD, SYMBOL_WORDS } from './reconcile/symbol-positions.ts';
import type { InlineValue, Value } from './entries/value.ts';

function zeros(length: number): InlineValue {
  return { kind: 'bytes', bytes: new Uint8Array(length) };
}

function mapEntry(key: string, value: Value = zeros(1)): MapEntry {
  const stamp = { wallMs: 1, count: 0, by: '0000000000000001' };
  return { type: 'map', key, stamp, value, ageMs: 0 };
}

function firstSymbol(entryCount: number) {
  const symbols = { from: 0, words: new Int32Array(SYMBOL_WORDS) };
  symbols.words[COUNT_WORD] = entryCount; // The first symbol counts all entries.
  return {
    type: 'data-symbols',
    mapStatus: 'fresh',
    salt: [1, 2, 3, 4],
    entryCount,
    symbols,
  } as const;
}

/** A newcomer whose first comparison has shown that its seed has this many entries. */
function comparing(entryCount: number, known: MapEntry[] = []): IsolatedNode {
  const world = newcomer();
  world.command((node, env) => node.startInitialSync(env));
  admit(world);
  lastPage(world);
  world.run(1);
  if (known.length > 0) world.receive('s1', { type: 'data-gossip', entries: known });
  world.receive('s1', firstSymbol(entryCount));
  world.clearEffects();
  return world;
}

function receivePage(world: IsolatedNode, entries: MapEntry[], last: boolean): void {
  world.receive('s1', { type: 'data-page', entries, last, wantsReply: false, mapStatus: 'fresh' });
}

test.for([
  { second: 'the other half', prefix: 'b', synced: 1 },
  { second: 'a copy of the first', prefix: 'a', synced: 0 },
])('a first sync counts each entry once, if its second page is $second', ({ prefix, synced }) => {
  const world = comparing(200);
  const half = (start: string) => Array.from({ length: 100 }, (_, i) => mapEntry(start + i));
  receivePage(world, half('a'), false);
  receivePage(world, half(prefix), true);
  expect(world.eventsOf('synced')).toHaveLength(synced);
});

test("entries that the node already had don't stand in for those that it lacks", () => {
  const named = (start: string, length: number) =>
    Array.from({ length }, (_, i) => mapEntry(start + i));
  const world = comparing(510, named('known', 10));
  receivePage(world, [...named('known', 10), ...named('new', 490)], true);
  expect(world.eventsOf('synced')).toEqual([]);
});

test('a sync that a merging seed has begun to answer starts again once it has the data', () => {
  const world = newcomer();
  world.command((node, env) => node.startInitialSync(env));
  world.receive('s1', welcome(world, SYNCING));
  lastPage(world);
  admit(world, 's2');
  lastPage(world, 's2');
  world.run(20);
  world.command(({ data }, env) => data.syncWith(env, world.route('s1'), false));
  world.receive('s1', firstSymbol(100));
  const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement(READY);
  world.receive('s1', { type: 'ack', seq, updates: [] });
  const earlier = Array.from({ length: 100 }, (_, i) => mapEntry(`k${i}`));
  receivePage(world, earlier, true);
  world.run(20);
  expect(world.eventsOf('synced')).toEqual([]);
});

test('an empty page of an earlier comparison starts no further one', () => {
  const world = comparing(200);
  receivePage(world, [], true);
  expect(world.sentOf('data-compare')).toEqual([]);
});

test.for([
  { seed: 'a member', tags: {}, synced: 1 },
  { seed: 'a guest', tags: withGuestTag({}), synced: 0 },
])('only a member stands in for a missing process, and the seed is $seed', ({ tags, synced }) => {
  const world = newcomer();
  report(world, {
    addresses: SEEDS,
    entries: [{ address: SEEDS[1]!, isEarlier: true, accepts: true }],
  });
  world.command((node, env) => node.startInitialSync(env));
  admit(world);
  const updates = [world.update('s1', 'alive', { tags })];
  world.receive('s1', { type: 'page', updates, last: true, wantsReply: false });
  world.run(1);
  const { checksum } = world.node.data;
  world.receive('s1', { type: 'data-agree', checksum, mapStatus: 'fresh' });
  expect(world.eventsOf('synced')).toHaveLength(synced);
});

test('a node syncs with an unknown member that asks for a push-pull', () => {
  const world = new IsolatedNode().startAmong('b');
  world.command(({ data }, env) => data.set(env, 'k', zeros(1)));
  world.receive('x', { type: 'sync', checksum: 1 });
  expect(world.sentOf('data-compare', 'x')).toHaveLength(1);
});

test('a node syncs soon after the restart of a member, which may have lost its entries', () => {
  const world = new IsolatedNode().startAmong('b');
  world.command(({ data }, env) => data.set(env, 'k', zeros(1)));
  // Syncs without a difference lengthen the interval.
  for (let i = 0; i < 6; i++) {
    while (world.sentOf('data-compare').length === 0) world.run(100);
    world.receive('b', { ...world.sentOf('data-compare')[0]!.message, type: 'data-agree' });
    world.clearEffects();
  }
  const peer = world.book.peer(world.address('b'), '00000000000000bb');
  world.gossip('b', world.update('b', 'alive', { peer, generation: world.node.info.generation }));
  world.run(2000);
  expect(world.sentOf('data-compare').map(({ to }) => to)).toContain(peer);
});

test('a stale map stays stale after a short restart', () => {
  const completeness = new MapCompleteness();
  completeness.restore('doubtful', false, [{ entry: mapEntry('k') } as EntryRow]);
  expect(completeness.status).toBe('doubtful');
});

test('a request that belongs to an earlier sync gets no empty page', () => {
  const world = new IsolatedNode().startAmong('b');
  const entry = mapEntry('k', { kind: 'bytes', bytes: Uint8Array.of(1) });
  world.receive('b', { type: 'data-gossip', entries: [entry] });
  world.receive('b', { type: 'data-compare', checksum: { high: 0, low: 0 }, mapStatus: 'fresh' });
  world.receive('b', { type: 'data-ask', symbolsEnd: 0, ids: [1] });
  world.run(100);
  expect([world.sentOf('data-symbols').length, world.sentOf('data-page')]).toEqual([1, []]);
});

test('a fetch sends nothing to a source that has restarted, whose route is released', () => {
  const world = new IsolatedNode().startAmong('b');
  const entry = mapEntry('k', { kind: 'bytes', length: 300_000, hash: 'ab'.repeat(32) });
  world.receive('b', { type: 'data-gossip', entries: [entry] });
  world.run(100);
  expect(world.sentOf('want', 'b')).toHaveLength(1);
  const peer = world.book.peer(world.address('b'), '00000000000000ff');
  world.gossip('c', world.update('b', 'alive', { peer, generation: 1_700_000_000_000 }));
  world.run(10_000);
  expect([world.keeps(world.route('b')), world.sentOf('want', 'b').length]).toEqual([0, 1]);
});

test('a node that rejoins after a long absence sends no chunks to its former members', () => {
  const world = new IsolatedNode({ tombstoneMs: 120_000 }).startAmong('b');
  const bytes = new Uint8Array(600_000);
  world.node.data.set(world.env, 'k', { kind: 'bytes', bytes });
  const of = referenceOf([...world.node.data.allEntries()].find(({ key }) => key === 'k')!)!;
  world.gossip('b', world.update('c', 'alive'));
  for (const name of ['b', 'c'])
    world.receive(name, { type: 'want', of, have: new Uint8Array(2), indices: [0, 1, 2, 3] });
  world.stall(200_000);
  world.run(3000);
  expect(world.sentOf('chunk', 'c')).toEqual([]);
});

test('a fetch ends once a large write has taken its room', () => {
  const world = new IsolatedNode({ valuesBytesMax: 400_000 }).startAmong('b');
  const entry = mapEntry('theirs', { kind: 'bytes', length: 300_000, hash: 'ab'.repeat(32) });
  const fetches = () => {
    world.run(100);
    return world.node.load.parts['large values being fetched'];
  };
  world.receive('b', { type: 'data-gossip', entries: [entry] });
  expect(fetches()).toBe(1);
  world.command(({ data }, env) => data.set(env, 'own', zeros(350_000)));
  expect([fetches(), world.node.load.parts['bytes of large values']]).toEqual([0, 350_000]);
});

test('a page of an earlier comparison does not confirm a stale map', () => {
  const world = new IsolatedNode().startAmong('b');
  const entries = Array.from({ length: 200 }, (_, i) => mapEntry(`k${i}`, zeros(100)));
  world.receive('b', { type: 'data-gossip', entries });
  world.command(({ data }, env) => data.forgetAll(env));
  world.command(({ data }, env) => data.syncWith(env, world.route('b'), false));
  world.receive('b', { ...firstSymbol(200), mapStatus: 'whole' });
  world.receive('b', {
    type: 'data-page',
    entries: [],
    last: true,
    wantsReply: false,
    mapStatus: 'whole',
  });
  world.clearEffects();
  world.command(({ data }, env) => data.syncWith(env, world.route('b'), false));
  expect(world.sentOf('data-compare')[0]!.message.mapStatus).toBe('doubtful');
});

test.for([
  { pauseMs: 500, count: 100 },
  { pauseMs: 5000, count: 16 },
])(
  'a sync $pauseMs ms after an unfinished one starts with $count symbols',
  ({ pauseMs, count }) => {
    const world = new IsolatedNode().startAmong('b');
    const compare = {
      type: 'data-compare',
      checksum: { high: 1, low: 1 },
      mapStatus: 'fresh',
    } as const;
    world.receive('b', compare);
    world.receive('b', { type: 'data-ask', symbolsEnd: 100, ids: [] });
    world.run(pauseMs);
    world.receive('b', compare);
    expect(world.sentOf('data-symbols').at(-1)!.message.symbols.words).toHaveLength(
      count * SYMBOL_WORDS,
    );
  },
);

test('a repeated sync does not discard the symbols that are being prepared', () => {
  const world = new IsolatedNode().startAmong('b');
  const entries = Array.from({ length: 9000 }, (_, i) => mapEntry(`k${i}`));
  world.receive('b', { type: 'data-gossip', entries });
  world.command(({ data }, env) => data.syncWith(env, world.route('b'), false));
  world.receive('b', firstSymbol(9001));
  world.command(({ data }, env) => data.syncWith(env, world.route('b'), false));
  world.run(5);
  expect(world.sentOf('data-ask')).toHaveLength(1);
});

test('a member without entries asks for them after it has refuted its death', () => {
  const world = new IsolatedNode().startAmong(...Array.from({ length: 40 }, (_, i) => `m${i}`));
  expect(world.node.data.mapSize).toBe(0);
  world.run(10_000);
  world.clearEffects();
  world.gossip('m0', world.updateAboutSelf('dead'));
  world.run(500);
  expect(world.sentOf('data-compare')).toHaveLength(1);
});
