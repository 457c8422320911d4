import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { withAllAddresses } from './all-addresses.ts';
import { SeedLookup } from './seed-lookup.ts';
import { Seeds } from './seeds.ts';

const config = join(temporaryFolder(), 'resolv.conf');
writeFileSync(config, 'search old.test\nsearch other.test shop.test # pods\noptions ndots:5\n');

const ips = (count: number, net = 0): string[] =>
  Array.from({ length: count }, (_, i) => `10.0.${net}.${i + 1}`);

/** Looks up `app` through a system that cuts its answers as musl does. */
async function lookUp(count: number, records: Record<string, string[]>): Promise<SeedLookup> {
  const system = { addresses: async () => ips(count).slice(0, 48), services: async () => [] };
  const askServers = async (name: string) => records[name] ?? Promise.reject({ code: 'ENOTFOUND' });
  const names = withAllAddresses(system, askServers, config);
  const lookup = new SeedLookup(['app:7946'], new Seeds({ names, families: [4], isStrict: true }));
  await lookup.refresh();
  return lookup;
}

test.each([
  [47, {}],
  [48, { app: ips(48) }],
  [100, { app: ips(100) }],
  [100, { 'app.other.test': ips(70, 1), 'app.shop.test': ips(100) }],
])('a name with %i addresses gives them all', async (count, records) => {
  const { addresses, failure } = await lookUp(count, records);
  expect([addresses.length, failure]).toEqual([count, undefined]);
});

test('an answer that may be cut fails if no name server confirms it', async () => {
  const { failure } = await lookUp(100, { app: ips(70, 1), 'app.old.test': ips(100) });
  expect(failure).toContain('48 addresses');
});
