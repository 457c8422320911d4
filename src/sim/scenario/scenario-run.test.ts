import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { scriptedDesign } from '../../../test/sim/scripted-design.ts';
import { parseScenario } from './parse-scenario.ts';
import { runScenario, scenarioDesign } from './run-scenario.ts';

/** Each node has a timer every 10 ms. */
const ticking = scenarioDesign(scriptedDesign, () => ({
  onStart: (env) => env.after(10, 1),
  onWake: (env) => env.after(10, 1),
}));

test('a fault that is added later runs in the same order as a scheduled one', () => {
  const faults = [{ atMs: 20, type: 'pause', node: 'n0' }];
  const run = ticking.open(parseScenario({ design: 'ticking', nodes: 2, faults }));
  run.runUntil(15);
  // Timers of this time are already in the queue.
  run.add({ atMs: 20, type: 'crash', node: 'n1' });
  run.add({ atMs: 20, type: 'restart', node: 'n1' });
  run.runUntil(100);
  expect(run.scenario.faults).toHaveLength(3);
  expect(runScenario(run.scenario, { ticking })).toEqual(run.outcome);
});

test('a fault needs a time after that of the run', () => {
  const run = ticking.open(parseScenario({ design: 'ticking', nodes: 2 }));
  run.add({ atMs: 0, type: 'crash', node: 'n1' });
  run.runUntil(15);
  const late = { atMs: 15, type: 'crash', node: 'n1' } as const;
  expect(() => run.add(late)).toThrow(withCode('BAD_OPTION', /^atMs: .*15 ms/));
});

test('a design without member lists refuses a converged start', () => {
  const scenario = parseScenario({ design: 'ticking', nodes: 2, start: 'converged' });
  expect(() => ticking.open(scenario)).toThrow(withCode('BAD_OPTION', 'start: '));
});
