/** The referee with a connection string, in programs and commands. */
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { inspect } from 'node:util';
import { beforeAll, beforeEach, describe, test, type TestContext } from 'vitest';
import { postgresReferee } from '../../src/entries/postgres.ts';
import { refereeTests } from '../../src/entries/testing.ts';
import { TlsAuthority } from '../live/security/tls-authority.ts';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { withCode } from '../support/with-code.ts';
import { hasPostgres, PostgresServer } from './postgres-server.ts';

const SHOP = { cluster: 'shop', signal: new AbortController().signal };
const [bare, project] = [temporaryFolder(), temporaryFolder()];
const certificates = temporaryFolder();
let server: PostgresServer;
const urlOf = ({ port }: PostgresServer): string =>
  `postgres://guarded:sesame%2F1@127.0.0.1:${port}/postgres`;

beforeAll(async () => {
  if (!hasPostgres()) return undefined;
  server = await PostgresServer.create();
  await server.run('psql', '-c', `CREATE ROLE guarded SUPERUSER LOGIN PASSWORD 'sesame/1'`);
  return async () => server.remove();
}, BUILD_MS_MAX);
beforeEach((context) => void skipWithout(context, 'postgresql', hasPostgres));

describe.concurrent('a connection of hearsay', () => {
  test('passes the conformance tests', async (t) => {
    const query = server.queryOf(t);
    const tests = refereeTests({
      connect: () =>
        postgresReferee({
          connectionString: urlOf(server).replace('guarded', 'postgres'),
          table: 'own',
        }),
      remove: async (cluster) => query('DELETE FROM own WHERE id = $1', [cluster]),
      now: Date.now,
    });
    for (const { name, run } of tests) await t.expect(run(), name).resolves.toBeUndefined();
  });

  test('names the cause of a failure, but not the password', async (t) => {
    const standby = await PostgresServer.create({ primary: server });
    t.onTestFinished(async () => standby.remove());
    const url = urlOf(server);
    for (const [words, connectionString] of Object.entries({
      'rejected the password': url.replace('%2F', ''),
      'database does not exist': `${url}2`,
      'cannot use the connection string': `${url}?sslrootcert=missing.pem`,
      'remove `sslrootcert=system`': `${url}?sslrootcert=system`,
      'replace it with `sslmode': `${url}?ssl=require`,
      'the query reached a standby': urlOf(standby),
    })) {
      const call = postgresReferee({ connectionString }).read(SHOP);
      await t.expect(call).rejects.toThrow(withCode('REFEREE_FAILED', words));
      t.expect(inspect(call, { depth: null, showHidden: true })).not.toContain('sesame');
    }
  });

  test('connects after following the advice about TLS', async (t) => {
    skipWithout(t, 'openssl');
    const hosted = await PostgresServer.create();
    t.onTestFinished(async () => hosted.remove());
    await hosted.run('psql', '-c', 'CREATE ROLE certified SUPERUSER LOGIN');
    const tls = new TlsAuthority(certificates).issue(); // It doesn't list 127.0.0.1.
    const files = { sslrootcert: tls.ca, sslcert: tls.cert, sslkey: tls.key };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(certificates, name), text);
    const follow = async (parameters: string, advice: string, user = 'postgres') => {
      const read = async (query: string) => {
        const url = new URL(`postgres://${user}@127.0.0.1:${hosted.port}/postgres`);
        for (const [name, value] of new URLSearchParams(query))
          url.searchParams.set(name, value === 'FILE' ? join(certificates, name) : value);
        return postgresReferee({ connectionString: url.href }).read(SHOP);
      };
      await t.expect(read(parameters)).rejects.toThrow(withCode('REFEREE_FAILED', advice));
      await read(`${parameters}&${advice}`);
    };

    await follow('sslmode=prefer', 'sslmode=disable');
    await hosted.enableTls(tls);
    const onlyCa = 'sslmode=verify-ca&sslrootcert=FILE&uselibpqcompat=true';
    for (const mode of ['require', 'verify-ca', 'verify-full'])
      await follow(`sslmode=${mode}&sslrootcert=FILE`, onlyCa);
    await follow('sslmode=require', 'sslmode=require&uselibpqcompat=true');
    await follow('sslmode=verify-ca&uselibpqcompat=true', 'sslrootcert=FILE');
    await follow(onlyCa, 'sslcert=FILE&sslkey=FILE', 'certified');
  });

  test("ignores Prisma's schema parameter, and says so if that matters", async (t) => {
    const read = async (schema: string, table: string, user = 'guarded') => {
      const connectionString = `${urlOf(server).replace('guarded', user)}?schema=${schema}`;
      return postgresReferee({ connectionString, table }).read(SHOP);
    };
    const words = '`schema=orders` in the URL is ignored';
    t.expect(await read('orders', 'prisma')).toHaveProperty(
      'warning',
      t.expect.stringContaining(words),
    );
    t.expect(await read('public', 'prisma')).toHaveProperty('warning', undefined);
    t.expect(await read('orders', 'public.prisma')).toHaveProperty('warning', undefined);
    await server.run(
      'psql',
      '-c',
      'CREATE ROLE tenant LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC',
    );
    for (const table of ['prisma', 'missing'])
      await t.expect(read('orders', table, 'tenant')).rejects.toThrow(words);
  });

  test('leaves no session behind that waits for a locked row', async (t) => {
    const referee = postgresReferee({ connectionString: urlOf(server), table: 'stuck' });
    const { record } = await referee.replace({ ...SHOP, version: undefined, text: 'a' });
    const locker = server.queryOf(t, { max: 1, idleTimeoutMillis: 0 });
    await locker('BEGIN; SELECT FROM stuck FOR UPDATE', []);
    const write = referee.replace({ ...SHOP, version: record!.version, text: 'b' });
    await t.expect(write).rejects.toThrow(withCode('REFEREE_FAILED', 'too long'));
    const waiting = async () => locker('SELECT FROM pg_locks WHERE NOT granted', []);
    await t.expect.poll(waiting, { timeout: 60_000, interval: 500 }).toHaveProperty('rowCount', 0);
  });

  test('serves the commands, and lets a program end', async (t) => {
    const code = `const cluster = await (await import('hearsay')).joinCluster();
      await cluster.lock('report', () => (console.log('held'), process.stdin.toArray()));
      await cluster.leave();`;
    const app = start(t, ['--input-type=module', '-e', code]);
    const command = async (...args: string[]) => outputOf(start(t, ['dist/cli/main.js', ...args]));
    await app.line(/^held/);
    t.expect(await command('locks')).toContain('report');
    t.expect(await command('info', '--json')).not.toContain('sesame');
    app.child.stdin.end();
    t.expect(await outputOf(app)).not.toContain('sesame');
    t.expect(await command('lock', 'report', '--app', '--', 'node', '-p', '6 * 7')).toContain('42');
  });

  test('asks for pg, and also finds it in the working folder', async (t) => {
    for (const path of ['package.json', 'dist/bundle']) {
      cpSync(path, join(bare, path), { recursive: true });
    }
    const code = `require(process.argv[1]).joinCluster({ cluster: 'bare' })
      .then((cluster) => cluster.leave(), (error) => console.log(error.code, error.message));`;
    const args = ['-e', code, join(bare, 'dist/bundle/entries/hearsay.cjs')];
    t.expect(await outputOf(start(t, args, project))).toMatch(/REFEREE_FAILED.*npm install pg/);
    symlinkSync(resolve('node_modules'), join(project, 'node_modules'));
    t.expect(await outputOf(start(t, args, project))).not.toContain('REFEREE_FAILED');
  });
});

function start(t: TestContext, args: string[], cwd = process.cwd()): AppProcess {
  const env = {
    HEARSAY_REFEREE: urlOf(server),
    HEARSAY_CLUSTER: 'shop',
    HEARSAY_BIND: '127.0.0.1:0',
  };
  const app = new AppProcess(args, { cwd, env });
  t.onTestFinished(async () => app.kill());
  return app;
}

async function outputOf(app: AppProcess): Promise<string> {
  if ((await app.ended()) !== 0) throw new Error(app.lines.join('\n'));
  return app.lines.join('\n');
}
