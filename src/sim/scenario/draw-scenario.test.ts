import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { pinger } from '../../../test/sim/pinger.ts';
import { drawScenario } from './draw-scenario.ts';
import { episodesOf } from './episodes.ts';
import { parseScenario } from './parse-scenario.ts';
import { parseReplay, recordReplay, runReplay } from './replay.ts';
import { runScenario, scenarioDesign } from './run-scenario.ts';
import { nodesOf } from './scenario-nodes.ts';
import type { Scenario } from './scenario.ts';

const designs = {
  pinger: scenarioDesign(pinger, ({ name }) => ({ name, intervalMs: 500, streamEvery: 5 })),
};

const CHURN = { atMs: '10s', type: 'churn', rate: '2%/s', forMs: '30s' };

function drawn(timeline: readonly object[], fields: object = {}): Scenario {
  return drawScenario(parseScenario({ nodes: 100, timeline, ...fields }));
}

function victimsOf({ faults }: Scenario, type = 'crash'): string[] {
  return faults.flatMap((fault) => (fault.type === type && 'node' in fault ? fault.node : []));
}

test.for([
  [3, 1],
  [100, 10],
  [10_000, 1000],
] as const)('10% of %i nodes are %i different ones', ([nodes, count]) => {
  const scenario = drawn([{ atMs: 0, type: 'crash', node: '10%' }], { nodes });
  expect(new Set(victimsOf(scenario)).size).toBe(count);
});

test('the seed of a run chooses its victims, even if it is set after parsing', () => {
  const data = { nodes: 20, timeline: [{ atMs: 0, type: 'crash', node: 0.1 }] };
  const parsed = parseScenario(data);
  const all = Array.from({ length: 200 }, (_, seed) => drawScenario({ ...parsed, seed }));
  expect(all[7]).toEqual(drawScenario(parseScenario({ ...data, seed: 7 })));
  const hits = Map.groupBy(
    all.flatMap((scenario) => victimsOf(scenario)),
    (name) => name,
  );
  expect(hits.size).toBe(20);
  expect(Math.max(...[...hits.values()].map(({ length }) => length))).toBeLessThan(40);
});

test('a share is one of the nodes that run at its time', () => {
  const nodes = [{ name: 'a1..a40' }, { name: 'late1..late9', atMs: '9s' }];
  const timeline = [
    { atMs: '2s', type: 'crash', node: '50%', everyMs: '1s', times: 2 },
    { atMs: '1s', type: 'crash', node: 'a1..a20' },
  ];
  const victims = victimsOf(drawn(timeline, { nodes }));
  expect(new Set(victims).size).toBe(20 + 10 + 5);
  expect(victims.filter((name) => name.startsWith('late'))).toEqual([]);
});

test('the shares of a partition overlap neither each other nor the named nodes', () => {
  const [fault] = drawn([{ atMs: 0, type: 'partition', groups: ['30%', 'n0..n39', '30%'] }]).faults;
  const { groups } = fault as { readonly groups: readonly (readonly string[])[] };
  expect(groups.map(({ length }) => length)).toEqual([30, 40, 30]);
  expect(new Set(groups.flat()).size).toBe(100);
});

test('forMs ends the fault of the same nodes, and only its own cut', () => {
  const scenario = drawn([
    { atMs: 0, type: 'partition', groups: ['n1'], name: 'other' },
    { atMs: '1s', type: 'partition', groups: ['10%'], forMs: '5s' },
    { atMs: '2s', type: 'crash', node: '2%', stepMs: '1s', forMs: '10s' },
  ]);
  const spans = episodesOf(scenario.faults, 'cut', 'outage').map((one) => [one.fromMs, one.toMs]);
  expect(spans).toEqual([
    [0, Infinity],
    [1000, 6000],
    [2000, 12_000],
    [3000, 13_000],
  ]);
  expect(scenario.untilMs).toBe(73_000);
});

test('forMs restores the network of the scenario', () => {
  const loss = { atMs: 0, type: 'loss', loss: 0.5, forMs: 9 };
  const { faults } = drawn([loss, { ...loss, node: 'n1' }], { network: { loss: 0.1 } });
  expect(faults.filter(({ atMs }) => atMs === 9)).toEqual([
    { atMs: 9, type: 'loss', loss: 0.1 },
    { atMs: 9, type: 'loss', loss: 0, node: 'n1' },
  ]);
});

test.for([
  ['2%/s', 60],
  ['2/s', 60],
  ['60%/min', 30],
  ['1200/h', 10],
] as const)('churn at %s replaces %i of 100 nodes in 30 s', ([rate, count]) => {
  const scenario = drawn([{ ...CHURN, rate }]);
  const newcomers = nodesOf(scenario).slice(100);
  expect(newcomers).toHaveLength(count);
  expect(scenario.faults).toEqual(
    newcomers.map(({ atMs, replaces }) => ({ atMs, type: 'crash', node: replaces })),
  );
  expect(new Set(victimsOf(scenario)).size).toBe(count);
  expect(newcomers.every(({ atMs = 0 }) => atMs > 10_000 && atMs <= 40_000)).toBe(true);
});

test('churn without forMs lasts until the run ends', () => {
  const endless = { ...CHURN, forMs: undefined };
  expect(drawn([endless]).churnPeriods).toEqual([{ fromMs: 10_000, toMs: 70_000 }]);
  expect(drawn([endless], { untilMs: '20s' }).faults).toHaveLength(20);
  expect(drawn([CHURN]).untilMs).toBe(100_000);
});

test('churn spares the seeds and the nodes that are down, and so do the shares beside it', () => {
  const timeline = [
    { ...CHURN, rate: '50%/s', exit: 'power-off' },
    { atMs: 0, type: 'crash', node: '50%' },
  ];
  for (let seed = 0; seed < 10; seed++) {
    const config = { seeds: ['10.0.0.1:7946', '10.0.0.3:7946'] };
    const scenario = drawn(timeline, { nodes: 10, config, seed });
    const victims = [...victimsOf(scenario), ...victimsOf(scenario, 'power-off')];
    expect(new Set([...victims, 'n0', 'n2']).size).toBe(5 + 150 + 2);
  }
});

test('a newcomer inherits the zone, the side of a partition and the later faults', () => {
  const nodes = ['a', 'b'].map((zone) => ({ name: `${zone}1..${zone}5`, zone }));
  const timeline = [
    { ...CHURN, rate: '20%/s', exit: 'power-off' },
    { atMs: 0, type: 'partition', groups: ['b1..b5'] },
    { atMs: '50s', type: 'crash', node: 'all' },
  ];
  const scenario = drawn(timeline, { nodes });
  const all = nodesOf(scenario);
  const { groups } = scenario.faults[0] as { readonly groups: readonly (readonly string[])[] };
  const inZone = all.filter(({ zone }) => zone === 'b').map(({ name }) => name);
  expect(inZone.length).toBeGreaterThan(20);
  expect(new Set(groups[0])).toEqual(new Set(inZone));
  const replaced = victimsOf(scenario, 'power-off');
  expect(new Set([...replaced, ...victimsOf(scenario)]).size).toBe(all.length);
});

test('the steered scenario, the replay and a second parse all repeat the run', () => {
  const timeline = [CHURN, { atMs: '15s', type: 'pause', node: '20%', forMs: '2s' }];
  const data = { design: 'pinger', nodes: 20, timeline, untilMs: '30s' };
  const scenario = { ...parseScenario(data, designs), seed: 5 };
  const outcome = runScenario(scenario, designs);
  const run = designs.pinger.open(scenario);
  run.runUntil(30_000);
  expect(nodesOf(run.scenario)).toHaveLength(28);
  for (const same of [run.scenario, scenario]) {
    const read = parseScenario(JSON.parse(JSON.stringify(same)), designs);
    expect(runScenario(read, designs).traceHash).toBe(outcome.traceHash);
  }
  const replay = parseReplay(JSON.parse(JSON.stringify(recordReplay(scenario, outcome))));
  expect(replay.scenario.faults).toEqual(run.scenario.faults);
  expect(runReplay(replay, designs, '').isSame).toBe(true);
});

const crash = { atMs: 0, type: 'crash' };

test.each<[object, RegExp]>([
  [{ ...crash, node: '150%' }, /^timeline\[0\]\.node: .*"150%"/],
  [{ ...crash, node: ['n1', '-5%'] }, /^timeline\[0\]\.node\[1\]: .*"-5%"/],
  [{ atMs: 0, type: 'partition', groups: ['60%', '60%'] }, /^timeline\[0\]\.groups\[1\]: .*100%/],
  [{ atMs: 0, type: 'resume', node: '10%' }, /^timeline\[0\]\.node: .*`forMs`/],
  [{ ...crash, node: 'n1', forMs: 9, everyMs: 5, times: 2 }, /^timeline\[0\]\.forMs: .*overlap/],
  [{ ...CHURN, rate: '100%/s' }, /^timeline\[0\]\.rate: .*within a second/],
  [{ ...CHURN, rate: '1200/min' }, /^timeline\[0\]\.rate: .*within a second/],
  [{ ...CHURN, rate: '-1/s' }, /^timeline\[0\]\.rate: .*1%\/s.*"-1\/s"/],
  [{ ...CHURN, rate: '1%' }, /^timeline\[0\]\.rate: .*1%\/s.*"1%"/],
  [{ ...CHURN, rate: 3 }, /^timeline\[0\]\.rate: .*1%\/s.* 3$/],
  [{ ...CHURN, forMs: '20d' }, /^timeline\[0\]\.rate: .*100000/],
  [{ ...CHURN, exit: 'leave' }, /^timeline\[0\]\.exit: /],
])('refuses the entry %j', (entry, message) => {
  const data = { design: 'pinger', nodes: 20, timeline: [entry] };
  expect(() => parseScenario(data, designs)).toThrow(withCode('BAD_OPTION', message));
});

test('refuses churns that are too fast together, and churn of only a seed', () => {
  const half = { ...CHURN, rate: '50%/s' };
  expect(() => drawn([half, half])).toThrow(withCode('BAD_OPTION', /^timeline\[1\]\.rate: /));
  expect(() => drawn([CHURN], { nodes: 1 })).toThrow(withCode('BAD_OPTION', /^timeline\[0\]: /));
});
