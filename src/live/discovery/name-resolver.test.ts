import { Resolver } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { FakeDns } from '../../../test/live/discovery/fake-dns.ts';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { codeOf } from '../net/error-code.ts';
import { createNameResolver } from './name-resolver.ts';

const config = join(temporaryFolder(), 'resolv.conf');
writeFileSync(config, 'search a.test b.test\noptions ndots:5\n');
const [NAME, IN_A, IN_B] = ['_g._tcp.web', '_g._tcp.web.a.test', '_g._tcp.web.b.test'];

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** @param answers `found` or an error code, by name. Other names don't exist. */
async function search(answers: Record<string, string>, configFile = config) {
  for (const variable of ['LOCALDOMAIN', 'RES_OPTIONS']) vi.stubEnv(variable, undefined);
  const asked: string[] = [];
  vi.spyOn(Resolver.prototype, 'resolveSrv').mockImplementation(async (name) => {
    asked.push(name);
    const code = answers[name] ?? 'ENOTFOUND';
    if (code !== 'found') throw Object.assign(new Error(code), { code });
    return [{ name, port: 5, priority: 0, weight: 0 }];
  });
  const result = await createNameResolver([], configFile)
    .services(NAME)
    .then(([first]) => first?.host, codeOf);
  return { asked, result };
}

test.each([
  [{ [IN_A]: 'found', [IN_B]: 'found' }, [IN_A], IN_A],
  [{ [IN_A]: 'ENODATA', [IN_B]: 'found' }, [IN_A, IN_B], IN_B],
  [{ [IN_A]: 'ESERVFAIL', [IN_B]: 'found' }, [IN_A, IN_B], IN_B],
  [{ [IN_A]: 'ETIMEOUT', [NAME]: 'found' }, [IN_A, NAME], NAME],
  [{ [IN_B]: 'ESERVFAIL' }, [IN_A, IN_B, NAME], 'ESERVFAIL'],
  [{}, [IN_A, IN_B, NAME], 'ENOTFOUND'],
])('an SRV lookup goes through the search domains: %j', async (answers, asked, result) => {
  expect(await search(answers)).toEqual({ asked, result });
});

test('without resolv.conf, an SRV name is looked up as is', async () => {
  expect(await search({ [NAME]: 'found' }, `${config}.missing`)).toEqual({
    asked: [NAME],
    result: NAME,
  });
});

test('with explicit servers, neither kind of name uses the search domains', async () => {
  const dns = await FakeDns.open();
  onTestFinished(async () => dns.close());
  vi.stubEnv('LOCALDOMAIN', 'a.test');
  dns.records.set('web.a.test A', ['10.0.0.1']).set(`${IN_A} SRV`, ['web.a.test:5']);
  const names = createNameResolver([dns.server], config);
  expect(await names.services(IN_A)).toEqual([{ host: 'web.a.test', port: 5 }]);
  await expect(names.services(NAME)).rejects.toMatchObject({ code: 'ENOTFOUND' });
  await expect(names.addresses('web', [4])).rejects.toMatchObject({ code: 'ENOTFOUND' });
});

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
