import { expect, test } from 'vitest';
import { deviation, mean } from '../../basics/statistics.ts';
import { LatencySimulation } from './latency-simulation.ts';
import { rumorBytes, spreadRumors, type RumorMeasure, type RumorOptions } from './rumor.ts';
import { stopRule } from '../../../systems/rumor/stop-rule.ts';

type Setting = Pick<RumorOptions, 'mode' | 'fanout' | 'stop' | 'k' | 'loss'>;

test.each<Setting>([
  { mode: 'push', fanout: 3, stop: 'none' },
  { mode: 'push-pull', fanout: 3, stop: 'none' },
  { mode: 'pull', fanout: 1, stop: 'none', loss: 0.2 },
  { mode: 'push', fanout: 1, stop: 'feedback-counter', k: 2, loss: 0.2 },
  { mode: 'push-pull', fanout: 2, stop: 'feedback-coin', k: 2 },
])('as in rounds, if all arrives in its round: $mode, fanout $fanout, $stop', (setting) => {
  const options = { ...setting, nodes: 300, runs: 500, seed: 1 };
  const rounds = spreadRumors(options).values;
  const messages = spreadRumors({ ...options, latency: [0, 0.33] }).values;
  for (const measure of [
    'rounds',
    'lastTold',
    'residue',
    'messagesPerNode',
  ] satisfies RumorMeasure[]) {
    const [a, b] = [rounds[measure], messages[measure]];
    const error = Math.hypot(deviation(a), deviation(b)) / Math.sqrt(options.runs);
    expect(Math.abs(mean(a) - mean(b)), `${measure} of ${mean(a)}`).toBeLessThanOrEqual(3 * error);
  }
});

test('a slow network delays the rumor, and equal seeds give equal runs', () => {
  const rule = stopRule('feedback-counter', 2);
  const options = { mode: 'push-pull', fanout: 2, rule, nodes: 200, loss: 0.1 } as const;
  const slow = new LatencySimulation(options, [2, 3]);
  const first = slow.run(5);
  expect(first.known.slice(0, 3)).toEqual([1, 1, 1]);
  expect(first.known.at(-1)).toBeGreaterThan(190);
  slow.run(6);
  expect(slow.run(5)).toEqual(first); // No state remains from the last run.
});

test('memory is predicted', () => {
  const base = { mode: 'push', fanout: 3, nodes: 1000, runs: 1, seed: 1 } as const;
  expect(rumorBytes({ ...base, stop: 'none' })).toBe(0);
  expect(rumorBytes({ ...base, stop: 'infect-and-die' })).toBe(14_000);
  expect(rumorBytes({ ...base, stop: 'none', latency: [0.1, 0.4] })).toBe(25_000);
  // Messages of three and a half rounds are on their way.
  expect(rumorBytes({ ...base, stop: 'none', latency: [1, 5] })).toBe(85_000);
});
