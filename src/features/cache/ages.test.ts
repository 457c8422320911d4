import { expect, test } from 'vitest';
import { nodeId } from '../../core/index.ts';
import { AgeTable } from './ages.ts';
import { Contact, Contacts } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { CUT_OFF_MS, Freshness } from './freshness.ts';
import { History } from './history.ts';
import { UNKNOWN_AGE, type Ages } from './messages.ts';
import { lacksCache } from './opening.ts';
import { Entry } from './store.ts';

const SIZE = 20;
const START_MS = 100_000;
const OLD = new Entry('1', [], 0, Infinity);
const contactOf = (i: number) => new Contact({ name: `n${i}`, nodeId: nodeId(i * i, i), tags: {} });

/** The freshness of a member that last synced with all others at `START_MS`, and a fake clock. */
function member(index = 0, size = SIZE) {
  const all = Array.from({ length: size }, (_, i) => contactOf(i + 1));
  const self = all[index]!;
  const history = new History();
  const contacts = new Contacts(undefined as never, undefined as never, history);
  const env = { now: START_MS, wallMs: START_MS, emit() {} };
  const asked: Contact[] = [];
  const node = {
    self,
    listedMs: undefined,
    missing: [],
    awaited: () => [],
    sharesCaches: () => true,
    sendSync: (_: unknown, to: Contact) => void asked.push(to),
    dropAll() {},
    age() {},
  };
  const freshness = new Freshness(node, contacts, history);
  const call = env as unknown as CacheEnv;
  for (const one of all) if (one !== self) contacts.add(one).lease = true;
  const reply = (from: Contact, askedMs: number, ages?: Ages): void => {
    from.awaitedMs = Infinity;
    freshness.handleSynced(call, from, askedMs, ages);
    freshness.check(call);
  };
  const tickUntil = (ms: number): void => {
    while (env.now < START_MS + ms) {
      env.now += 250;
      env.wallMs += 250;
      freshness.handleTick(call);
      freshness.check(call);
    }
  };
  freshness.hold(call);
  for (const one of contacts.list) reply(one, freshness.syncTime(env.now));
  const table = () => new AgeTable(self, contacts);
  const agesOf = (steps: number): Ages => ({
    members: table().digest,
    steps: new Uint8Array(size).fill(steps),
  });
  /** Time since `START_MS` at which this member last caught up with a majority. */
  const majorityMs = (): number => {
    let ms = -20_000;
    while (freshness.trusts(OLD, START_MS + ms + CUT_OFF_MS + 1)) ms += 10;
    return ms;
  };
  const relay = contacts.list[0]!;
  const parts = { all, asked, call, env, freshness, history, node, relay };
  return { ...parts, agesOf, majorityMs, reply, table, tickUntil };
}

test('ages count back from the request, however late the reply is', () => {
  const { agesOf, majorityMs, relay, reply, tickUntil } = member();
  tickUntil(3000);
  reply(relay, START_MS + 2000, agesOf(25));
  expect(majorityMs()).toBe(1500);
});

test('ages count only once the invalidations of their sender have arrived', () => {
  const { agesOf, history, majorityMs, relay, reply, tickUntil } = member();
  tickUntil(2000);
  const origins = [{ id: 7, seq: 1, ageMs: 0 }];
  relay.vector.apply({ since: 0, version: 1, origins }, START_MS + 2000);
  reply(relay, START_MS + 2000, agesOf(0));
  tickUntil(2250);
  expect(majorityMs()).toBe(0);
  history.advance({ id: 7, seq: 1, atMs: START_MS + 2250 });
  tickUntil(2500);
  expect(majorityMs()).toBe(2000);
});

test('a suspended machine ages the times that were relayed to it', () => {
  const { agesOf, call, env, freshness, majorityMs, relay, reply, tickUntil } = member();
  tickUntil(2000);
  reply(relay, START_MS + 2000, agesOf(0));
  env.wallMs += 10_000;
  freshness.readClock(call);
  freshness.check(call);
  expect(majorityMs()).toBe(-8000);
});

test('relayed ages end no hold', () => {
  const { agesOf, call, env, freshness, relay, reply, tickUntil } = member();
  freshness.hold(call);
  tickUntil(500);
  reply(relay, env.now, agesOf(0));
  expect(freshness.hasHeldCalls).toBe(true);
});

test('relayed ages renew no lease on a list of caches', () => {
  const { agesOf, all, env, relay, reply, tickUntil } = member();
  const worker = Object.assign(all[5]!, { lease: true });
  expect(lacksCache(worker, 'users', env.now)).toBe(true);
  tickUntil(6000);
  reply(relay, env.now, agesOf(0));
  expect([worker.caughtUpMs, lacksCache(worker, 'users', env.now)]).toEqual([env.now, false]);
});

test.for([
  { why: 'are unknown', rejected: 0, change: { steps: new Uint8Array(SIZE).fill(UNKNOWN_AGE) } },
  { why: 'belong to another list', rejected: 0, change: { members: nodeId(1, 2) } },
  { why: 'are too many', rejected: 1, change: { steps: new Uint8Array(SIZE + 1) } },
  { why: 'come from a member without the right', rejected: 0, isPermitted: false },
])('ages are ignored if they $why', ({ change, isPermitted = true, rejected }) => {
  const { agesOf, freshness, majorityMs, node, relay, reply, tickUntil } = member();
  node.sharesCaches = () => isPermitted;
  tickUntil(8000);
  reply(relay, START_MS + 8000, { ...agesOf(0), ...change });
  expect([majorityMs(), freshness.rejected]).toEqual([0, rejected]);
});

test.for([
  { lists: 'the same list', size: SIZE, hasNodeIds: false },
  { lists: 'different lists', size: SIZE + 1, hasNodeIds: true },
])('members with $lists exchange ages, rounded up', ({ hasNodeIds, size }) => {
  const [asker, replier] = [member(0), member(1, size)];
  Object.assign(replier.all[5]!, { syncedMs: 0, relayedMs: START_MS - 101 });
  Object.assign(replier.all[6]!, { syncedMs: START_MS - 6000 });
  const ages = replier.table().write(asker.table().digest, START_MS);
  expect(Array.isArray(ages.members)).toBe(hasNodeIds);
  const read = asker.table().read(ages)!;
  const ageOf = (i: number) => read.find(({ contact }) => contact === asker.all[i])?.ageMs;
  expect([4, 5, 6].map(ageOf)).toEqual([0, 120, undefined]);
});

test('every member is asked once the majority is more than 3 s old', () => {
  const { asked, tickUntil } = member();
  const counts = [1000, 2000, 3000, 4000].map((ms) => {
    asked.length = 0;
    tickUntil(ms);
    return asked.length;
  });
  expect(counts).toEqual([7, 7, 7, SIZE - 1]);
});
