import { expect, test } from 'vitest';
import { parseScenario } from '../../../../sim/scenario/parse-scenario.ts';
import type { Scenario, ScenarioFault } from '../../../../sim/scenario/scenario.ts';
import { joinScenario } from './join-scenario.ts';
import { runJoins } from './run-joins.ts';

/** A seed that writes data, and a newcomer that starts at 5 s. */
function twoProcesses(...faults: ScenarioFault[]): Scenario {
  return {
    ...joinScenario({ seed: 1, build: 'test', hasOverloads: false }),
    config: {},
    network: { latency: { type: 'constant', ms: 1 } },
    nodes: [{ name: 'seed' }, { name: 'new', atMs: 5000, config: { seeds: ['seed'] } }],
    faults: [
      { atMs: 1000, type: 'command', node: 'seed', command: 'write', argument: 'large' },
      ...faults,
    ],
  };
}

test('a seed always gives the same scenario, which a file keeps', () => {
  for (let seed = 0; seed < 50; seed++) {
    const saved: unknown = JSON.parse(JSON.stringify(joinScenario({ seed, build: 'test' })));
    expect(parseScenario(saved)).toEqual(joinScenario({ seed, build: 'test' }));
  }
});

test('a scenario always gives the same run, and another seed another one', async () => {
  const scenario = joinScenario({ seed: 1, build: 'test', nodes: 5 });
  const outcome = await runJoins(scenario);
  expect(await runJoins(scenario)).toEqual(outcome);
  expect((await runJoins({ ...scenario, seed: 2 })).traceHash).not.toBe(outcome.traceHash);
});

test.for<[string, ScenarioFault[]]>([
  ['join complete', []],
  ['join rejected: JOIN_TIMEOUT', [{ atMs: 4000, type: 'crash', node: 'seed' }]],
  ['join rejected: ABORTED', [{ atMs: 5001, type: 'command', node: 'new', command: 'cancel' }]],
  ['join excused: met no holder of the data', [{ atMs: 4000, type: 'restart', node: 'seed' }]],
])('"%s" is counted, and is no violation', async ([mark, faults]) => {
  const outcome = await runJoins(twoProcesses(...faults));
  expect(outcome).toMatchObject({ violations: [], marks: { [mark]: 1 } });
  expect(outcome.failure).toBeUndefined();
});
