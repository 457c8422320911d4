import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { detect } from '../membership/detect.ts';
import {
  advise,
  ADVICE_RUNS_MAX,
  plannedRun,
  runSearch,
  searchKnob,
  type AdviceOptions,
} from './advise.ts';
import { KNOBS } from './knobs.ts';

const goal: AdviceOptions = {
  nodes: 12,
  loss: 0.02,
  rttMs: 10,
  detectWithinMs: 3000,
  bytesPerSecond: 2000,
  seed: 1,
};

test('the advice keeps both limits, and costs less than faster settings', () => {
  let runs = 0;
  const { chosen, isCheapEnough, isFastEnough, tradeOff } = advise(goal, () => runs++);
  expect([isFastEnough, isCheapEnough, chosen.falseDeaths]).toEqual([true, true, 0]);
  expect(chosen.maxDetectMs).toBeLessThanOrEqual(3000);
  expect(runs).toBeLessThanOrEqual(ADVICE_RUNS_MAX);
  expect(tradeOff).toContain(chosen);
  expect(chosen.bytesPerSecond).toBeLessThan(tradeOff[0]!.bytesPerSecond);
  expect(new Set(tradeOff.map((settings) => settings.runs)).size).toBe(1);
  const bytes = tradeOff.map((settings) => settings.bytesPerSecond);
  expect(bytes).toEqual(bytes.toSorted((a, b) => b - a));
});

test('the advice holds in runs that the search has not seen', () => {
  const options = { ...goal, nodes: 20, loss: 0, rttMs: 20, detectWithinMs: 5000 };
  const { chosen, confirmation } = advise(options);
  expect(confirmation!.kept).toBeGreaterThanOrEqual(99);
  const runs = Array.from({ length: 100 }, (_, i) =>
    detect(plannedRun({ ...options, seed: 5000 + i }, chosen.probeIntervalMs)),
  );
  expect(runs.filter(({ allDeadMs }) => (allDeadMs ?? Infinity) > 5000).length).toBeLessThanOrEqual(
    5,
  );
});

test('goals that exclude each other are reported, with the nearest settings', () => {
  const poor = advise({ ...goal, bytesPerSecond: 20 });
  expect([poor.isFastEnough, poor.isCheapEnough]).toEqual([true, false]);
  const hurried = advise({ ...goal, nodes: 5, rttMs: 100, detectWithinMs: 500 });
  expect(hurried.isFastEnough).toBe(false);
  expect(hurried.chosen.probeIntervalMs).toBe(130);
});

test('a tight limit gets an interval below six round trips', () => {
  const advice = advise({ ...goal, loss: 0.1, rttMs: 80, detectWithinMs: 4000 });
  expect(advice).toMatchObject({ isFastEnough: true, isCheapEnough: true });
  expect(advice.chosen.probeIntervalMs).toBeLessThan(480);
});

test('settings between the measured ones are found if only they keep both limits', () => {
  const small = { ...goal, nodes: 5, loss: 0, detectWithinMs: 5000 };
  const bytesPerSecond = advise(small).chosen.bytesPerSecond - 1;
  const { chosen, confirmation } = advise({ ...small, bytesPerSecond });
  expect(chosen.bytesPerSecond).toBeLessThanOrEqual(bytesPerSecond);
  expect(confirmation!.kept).toBeGreaterThanOrEqual(99);
});

test.each([
  [2, true, 300],
  [3, false, 300],
  [7, false, 100],
])('with %i misses in 100 runs, the lowest value is enough: %s', (misses, isFastEnough, runs) => {
  const result = { ...detect(plannedRun(goal, 1000)), bytesPerNodePerSecond: 1 };
  const search = searchKnob(goal, KNOBS.hearsay);
  let next = search.next([]);
  while (next.done !== true)
    next = search.next(next.value.map((_, i) => ({ ...result, allDeadMs: i < misses ? 4000 : 1 })));
  expect(next.value).toMatchObject({ isFastEnough, confirmation: { runs } });
});

test.each([
  [{ nodes: 1 }, /^nodes: /],
  [{ rttMs: 1000 }, /^detectWithin: /],
])('%j is refused', (change, message) => {
  expect(() => advise({ ...goal, ...change })).toThrow(withCode('BAD_OPTION', message));
});

test.each([
  ['serf', 8000, /^gossip_lan {\n  probe_interval = "\d+ms"\n  probe_timeout  = "\d+ms"\n}$/],
  ['redis-cluster', 5000, /^cluster-node-timeout \d+$/],
  ['cassandra', 20_000, /^phi_convict_threshold: \d(\.\d)?$/],
] as const)(
  'the advice for %s holds with other seeds and times of failure',
  (design, detectWithinMs, native) => {
    const [knob, options] = [KNOBS[design], { ...goal, nodes: 4, detectWithinMs }];
    const { chosen, isFastEnough } = runSearch(searchKnob(options, knob));
    expect(isFastEnough).toBe(true);
    expect(knob.native(chosen)).toMatch(native);
    const times = Array.from({ length: 100 }, (_, i) => {
      const run = plannedRun({ ...options, seed: 5000 + i }, chosen[knob.option]!, knob);
      return detect({ ...run, beforeMs: 30_000 + 100 * i, afterMs: 0 }).allDeadMs ?? Infinity;
    });
    expect(times.filter((ms) => ms > detectWithinMs).length).toBeLessThanOrEqual(5);
    expect(Math.max(...times)).toBeGreaterThan(detectWithinMs / 2);
  },
);

test.each([
  [3000, 5, false],
  [600_000, 16, true],
])(
  'a limit of %i ms gets a threshold that Cassandra accepts',
  (detectWithinMs, phiThreshold, isFastEnough) => {
    const advice = runSearch(searchKnob({ ...goal, nodes: 2, detectWithinMs }, KNOBS.cassandra));
    expect(advice).toMatchObject({ chosen: { phiThreshold }, isFastEnough });
  },
);
