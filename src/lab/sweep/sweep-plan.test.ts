import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { planSweep } from './sweep-plan.ts';

const data = { nodes: 5, timeline: [{ atMs: '20s', type: 'crash', node: 'n3' }] };

test('every combination runs with every seed', () => {
  const parameters = [
    { name: 'nodes', values: [5, 10] },
    { name: 'loss', values: [0, 0.1] },
    { name: 'probeIntervalMs', values: [800] },
  ];
  const { runs } = planSweep({ data, parameters, seeds: [1, 2] });
  expect(runs.map(({ settings }) => Object.values(settings).join(' '))).toEqual(
    ['5 0 800', '5 0.1 800', '10 0 800', '10 0.1 800'].flatMap((settings) => [settings, settings]),
  );
  expect(runs.map(({ index, scenario }) => [index, scenario.seed])).toEqual(
    runs.map((_, i) => [i, 1 + (i % 2)]),
  );
  expect(runs.at(-1)!.scenario).toMatchObject({
    nodes: 10,
    network: { loss: 0.1 },
    config: { probeIntervalMs: 800 },
  });
});

test('joined parameters change together', () => {
  const parameters = [{ name: 'probeIntervalMs+probeTimeoutMs', values: ['400+200', '1s+500'] }];
  const { runs } = planSweep({ data, parameters, seeds: [1] });
  expect(runs.map(({ scenario }) => scenario.config)).toEqual([
    { probeIntervalMs: 400, probeTimeoutMs: 200 },
    { probeIntervalMs: 1000, probeTimeoutMs: 500 },
  ]);
});

test.each([
  [{ name: 'nodes', values: [3] }, /^nodes=3: .*n3/],
  [{ name: 'probeIntervallMs', values: [3] }, /probeIntervalMs/],
  [{ name: 'loss', values: [2] }, /^loss=2: /],
])('%j is refused before the first run', (parameter, message) => {
  expect(() => planSweep({ data, parameters: [parameter], seeds: [1] })).toThrow(
    withCode('BAD_OPTION', message),
  );
});

test('protocols are compared without the commands that one of them lacks', () => {
  const command = { type: 'command', node: 'n1' };
  const timeline = [
    { atMs: 1000, ...command, command: 'map-set', argument: 'a=1' },
    { atMs: 2000, ...command, command: 'leave' },
  ];
  const parameters = [{ name: 'design', values: ['hearsay', 'cassandra'] }];
  const { missingCommands, runs } = planSweep({
    data: { nodes: 3, timeline },
    parameters,
    seeds: [1],
  });
  expect(missingCommands).toEqual(['map-set']);
  for (const { scenario } of runs) expect(scenario.faults).toHaveLength(1);
});

const scenariosWith = (name: string, ...values: (string | number)[]) =>
  planSweep({ data, parameters: [{ name, values }], seeds: [1] }).runs.map((run) => run.scenario);

test.each([
  ['timeline.0.atMs', '5s', { faults: [{ atMs: 5000 }] }],
  ['network.loss', '5%', { network: { loss: 0.05 } }],
  ['network.bandwidth.bitsPerSecond', 9000, { network: { bandwidth: { bitsPerSecond: 9000 } } }],
  ['config.probeIntervalMs', '2s', { config: { probeIntervalMs: 2000 } }],
  ['untilMs', '40s', { untilMs: 40_000 }],
  ['start+timeline.0.node', 'converged+n1', { start: 'converged', faults: [{ node: 'n1' }] }],
])('the path %s takes %s', (name, value, expected) => {
  expect(scenariosWith(name, value)).toMatchObject([expected]);
});

test.each([
  ['timeline.0.atms', 'timeline.0.atMs'],
  ['timeline.1.node', 'timeline.0.node'],
  ['timelin.0.node', 'timeline.0.node'],
  ['timeline.0.node.x', 'timeline.0.node'],
  ['timeline.0.zzzzzzzzzzzzzzzzzzzz', 'timeline.0.atMs'],
  ['network.bandwidth', 'network.bandwidth.bitsPerSecond'],
  ['bandwidth', 'network.bandwidth.bitsPerSecond'],
])('the path %s is refused, and %s suggested', (name, nearest) => {
  const message = new RegExp(`no field ${name}: .*${nearest}`);
  expect(() => scenariosWith(name, 1)).toThrow(withCode('BAD_OPTION', message));
});

test('a path counts the commands that are left out', () => {
  const timeline = [{ atMs: 1, node: 'n1', command: 'map-set', argument: 'a=1' }, ...data.timeline];
  const parameters = [
    { name: 'design', values: ['hearsay', 'cassandra'] },
    { name: 'timeline.1.atMs', values: [7] },
  ];
  const { runs } = planSweep({ data: { ...data, timeline }, parameters, seeds: [1] });
  expect(runs[1]!.scenario.faults).toMatchObject([{ type: 'crash', atMs: 7 }]);
});

test.for([
  ['network.loss', 'loss', [0, 0.3], 0.1],
  ['config.probeIntervalMs', 'probeIntervalMs', [1000, 2000], 3000],
] as const)('%s cannot be varied while %s overrides it', ([path, name, values, value]) => {
  const parameters = [
    { name: path, values },
    { name, values: [value] },
  ];
  expect(() => planSweep({ data: { nodes: 3 }, parameters, seeds: [1] })).toThrow(path);
});
