import { expect, test } from 'vitest';
import { joinScenario } from '../../../src/lab/verify/application/joins/join-scenario.ts';
import { runJoins } from '../../../src/lab/verify/application/joins/run-joins.ts';
import type { World } from '../../../src/sim/testing/world.ts';
import { RELEASE_0_7 } from '../../released/build.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { hearsay, scratch } from '../../support/sim-command.ts';

test('every join keeps its guarantees in 60 random mass starts', async () => {
  const words = 'sim search --faults joins --seeds 60 --shrink-runs 0 --json --out';
  const { out } = await hearsay(...words.split(' '), scratch()('found'));
  const result = JSON.parse(out) as { coverage: { name: string; total: number }[] };
  expect(result).toMatchObject({ seeds: 60, found: [] });
  // Warnings and errors pass the checks, so they must stay the exception.
  const joins = (name: RegExp): number =>
    result.coverage.filter((one) => name.test(one.name)).reduce((sum, one) => sum + one.total, 0);
  expect(joins(/^join (warned|rejected|excused)/)).toBeLessThan(joins(/^join complete/) / 5);
}, 300_000);

test.for([
  ['a seed leaves before its wave', 174],
  ['a restarted seed picks up some keys by gossip', 846],
] as const)('a join is complete if %s', async ([, seed]) => {
  const { violations } = await runJoins(joinScenario({ seed, build: 'test' }));
  expect(violations).toEqual([]);
});

test('the search finds the join bugs of release 0.7', async (context) => {
  skipWithout(context, `the commit ${RELEASE_0_7.commit}`, () => RELEASE_0_7.isIn());
  const released = RELEASE_0_7.load('hearsay/testing') as { World: typeof World };
  const unseen = new Set(['missing-map', 'missing-member', 'cancelled-join', 'abandoned-join']);
  for (let seed = 1; seed <= 200 && unseen.size > 0; seed++) {
    const { violations } = await runJoins(joinScenario({ seed, build: 'test' }), released.World);
    for (const { checker } of violations) unseen.delete(checker);
  }
  expect([...unseen]).toEqual([]);
}, 600_000);
