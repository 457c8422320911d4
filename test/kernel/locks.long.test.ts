/** Locks under real faults. `npm run bench -- --only lock-faults` runs all of them, for longer. */
import { test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { holdsOf, NO_VIOLATIONS, violationsOf } from '../recipes/check-history.ts';
import { skipWithout } from '../support/required-tool.ts';
import { skipWithoutNamespaces } from './kernel-lab.ts';
import { FOUNDING, LockFaults, type Fault } from './lock-faults.ts';
import { createSite, type SiteName } from './lock-sites.ts';

/** The faults and foundings alone take about a minute. */
const timeout = 500_000;

async function open(context: TestContext, name: SiteName) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  if (name === 'Postgres') skipWithout(context, 'postgresql', hasPostgres);
  const site = createSite(name);
  context.onTestFinished(async () => site.close());
  await site.open();
  const application = await site.deploy('lock-user.mjs');
  return { site, history: application.history, faults: new LockFaults(application, 1) };
}

/** Each run takes the singleton from its holder at least twice. */
const RUNS: readonly (readonly [SiteName, readonly (readonly Fault[])[]])[] = [
  ['DNS', [['cut off the holder'], ['pause the holder'], ['kill all'], ['rolling deploy']]],
  [
    'Postgres',
    [
      ['reject the packets of the holder'],
      ['cut the leader from the referee', 'pause the holder'],
      ['kill the leader'],
      ['rolling deploy'],
    ],
  ],
  ['one machine', [['pause the holder'], ['kill the holder'], ['delete the record'], ['kill all']]],
];

for (const [name, rounds] of RUNS) {
  test.concurrent(`locks keep their promises in faults: ${name}`, { timeout }, async (context) => {
    const { history, faults } = await open(context, name);
    await faults.start(3);
    for (const round of rounds) await faults.round(round);
    const importers = holdsOf(history.entries).filter((hold) => hold.name === 'importer');
    context.expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
    context.expect(importers.length).toBeGreaterThanOrEqual(3);
    if (name === 'DNS') context.expect(history.matching(FOUNDING).length).toBeGreaterThanOrEqual(2);
    context.expect(history.matching(/^throws/)).toEqual([]);
  });
}

test.concurrent(
  'the check fails if each side of a partition sees only itself in DNS',
  { timeout },
  async (context) => {
    const { site, history, faults } = await open(context, 'DNS');
    await faults.start(2);
    site.network.shows = (listed, viewer) => listed === viewer;
    await faults.replicas.cut(() => true);
    await history.until('all three violations', () =>
      Object.values(violationsOf(history.entries)).every((found: string[]) => found.length > 0),
    );
  },
);
