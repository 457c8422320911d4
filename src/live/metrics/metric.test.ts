import { expect, test } from 'vitest';
import { countDuration, newDurationCounts } from '../../core/index.ts';
import { linesOf, metrics, metricText, type Metric } from './metric.ts';

const textOf = <T>(metric: Metric<T>, source: T) => metricText(metric, linesOf(metric, source));

test('samples have their labels, with escapes', () => {
  const metric: Metric<string> = {
    name: 'cups',
    type: 'gauge',
    help: 'Cups.',
    labels: ['of', 'for'],
    read: (name) => [
      [2, 'tea', name],
      [0.5, 'milk', ''],
    ],
  };
  expect(textOf(metric, 'a"b\\c\n').split('\n')).toEqual([
    '# HELP cups Cups.',
    '# TYPE cups gauge',
    String.raw`cups{of="tea",for="a\"b\\c\n"} 2`,
    'cups{of="milk",for=""} 0.5',
    '',
  ]);
  expect(textOf({ ...metric, read: () => [] }, '')).toBe('');
});

test('each bucket of a histogram includes the smaller ones, in seconds', () => {
  const durations = newDurationCounts();
  for (const ms of [0.1, 1, 1.1, 9999]) countDuration(durations, ms);
  const lines = textOf(
    { name: 'wait_seconds', type: 'histogram', help: 'Waits.', durations: () => durations },
    undefined,
  ).split('\n');
  expect(lines).toContain('wait_seconds_bucket{le="0.00025"} 1');
  expect(lines).toContain('wait_seconds_bucket{le="0.001"} 2');
  expect(lines).toContain('wait_seconds_bucket{le="0.0025"} 3');
  expect(lines).toContain('wait_seconds_bucket{le="5"} 3');
  expect(lines.slice(-4)).toEqual([
    'wait_seconds_bucket{le="+Inf"} 4',
    'wait_seconds_sum 10.0012',
    'wait_seconds_count 4',
    '',
  ]);
});

test('the type follows from the name, and a number is one sample', () => {
  const all = metrics<number>({
    cups_total: { help: 'Cups.', read: (count) => count },
    pots: { help: 'Pots.', read: () => 0 },
    wait_seconds: { help: 'Waits.', durations: () => undefined },
  });
  expect(all.map(({ type }) => type)).toEqual(['counter', 'gauge', 'histogram']);
  expect(all.map((metric) => textOf(metric, 2).split('\n')[2])).toEqual([
    'cups_total 2',
    'pots 0',
    undefined,
  ]);
});
