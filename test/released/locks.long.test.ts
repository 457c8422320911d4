/** Locks and jobs of real processes in rolling deploys from release 0.2.0, and back to it. */
import { beforeAll, beforeEach, test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { RELEASE_WITH_LOCKS } from './build.ts';
import { Deployment, type Version } from './deployment.ts';

const DNS = { HEARSAY_JOIN: 'web', HEARSAY_JOIN_STALE: '3s' };
/** A deploy waits for three starts, and a busy machine is slow at them. */
const timeout = 500_000;

beforeAll(() => {
  ensureBuilt();
  if (RELEASE_WITH_LOCKS.isIn()) RELEASE_WITH_LOCKS.build();
}, BUILD_MS_MAX);
beforeEach((context) => {
  skipWithout(context, `the commit ${RELEASE_WITH_LOCKS.commit}`, () => RELEASE_WITH_LOCKS.isIn());
});

function released(env = {}): Version {
  return { name: '0.2.0', env: { ...env, RELEASE: RELEASE_WITH_LOCKS.build() }, by: 'voters' };
}

test.concurrent('one machine', { timeout }, async (context) => {
  const deployment = new Deployment(context);
  const today: Version = { name: 'the referee', env: {}, by: 'referee' };
  await deployment.start(released());
  // The second upgrade finds the outdated record of the first.
  for (const version of [today, released(), today]) await deployment.rollTo(version);
  await deployment.finish();
});

test.concurrent('DNS', { timeout }, async (context) => {
  skipWithoutNamespaces(context, 'dnsmasq');
  const deployment = new Deployment(context);
  await deployment.useContainers();
  await deployment.start(released(DNS));
  await deployment.rollTo({ name: 'voters', env: DNS, by: 'voters' });
  await deployment.rollTo(released(DNS));
  await deployment.finish();
});

test.concurrent('DNS, voters, and a referee', { timeout }, async (context) => {
  const { deployment, postgres, both } = await startWithPostgres(context);
  await deployment.rollTo({ name: 'voters', env: DNS, by: 'voters' });
  await deployment.rollTo(both);
  const alone: Version = { name: 'the referee alone', env: postgres, by: 'referee' };
  context.expect(await deployment.refusalOf(alone)).toMatch(/"web".*HEARSAY_CLUSTER/);
  await deployment.rollTo({ ...alone, env: { ...postgres, HEARSAY_CLUSTER: 'web' } });
  await deployment.finish();
});

test.concurrent('DNS, and a referee at once', { timeout }, async (context) => {
  const { deployment, both } = await startWithPostgres(context);
  const warnings = () => deployment.history.matching(/in a rollback/);
  await deployment.rollTo(both);
  context.expect(warnings()).toEqual([]);
  await deployment.rollTo(released(DNS));
  context.expect(warnings()).not.toEqual([]);
  await deployment.finish();
});

async function startWithPostgres(context: TestContext) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const deployment = new Deployment(context);
  await deployment.useContainers();
  const postgres = await deployment.startPostgres();
  await deployment.start(released(DNS));
  const both: Version = { name: 'DNS and referee', env: { ...DNS, ...postgres }, by: 'referee' };
  return { deployment, postgres, both };
}
