import { expect, test } from 'vitest';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { drawnAt, scenarioWorkload, type Workload } from './workload.ts';

function workload(timeline: readonly object[], size = 100): Workload {
  const scenario = parseScenario({ nodes: 100, start: 'converged', untilMs: '100s', timeline });
  return scenarioWorkload(drawnAt(scenario, size));
}

test('a share is counted for the size that is asked for', () => {
  const timeline = [{ atMs: 0, type: 'power-off', node: '10%' }];
  expect(workload(timeline)).toMatchObject({ nodes: 100, failures: 10, suspects: 10, joins: 0 });
  expect(workload(timeline, 50)).toMatchObject({ nodes: 50, failures: 5 });
});

test('a share keeps its count in a cluster that lacks a named node', () => {
  const timeline = [{ atMs: 0, type: 'crash', node: ['n99', '10%'] }];
  expect(workload(timeline, 50)).toMatchObject({
    nodes: 50,
    failures: workload(timeline).failures,
  });
});

test('churn adds newcomers to a cluster of the same size, and keeps it busy', () => {
  const churn = workload([{ atMs: 0, type: 'churn', rate: '2%/s', forMs: '50s', exit: 'leave' }]);
  expect(churn).toMatchObject({ nodes: 100, newcomers: 100, joins: 100, leaves: 100, failures: 0 });
  expect(churn.busySeconds).toBeGreaterThan(50);
  expect(churn.busySeconds).toBeLessThan(52);
});

test('a partition cuts off more members from the average node if its sides are equal', () => {
  const cutOff = (group: string): number =>
    workload([{ atMs: 0, type: 'partition', groups: [group] }]).failures;
  expect(['10%', '50%', '90%'].map(cutOff)).toEqual([18, 50, 18]);
});
