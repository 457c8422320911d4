import { expect, test } from 'vitest';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { measureScenario } from './measure-scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { expectedMeasures, isUnexpected } from './theory.ts';

const CRASH = { atMs: '10s', type: 'crash', node: 'n3' };
const SILENT = { ...CRASH, type: 'power-off' };
const SLOW = { probeIntervalMs: 2000, suspicionBeta: 2 };
const EVENTS = { atMs: '10s', command: 'publish-many', node: 'n1', argument: '3' };
const AFTER_CRASH = ['crashDetectedMs', 'crashKnown100Ms'];

function expectations(scenario: object): ReturnType<typeof expectedMeasures> {
  return expectedMeasures(parseScenario({ nodes: 10, ...scenario }, SCENARIO_DESIGNS));
}

test.each([
  ['no fault', {}, ['probesPerNodePerSecond']],
  [
    'events',
    { timeline: [EVENTS], untilMs: '20s' },
    ['eventHopsPerNode', 'probesPerNodePerSecond'],
  ],
  ['a crash', { timeline: [CRASH] }, AFTER_CRASH],
  ['a power failure', { timeline: [SILENT] }, AFTER_CRASH],
  ['lostAfterMs', { timeline: [SILENT], config: { lostAfterMs: 2000 } }, ['crashDetectedMs']],
  ['another interval', { timeline: [SILENT], config: SLOW }, AFTER_CRASH],
  [
    'textbook push',
    { design: 'heartbeat', config: { mode: 'push', fanout: 2 }, timeline: [CRASH] },
    ['startKnown100Ms', ...AFTER_CRASH],
  ],
  ['textbook push-pull', { design: 'heartbeat' }, ['startKnown100Ms']],
])('simulated runs agree with theory: %s', (_, settings, measures) => {
  const scenario = parseScenario({ nodes: 10, untilMs: '40s', ...settings }, SCENARIO_DESIGNS);
  const theory = expectedMeasures(scenario);
  expect(Object.keys(theory)).toEqual(measures);
  const runs = Array.from({ length: RUNS }, (__, seed) => measureScenario({ ...scenario, seed }));
  for (const [name, expected] of Object.entries(theory)) {
    const values = runs.map((run) => run.measures[name]!);
    expect([name, isUnexpected(expected, values), values]).toEqual([name, false, values]);
  }
});

const RUNS = 12;

test.each([
  ['loss', { network: { loss: 0.1 } }],
  ['long latency', { network: { latency: '100ms' } }],
  ['two crashes', { timeline: [CRASH, { ...CRASH, node: 'n4' }] }],
  ['a partition', { timeline: [{ atMs: '10s', type: 'partition', groups: ['n1'] }] }],
  ['a crash at the start', { timeline: [{ ...CRASH, atMs: '1s' }] }],
  ['a few nodes', { nodes: 3 }],
  ['another design', { design: 'cassandra' }],
])('there is no theory for %s', (_, settings) => {
  expect(expectations({ untilMs: '60s', ...settings })).toEqual({});
});

test('a run that may end too early has no theory for the end', () => {
  const scenario = { timeline: [SILENT], untilMs: '20s' };
  expect(Object.keys(expectations(scenario))).toEqual(['crashDetectedMs']);
});

test('a mean contradicts an expectation if chance does not explain it', () => {
  const expected = { low: 10, high: 12, deviation: 1, formula: 'push' } as const;
  const isFar = (...values: number[]): boolean => isUnexpected(expected, values);
  expect(isFar(20, 20, 20)).toBe(false);
  expect(isFar(13, 13, 13, 13, 13)).toBe(false);
  expect(isFar(5, 15, 25, 15, 15)).toBe(false);
  expect(isFar(14, 14, 14, 14, 14)).toBe(true);
  expect(isFar(8, 8, 8, 8, 8)).toBe(true);
});
