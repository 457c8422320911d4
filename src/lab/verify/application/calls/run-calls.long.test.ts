import { expect, test } from 'vitest';
import { parseScenario } from '../../../../sim/scenario/parse-scenario.ts';
import { callScenario } from './call-scenario.ts';
import { runCalls } from './run-calls.ts';

test('a seed always gives the same scenario, which a file keeps', () => {
  for (let seed = 0; seed < 50; seed++) {
    const saved: unknown = JSON.parse(JSON.stringify(callScenario({ seed, build: 'test' })));
    expect(parseScenario(saved)).toEqual(callScenario({ seed, build: 'test' }));
  }
});

test('a scenario always gives the same run', async () => {
  const scenario = callScenario({ seed: 2, build: 'test', nodes: 3 });
  expect(await runCalls(scenario)).toEqual(await runCalls(scenario));
});
