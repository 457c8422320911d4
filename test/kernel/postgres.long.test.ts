/** Processes with a real Postgres. `npm run bench -- --only postgres-faults` runs all faults. */
import { join } from 'node:path';
import { beforeAll, test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { NO_VIOLATIONS, violationsOf } from '../recipes/check-history.ts';
import { monotonicMs } from '../recipes/history.ts';
import { Machine } from '../recipes/machine.ts';
import { RELEASE_WITH_LOCKS } from '../released/build.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { skipWithoutNamespaces } from './kernel-lab.ts';
import { FOUNDING, LockFaults, type PostgresUse } from './lock-faults.ts';

beforeAll(() => {
  ensureBuilt();
  if (RELEASE_WITH_LOCKS.isIn()) RELEASE_WITH_LOCKS.build();
}, 2 * BUILD_MS_MAX);

const timeout = 500_000;
const REFEREE: PostgresUse = { POSTGRES: 'referee' };
const SEEDS: PostgresUse = { POSTGRES: 'seeds' };

function open(context: TestContext) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const machine = new Machine();
  const { history, home } = machine;
  const faults = new LockFaults(home, history, 1);
  context.onTestFinished(async () => faults.close().then(async () => machine.close()));
  const expectPromisesKept = (): void => {
    context.expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
    context.expect(history.matching(/^throws/)).toEqual([]);
  };
  return { history, home, faults, expectPromisesKept };
}

test.concurrent('locks outlast a crash and the loss of the table', { timeout }, async (context) => {
  const { history, faults, expectPromisesKept } = open(context);
  await faults.start(3, REFEREE);
  await faults.round(['crash the database']);
  await faults.round(['empty the table']);
  await faults.round(['drop the table', 'kill the leader']);
  expectPromisesKept();
  context.expect(history.matching(/Postgres is down/)).not.toEqual([]);
  context.expect(history.matching(FOUNDING)).toEqual([]);
});

/** Nothing can prevent two holders at the moment of a restore, so the check starts after it. */
test.concurrent('a restore under running processes is reported', { timeout }, async (context) => {
  const { history, home, faults } = open(context);
  await faults.start(2, REFEREE);
  const dump = join(home, 'dump.sql');
  await faults.postgres!.run('pg_dump', '--clean', '--file', dump);
  await faults.round(['rolling deploy']);
  const restoredMs = monotonicMs();
  await faults.postgres!.run('psql', '--single-transaction', '--file', dump);
  const { atMs } = await history.next(/restored from a backup/, restoredMs);
  await history.until('locks', () => history.matching(/^holds report/, atMs).length >= 2);
  context.expect(violationsOf(history.matching(/^/, atMs))).toEqual(NO_VIOLATIONS);
  context.expect(history.matching(/^throws/)).toEqual([]);
});

test.concurrent.for([
  ['postgresReferee and back', [REFEREE, 'release']],
  ['postgresSeeds, and then to postgresReferee', [SEEDS, REFEREE]],
] as const)('deploys lead from the release to %s', { timeout }, async ([, steps], context) => {
  skipWithout(context, `the commit ${RELEASE_WITH_LOCKS.commit}`, () => RELEASE_WITH_LOCKS.isIn());
  const { history, faults, expectPromisesKept } = open(context);
  const released = { ...SEEDS, RELEASE: RELEASE_WITH_LOCKS.build() };
  await faults.start(3, released);
  for (const step of steps) {
    faults.deployNext(step === 'release' ? released : step);
    await faults.round(['rolling deploy']);
    // Only a rollback may need a second founding.
    if (step !== 'release') context.expect(history.matching(FOUNDING)).toHaveLength(1);
  }
  expectPromisesKept();
});
