/** Processes with a real Postgres. `npm run bench -- --only lock-faults` runs all faults. */
import { join } from 'node:path';
import { beforeAll, test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { NO_VIOLATIONS, violationsOf } from '../recipes/check-history.ts';
import { monotonicMs } from '../recipes/history.ts';
import { LAST_RELEASE } from '../released/build.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { skipWithoutNamespaces } from './kernel-lab.ts';
import { FOUNDING, LockFaults } from './lock-faults.ts';
import { Postgres } from './lock-sites.ts';

beforeAll(() => {
  if (LAST_RELEASE.isIn()) LAST_RELEASE.build();
}, 2 * BUILD_MS_MAX);

const timeout = 500_000;
const REFEREE = { POSTGRES: 'referee' };
const SEEDS = { POSTGRES: 'seeds' };

async function open(context: TestContext) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const site = new Postgres();
  context.onTestFinished(async () => site.close());
  await site.open();
  const application = await site.deploy('lock-user.mjs');
  const { id, history, replicas } = application;
  const faults = new LockFaults(application, 1);
  const { program } = replicas;
  /** Sets variables of `lock-member.mjs` for the processes of new containers. */
  const deployNext = (env: NodeJS.ProcessEnv): void => {
    replicas.program = { ...program, env: { ...program.env, ...env } };
  };
  const expectPromisesKept = (): void => {
    context.expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
    context.expect(history.matching(/^throws/)).toEqual([]);
  };
  return { site, id, history, faults, deployNext, expectPromisesKept };
}

test.concurrent('locks outlast a crash and the loss of the table', { timeout }, async (context) => {
  const { history, faults, expectPromisesKept } = await open(context);
  await faults.start(3);
  await faults.round(['crash the referee']);
  await faults.round(['delete the record']);
  await faults.round(['delete the record', 'kill the leader']);
  expectPromisesKept();
  context.expect(history.matching(/Postgres is down/)).not.toEqual([]);
  context.expect(history.matching(FOUNDING)).toEqual([]);
});

/** Nothing can prevent two holders at the moment of a restore, so the check starts after it. */
test.concurrent('a restore under running processes is reported', { timeout }, async (context) => {
  const { site, id, history, faults } = await open(context);
  await faults.start(2);
  const dump = join(site.folder, 'dump.sql');
  await site.server.run('pg_dump', '-d', id, '--clean', '--file', dump);
  await faults.round(['rolling deploy']);
  const restoredMs = monotonicMs();
  await site.server.run('psql', '-d', id, '--single-transaction', '--file', dump);
  const { atMs } = await history.next(/restoring it from a backup/, restoredMs);
  await history.until('locks', () => history.matching(/^holds report/, atMs).length >= 2);
  context.expect(violationsOf(history.matching(/^/, atMs))).toEqual(NO_VIOLATIONS);
  context.expect(history.matching(/^throws/)).toEqual([]);
});

test.concurrent.for([
  ['postgresReferee and back', [REFEREE, 'release']],
  ['postgresSeeds, and then to postgresReferee', [SEEDS, REFEREE]],
] as const)('deploys lead from the release to %s', { timeout }, async ([, steps], context) => {
  skipWithout(context, `the commit ${LAST_RELEASE.commit}`, () => LAST_RELEASE.isIn());
  const { history, faults, deployNext, expectPromisesKept } = await open(context);
  const released = { ...SEEDS, RELEASE: LAST_RELEASE.build() };
  deployNext(released);
  await faults.start(3);
  for (const step of steps) {
    deployNext(step === 'release' ? released : step);
    await faults.round(['rolling deploy']);
    // Only a rollback may need a second founding.
    if (step !== 'release') context.expect(history.matching(FOUNDING)).toHaveLength(1);
  }
  expectPromisesKept();
});
