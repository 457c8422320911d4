/**
 * Runs random programs with exact stores and with rate-limit-redis, and compares all results.
 *
 * A window lasts days, so that the speed of the machine plays no part. A program lets hours pass:
 * it moves the clock of the stores, whose network is simulated,
 * and shortens the lives of the keys in Redis.
 */
import type { ClientRateLimitInfo, Options, Store } from 'express-rate-limit';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { RedisStore, type RedisReply } from 'rate-limit-redis';
import { expect, test, vi, type TestContext } from 'vitest';
import { createStore } from '../../src/entries/rate-limit.ts';
import { skipWithout } from '../support/required-tool.ts';
import { worldCluster } from '../support/world-cluster.ts';
import { startRedis } from './redis-server.ts';

const HOUR_MS = 3_600_000;
/** The window of each store, in hours. As in Redis, the first hit decides. */
const WINDOWS = [24, 24, 24, 48];
const NAMES = ['n0', 'n1', 'n2', 'n3'] as const;
const SYNC_MS = 100;
const KEYS = ['a', 'b', '::1'];

const store = fc.nat(WINDOWS.length - 1);
const key = fc.constantFrom(...KEYS);
const step = fc.oneof(
  { weight: 1, arbitrary: fc.record({ type: fc.constant('restart'), store }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('increment'), store, key }) },
  {
    weight: 4,
    arbitrary: fc.record({ type: fc.constantFrom('get', 'decrement', 'resetKey'), store, key }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant('burst'), key, stores: fc.array(fc.nat(2)) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('wait'),
      hours: fc.constantFrom(1, 11, 12, 23, 24, 48),
    }),
  },
);
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

type Method = 'get' | 'increment' | 'decrement' | 'resetKey';
type Answer = ClientRateLimitInfo | undefined | void;

interface System {
  readonly stores: readonly Store[];
  settle(calls: Promise<Answer>[]): Promise<Answer[]>;
  /** Replaces a store, which moves its keys to other owners and back. */
  restart?(store: number): Promise<void>;
  pass(ms: number, keys: readonly string[]): Promise<void>;
  afterDecrement?(key: string): Promise<void>;
}

test('200 random programs have the results of rate-limit-redis', async (context) => {
  skipWithout(context, 'redis-server');
  const systems = [await ours(context), await redis(context)];
  let programs = 0;
  const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), async (steps) => {
    const prefix = `${programs++}/`;
    const results: unknown[] = [];
    for (const system of systems) results.push(await run(system, steps, prefix));
    expect(results[0]).toEqual(results[1]);
  });
  await fc.assert(property, { numRuns: 200 });
});

async function run(system: System, steps: readonly Step[], prefix: string): Promise<unknown[]> {
  const { stores } = system;
  const keys = KEYS.map((each) => prefix + each);
  const results: unknown[] = [];
  const call = async (type: Method, name: string, at: readonly number[]): Promise<void> => {
    const answers = await system.settle(at.map(async (i) => stores[i]![type]!(prefix + name)));
    results.push(answers.map(seen).sort((a, b) => a![0] - b![0]));
    if (type === 'decrement') await system.afterDecrement?.(prefix + name);
  };
  for (const each of steps) {
    if (each.type === 'wait') await system.pass(each.hours * HOUR_MS, keys);
    else if (each.type === 'restart') await system.restart?.(each.store);
    else if (each.type === 'burst') await call('increment', each.key, each.stores);
    else await call(each.type, each.key, [each.store]);
  }
  for (const name of KEYS) await call('get', name, [0]);
  return results;
}

/** Listed difference: without a window, `get` of Redis has a `resetTime` that is over. */
function seen(info: Answer): [hits: number, hours: number] | undefined {
  if (info === undefined) return undefined;
  const leftMs = Number(info.resetTime) - Date.now();
  return leftMs > 0 ? [info.totalHits, Math.round(leftMs / HOUR_MS)] : undefined;
}

async function ours(context: TestContext): Promise<System> {
  const { world, nodes, settle } = await worldCluster(NAMES);
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] });
  context.onTestFinished(() => void vi.useRealTimers());
  const open = (i: number) => {
    const created = createStore(nodes[NAMES[i]!], { exact: true });
    created.init({ windowMs: WINDOWS[i]! * HOUR_MS });
    return created;
  };
  const stores = NAMES.map((_, i) => open(i));
  await world.run(1000);
  return {
    stores,
    settle: async (calls) => (await settle(...calls)) as Answer[],
    async pass(ms) {
      // The stores send their counts. These are on the way while the program goes on.
      vi.advanceTimersByTime(SYNC_MS).setSystemTime(Date.now() + ms - SYNC_MS);
    },
    async restart(i) {
      stores[i]!.shutdown();
      await world.run(100);
      stores[i] = open(i);
      await world.run(100);
    },
  };
}

async function redis(context: TestContext): Promise<System> {
  const server = await startRedis();
  const clients = WINDOWS.map(() => new Redis(server.url));
  context.onTestFinished(async () => {
    for (const each of clients) each.disconnect();
    await server.stop();
  });
  const stores = clients.map(async (each, i) => {
    const sendCommand = async (name = '', ...args: string[]) =>
      (await each.call(name, ...args)) as RedisReply;
    const created = new RedisStore({ sendCommand, prefix: '' });
    await created.init({ windowMs: WINDOWS[i]! * HOUR_MS } as Options);
    return created;
  });
  const client = clients[0]!;
  return {
    stores: await Promise.all(stores),
    settle: async (calls) => Promise.all(calls),
    async pass(ms, keys) {
      for (const each of keys) await client.pexpire(each, (await client.pttl(each)) - ms);
    },
    // Listed difference: the count of Redis goes below zero.
    async afterDecrement(each) {
      if (Number(await client.get(each)) < 0) await client.incr(each);
    },
  };
}
