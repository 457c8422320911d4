import { afterEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { burstCost, scenarioCost, type RunCost } from '../runner/run-cost.ts';
import { BURST_DEFAULTS } from '../studies/burst/burst-setting.ts';
import { fittingRuns } from './memory.ts';

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

function fitting(runMb: number, limitMb: number, freeMb: number): number {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(limitMb * 1e6);
  vi.spyOn(process, 'availableMemory').mockReturnValue(freeMb * 1e6);
  return fittingRuns({ ms: 0, bytes: runMb * 1e6, heapBytes: 0 }, false);
}

test('a full file cache neither refuses a run nor leaves it one worker', () => {
  expect(fitting(900, 1000, 10)).toBe(1);
  expect(fitting(100, 1000, 10)).toBeGreaterThan(1);
});

test('a variable overrides the memory limit', () => {
  const refusal = withCode('BAD_OPTION', 'HEARSAY_LAB_MEMORY_MB');
  expect(() => fitting(1500, 1000, 1000)).toThrow(refusal);
  vi.stubEnv('HEARSAY_LAB_MEMORY_MB', '2000');
  expect(fitting(1500, 1000, 1000)).toBe(1);
  vi.stubEnv('HEARSAY_LAB_MEMORY_MB', '2GB');
  expect(() => fitting(1, 1000, 1000)).toThrow(refusal);
});

test('small runs leave room for their threads', () => {
  expect(fitting(30, 512, 64_000)).toBe(3);
});

/** The error with a limit of 1.2 GB; empty if the run fits. */
function refusalOf(cost: RunCost): string {
  vi.stubEnv('HEARSAY_LAB_MEMORY_MB', '1200');
  try {
    fittingRuns(cost, false);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

const scenario = (nodes: number, ...timeline: object[]): RunCost =>
  scenarioCost(parseScenario({ nodes, start: 'converged', timeline }));
const burst = (nodes: number, change: 'churn' | 'merge' | 'outage', count?: number): RunCost =>
  burstCost({ ...BURST_DEFAULTS, nodes, change, ...(count && { count }) });

test('10,000 nodes fit if only a few of them change', () => {
  const costs = [
    scenario(10_000, { atMs: 1000, type: 'power-off', node: 'n7' }),
    burst(10_000, 'churn', 100),
    burst(10_000, 'merge', 10),
  ];
  expect(costs.map(refusalOf)).toEqual(['', '', '']);
});

test.for<[string, (nodes: number) => RunCost]>([
  ['an outage of a third', (nodes) => burst(nodes, 'outage')],
  ['an outage of 500', (nodes) => burst(nodes, 'outage', 500)],
  ['a merge of halves', (nodes) => burst(nodes, 'merge')],
  ['a partition', (nodes) => scenario(nodes, { atMs: 1, type: 'partition', groups: ['n1..n300'] })],
  ['a crash of 10%', (nodes) => scenario(nodes, { atMs: 1, type: 'crash', node: '10%' })],
  ['churn', (nodes) => scenario(nodes, { atMs: 1, type: 'churn', rate: '1%/s', forMs: '60s' })],
  ['a mass start', (nodes) => scenarioCost(parseScenario({ nodes }))],
])('%s is refused with the largest size that fits', ([, costAt]) => {
  const nodes = Number(/at most (\d+) nodes/.exec(refusalOf(costAt(10_000)))?.[1]);
  expect(refusalOf(costAt(nodes))).toBe('');
  expect(refusalOf(costAt(Math.ceil(1.1 * nodes)))).toContain(`at most ${nodes} nodes`);
});

test('a converged start is suggested only if it would fit', () => {
  const suggests = (design: string): boolean =>
    refusalOf(scenarioCost(parseScenario({ nodes: 10_000, design }))).includes('start: converged');
  expect(['hearsay', 'heartbeat'].map(suggests)).toEqual([true, false]);
});
