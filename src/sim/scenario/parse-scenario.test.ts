import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { pinger } from '../../../test/sim/pinger.ts';
import { LATENCY_DEFAULT, parseScenario } from './parse-scenario.ts';
import { scenarioDesign } from './run-scenario.ts';
import type { ScenarioFault } from './scenario.ts';

function faultsOf(...timeline: readonly object[]): readonly ScenarioFault[] {
  return parseScenario({ nodes: 5, timeline }).faults;
}

test('a file needs only the nodes', () => {
  expect(parseScenario({ nodes: 3, timeline: [{ atMs: '5s', type: 'heal' }] })).toEqual({
    version: 1,
    build: '',
    seed: 1,
    design: 'hearsay',
    config: {},
    nodes: 3,
    network: { latency: LATENCY_DEFAULT },
    faults: [{ atMs: 5_000, type: 'heal' }],
    untilMs: 65_000,
    checks: [],
  });
});

test('times are milliseconds or have a unit, also in the options of the design', () => {
  const { config, untilMs, network } = parseScenario({
    nodes: 2,
    config: { probeIntervalMs: '2s', mode: '2s' },
    network: { latency: '0.5s' },
    untilMs: '2 min',
  });
  expect([config, untilMs]).toEqual([{ probeIntervalMs: 2_000, mode: '2s' }, 120_000]);
  expect(network.latency).toEqual({ type: 'constant', ms: 500 });
});

test('a fault can affect many nodes, one after another, and can be repeated', () => {
  expect(faultsOf({ atMs: 0, type: 'crash', node: ['n0', 'n2..n3'], stepMs: 10 })).toEqual([
    { atMs: 0, type: 'crash', node: 'n0' },
    { atMs: 10, type: 'crash', node: 'n2' },
    { atMs: 20, type: 'crash', node: 'n3' },
  ]);
  expect(faultsOf({ atMs: 5, everyMs: 100, times: 2, type: 'pause', node: 'n1' })).toEqual([
    { atMs: 5, type: 'pause', node: 'n1' },
    { atMs: 105, type: 'pause', node: 'n1' },
  ]);
  expect(faultsOf({ atMs: 0, type: 'restart', node: 'all' })).toHaveLength(5);
});

test('partitions and cuts accept ranges of nodes', () => {
  expect(
    faultsOf(
      { atMs: 0, type: 'partition', groups: ['n0..n1', ['n3', 'n4']] },
      { atMs: 0, type: 'one-way-cut', from: 'n0', to: 'n1..n2' },
      { atMs: 0, type: 'pair-cut', pairs: [['n0..n1', 'n4']] },
    ),
  ).toMatchObject([
    {
      groups: [
        ['n0', 'n1'],
        ['n3', 'n4'],
      ],
    },
    { from: ['n0'], to: ['n1', 'n2'] },
    {
      pairs: [
        ['n0', 'n4'],
        ['n1', 'n4'],
      ],
    },
  ]);
});

test('an entry with a command needs no type', () => {
  const leave = { atMs: 0, node: 'n1', command: 'leave' };
  expect(faultsOf(leave)).toEqual([{ ...leave, type: 'command' }]);
});

test('a range of nodes shares a zone and can start one after another', () => {
  const nodes = [
    { name: 'a1..a2', zone: 'a' },
    { name: 'b1..b2', atMs: '1s', stepMs: 500 },
  ];
  expect(parseScenario({ nodes }).nodes).toEqual([
    { name: 'a1', zone: 'a' },
    { name: 'a2', zone: 'a' },
    { name: 'b1', atMs: 1_000 },
    { name: 'b2', atMs: 1_500 },
  ]);
});

const designs = {
  pinger: scenarioDesign(
    pinger,
    ({ name, intervalMs }) => ({ name, intervalMs: Number(intervalMs), streamEvery: 5 }),
    { rest: (_, env) => env.stop('tired') },
  ),
};

test.each<[string, object, RegExp]>([
  [
    'missing node',
    { timeline: [{ atMs: 0, type: 'crash', node: 'n5' }] },
    /^timeline\[0\]\.node: .*"n5".*n0 to n4/,
  ],
  [
    'missing node in a group',
    { faults: [{ atMs: 0, type: 'partition', groups: [['n0', 'x']] }] },
    /^faults\[0\]\.groups\[0\]\[1\]: .*"x"/,
  ],
  [
    'range that is too long',
    { timeline: [{ atMs: 0, type: 'crash', node: 'n0..n999999999' }] },
    /"n5"/,
  ],
  ['no node', { nodes: 0 }, /^nodes: .*1 to 100000.* 0$/],
  ['too many nodes', { nodes: 1e9 }, /^nodes: .*1 to 100000/],
  ['too many nodes in a range', { nodes: [{ name: 'n1..n999999999' }] }, /^nodes: .*100000/],
  ['no nodes in the list', { nodes: [] }, /^nodes: .*\[\]/],
  [
    'too many faults',
    { timeline: [{ atMs: 0, type: 'heal', everyMs: 1, times: 1e9 }] },
    /^timeline\[0\]\.times: .*1000000/,
  ],
  [
    'repetition without interval',
    { timeline: [{ atMs: 0, type: 'heal', times: 2 }] },
    /^timeline\[0\]: .*`everyMs`/,
  ],
  ['two timelines', { timeline: [], faults: [] }, /^faults: .*`timeline`/],
  [
    'fanout above the number of nodes',
    { config: { gossipFanout: 6 } },
    /^config\.gossipFanout: 6 .* 5 /,
  ],
  [
    'a fault after the end',
    { untilMs: '5s', timeline: [{ atMs: '6s', type: 'heal' }] },
    /^timeline\[0\]\.atMs: .*5000 ms/,
  ],
  [
    'nodes that start after the end',
    { untilMs: '5s', nodes: [{ name: 'a' }, { name: 'b1..b9', atMs: '6s' }] },
    /^nodes\[1\]\.atMs: .*5000 ms/,
  ],
  [
    'a range whose last nodes start after the end',
    { untilMs: '5s', nodes: [{ name: 'a1..a9', stepMs: '1s' }] },
    /^nodes\[0\]\.stepMs: .*5000 ms/,
  ],
  [
    'too many pairs',
    { nodes: 2_000, timeline: [{ atMs: 0, type: 'pair-cut', pairs: [['all', 'all']] }] },
    /^timeline\[0\]\.pairs\[0\]: .*1000000/,
  ],
  ['endless run', { untilMs: 1e15 }, /^untilMs: .*30d/],
  ['repeated name', { nodes: [{ name: 'a1..a3' }, { name: 'a2' }] }, /^nodes\[1\]\.name: "a2"/],
  ['unknown design', { design: 'serf' }, /^design: .*"serf".*pinger/],
  [
    'unknown command',
    { timeline: [{ atMs: 0, node: 'n0', command: 'rset' }] },
    /^timeline\[0\]\.command: .*"rset".* rest\?/,
  ],
])('refuses before the run: %s', (_, change, message) => {
  const scenario = { design: 'pinger', nodes: 5, ...change };
  expect(() => parseScenario(scenario, designs)).toThrow(withCode('BAD_OPTION', message));
});

test('a recording that was cut short still opens', () => {
  const nodes = [{ name: 'a' }, { name: 'b', atMs: '6s' }];
  const recorded = { ...parseScenario({ design: 'pinger', nodes }), untilMs: 5000 };
  expect(parseScenario(recorded, designs)).toEqual(recorded);
});

test('a field of the network at the top names its place', () => {
  expect(() => parseScenario({ nodes: 3, loss: 0.1 })).toThrow(
    withCode('BAD_OPTION', /^loss: .*`network: /),
  );
});

test('an optional field that is null is not set', () => {
  const timeline = [{ atMs: 0, type: 'heal', name: null }];
  expect(parseScenario({ nodes: 3, seed: null, timeline })).toMatchObject({ seed: 1 });
  expect(faultsOf(...timeline)).toStrictEqual([{ atMs: 0, type: 'heal' }]);
});

test.each<[object, RegExp]>([
  [{ nodes: [{ nmae: 'a' }] }, /^nodes\[0\]: .*`nmae`.*`name`\?/],
  [{ nodes: [{ name: 'a', atMs: 'soon' }] }, /^nodes\[0\]\.atMs: .*"soon"/],
  [{ network: { latency: { type: 'unifrm' } } }, /^network\.latency\.type: .* uniform\?/],
  [{ network: { latency: 'slow' } }, /^network\.latency: .*5s.*"slow"/],
  [{ config: { probeIntervalMs: 'x' } }, /^config\.probeIntervalMs: .*"x"/],
  [{ timeline: [{ atMs: 0 }] }, /^timeline\[0\]\.type: .*crash.*nothing/],
  // YAML reads `node: n1, n2` in braces as this.
  [{ timeline: [{ atMs: 0, type: 'crash', node: 'n1', n2: null }] }, /^timeline\[0\]: .*`n2`/],
])('the error for %j names the field and the cause', (change, message) => {
  expect(() => parseScenario({ nodes: 5, ...change })).toThrow(withCode('BAD_OPTION', message));
});
