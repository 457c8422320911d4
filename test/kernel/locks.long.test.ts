/** Locks under real faults. `npm run bench -- --only lock-faults` runs all of them, for longer. */
import { beforeAll, test, type TestContext } from 'vitest';
import { holdsOf, NO_VIOLATIONS, violationsOf } from '../recipes/check-history.ts';
import { Machine } from '../recipes/machine.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { skipWithoutNamespaces } from './kernel-lab.ts';
import { FAULTS, FOUNDING, LockFaults } from './lock-faults.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

/** The faults and foundings alone take about a minute. */
const timeout = 500_000;

function open(context: TestContext) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  const machine = new Machine();
  const faults = new LockFaults(machine.home, machine.history, 1);
  context.onTestFinished(async () => faults.close().then(async () => machine.close()));
  return { history: machine.history, faults };
}

test.concurrent(
  'locks keep their promises in a cut, a pause, a crash and a deploy',
  { timeout },
  async (context) => {
    const { history, faults } = open(context);
    await faults.start(3);
    for (const fault of FAULTS.slice(0, 4)) await faults.round([fault]);
    const importers = holdsOf(history.entries).filter(({ name }) => name === 'importer');
    context.expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
    context.expect(importers.length).toBeGreaterThanOrEqual(3);
    context.expect(history.matching(FOUNDING).length).toBeGreaterThanOrEqual(2);
    context.expect(history.matching(/^throws/)).toEqual([]);
  },
);

test.concurrent(
  'the check fails if each side of a partition sees only itself in DNS',
  { timeout },
  async (context) => {
    const { history, faults } = open(context);
    await faults.start(2);
    faults.network.shows = (listed, viewer) => listed === viewer;
    await faults.replicas.cut(() => true);
    await history.until('all three violations', () =>
      Object.values(violationsOf(history.entries)).every((found: string[]) => found.length > 0),
    );
  },
);
