import { expect, test } from 'vitest';
import { callScenario } from '../../../src/lab/verify/application/calls/call-scenario.ts';
import { runCalls } from '../../../src/lab/verify/application/calls/run-calls.ts';
import type { World } from '../../../src/sim/testing/world.ts';
import { SERVICE_BUGS } from '../../mutations/controls.ts';
import { load } from '../../mutations/mutate.ts';
import { TURN_BUGS } from '../../mutations/turns.ts';
import { root } from '../../support/ensure-built.ts';
import { hearsay, scratch } from '../../support/sim-command.ts';

test('calls and streams pass all checks in 30 random scenarios', async () => {
  const words = 'sim search --faults calls --seeds 30 --shrink-runs 0 --json --out';
  const { out } = await hearsay(...words.split(' '), scratch()('found'));
  const result = JSON.parse(out) as { coverage: { name: string }[] };
  expect(result).toMatchObject({ seeds: 30, found: [] });
  // These checks only apply under some conditions, so they could stop applying unnoticed.
  const loads = ['goodput', 'fair-share', 'broken-agent', 'good-calls'];
  const wanted = [...loads.map((one) => `load checked: ${one}`), 'drain checked: busy'];
  wanted.push('turn checked', 'retry after a decline checked');
  expect(result.coverage.map(({ name }) => name)).toEqual(expect.arrayContaining(wanted));
}, 300_000);

test.for([...SERVICE_BUGS, ...TURN_BUGS])('the search finds the bug $id', async (bug) => {
  const planted = load(root, ['entries/testing.ts'], bug) as { World: typeof World };
  const unseen = new Set(bug.checkers);
  for (let seed = bug.firstSeed; seed < bug.firstSeed + 300 && unseen.size > 0; seed++) {
    const scenario = callScenario({ seed, build: 'test' }, TURN_BUGS.includes(bug));
    const { violations } = await runCalls(scenario, planted.World);
    for (const { checker } of violations) unseen.delete(checker);
  }
  expect([...unseen]).toEqual([]);
});
