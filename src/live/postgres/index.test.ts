/** What needs no server. `test/adapters/postgres*.test.ts` have the rest. */
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { discover } from '../discovery/discover.ts';
import { postgresReferee, postgresSeeds } from './index.ts';

const query = async (): Promise<undefined> => undefined;

test.each(['', 'a b', 'a"b', 'a;b', 'a.b.c', 'Users', '1a', 'a.', 'a\n', 'a'.repeat(64), 7])(
  'refuses the table name %j',
  (table) => {
    const options = { table: table as string };
    expect(() => postgresSeeds(query, options)).toThrow(withCode('BAD_OPTION', 'table'));
  },
);

test('refuses a pool instead of a function, and wrong options', () => {
  expect(() => postgresSeeds({ query } as never)).toThrow(withCode('BAD_OPTION'));
  expect(() => postgresSeeds(query, { expiryMs: 30 })).toThrow(withCode('BAD_OPTION', 'expiryMs'));
  expect(() => postgresSeeds(query, { tabel: 'a' } as never)).toThrow(withCode('BAD_OPTION'));
});

test('says so if `query` returns nothing', async () => {
  const { signal } = new AbortController();
  const call = postgresSeeds(query)({ cluster: 'a', address: '10.0.0.1:7946', id: 'a', signal });
  await expect(call).rejects.toThrow(withCode('SEEDS_FAILED', '`query`'));
});

test('the referee checks the same options', () => {
  expect(() => postgresReferee({ query } as never)).toThrow(withCode('BAD_OPTION', 'Referee'));
  expect(() => postgresReferee(query, { table: 'a b' })).toThrow(withCode('BAD_OPTION', 'Referee'));
  expect(() => postgresReferee(query, { expiryMs: NaN })).toThrow(withCode('BAD_OPTION', 'expiry'));
});

test.each([
  'sesame',
  'host=db password=sesame',
  'mysql://app:sesame@db/shop',
  'kubernetes:app:sesame',
  'postgres://app:sesame',
  'postgres://app:12/sesame@db/shop',
  'postgres://app:a@sesame#b@db/shop',
  'postgres://app:a@sesame?b@db/shop',
  'postgres://db/shop&password=sesame',
  'postgres://db/shop?user=app;password=sesame',
])('refuses %s without showing it', async (text) => {
  for (const [name, use] of Object.entries({
    connectionString: async () => postgresReferee({ connectionString: text }),
    postgresReferee: async () => postgresReferee(text as never),
    HEARSAY_REFEREE: async () => discover({}, { variables: { HEARSAY_REFEREE: text } }),
  })) {
    const call = use();
    await expect(call).rejects.toThrow(withCode('BAD_OPTION', name));
    expect(inspect(call, { depth: null })).not.toContain('sesame');
  }
});

test.each([
  'postgresql://app:a%2Fb@[::1]:5432/shop?sslmode=verify-full\n',
  'postgres://app@server:a@b@db/shop',
  'postgres://app:a,b@db/shop?options=-csearch_path=a,b',
  'postgres://app:a@/shop?host=/run/postgresql',
  'postgres://db/shop?user=app&password=a',
])('accepts %j', (connectionString) => {
  expect(postgresReferee({ connectionString, expiryMs: 60_000 }).seeds?.expiryMs).toBe(60_000);
});

test('refuses a missing connection string, instead of using the defaults of pg', () => {
  expect(() => postgresReferee({ connectionString: undefined })).toThrow(withCode('BAD_OPTION'));
});

const denied = Object.assign(new Error('Passwort falsch'), { code: '28P01' });

test.each([
  ['a driver in another language', denied],
  ['a query builder', new Error('Failed query', { cause: denied })],
  ['Sequelize', Object.assign(new Error('Failed'), { parent: denied })],
  ['Knex', Object.assign(new Error('SELECT (1)::text - Passwort falsch'), { code: '28P01' })],
  ['Prisma', Object.assign(new Error('Raw query failed'), { code: 'P2010', meta: denied })],
])('finds the cause in an error of %s', async (_, error) => {
  const { signal } = new AbortController();
  const call = postgresReferee(async () => Promise.reject(error)).read({ cluster: 'a', signal });
  await expect(call).rejects.toThrow(withCode('REFEREE_FAILED', /password \(Passwort falsch\)/));
});

test.each([
  ['Raw query failed. Code: `25006`. Message: `nur lesen`', 'is read-only'],
  ['query_wait_timeout', 'that it can reach Postgres'],
])('explains "%s"', async (message, words) => {
  const { signal } = new AbortController();
  const referee = postgresReferee(async () => Promise.reject(new Error(message)));
  await expect(referee.read({ cluster: 'a', signal })).rejects.toThrow(words);
});

test.each([
  ['28000', 'no pg_hba.conf entry for host "10.0.0.1", no encryption', 'add `sslmode=verify-full`'],
  ['28000', 'kein pg_hba.conf-Eintrag, keine Verschlüsselung', '`sslmode`'],
  ['08P01', 'SSL required', 'add `sslmode=verify-full`'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate', 'sslrootcert=FILE'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'self-signed certificate in chain', 'sslrootcert=FILE'],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'unable to get local issuer', 'sslrootcert=FILE'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'Hostname/IP does not match', 'use a host name'],
  ['CERT_HAS_EXPIRED', 'certificate has expired', 'renew'],
  [undefined, 'The server does not support SSL connections', '`sslmode`'],
])('says what to change in the URL after %s: %s', async (code, message, words) => {
  const { signal } = new AbortController();
  const error = Object.assign(new Error(message), { code });
  const referee = postgresReferee(async () => Promise.reject(error));
  await expect(referee.read({ cluster: 'a', signal })).rejects.toThrow(words);
});

test.each(['app@a:5432,b:5432/shop', 'a,b/shop', '/shop?host=a,b'])(
  'refuses several hosts in postgres://%s',
  (rest) => {
    const connectionString = `postgres://${rest}`;
    expect(() => postgresReferee({ connectionString })).toThrow(withCode('BAD_OPTION', 'one host'));
  },
);
