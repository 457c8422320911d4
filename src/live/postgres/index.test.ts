/** What needs no server. `test/adapters/postgres*.test.ts` have the rest. */
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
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

const denied = Object.assign(new Error('Passwort falsch'), { code: '28P01' });

test.each([
  ['a driver in another language', denied],
  ['a query builder', new Error('Failed query', { cause: denied })],
  ['Prisma', Object.assign(new Error('Raw query failed'), { code: 'P2010', meta: denied })],
])('finds the cause in an error of %s', async (_, error) => {
  const { signal } = new AbortController();
  const call = postgresReferee(async () => Promise.reject(error)).read({ cluster: 'a', signal });
  await expect(call).rejects.toThrow(withCode('REFEREE_FAILED', /password \(Passwort falsch\)/));
});
