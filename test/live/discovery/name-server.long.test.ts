/** Seeds by name, with a real name server. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { createNameResolver } from '../../../src/live/discovery/name-resolver.ts';
import { Seeds } from '../../../src/live/discovery/seeds.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../../support/ensure-built.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { Dnsmasq, type Records } from './dnsmasq.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

async function serve(records: Records): Promise<{ readonly dns: Dnsmasq; readonly seeds: Seeds }> {
  const dns = await Dnsmasq.open(records);
  onTestFinished(async () => dns.close());
  return { dns, seeds: new Seeds({ names: createNameResolver([dns.server]), families: [4, 6] }) };
}

test('A, AAAA and SRV records lead to all addresses', async (context) => {
  skipWithout(context, 'dnsmasq');
  const hosts = { 'a.example': ['10.0.0.1', '2001:db8::1'], 'b.example': ['10.0.0.2'] };
  const services = { '_gossip._tcp.example': ['a.example,5', 'b.example,6', 'gone.example,7'] };
  const { dns, seeds } = await serve({ hosts, services });
  const found = async (seed: string) => (await seeds.resolve([seed])).addresses.toSorted();
  expect(await found('a.example')).toEqual(['10.0.0.1:7946', '[2001:db8::1]:7946']);
  const all = ['10.0.0.1:5', '10.0.0.2:6', '[2001:db8::1]:5'];
  expect(await found('srv:_gossip._tcp.example')).toEqual(all);
  await dns.serve({ hosts: { 'a.example': ['10.0.0.9'] } });
  expect(await found('a.example')).toEqual(['10.0.0.9:7946']);
  expect(await found('srv:_gossip._tcp.example')).toEqual(all); // The last known ones.
});

test('a name can have more addresses than a UDP reply holds', async (context) => {
  skipWithout(context, 'dnsmasq');
  const ips = Array.from({ length: 100 }, (_, i) => `10.0.0.${i + 1}`);
  const { seeds } = await serve({ hosts: { 'many.example': ips } });
  const { addresses, unresolved } = await seeds.resolve(['many.example']);
  expect(unresolved).toEqual([]);
  expect(new Set(addresses)).toEqual(new Set(ips.map((ip) => `${ip}:7946`)));
});

test('nodes form a cluster by the name of a service that has no records at first', (context) => {
  skipWithout(context, 'dnsmasq');
  skipWithout(context, 'unshare', canUnshare);
  const script = fileURLToPath(new URL('service-name.mjs', import.meta.url));
  const { stdout, stderr } = spawnSync('unshare', [...NAMESPACES, process.execPath, script], {
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  expect(stdout).toBe('a b c\nb c d\n');
});

test('SRV seeds and host names use the same search domains', (context) => {
  skipWithout(context, 'dnsmasq');
  skipWithout(context, 'unshare', canUnshare);
  const script = fileURLToPath(new URL('search-domains.mjs', import.meta.url));
  const names = ['web', 'web.shop.svc', 'web.shop.svc.example', 'web.shop.svc.example.', 'web.'];
  const seeds = names.flatMap((name) => [name, `srv:_gossip._tcp.${name}`]);
  const args = [...NAMESPACES, process.execPath, script, ...seeds];
  const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' });
  expect(stderr).toBe('');
  expect(JSON.parse(stdout)).toEqual(seeds.filter((seed) => !seed.endsWith('web.')));
});

/** A network and a file `/etc/resolv.conf` of its own. All processes there end with the first. */
const NAMESPACES = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child'];

function canUnshare(): boolean {
  return spawnSync('unshare', [...NAMESPACES, 'true']).status === 0;
}
