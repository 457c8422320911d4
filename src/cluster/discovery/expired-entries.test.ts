import { expect, test } from 'vitest';
import { hearsay } from '../protocol/index.ts';
import { hearsayConfig } from '../../membership/contract/config.ts';
import { Simulation } from '../../sim/simulation.ts';
import { cacheFeature } from '../../features/cache/index.ts';
import { ExpiredEntries } from '../../membership/discovery/expired-entries.ts';

const expiryMs = 30_000;

/** `a` has a cache, reads the table every 2 s, and has just lost contact with `b`. */
function separated(isPortOpen = false) {
  const network = { latency: { type: 'constant', ms: 1 } } as const;
  const simulation = new Simulation({ design: hearsay, seed: 1, network });
  const add = (name: string) =>
    simulation.add(name, hearsayConfig({ name, seeds: ['10.0.0.1:7946'] }));
  const [a, b] = [add('a'), add('b')];
  simulation.run(2000);
  a.call((node, env) =>
    node.startDiscovery(env, { sources: [], startsAlone: 'never', patienceMs: 0 }),
  );
  const [table, cache] = [a.protocol.candidates!, a.protocol.feature(cacheFeature)];
  a.call((_, env) => cache.open(env, 'x', { bytesMax: 65_536, staleMs: 0 }));
  /** @param rows the processes in the table. None: the database is down. */
  const isCutOffAfter = (ms: number, ...rows: (typeof a)[]): boolean => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 2000) {
      const row = { isEarlier: false, expiryMs, version: `${simulation.elapsedMs}` };
      const listed = rows.map(({ address, nodeId }) => ({ ...row, address, nodeId }));
      a.call((node, env) => {
        node.discovered(env, 'table', { addresses: [], entries: listed });
        for (const address of table.watched)
          table.handlePort(env, address, isPortOpen ? 'open' : 'silent');
      });
      simulation.run(2000);
    }
    return cache.isCutOff;
  };
  isCutOffAfter(2 * expiryMs, a, b);
  simulation.apply({ type: 'partition', groups: [['a'], ['b']] });
  return { a, b, isCutOffAfter };
}

test.for([false, true])(
  'a failed member without a row counts if its port accepts: %s',
  (isOpen) => {
    const { a, b, isCutOffAfter } = separated(isOpen);
    expect(isCutOffAfter(60_000, a, b)).toBe(true);
    expect(isCutOffAfter(4000, a)).toBe(isOpen);
    expect(isCutOffAfter(20_000, a, b)).toBe(true);
  },
);

test('after an outage, a failed member has a whole lifetime to renew its row', () => {
  const { a, isCutOffAfter } = separated();
  expect(isCutOffAfter(90_000)).toBe(true);
  expect([isCutOffAfter(expiryMs, a), isCutOffAfter(4000, a)]).toEqual([true, false]);
});

test.for([expiryMs, undefined])('only an entry with a lifetime expires: %s', (lifetimeMs) => {
  const entries = new ExpiredEntries();
  const listed = ['own', 'other'].map((nodeId) => ({
    address: nodeId,
    nodeId,
    isEarlier: false,
    expiryMs: lifetimeMs,
  }));
  for (let now = 0; now <= expiryMs; now += 2000)
    entries.handleRead(now, now === 0 ? listed : listed.slice(0, 1));
  expect(['own', 'other', 'unlisted'].filter((id) => entries.has(id))).toEqual(
    lifetimeMs ? ['other'] : [],
  );
});
