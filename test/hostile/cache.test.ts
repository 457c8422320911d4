/** A member sends any messages of the cache: no node stops, and the others keep their promise. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hearsay, hearsayConfig } from '../../src/entries/designs/hearsay.ts';
import { Simulation } from '../../src/entries/sim.ts';
import { cacheFeature } from '../../src/features/cache/index.ts';
import type { CacheFeature } from '../../src/features/cache/protocol.ts';
import type { Command } from '../../src/features/kit/feature-handle.ts';

const number = fc.oneof(fc.nat(5), fc.constant(Number.MAX_SAFE_INTEGER));
const name = fc.constantFrom('c', 'c', 'c', '');
const copy = fc.record({
  value: fc.constant('{'),
  bytes: fc.constant(1),
  tags: fc.array(name),
  ageMs: fc.nat(1e8),
  leftMs: fc.nat(1e7),
});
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
  copy: fc.option(copy, { nil: undefined }),
});
const origins = fc.array(fc.record({ id: fc.nat(1e6), seq: number, ageMs: number }));
const message = fc.record({
  type: fc.constant('cache-message'),
  remainingMs: fc.nat(10_000),
  progress: fc.record({ since: number, version: number, origins }),
  body,
});

test('calls end, and memory stays bounded', () => {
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
  for (const [id, one] of fc.sample(message, 2000).entries()) {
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
