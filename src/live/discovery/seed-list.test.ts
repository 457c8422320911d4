import { expect, test } from 'vitest';
import type { ProcessList } from '../../features/locks/contract/process-list.ts';
import { withOneFamily, type NameResolver } from './name-resolver.ts';
import { processListOf } from './seed-list.ts';
import { SeedLookup } from './seed-lookup.ts';
import { Seeds } from './seeds.ts';

/** A node at 10.0.0.1, with a name server and a clock that the test controls. */
class World {
  nowMs = 0;
  /** Duration of each lookup. */
  lookupMs = 0;
  questions = 0;
  /** Addresses, or the code of an error, by `NAME FAMILY`. */
  readonly records = new Map<string, readonly string[] | string>();
  readonly node = { place: '10.0.0.1:7946', portSinceMs: 0, ownsPort: true };
  readonly lookup: SeedLookup;
  readonly list: ProcessList;

  constructor(texts: readonly string[], staleMs?: number) {
    const resolver: NameResolver = {
      addresses: async (host, [family]) => {
        this.questions++;
        this.nowMs += this.lookupMs;
        const found = this.records.get(`${host.replace(/\.$/, '')} ${family}`) ?? 'ENOTFOUND';
        if (typeof found === 'string') throw Object.assign(new Error(found), { code: found });
        return found;
      },
      services: async () => ['a', 'b'].map((host) => ({ host, port: 7946 })),
    };
    const seeds = new Seeds({ names: withOneFamily(resolver), families: [4, 6], isStrict: true });
    this.lookup = new SeedLookup(texts, seeds, () => this.nowMs);
    this.list = processListOf(texts, staleMs, this.lookup, this.node) as ProcessList;
  }

  async freshAddresses(): Promise<readonly string[]> {
    await this.lookup.refresh();
    return this.list.addresses();
  }
}

test.each([[[]], [['peers']], [['10.0.0.1', 'peers']], [['file:/etc/seeds']], [['srv:_a.b']]])(
  'the seeds %j are no list without a declaration',
  (seeds) => {
    expect(new World(seeds).list).toEqual({ refusal: expect.stringMatching(/`seeds(StaleMs)?`/) });
  },
);

test('IP addresses are a fixed list, and only seeds vote', () => {
  const world = new World(['10.0.0.1', 'tcp://10.0.0.2:5', '[FD00:0::1]', '10.0.0.1:7946']);
  expect(world.list).toMatchObject({ isFixed: true, settleMs: 12_000, mayVote: true });
  expect(world.list.addresses()).toEqual(['10.0.0.1:7946', '10.0.0.2:5', '[fd00::1]:7946']);
  world.node.place = '10.0.0.1:40000';
  expect(world.list.mayVote).toBe(false);
});

test('a founding waits 2 s more than the declared time, and longer than a lease', () => {
  expect(new World(['peers'], 30_000).list.settleMs).toBe(32_000);
  expect(new World(['peers'], 1000).list.settleMs).toBe(12_000);
});

test('an answer counts for a second from the start of its lookup', async () => {
  const world = new World(['peers'], 30_000);
  world.records.set('peers 4', ['10.0.0.2', '10.0.0.1']);
  world.lookupMs = 400;
  await world.lookup.refresh();
  world.lookupMs = 0;
  world.nowMs = 1000;
  expect(world.list.addresses()).toEqual(['10.0.0.1:7946', '10.0.0.2:7946']);
  world.lookupMs = 1001;
  await world.lookup.refresh(); // The lookup that the call has started.
  expect(await world.freshAddresses()).toEqual([]);
  expect(world.list.problem).toContain('1001 ms');
});

test('calls share one lookup, and a leader causes none', async () => {
  const world = new World(['peers'], 30_000);
  world.records.set('peers 4', ['10.0.0.1']);
  for (let i = 0; i < 5; i++) expect(world.list.addresses()).toEqual([]);
  expect(await world.freshAddresses()).toEqual(['10.0.0.1:7946']);
  world.nowMs = 60_000;
  expect(world.list.lastKnown?.()).toEqual(['10.0.0.1:7946']);
  expect(world.questions).toBe(1);
});

test.each([[['a', 'b']], [['srv:_gossip._tcp.example']]])(
  'a partial answer for %j is an empty list',
  async (seeds) => {
    const world = new World(seeds, 30_000);
    world.records.set('a 4', ['10.0.0.1']).set('b 4', ['10.0.0.2']);
    expect(await world.freshAddresses()).toHaveLength(2);
    world.records.set('b 4', 'EAI_AGAIN');
    expect(await world.freshAddresses()).toEqual([]);
    expect(world.list.problem).toContain('EAI_AGAIN');
    world.nowMs = 60_000;
    expect(world.list.mayVote).toBe(true); // A failing name server does not end a leader.
  },
);

test('IPv6 counts only if the name is known to have no IPv4 address', async () => {
  const world = new World(['peers'], 30_000);
  world.records.set('peers 6', ['fd00::1']);
  expect(await world.freshAddresses()).toEqual(['[fd00::1]:7946']);
  world.records.set('peers 4', 'EAI_AGAIN');
  expect(await world.freshAddresses()).toEqual([]);
  world.records.set('peers 4', ['10.0.0.1']);
  expect(await world.freshAddresses()).toEqual(['10.0.0.1:7946']);
});

test('a node that the name does not show votes only for the declared time', async () => {
  const world = new World(['peers'], 30_000);
  world.records.set('peers 4', ['10.96.0.7']);
  await world.lookup.refresh();
  world.nowMs = 29_999;
  expect(world.list.mayVote).toBe(true);
  world.nowMs = 30_000;
  expect(world.list).toMatchObject({ mayVote: false, problem: expect.stringContaining('None') });
  world.records.set('peers 4', ['10.0.0.1']);
  await world.lookup.refresh();
  expect(world.list).toMatchObject({ mayVote: true, problem: undefined });
});

test('a sibling without the listed port never votes', () => {
  const world = new World(['peers'], 30_000);
  Object.assign(world.node, { place: '10.0.0.1:40000', ownsPort: false });
  expect(world.list.mayVote).toBe(false);
});
