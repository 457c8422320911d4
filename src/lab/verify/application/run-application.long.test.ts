import { expect, test } from 'vitest';
import { parseScenario } from '../../../sim/scenario/parse-scenario.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { EXCEPTION } from '../search/search.ts';
import { applicationScenario } from './application-scenario.ts';
import { runApplication, shrinkApplication } from './run-application.ts';

const scenarioOf = (seed: number, nodes?: number): Scenario =>
  applicationScenario({ seed, build: 'test', ...(nodes !== undefined && { nodes }) });

test('a seed always gives the same scenario, which a file keeps', () => {
  for (let seed = 0; seed < 100; seed++) {
    expect(parseScenario(JSON.parse(JSON.stringify(scenarioOf(seed))))).toEqual(scenarioOf(seed));
  }
});

test('a failing scenario is shrunk to the process and the command that cause it', async () => {
  const drawn = scenarioOf(1, 2);
  const node = (drawn.nodes as readonly { name: string }[])[1]!.name;
  const wrong = { atMs: 2500, type: 'command', node, command: 'unknown' } as const;
  const faults = [wrong, ...drawn.faults].toSorted((a, b) => a.atMs - b.atMs);
  const { scenario, outcome } = await shrinkApplication({ ...drawn, faults }, EXCEPTION);
  expect(scenario).toMatchObject({ faults: [wrong], nodes: [{ name: node }] });
  expect(await runApplication(scenario)).toEqual(outcome);
});
