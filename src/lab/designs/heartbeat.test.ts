import { expect, test } from 'vitest';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { measureScenario } from '../scenario/measure-scenario.ts';

test('the textbook protocol merges after a long partition, also if it started converged', () => {
  const timeline = [{ atMs: '5s', type: 'partition', groups: ['n0..n4'], forMs: '60s' }];
  const scenario = parseScenario({ design: 'heartbeat', nodes: 10, start: 'converged', timeline });
  expect(measureScenario(scenario).measures['healedMs']).toBeGreaterThan(0);
});
