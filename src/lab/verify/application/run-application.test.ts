import { expect, test } from 'vitest';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { applicationScenario } from './application-scenario.ts';
import { runApplication } from './run-application.ts';

const scenarioOf = (seed: number, nodes?: number): Scenario =>
  applicationScenario({ seed, build: 'test', ...(nodes !== undefined && { nodes }) });

test('a scenario always gives the same run, and another seed another one', async () => {
  const scenario = scenarioOf(1, 2);
  const outcome = await runApplication(scenario);
  expect(outcome.marks).toHaveProperty(['invalidation complete']);
  expect(await runApplication(scenario)).toEqual(outcome);
  expect((await runApplication({ ...scenario, seed: 2 })).traceHash).not.toBe(outcome.traceHash);
});
