import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FakeDns } from '../../../test/live/discovery/fake-dns.ts';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { watchNames } from './name-watch.ts';
import { createNameResolver, type NameResolver } from './name-resolver.ts';
import { parseSeed } from '../../cluster/options/seed.ts';
import { Seeds } from './seeds.ts';

const folder = temporaryFolder();
let dns: FakeDns;
let isOver = false;

beforeEach(async () => {
  dns = await FakeDns.open();
  isOver = false;
});
afterEach(async () => {
  isOver = true;
  await dns.close();
});

function seeds(families: readonly (4 | 6)[] = [4]): Seeds {
  return new Seeds({ names: createNameResolver([dns.server]), families });
}

test.each([
  ['10.0.0.4', { type: 'host', host: '10.0.0.4', port: 7946, isStreamed: false }],
  ['[::1]:5', { type: 'host', host: '::1', port: 5, isStreamed: false }],
  ['db.internal:1', { type: 'host', host: 'db.internal', port: 1, isStreamed: false }],
  ['tcp://db.internal', { type: 'host', host: 'db.internal', port: 7946, isStreamed: true }],
  ['srv:_gossip._tcp.example', { type: 'service', name: '_gossip._tcp.example' }],
  ['file:/etc/seeds', { type: 'file', path: '/etc/seeds' }],
  ['file:', undefined],
  ['srv:', undefined],
  ['srv:a b', undefined],
  ['db.internal:0', undefined],
  ['udp://db.internal', undefined],
])('%s', (text, seed) => {
  expect(parseSeed(text)).toEqual(seed);
});

test('a host name resolves to all addresses of the supported IP families', async () => {
  dns.records.set('db.internal A', ['10.0.0.1', '10.0.0.2']);
  dns.records.set('db.internal AAAA', ['::1']);
  const wanted = ['db.internal:5', 'tcp://db.internal:6'];
  const [four, six, both] = [seeds([4]), seeds([6]), seeds([4, 6])];
  expect((await four.resolve(wanted)).addresses).toEqual([
    '10.0.0.1:5',
    '10.0.0.2:5',
    'tcp://10.0.0.1:6',
    'tcp://10.0.0.2:6',
  ]);
  expect((await six.resolve(['db.internal:5'])).addresses).toEqual(['[::1]:5']);
  expect((await both.resolve(['db.internal:5'])).addresses).toHaveLength(3);
});

test.each(['10.0.0.1:5', 'db.internal'])(
  'a seed of the other IP family is named: %s',
  async (seed) => {
    dns.records.set('db.internal A', ['10.0.0.1']);
    expect(await seeds([6]).resolve([seed])).toEqual({
      addresses: [],
      unresolved: [{ seed, why: expect.stringMatching(/only IPv4.*`bind`/) }],
    });
  },
);

test('an SRV record resolves to all its hosts and ports', async () => {
  dns.records.set('_gossip._tcp.example SRV', ['a.example:5', 'b.example:6', 'gone.example:7']);
  dns.records.set('a.example A', ['10.0.0.1']);
  dns.records.set('b.example A', ['10.0.0.2']);
  expect(await seeds().resolve(['srv:_gossip._tcp.example'])).toEqual({
    addresses: ['10.0.0.1:5', '10.0.0.2:6'],
    unresolved: [],
  });
});

test("an SRV record's target is looked up as an absolute name", async () => {
  const addresses = vi.fn<NameResolver['addresses']>(async () => ['10.0.0.1']);
  const names = { addresses, services: async () => [{ host: 'a.example', port: 5 }] };
  await new Seeds({ names, families: [4] }).resolve(['srv:_gossip._tcp.example']);
  expect(addresses.mock.calls.map(([host]) => host)).toEqual(['a.example.']);
});

const SRV = 'srv:_gossip._tcp.example';

test.each([
  [undefined, /cannot be resolved \(ENOTFOUND\).*no such SRV record/],
  [['a.example:0'], /a\.example with port 0/],
  [['.:0'], /target "\."/],
  [['.:5'], /target "\."/],
  [['gone.example:5'], /gone\.example, which has no IPv4 address/],
  [['six.example:5'], /only IPv6.*`bind`/],
])('the problem with the SRV records %j is named', async (targets, why) => {
  if (targets !== undefined) dns.records.set('_gossip._tcp.example SRV', targets);
  dns.records.set('a.example A', ['10.0.0.1']).set('six.example AAAA', ['::1']);
  expect(await seeds().resolveOne(SRV)).toEqual({ addresses: [], why: expect.stringMatching(why) });
});

test('unusable SRV records do not spoil a list that must be complete', async () => {
  dns.records.set('_gossip._tcp.example SRV', ['a.example:0', '.:5', 'a.example:6']);
  dns.records.set('a.example A', ['10.0.0.1']);
  const names = createNameResolver([dns.server]);
  const strict = new Seeds({ names, families: [4], isStrict: true });
  expect(await strict.resolveOne(SRV)).toEqual({ addresses: ['10.0.0.1:6'] });
});

test('a file has one seed in each line and is read again each time', async () => {
  const path = join(folder, 'seeds');
  await writeFile(path, '# ours\n10.0.0.1\n\ndb.internal:5 # the old one\nfile:/etc/passwd\n');
  dns.records.set('db.internal A', ['10.0.0.2']);
  const own = seeds();
  const addresses = ['10.0.0.1:7946', '10.0.0.2:5'];
  expect(await own.resolve([`file:${path}`])).toEqual({ addresses, unresolved: [] });
  await writeFile(path, 'nowhere.internal\n10.0.0.9\n');
  expect(await own.resolve([`file:${path}`])).toEqual({
    addresses: ['10.0.0.9:7946'],
    unresolved: [{ seed: `file:${path}`, why: 'nowhere.internal cannot be resolved (ENOTFOUND)' }],
  });
  await writeFile(path, '# none\n');
  expect((await own.resolve([`file:${path}`])).unresolved[0]?.why).toBe('contains no seeds');
  expect((await own.resolve([`file:${path}.missing`])).unresolved[0]?.why).toMatch(/ENOENT/);
  expect(own.lastKnown([`file:${path}`])).toEqual(['10.0.0.9:7946']);
});

test('changed names are reported, and names that fail keep their addresses', async () => {
  dns.records.set('db.internal A', ['10.0.0.1']);
  dns.records.set('other.internal A', ['10.0.0.9']);
  const own = seeds();
  const wanted = ['db.internal:5', 'other.internal:5', 'never.internal:5', '10.0.0.7:5'];
  await own.resolve(wanted);
  const found: (readonly string[])[] = [];
  let changed = (): void => {};
  watchNames({
    seeds: own,
    names: () => wanted,
    onChange: (addresses) => {
      found.push(addresses);
      changed();
    },
    intervalMs: 10,
    isOver: () => isOver,
  });
  dns.records.delete('other.internal A');
  dns.records.set('db.internal A', ['10.0.0.2', '10.0.0.3']);
  await new Promise<void>((resolve) => {
    changed = resolve;
  });
  const asked = dns.questions;
  while (dns.questions < asked + 6) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(found).toEqual([['10.0.0.2:5', '10.0.0.3:5', '10.0.0.9:5', '10.0.0.7:5']]);
});
