/** The choices of one node in its first sync, with scripted seeds s1 and s2. */
import { describe, expect, test } from 'vitest';
import { report } from '../../../../test/membership/discovery.ts';
import { admit, lastPage, newcomer, SEEDS } from '../../../../test/membership/joining-node.ts';
import { READY, SYNCING, welcome } from '../../../../test/membership/joining-node.ts';
import { ANNOUNCEMENT_SEQ, encodeAnnouncement } from '../../../membership/wire/announcement.ts';
import { PROTOCOL_LEVEL, type Announcement } from '../../../membership/wire/announcement.ts';
import { ReconciliationSet } from '../reconcile/reconciliation-set.ts';
import { randomSaltKey } from '../reconcile/salt.ts';
import { SymbolEncoder } from '../reconcile/symbol-encoder.ts';
import { SYMBOLS_FIRST } from '../reconcile/symbol-plan.ts';

function setUp() {
  const world = newcomer({ probeIntervalMs: 60_000 });
  world.command((node, env) => node.startInitialSync(env));
  const announce = (name: string, announcement: Announcement) => {
    const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement(announcement);
    world.receive(name, { type: 'ack', seq, updates: [] });
  };
  const message = <T extends string>(type: T) => ({
    type,
    checksum: world.node.data.checksum,
    mapStatus: 'fresh' as const,
  });
  return {
    world,
    announce,
    /** A seed accepts the node. */
    accept: (seed: string, announcement?: Announcement, ...members: string[]) => {
      world.receive(seed, welcome(world, announcement));
      lastPage(world, seed, ...members);
      world.run(20);
    },
    agree: (name: string) => world.receive(name, message('data-agree')),
    request: (name: string) => world.receive(name, message('data-compare')),
    // The routine syncs after a join are packets, which have no token.
    isAsked: (name: string) => world.sentOf('data-compare', name).some(({ token }) => token > 0),
    isAnswered: (name: string) => world.sentOf('data-agree', name).length > 0,
    isSynced: () => world.eventsOf('synced').length > 0,
  };
}

describe('copying', () => {
  test.for<[string, Announcement]>([
    ['is ready', READY],
    ['is leaving', { ...READY, phase: 'leaving' }],
    ['has a future level', { ...READY, level: 100 }],
  ])('a seed that %s is enough, although another is silent', ([, announcement]) => {
    const { accept, agree, isSynced, world } = setUp();
    accept('s1', announcement);
    agree('s1');
    expect([isSynced(), world.eventsOf('synced-without-source')]).toEqual([true, []]);
  });

  test('a sync counts only if it starts after the statement of its source', () => {
    const { agree, announce, isSynced, world } = setUp();
    world.receive('s1', welcome(world));
    world.node['view'].phases.forget(world.info('s1').nodeId);
    lastPage(world, 's1');
    world.run(20);
    agree('s1');
    world.run(300);
    announce('s1', READY);
    agree('s1');
    expect(isSynced()).toBe(false);
    world.run(20);
    agree('s1');
    expect([isSynced(), world.node.progress.isMapSettled]).toEqual([true, true]);
  });

  test('a copy from an unsettled member is unsettled, until a later list and sync', () => {
    const { accept, agree, announce, isSynced, world } = setUp();
    accept('s1', { ...READY, isUnsettled: true });
    agree('s1');
    expect([isSynced(), world.node.data.mapDoubt]).toEqual([
      true,
      { unanswered: ['a seed of s1'] },
    ]);
    announce('s1', READY);
    agree('s1');
    expect(world.node.data.mapDoubt).toEqual({ unanswered: [] });
    lastPage(world, 's1');
    world.run(250);
    agree('s1');
    expect(world.node.data.mapDoubt).toBe(undefined);
  });

  test('a seed with the data is preferred to one that replied first', () => {
    const { accept, isAsked } = setUp();
    accept('s1', SYNCING);
    accept('s2', READY);
    expect([isAsked('s1'), isAsked('s2')]).toEqual([false, true]);
  });

  test('an earlier process is a source, although it has not replied to the join', () => {
    const { accept, isAsked, world } = setUp();
    const earlier = [{ address: world.address('m'), isEarlier: true }];
    report(world, { addresses: SEEDS, entries: earlier });
    accept('s1', SYNCING, 'm');
    expect(isAsked('m')).toBe(true);
  });

  test('a late announcement does not undo a newer one', () => {
    const { accept, agree, announce, isSynced } = setUp();
    accept('s1', READY);
    announce('s1', SYNCING);
    agree('s1');
    expect(isSynced()).toBe(true);
  });

  test('the request of a source is answered only if the copy needs a retry', () => {
    const { accept, isAnswered, request, world } = setUp();
    accept('s1', READY);
    request('s1');
    expect(isAnswered('s1')).toBe(false);
    world.run(300);
    expect(isAnswered('s1')).toBe(true);
  });

  test('a key that changes during every sync delays the copy by only four retries', () => {
    const { accept, isSynced, world } = setUp();
    accept('s1', READY);
    const synced = [1, 2, 3, 4, 5].map((version) => {
      const entries = new ReconciliationSet();
      entries.add(new Uint8Array(16).fill(version), 'key');
      const salt = randomSaltKey(world.env.random);
      const symbols = new SymbolEncoder(entries, salt).symbols(0, SYMBOLS_FIRST);
      const mapStatus = 'fresh';
      world.receive('s1', { type: 'data-symbols', mapStatus, salt, entryCount: 1, symbols });
      expect(world.sentOf('data-ask', 's1')).toHaveLength(version);
      // The requested version is gone by now.
      const page = { entries: [], last: true, wantsReply: false };
      world.receive('s1', { type: 'data-page', mapStatus, ...page });
      world.run(2500);
      return isSynced();
    });
    expect(synced).toEqual([false, false, false, false, true]);
  });

  test('another new node is answered only after the copy', () => {
    const { accept, agree, isAnswered, request, world } = setUp();
    accept('s1', READY);
    accept('s2', SYNCING);
    request('s2');
    world.run(10_000);
    expect(isAnswered('s2')).toBe(false);
    agree('s1');
    expect(isAnswered('s2')).toBe(true);
  });

  test.for([
    { members: [], source: 's1' },
    { members: ['m'], source: 'm' },
  ])('beside a seed that has left and $members, the source is $source', ({ members, source }) => {
    const { announce, isAsked, world } = setUp();
    announce('s1', { ...READY, phase: 'leaving' });
    admit(world);
    const updates = [world.update('s1', 'left'), ...members.map((name) => world.update(name))];
    world.receive('s1', { type: 'page', updates, last: true, wantsReply: false });
    world.run(20);
    expect(['s1', 'm'].filter(isAsked)).toEqual([source]);
  });

  test('a source that fails during the copy is named, although it is no seed', () => {
    const { accept, agree, announce, world } = setUp();
    accept('s1', SYNCING, 'm');
    accept('s2', SYNCING);
    announce('m', READY);
    world.run(20);
    const owner = world.info('m').nodeId;
    const entries = [
      { type: 'state', owner, key: 'k', version: 1, value: undefined, ageMs: 0 },
    ] as const;
    world.receive('m', {
      type: 'data-page',
      mapStatus: 'fresh',
      entries,
      last: false,
      wantsReply: false,
    });
    world.gossip('s1', { ...world.suspicion('m', ['s1:refused']), status: 'dead' });
    for (const seed of ['s1', 's2']) {
      world.run(100);
      agree(seed);
    }
    expect(world.eventsOf('synced-without-source')).toMatchObject([{ lost: 'm' }]);
  });

  test('a seed that has left and stopped is given up', () => {
    const { accept, isSynced, world } = setUp();
    accept('s1', READY);
    world.run(3000);
    world.gossip('s1', world.update('s1', 'left'));
    world.run(1900);
    expect(isSynced()).toBe(false);
    world.run(200);
    expect(isSynced()).toBe(true);
  });
});

describe('listing', () => {
  /** Has joined through a seed that was starting, and has become ready since. */
  function listing() {
    const node = setUp();
    node.accept('s1', SYNCING);
    node.announce('s1', READY);
    node.world.run(20);
    return node;
  }

  test("a copy ends only with its source's member list, and needs no second sync", () => {
    const { agree, isSynced, world } = listing();
    agree('s1');
    world.run(100);
    expect([isSynced(), world.sentOf('digest', 's1').length]).toEqual([false, 1]);
    lastPage(world, 's1', 'running');
    world.run(20);
    expect(isSynced()).toBe(true);
  });

  test('a member is asked for its list only once it is known to be ready', () => {
    const { accept, announce, world } = setUp();
    const earlier = [{ address: world.address('m'), isEarlier: true }];
    report(world, { addresses: SEEDS, entries: earlier });
    accept('s1', SYNCING, 'm');
    expect(world.sentOf('digest')).toEqual([]);
    announce('m', READY);
    world.run(20);
    expect(world.sentOf('digest', 'm')).toHaveLength(1);
  });

  test('a seed that is still starting hears of the oldest members', () => {
    const { accept, world } = setUp();
    accept('s1', SYNCING);
    world.receive('s2', welcome(world, READY));
    const updates = [world.update('s2'), world.update('oldest', 'alive', { generation: 1 })];
    world.clearEffects();
    world.receive('s2', { type: 'page', updates, last: true, wantsReply: false });
    expect(world.sentOf('gossip', 's1')[0]!.message.updates[0]!.info.name).toBe('oldest');
  });
});

describe('a seed that had the data', () => {
  test('is passed over after a second of silence', () => {
    const { accept, isAsked, world } = setUp();
    accept('s1', READY, 'elder');
    world.run(900);
    expect(isAsked('elder')).toBe(false);
    world.run(200);
    expect(isAsked('elder')).toBe(true);
  });

  /** s1 has accepted this node and failed, and s2 has started an empty cluster since. */
  function withLostSeed() {
    const node = setUp();
    const { world } = node;
    admit(world, 's1');
    world.run(2500);
    world.receive('s2', welcome(world, READY));
    const updates = [world.update('s2', 'alive', { generation: Math.floor(world.env.wallMs) })];
    world.receive('s2', { type: 'page', updates, last: true, wantsReply: false });
    world.run(20);
    node.agree('s2');
    return node;
  }

  test('is named if five seconds of searching find no copy', () => {
    const { agree, isSynced, world } = withLostSeed();
    world.run(4900);
    expect(isSynced()).toBe(false);
    world.run(200);
    agree('s2');
    expect(world.eventsOf('synced-without-source')).toMatchObject([{ lost: `at ${SEEDS[0]}` }]);
  });

  test('is replaced by an elder that turns up during the search', () => {
    const { agree, announce, isSynced, world } = withLostSeed();
    world.run(1000);
    world.gossip('s2', world.update('elder'));
    announce('elder', READY);
    world.run(20);
    lastPage(world, 'elder');
    world.run(20);
    agree('elder');
    expect([isSynced(), world.eventsOf('synced-without-source')]).toEqual([true, []]);
  });
});

describe('no seed was ready', () => {
  /** Has copied the list and the entries of a member that is as new as itself. */
  function withYoungCopy(...elders: string[]) {
    const node = setUp();
    const { world } = node;
    const { generation } = world.updateAboutSelf('alive').info;
    for (const seed of ['s1', 's2']) {
      world.receive(seed, welcome(world, SYNCING));
      const updates = [seed, 'young'].map((name) => world.update(name, 'alive', { generation }));
      world.receive(seed, { type: 'page', updates, last: true, wantsReply: false });
    }
    for (const name of elders) world.gossip('s1', world.update(name));
    copyFrom(node, 'young');
    return node;
  }

  function copyFrom({ agree, announce, world }: ReturnType<typeof setUp>, name: string): void {
    announce(name, READY);
    world.run(20);
    world.receive(name, { type: 'page', updates: [], last: true, wantsReply: false });
    world.run(20);
    agree(name);
  }

  test('any member is enough if no elder is listed', () => {
    expect(withYoungCopy().isSynced()).toBe(true);
  });

  test('an elder must confirm the list and the entries', () => {
    const node = withYoungCopy('elder');
    expect(node.isSynced()).toBe(false);
    copyFrom(node, 'elder');
    expect([node.isSynced(), node.world.sentOf('digest', 'elder').length]).toEqual([true, 1]);
  });

  test('a seed needs no confirmation', () => {
    const node = withYoungCopy('elder');
    copyFrom(node, 's1');
    expect(node.isSynced()).toBe(true);
  });

  test('the copy counts once the elders have failed', () => {
    const node = withYoungCopy('elder');
    node.world.gossip('s1', { ...node.world.suspicion('elder', ['s1:refused']), status: 'dead' });
    copyFrom(node, 'young');
    expect(node.isSynced()).toBe(true);
  });
});

describe('waiting', () => {
  test('a silent seed delays the merge by two seconds', () => {
    const { accept, isAsked, world } = setUp();
    accept('s1', SYNCING);
    world.run(1900);
    expect(isAsked('s1')).toBe(false);
    world.run(200);
    expect(isAsked('s1')).toBe(true);
  });

  test('a seed whose port is closed causes no delay', () => {
    const { accept, isAsked, world } = setUp();
    const table = report(world, { addresses: SEEDS });
    world.command((_, env) => table.handlePort(env, SEEDS[1]!, 'silent'));
    accept('s1', SYNCING);
    expect(isAsked('s1')).toBe(true);
  });

  test('a process that appears as an earlier one ends may have got its data', () => {
    const { accept, isAsked, world } = setUp();
    const old = { address: SEEDS[1]!, isEarlier: true };
    const successor = { address: world.address('next'), isEarlier: false, accepts: true };
    report(world, { addresses: SEEDS, entries: [{ ...old, accepts: true }] });
    const table = report(world, { addresses: SEEDS, entries: [old, successor] });
    world.command((_, env) => table.handlePort(env, old.address, 'refused'));
    accept('s1', SYNCING);
    world.run(5000);
    expect(isAsked('s1')).toBe(false);
  });

  test('a node keeps asking for the phase, because announcements may be lost', () => {
    const { accept, announce, isAsked, world } = setUp();
    accept('s1', SYNCING);
    world.run(1000);
    const asks = world.sentOf('ack', 's1').filter(({ message }) => message.seq % 2 === 1);
    expect(asks.length).toBeGreaterThan(2);
    announce('s1', READY);
    world.run(20);
    expect(isAsked('s1')).toBe(true);
  });
});

describe('merging', () => {
  function merging(...members: string[]) {
    const node = setUp();
    node.accept('s1', SYNCING, ...members);
    node.accept('s2', SYNCING);
    return node;
  }

  test('a node syncs with each of its seeds', () => {
    const { agree, isSynced, world } = merging();
    agree('s1');
    expect(isSynced()).toBe(false);
    agree('s2');
    expect([isSynced(), world.eventsOf('synced-without-source').length]).toEqual([true, 1]);
  });

  test('a member that has announced nothing may have the data', () => {
    const { agree, announce, isSynced, world } = merging('m');
    for (const seed of ['s1', 's2']) agree(seed);
    announce('m', READY);
    world.run(20);
    expect(isSynced()).toBe(false);
    lastPage(world, 'm');
    world.run(20);
    agree('m');
    expect([isSynced(), world.eventsOf('synced-without-source')]).toEqual([true, []]);
  });

  test.for([
    { started: 'earlier', laterByMs: -1000, synced: false },
    { started: 'later', laterByMs: 1000, synced: true },
  ])('a silent member that started $started is given up: $synced', ({ laterByMs, synced }) => {
    const { agree, isSynced, world } = merging();
    const generation = world.updateAboutSelf('alive').info.generation + laterByMs;
    world.gossip('m', world.update('m', 'alive', { generation }));
    for (const seed of ['s1', 's2']) agree(seed);
    world.run(6000);
    expect(isSynced()).toBe(synced);
  });

  test('a node says that it has no data before it answers', () => {
    const { isAnswered, request, world } = merging();
    world.clearEffects();
    request('s2');
    const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement({ ...SYNCING, level: PROTOCOL_LEVEL });
    expect(world.sentOf('ack', 's2')).toMatchObject([{ message: { seq } }]);
    expect(isAnswered('s2')).toBe(true);
  });

  test.for([
    { started: 'earlier', laterByMs: -1000, answered: true },
    { started: 'later', laterByMs: 1000, answered: false },
  ])('after 5 s, a dependent that started $started is answered: $answered', (each) => {
    const { announce, isAnswered, request, world } = merging();
    const generation = world.updateAboutSelf('alive').info.generation + each.laterByMs;
    world.gossip('d', world.update('d', 'alive', { generation }));
    announce('d', SYNCING);
    request('d');
    world.run(4000);
    expect(isAnswered('d')).toBe(false);
    world.run(2000);
    expect(isAnswered('d')).toBe(each.answered);
  });
});
