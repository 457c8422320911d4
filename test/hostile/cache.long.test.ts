/** A member sends any messages of the cache: no node stops, and the others keep their promise. */
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hearsay } from '../../src/cluster/protocol/index.ts';
import { hearsayConfig } from '../../src/membership/contract/config.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { cacheFeature } from '../../src/features/cache/index.ts';
import { AGES_MAX } from '../../src/features/cache/messages.ts';
import { CacheFeature } from '../../src/features/cache/protocol.ts';
import type { Command } from '../../src/features/kit/feature-handle.ts';
import { cacheFleet } from '../support/world-caches.ts';

const number = fc.oneof(fc.nat(5), fc.constant(Number.MAX_SAFE_INTEGER));
const name = fc.constantFrom('c', 'c', 'c', '');
const copy = fc.record({
  value: fc.constant('{'),
  bytes: fc.constant(1),
  tags: fc.array(name),
  ageMs: fc.nat(1e8),
  leftMs: fc.nat(1e7),
});
const nodeId = fc.constantFrom('0000000000000000', 'ffffffffffffffff');
const ages = fc.oneof(
  fc.record({ members: nodeId, steps: fc.uint8Array() }),
  fc.array(nodeId).map((members) => ({ members, steps: new Uint8Array(members.length) })),
);
const body = fc.record({
  kind: fc.constantFrom(
    'sync',
    'synced',
    'invalidate',
    'ack',
    'ask',
    'answer',
    'done',
    'failed',
    'unshared',
    'stale',
  ),
  expiredMs: fc.nat(1000),
  patienceMs: fc.nat(1000),
  backOffMs: fc.nat(1000),
  id: number,
  seq: number,
  known: number,
  foundSeq: number,
  askedMs: number,
  origin: fc.nat(1e6),
  loadMs: fc.nat(1000),
  cache: name,
  key: name,
  name,
  scope: fc.constantFrom('key', 'tag', 'all'),
  caches: fc.array(fc.record({ name, movedMs: fc.nat(1e7) })),
  lease: fc.boolean(),
  digest: fc.option(nodeId, { nil: undefined }),
  ages: fc.option(ages, { nil: undefined }),
  copy: fc.option(copy, { nil: undefined }),
});
const origins = fc.array(fc.record({ id: fc.nat(1e6), seq: number, ageMs: number }));
const message = fc.record({
  type: fc.constant('cache-message'),
  remainingMs: fc.nat(10_000),
  progress: fc.record({ since: number, version: number, origins }),
  body,
});

test('calls end, and memory stays bounded', async () => {
  const simulation = new Simulation({
    design: hearsay,
    seed: 1,
    network: { latency: { type: 'constant', ms: 1 } },
    corrupt: (bytes) => bytes,
  });
  const add = (one: string) =>
    simulation.add(one, hearsayConfig({ name: one, seeds: ['10.0.0.1:7946'] }));
  const [a, b, liar] = [add('a'), add('b'), add('liar')];
  simulation.run(10_000);
  const call = <R>(host: typeof a, run: Command<CacheFeature, R>) =>
    host.call((protocol, env) => run(protocol.feature(cacheFeature), env));
  const limits = { bytesMax: 65_536, staleMs: 5000 };
  const [cache] = [a, b].map((host) =>
    call(host, (feature, env) => feature.open(env, 'c', limits)),
  );
  const results = new Map<number, unknown>();
  a.on((event) => event.type === 'cache-read' && results.set(event.id, event.value));
  const read = (id: number) =>
    call(a, (feature, env) =>
      feature.read(env, { id, cache: cache!, key: 'c', tags: [], loadMs: 0 }),
    );
  for (const [id, one] of (await fc.sample(message, { numRuns: 2000 })).entries()) {
    liar.call((_, env) => env.send(liar.book.peer(a.address, a.nodeId), one));
    read(id);
    simulation.run(10);
  }
  simulation.run(20_000);
  call(b, (feature, env) =>
    feature.write(
      env,
      1,
      { cache: 'c', scope: 'key', name: 'c' },
      { value: '1', tags: [], ttlMs: 1e6 },
    ),
  );
  simulation.run(1000);
  read(2000);
  simulation.run(1000);
  expect([results.size, results.get(2000)]).toEqual([2001, '1']);
  const full = { what: 'origins of invalidations', count: 2048, countMax: 2048 };
  expect(a.protocol.holdings()).toContainEqual(full);
  expect(a.protocol.holdings().filter(({ count, countMax }) => count > countMax)).toEqual([]);
});

test('malformed ages are counted, and the cache keeps working', async () => {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with `this` below.
  const { send } = CacheFeature.prototype;
  const features = new Set<CacheFeature>();
  let lies = 0;
  const spy = vi.spyOn(CacheFeature.prototype, 'send');
  spy.mockImplementation(function (this: CacheFeature, env, to, sent) {
    features.add(this);
    if (this.self.name !== 'n0' || sent.kind !== 'synced' || sent.ages === undefined)
      return send.call(this, env, to, sent);
    lies++;
    send.call(this, env, to, { ...sent, ages: { ...sent.ages, steps: new Uint8Array(AGES_MAX) } });
  });
  onTestFinished(() => spy.mockRestore());
  const { caches, settle, world } = await cacheFleet(10);
  await settle(caches[1]!.set('k', 1));
  await world.run(10_000);
  spy.mockRestore();
  await world.run(1000);
  const counts = [...features].map((one) => one.rejectionCounts()['cacheMessages']!);
  expect(lies).toBeGreaterThan(50);
  expect(counts.reduce((sum, count) => sum + count)).toBe(lies);
  expect(await settle(caches[1]!.get('k'))).toEqual([1]);
});
