import { expect, test } from 'vitest';
import { parseScenario } from '../../../../sim/scenario/parse-scenario.ts';
import { counterScenario } from './counter-scenario.ts';
import { runCounters } from './run-counters.ts';

test('a seed always gives the same scenario, which a file keeps', () => {
  for (let seed = 0; seed < 50; seed++) {
    const saved: unknown = JSON.parse(JSON.stringify(counterScenario({ seed, build: 'test' })));
    expect(parseScenario(saved)).toEqual(counterScenario({ seed, build: 'test' }));
  }
});

test('a scenario always gives the same run', async () => {
  const scenario = counterScenario({ seed: 2, build: 'test', nodes: 3 });
  expect(await runCounters(scenario)).toEqual(await runCounters(scenario));
});
