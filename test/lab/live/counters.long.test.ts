import { expect, test } from 'vitest';
import { counterScenario } from '../../../src/lab/verify/application/counters/counter-scenario.ts';
import { runCounters } from '../../../src/lab/verify/application/counters/run-counters.ts';
import type { World } from '../../../src/sim/testing/world.ts';
import { COUNTER_BUGS } from '../../mutations/controls.ts';
import { COPY_BUGS } from '../../mutations/copies.ts';
import { load } from '../../mutations/mutate.ts';
import { root } from '../../support/ensure-built.ts';
import { hearsay, scratch } from '../../support/sim-command.ts';

test('holders read the writes of earlier holders in 12 random scenarios', async () => {
  const words = 'sim search --faults counters --seeds 12 --shrink-runs 0 --json --out';
  const { out } = await hearsay(...words.split(' '), scratch()('found'));
  const result = JSON.parse(out) as { coverage: { name: string; total: number }[] };
  expect(result).toMatchObject({ seeds: 12, found: [] });
  // Errors and excuses pass the checks, so they must stay the exception.
  const count = (name: RegExp): number =>
    result.coverage.filter((one) => name.test(one.name)).reduce((sum, one) => sum + one.total, 0);
  expect(count(/^(call rejected|stale read excused)/)).toBeLessThan(count(/^fresh read/) / 10);
}, 300_000);

test.for([...COUNTER_BUGS, ...COPY_BUGS])('the search finds the bug $id', async (bug) => {
  const planted = load(root, ['entries/testing.ts'], bug) as { World: typeof World };
  expect(await unreported(bug.checkers, planted.World, bug.firstSeed)).toEqual([]);
});

/** Searches until all these checkers have reported. Returns those that never do. */
async function unreported(checkers: readonly string[], BuildWorld: typeof World, first: number) {
  const unseen = new Set(checkers);
  for (let seed = first; seed < first + 300 && unseen.size > 0; seed++) {
    const scenario = counterScenario({ seed, build: 'test', hasOverloads: false });
    const { violations } = await runCounters(scenario, BuildWorld);
    for (const { checker } of violations) unseen.delete(checker);
  }
  return [...unseen];
}
