/**
 * A primary and a synchronous standby behind one endpoint, with each client of the manual.
 * With FIGURES=1, it prints the time from the repair of the endpoint to the first lock.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test, type TestContext } from 'vitest';
import { sampleWith } from '../manual/samples.ts';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { addHearsay, installProject } from '../support/installed-project.ts';
import { skipWithout } from '../support/required-tool.ts';
import { hasPostgres, PostgresServer, Relay } from './postgres-server.ts';

const FOLDER = resolve('.cache/postgres-clients');
const sample = (text: string): string => sampleWith('docs/reference/postgres.md', text);
const POOL = sample('new Pool(');
/** Code that defines `query`. */
const CLIENTS = {
  // It must heal without a limit on the age of its connection, too.
  pg: POOL.replace(/maxLifetimeSeconds.*/, '') + sample('pool.query('),
  'postgres.js': sample('sql.unsafe('),
  Knex: sample('knex('),
  Drizzle: POOL + sample('drizzle('),
  Kysely: POOL + sample('new Kysely('),
  Sequelize: sample('new Sequelize('),
};

beforeAll(async () => {
  if (!hasPostgres()) return;
  await installProject('test/adapters/postgres-clients', FOLDER);
  addHearsay(FOLDER);
}, BUILD_MS_MAX);

test(
  'locks return after a switchover, a lost host and a restart',
  { timeout: 400_000 },
  async (t) => {
    skipWithout(t, 'postgresql', hasPostgres);
    skipWithout(t, 'pgbouncer');
    const a = await PostgresServer.create();
    t.onTestFinished(async () => a.remove());
    const b = await PostgresServer.create({ primary: a });
    t.onTestFinished(async () => b.remove());
    await requireStandby(a, '*');
    const endpoint = new Relay();
    t.onTestFinished(() => endpoint.close());
    const port = await endpoint.listen(a.port);
    const pooler = await a.startPooler(
      ...POOLER,
      '[databases]',
      `shop = host=127.0.0.1 port=${port} user=postgres dbname=postgres`,
    );
    t.onTestFinished(pooler.stop);

    const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
    const pair = [start(t, 'recipe', url), start(t, 'recipe', url)];
    const apps = [
      ...pair,
      start(t, 'PgBouncer', `postgres://postgres@127.0.0.1:${pooler.port}/shop`),
      ...Object.entries(CLIENTS).map(([name, code]) => start(t, name, url, code)),
    ];
    await untilAllLock('first start', apps);

    // The old primary is back as a standby before the endpoint has moved.
    await a.stop();
    await b.run('psql', '-c', 'SELECT pg_promote()');
    await a.follow(b);
    await requireStandby(b, '*');
    await sleep(OUTAGE_MS);
    endpoint.pointTo(b.port);
    await untilAllLock('switchover', apps);

    endpoint.loseHost();
    await b.crash();
    await requireStandby(a, '');
    await a.run('psql', '-c', 'SELECT pg_promote()');
    await sleep(OUTAGE_MS);
    endpoint.pointTo(a.port);
    await untilAllLock('lost host', apps);

    await a.stop();
    await sleep(OUTAGE_MS);
    await a.start();
    await untilAllLock('restart', apps);

    const lines = pair.flatMap(({ app }) => app.lines);
    expect(lines.filter((line) => /\bpool\b|`query`/.test(line))).toEqual([]);
    const times = lines
      .filter((line) => line.startsWith('held'))
      .map((line) => line.split(' ').slice(1).map(Number))
      .toSorted(([one], [other]) => one! - other!)
      .flatMap(([_token, ...span]) => span);
    expect(times).toEqual(times.toSorted((one, other) => one - other));
  },
);

/** Each name is a cluster, so that no client profits from another one. */
function start(t: TestContext, name: string, url: string, client?: string) {
  const code = `import { setTimeout as sleep } from 'node:timers/promises';
    import { joinCluster } from 'hearsay';
    import { postgresReferee } from 'hearsay/postgres';
    ${client ?? ''}
    const referee = ${client && 'postgresReferee(query)'};
    const cluster = await joinCluster({ referee, retry: true, bind: '127.0.0.1:0' });
    const now = () => process.hrtime.bigint() / 1000n;
    async function hold(lease) {
      const [from, , to] = [now(), await sleep(50), now()];
      if (lease.remainingMs > 0) console.log(['held', lease.token, from, to].join(' '));
    }
    for (;; await sleep(200))
      await cluster.lock('a', hold).catch((error) => console.log(error.message));`;
  const env = { HEARSAY_CLUSTER: name, [client ? 'DATABASE_URL' : 'HEARSAY_REFEREE']: url };
  const app = new AppProcess(['--input-type=module', '-e', code], { cwd: FOLDER, env });
  t.onTestFinished(async () => app.kill());
  return { name, app };
}

async function untilAllLock(
  event: string,
  apps: readonly ReturnType<typeof start>[],
): Promise<void> {
  const startMs = performance.now();
  await Promise.all(
    apps.map(async ({ name, app }) => {
      await app.line(/^held/, app.lines.length);
      const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
      if (process.env['FIGURES']) process.stdout.write(`${event}, ${name}: ${seconds} s\n`);
    }),
  );
}

async function requireStandby(server: PostgresServer, names: string): Promise<void> {
  const set = `ALTER SYSTEM SET synchronous_standby_names = '${names}'`;
  await server.run('psql', '-c', set, '-c', 'SELECT pg_reload_conf()');
}

/** Longer than a lease, so that each later lock needs an answer of the database. */
const OUTAGE_MS = 11_000;
/** Both are 15 s by default. */
const POOLER = ['server_login_retry = 1', 'server_connect_timeout = 4'];
