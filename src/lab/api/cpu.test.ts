import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { parseReplay, recordReplay, runReplay } from '../../sim/scenario/replay.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { DESIGN_NAMES } from '../designs/trial.ts';
import { measureScenario } from '../scenario/measure-scenario.ts';
import { planSweep } from '../sweep/sweep-plan.ts';
import { experiment } from './experiment.ts';

const SMALL = { nodes: 4, runs: 1, workers: 1 };

test.each(DESIGN_NAMES)('%s pays for computing only with cpu', async (design) => {
  const options = { ...SMALL, design, mode: 'push-pull' } as const;
  const [free] = await experiment('converge', options);
  const [charged] = await experiment('converge', { ...options, cpu: 1 });
  expect(Object.keys(free!).filter((key) => key.startsWith('cpu'))).toEqual([]);
  expect(charged).toMatchObject({ cpu: 1, converged: true });
  expect(charged!.cpuMsPerNode).toBeGreaterThan(0);
  expect(charged!.traceHash).not.toBe(free!.traceHash);
});

test.each([
  ['converge', { engine: 'model', cpu: 1 }, 'cpu: not supported by the model engine'],
  ['converge', { nodes: 20_000, cpu: 1 }, 'cpu: not supported by the model engine'],
  ['detect', { cpu: 0 }, "cpu: '0' is invalid"],
  ['rumor', { cpu: 1 }, 'cpu'],
  ['exchange', { cpu: 1 }, 'cpu'],
] as const)('%s refuses %j', async (name, options, message) => {
  await expect(experiment(name, options as object)).rejects.toThrow(
    withCode('BAD_OPTION', message),
  );
});

test('a scenario with cpu measures CPU time, and its recording replays', () => {
  const free = parseScenario({ nodes: 3, untilMs: 2000 });
  const charged = parseScenario({ ...free, cpu: '10%' });
  expect(measureScenario(free).measures).not.toHaveProperty('cpuMsPerNodePerSecond');
  expect(measureScenario(charged).measures['cpuMsPerNodePerSecond']).toBeGreaterThan(0);
  const saved = JSON.stringify(recordReplay(charged, runScenario(charged, SCENARIO_DESIGNS)));
  expect(runReplay(parseReplay(JSON.parse(saved)), SCENARIO_DESIGNS, '').isSame).toBe(true);
});

test.each([
  [undefined, 'cpu', { quota: 0.5 }],
  [{ cores: 2, quota: 0.1 }, 'cpu', { cores: 2, quota: 0.5 }],
  ['10%', 'cpu.speed', { quota: 0.1, speed: 0.5 }],
])('a sweep of a file with cpu: %j varies only %s', (cpu, name, model) => {
  const parameters = [{ name, values: [0.5] }];
  const { runs } = planSweep({ data: { nodes: 3, cpu }, parameters, seeds: [1] });
  expect(runs[0]!.scenario.cpu).toEqual(model);
});
