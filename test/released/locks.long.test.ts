/** Locks and jobs of real processes in rolling deploys from the last release, and back to it. */
import { test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { skipWithout } from '../support/required-tool.ts';
import { LAST_RELEASE } from './build.ts';
import { Deployment, type Version } from './deployment.ts';
import { requireRelease } from './required-release.ts';

const DNS = { HEARSAY_JOIN: 'web', HEARSAY_JOIN_STALE: '3s' };
const VOTERS: Version = { name: 'voters', env: DNS, by: 'voters' };
/** A deploy waits for three starts, and a busy machine is slow at them. */
const timeout = 500_000;

requireRelease();

function released({ name, env, by }: Version): Version {
  return { name: `${name}, released`, env: { ...env, RELEASE: LAST_RELEASE.build() }, by };
}

test.concurrent('one machine', { timeout }, async (context) => {
  const deployment = new Deployment(context);
  const today: Version = { name: 'the referee', env: {}, by: 'referee' };
  await deployment.start(released(today));
  for (const version of [today, released(today)]) await deployment.rollTo(version);
  await deployment.finish();
});

test.concurrent('DNS', { timeout }, async (context) => {
  skipWithoutNamespaces(context, 'dnsmasq');
  const deployment = new Deployment(context);
  await deployment.site.useContainers();
  await deployment.start(released(VOTERS));
  await deployment.rollTo(VOTERS);
  await deployment.rollTo(released(VOTERS));
  await deployment.finish();
});

test.concurrent('Postgres, first with DNS and then alone', { timeout }, async (context) => {
  const { deployment, postgres, both } = await openWithPostgres(context);
  await deployment.start(released(both));
  await deployment.rollTo(both);
  const alone: Version = { name: 'the referee alone', env: postgres, by: 'referee' };
  context.expect(await deployment.refusalOf(alone)).toMatch(/"web".*HEARSAY_CLUSTER/);
  const named = { ...alone, env: { ...postgres, HEARSAY_CLUSTER: 'web' } };
  await deployment.rollTo(named);
  await deployment.rollTo(released(named));
  await deployment.finish();
});

test.concurrent('DNS, and a referee at once', { timeout }, async (context) => {
  const { deployment, both } = await openWithPostgres(context);
  await deployment.start(released(VOTERS));
  const warnings = () => deployment.history.matching(/(in a rollback|to roll back)/);
  await deployment.rollTo(both);
  context.expect(warnings()).toEqual([]);
  // A leader with the referee must see the old process before the rollback replaces that leader.
  await deployment.rollTo(released(VOTERS), () =>
    deployment.history.until('the warning', () => warnings()[0]),
  );
  await deployment.finish();
});

async function openWithPostgres(context: TestContext) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const deployment = new Deployment(context);
  await deployment.site.useContainers();
  const postgres = await deployment.site.startPostgres();
  const both: Version = { name: 'DNS and referee', env: { ...DNS, ...postgres }, by: 'referee' };
  return { deployment, postgres, both };
}
