import { expect, test } from 'vitest';
import { episodesOf } from '../../../sim/scenario/episodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { joinScenario } from '../application/joins/join-scenario.ts';
import { OVERLOADED_SEEDS_FROM, overloadsOf, type OverloadOptions } from './overloads.ts';
import { randomScenario } from './random-scenario.ts';

const SEEDS = Array.from({ length: 40 }, (_, i) => OVERLOADED_SEEDS_FROM + i);
const SEARCHES: Record<string, (options: OverloadOptions) => Scenario> = {
  membership: (options) => randomScenario({ ...options, design: 'hearsay', build: 'test' }),
  joins: (options) => joinScenario({ ...options, build: 'test' }),
};

test('about a quarter of the ordinary seeds have overloads', () => {
  const drawn = Array.from({ length: 1000 }, (_, seed) => overloadsOf({ seed })).filter(Boolean);
  expect(Math.abs(drawn.length - 250)).toBeLessThan(50);
});

test.for(Object.keys(SEARCHES))('%s: overloads end, and leave the other faults alone', (name) => {
  for (const seed of SEEDS) {
    const { cpu, faults, untilMs, ...rest } = SEARCHES[name]!({ seed });
    const throttles = episodesOf(faults, 'throttle');
    expect([cpu !== undefined, throttles.length > 0]).toEqual([true, true]);
    expect(throttles.filter(({ toMs }) => toMs > untilMs - 60_000)).toEqual([]);
    expect(SEARCHES[name]!({ seed, hasOverloads: false })).toEqual({
      ...rest,
      faults: faults.filter(({ type }) => type !== 'throttle'),
      untilMs: expect.any(Number),
    });
  }
});
