/** Compares `status` with the truth, in seeded stories of a supervised fleet. */
import { expect, test } from 'vitest';
import { story } from '../../../../test/agent/fleet-stories.ts';
import { SupervisedFleet } from '../../../../test/agent/supervised-fleet.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { findings } from './findings.ts';
import { isShort, parseMinimums } from './minimums.ts';

const SEEDS = 1000;

/** @param look returns undefined to skip a moment of the story */
function countMistakes(
  look: (fleet: SupervisedFleet, isKnowable: boolean) => ClusterStatus | undefined,
) {
  const counts = { serious: 0, falseOk: 0, short: 0, silent: 0, whole: 0, lastingAlarm: 0 };
  for (let seed = 0; seed < SEEDS; seed++) {
    const fleet = new SupervisedFleet(seed);
    for (const { isKnowable } of story(fleet)) {
      const [truth, status] = [fleet.truth(), look(fleet, isKnowable)];
      if (status === undefined) continue;
      if (truth === 'whole') {
        counts.whole++;
        if (status.lost.count > 0 || status.expected.some(isShort)) counts.lastingAlarm++;
        continue;
      }
      counts.short++;
      if (findings(status)[0].text.endsWith('alive.')) counts.silent++;
      if (truth === 'minor') continue;
      counts.serious++;
      if (status.verdict === 'ok') counts.falseOk++;
    }
  }
  expect(Math.min(counts.serious, counts.whole)).toBeGreaterThan(SEEDS);
  return counts;
}

test('an agent is rarely wrong about what an observer can know', async ({ annotate }) => {
  const counts = countMistakes((fleet, isKnowable) => (isKnowable ? fleet.status() : undefined));
  await annotate(JSON.stringify(counts));
  expect(counts.falseOk).toBeLessThanOrEqual(0.08 * counts.serious);
  expect(counts.silent).toBeLessThanOrEqual(0.05 * counts.short);
  expect(counts.lastingAlarm).toBeLessThanOrEqual(0.02 * counts.whole);
});

test.for(['agent', 'guest'] as const)(
  'with the right minimums, the %s gives no false ok and no lasting false alarm',
  async (viewer, { annotate }) => {
    const counts = countMistakes((fleet) =>
      fleet.status(viewer, { minimums: parseMinimums(fleet.expectations()) }),
    );
    await annotate(JSON.stringify(counts));
    expect(counts).toMatchObject({ falseOk: 0, silent: 0, lastingAlarm: 0 });
  },
);
