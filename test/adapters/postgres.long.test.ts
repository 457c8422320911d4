/** `postgresSeeds` with real servers. The tests mostly wait, so they run at once. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Client, type Pool } from 'pg';
import postgres from 'postgres';
import { afterAll, beforeAll, beforeEach, describe, test, type TestContext } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { joinCluster, type Cluster, type JoinClusterOptions } from '../../src/entries/hearsay.ts';
import type { Lease, SeedsFunction, SeedsRequest } from '../../src/entries/hearsay.ts';
import { postgresSeeds, type PostgresQuery } from '../../src/entries/postgres.ts';
import { skipWithout } from '../support/required-tool.ts';
import { withCode } from '../support/with-code.ts';
import { freePorts, until } from '../systems/live/program-process.ts';
import { hasPostgres, PostgresServer, Relay } from './postgres-server.ts';

let server: PostgresServer;
let admin: Pool;

beforeAll(async () => {
  if (!hasPostgres()) return undefined;
  server = await PostgresServer.create();
  admin = server.pool();
  return async () => server.remove();
});
beforeEach((context) => void skipWithout(context, 'postgresql', hasPostgres));
afterAll(async () => admin?.end());

describe.concurrent('the table', () => {
  test('is created once if many start together, and each sees the earlier ones', async (t) => {
    const results = await Promise.all(
      Array.from({ length: 12 }, async (_, i) =>
        postgresSeeds(server.queryOf(t), { table: 'crowd' })(request(i + 1)),
      ),
    );
    const sees = (i: number, j: number): boolean => results[i]!.includes(request(j + 1).address);
    for (const i of results.keys())
      for (const j of results.keys()) t.expect(sees(i, j) || sees(j, i)).toBe(true);
  });

  test('is shared by clusters, and loses expired and removed rows', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'public.user' });
    await seeds(request(1));
    await seeds(request(2));
    t.expect(await seeds({ ...request(3), cluster: "o'ther" })).toEqual(['10.0.0.3:7946']);
    await admin.query(`UPDATE "user" SET expires_at = now() WHERE id = 'id-1'`);
    t.expect(await seeds(request(4))).toEqual(['10.0.0.2:7946', '10.0.0.4:7946']);
    await seeds.remove!(request(2));
    const { rows } = await admin.query('SELECT id FROM "user" ORDER BY id');
    t.expect(rows).toEqual([{ id: 'id-3' }, { id: 'id-4' }]);
  });

  test('keeps the row of a successor at the same address', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'successor' });
    await seeds(request(1));
    t.expect(await seeds({ ...request(1), id: 'next' })).toEqual(['10.0.0.1:7946']);
    await seeds.remove!(request(1));
    t.expect(await seeds(request(2))).toEqual(['10.0.0.1:7946', '10.0.0.2:7946']);
  });

  test('is created again after it was dropped', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'dropped' });
    await seeds(request(1));
    await admin.query('DROP TABLE dropped');
    t.expect(await seeds(request(1))).toEqual(['10.0.0.1:7946']);
  });

  test('works with postgres.js and pg behind pooling by transaction', async (t) => {
    skipWithout(t, 'pgbouncer');
    const pooler = await server.startPooler();
    t.onTestFinished(async () => pooler.stop());
    const { port } = pooler;
    const sql = postgres({ host: '127.0.0.1', port, user: 'postgres' });
    t.onTestFinished(async () => sql.end());
    const first = postgresSeeds(async (text, values) => sql.unsafe(text, values), { table: 'js' });
    await Promise.all(Array.from({ length: 8 }, async () => first(request(1))));
    const second = postgresSeeds(server.queryOf(t, { port }), { table: 'js' });
    t.expect(await second(request(2))).toEqual(['10.0.0.1:7946', '10.0.0.2:7946']);
    await first.remove!(request(2));
    t.expect(await first(request(1))).toEqual(['10.0.0.1:7946']);
  });

  test('names the statements that give a role what it lacks', async (t) => {
    await admin.query('CREATE ROLE app LOGIN; CREATE SCHEMA own; GRANT USAGE ON SCHEMA own TO app');
    const seeds = postgresSeeds(server.queryOf(t, { user: 'app', database: 'postgres' }), {
      table: 'own.processes',
    });
    for (const statement of [/CREATE TABLE .*\)/, /GRANT .*/]) {
      const error = await start(t, 'rights', seeds).catch((thrown: unknown) => thrown);
      t.expect(error).toMatchObject({ name: 'UsageError', code: 'SEEDS_FAILED' });
      await admin.query(statement.exec((error as Error).message)![0]);
    }
    t.expect((await start(t, 'rights', seeds)).members.size).toBe(1);
  });

  test('refuses a replica, also if only reads go there', async (t) => {
    const toPrimary = server.queryOf(t);
    await postgresSeeds(toPrimary, { table: 'copied' })(request(1));
    const replica = await PostgresServer.create({ primary: server });
    t.onTestFinished(async () => replica.remove());
    const toReplica = server.queryOf(t, { port: replica.port });
    const split: PostgresQuery = (text, values) =>
      (text.includes('isUncommitted') ? toReplica : toPrimary)(text, values);
    for (const query of [toReplica, split]) {
      const call = postgresSeeds(query, { table: 'copied' })(request(2));
      await t.expect(call).rejects.toThrow(withCode('SEEDS_FAILED', 'primary'));
    }
  });

  test('refuses a renewal that is not committed, or was rolled back', async (t) => {
    const client = new Client({ host: '127.0.0.1', port: server.port, user: 'postgres' });
    await client.connect();
    t.onTestFinished(async () => client.end());
    let rollsBack = false;
    const query: PostgresQuery = async (text, values) => {
      if (!rollsBack) return client.query(text, values);
      await client.query('BEGIN');
      const result = await client.query(text, values);
      await client.query('ROLLBACK');
      return result;
    };
    const seeds = postgresSeeds(query, { table: 'open' });
    await seeds(request(1));
    await client.query('BEGIN');
    await t.expect(seeds(request(1))).rejects.toThrow(withCode('SEEDS_FAILED', 'transaction'));
    await client.query('ROLLBACK');
    await seeds(request(1));
    rollsBack = true;
    await t.expect(seeds(request(2))).rejects.toThrow(withCode('SEEDS_FAILED', 'stale data'));
  });

  test('keeps loopback of other machines apart, and shows a shared address', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'apart' });
    await seeds(request(1));
    await admin.query(`INSERT INTO apart VALUES
      ('shop', 'a', '127.0.0.1:7946', 'laptop', now(), now() + '1 hour'),
      ('shop', 'b', '10.0.0.1:7946', 'other', now(), now() + '1 hour')`);
    t.expect(await seeds(request(1))).toEqual(['10.0.0.1:7946', '10.0.0.1:7946']);
    await t.expect(seeds(request(2))).rejects.toThrow(withCode('SEEDS_FAILED', 'laptop'));
  });
});

describe.concurrent('a cluster', () => {
  test('forms from nodes that start together, and leave() removes their rows', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'together' });
    const nodes = await Promise.all([1, 2, 3, 4].map(async () => start(t, 'together', seeds)));
    await until('one cluster', () => nodes.every(({ members }) => members.size === 4));
    await Promise.all(nodes.slice(1).map(async (node) => node.leave()));
    const { rows } = await admin.query('SELECT address FROM together');
    t.expect(rows).toEqual([{ address: nodes[0]!.self.address }]);
  });

  test('forms without names, in the cluster that the table stands for', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'nameless' });
    await t.expect(joinCluster({ seeds })).rejects.toThrow(withCode('NO_SECRET'));
    const options = { seeds, bind: '127.0.0.1:0', joinTimeoutMs: 60_000, logger: SILENT };
    await using a = await joinCluster(options);
    await using b = await joinCluster(options);
    await hold(a, 'importer');
    t.expect(await b.lock('importer', { ifAvailable: true }, () => 'granted')).toBeUndefined();
    const { rows } = await admin.query('SELECT cluster FROM nameless');
    t.expect(rows).toEqual([{ cluster: 'default' }, { cluster: 'default' }]);
  });

  test('does not start while the database is down or silent', async (t) => {
    const relay = new Relay();
    t.onTestFinished(() => relay.close());
    relay.setCut(true);
    const ports = {
      ECONNREFUSED: (await freePorts(1))[0]!,
      within: await relay.listen(server.port),
    };
    for (const [word, port] of Object.entries(ports)) {
      const seeds = postgresSeeds(server.queryOf(t, { port }));
      const joined = start(t, 'down', seeds, { joinTimeoutMs: 4000 });
      await t.expect(joined).rejects.toThrow(withCode('SEEDS_FAILED', word));
    }
  });

  test('keeps its lock while the database restarts, and takes new nodes afterwards', async (t) => {
    const own = await PostgresServer.create();
    t.onTestFinished(async () => own.remove());
    const seeds = postgresSeeds(server.queryOf(t, { port: own.port }), { expiryMs: 120_000 });
    const warnings: string[] = [];
    const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
    const [a, b] = [await start(t, 'down', seeds, { logger }), await start(t, 'down', seeds)];
    const lease = await hold(a, 'importer');
    await own.stop();
    await until('a warning', () => warnings.some((text) => text.startsWith('seeds:')));
    t.expect(await b.lock('other', () => 'granted')).toBe('granted');
    const joining = start(t, 'down', seeds, { retry: true });
    await own.start();
    const c = await joining;
    await until('one cluster', () => c.members.size === 3);
    t.expect(await c.lock('importer', { ifAvailable: true }, () => 'granted')).toBeUndefined();
    t.expect(lease.signal.aborted).toBe(false);
  });

  test('loses a holder that is cut off from the database before its row expires', async (t) => {
    const relay = new Relay();
    t.onTestFinished(() => relay.close());
    const options = { table: 'cut', expiryMs: 15_000 };
    const port = await relay.listen(server.port);
    const a = await start(t, 'cut', postgresSeeds(server.queryOf(t, { port }), options));
    const b = await start(t, 'cut', postgresSeeds(server.queryOf(t), options));
    const first = await hold(a, 'importer');
    let abortedAt = Infinity;
    first.signal.addEventListener('abort', () => (abortedAt = Date.now()));
    relay.setCut(true);
    const { rows } = await admin.query('SELECT * FROM cut WHERE address = $1', [a.self.address]);
    await once(first.signal, 'abort');
    const again = hold(a, 'importer');
    // The call of a node that cannot hold the lock does not block others.
    await until('a leader', () => b.lockStatus.state === 'ready' && a.lockStatus.leader !== a.name);
    const second = await b.lock('importer', (lease) => lease);
    t.expect(first.signal.reason).toMatchObject({ code: 'LOCK_LOST' });
    t.expect(abortedAt).toBeLessThan(rows[0].expires_at.getTime());
    t.expect(second.token).toBeGreaterThan(first.token);
    await until('a reason', () => a.lockStatus.why?.startsWith('seeds:') === true);
    relay.setCut(false);
    t.expect((await again).token).toBeGreaterThan(second.token);
  });

  test('founds again after a crash, although the row is still there', async (t) => {
    const seeds = postgresSeeds(server.queryOf(t), { table: 'crashed', expiryMs: 600_000 });
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    await seeds({ ...request(1), cluster: 'crashed', address });
    const node = await start(t, 'crashed', seeds);
    t.expect(await node.lock('migrations', () => 'ran')).toBe('ran');
  });

  test.for(['firewall', 'advertise'])(
    'does not found beside a renewed row: %s',
    async (word, t) => {
      const seeds = postgresSeeds(server.queryOf(t), { table: word });
      const node = await start(t, word, seeds);
      const refusing = `127.0.0.1:${(await freePorts(1))[0]}`;
      const address = word === 'firewall' ? refusing : node.self.address;
      const renew = async (): Promise<unknown> => seeds({ ...request(1), cluster: word, address });
      await renew();
      const locked = node.lock('migrations', () => 'ran');
      const started = performance.now();
      const namesCause = (): boolean => node.lockStatus.why?.includes(word) === true;
      // A founding would take 12 s.
      while (performance.now() - started < 14_000 || !namesCause()) {
        await Promise.all([renew(), setTimeout(500)]);
        t.expect(node.lockStatus.state).toBe('blocked');
      }
      t.expect(await locked).toBe('ran');
    },
  );
});

function request(n: number): SeedsRequest {
  const { signal } = new AbortController();
  return { cluster: 'shop', address: `10.0.0.${n}:7946`, id: `id-${n}`, signal };
}

let nodes = 0;

async function start(
  t: TestContext,
  cluster: string,
  seeds: SeedsFunction,
  options: Partial<JoinClusterOptions> = {},
): Promise<Cluster> {
  const common = { name: `node-${++nodes}`, bind: '127.0.0.1:0', joinTimeoutMs: 60_000 };
  const node = await joinCluster({ ...common, logger: SILENT, ...options, cluster, seeds });
  t.onTestFinished(async () => void (await node.leave()));
  return node;
}

/** Resolves when the node has the lock. It keeps the lock until the lease ends. */
async function hold(node: Cluster, name: string): Promise<Lease> {
  return new Promise((resolve, reject) => {
    const keep = async (lease: Lease): Promise<void> => {
      resolve(lease);
      await once(lease.signal, 'abort');
    };
    node.lock(name, keep).catch(reject);
  });
}
