import { Resolver } from 'node:dns/promises';
import { expect, test, vi } from 'vitest';
import { createNameResolver } from './name-resolver.ts';

test('each lookup uses the name servers that the system has now', async () => {
  const used = new Set<Resolver>();
  vi.spyOn(Resolver.prototype, 'resolveSrv').mockImplementation(async function (this: Resolver) {
    used.add(this); // A resolver reads the configuration of the system when it is created.
    return [];
  });
  const names = createNameResolver();
  for (let i = 0; i < 2; i++) await names.services('_gossip._tcp.example');
  expect(used.size).toBe(2);
  vi.restoreAllMocks();
});
