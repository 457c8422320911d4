import { expect, test } from 'vitest';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import { recordEventRoute } from '../scenario/event-route.ts';
import { measureScenario } from '../scenario/measure-scenario.ts';
import { SCENARIO_DESIGNS } from './scenario-designs.ts';

const scenarioOf = (timeline: object[], more: object = {}) =>
  parseScenario(
    { nodes: 5, network: { latency: 10 }, untilMs: '30s', timeline, ...more },
    SCENARIO_DESIGNS,
  );
const measured = (timeline: object[], more?: object) => measureScenario(scenarioOf(timeline, more));
const given = (command: string, argument?: string, node = 'n1', atMs = 10_000) => ({
  atMs,
  node,
  command,
  argument,
});
const CUT = [
  { atMs: 9900, type: 'partition', groups: ['n4'] },
  { atMs: 13_000, type: 'heal' },
];

test.each([
  ['hearsay', 'set', 'k=v', 'stateKnown100Ms'],
  ['hearsay', 'set-large', 'k=1*50000', 'stateKnown100Ms'],
  ['hearsay', 'map-fill', 'k=3*10', 'mapKnown100Ms'],
  ['hearsay', 'update', 'x', 'tagsKnown100Ms'],
  ['hearsay', 'evict', 'n2', 'evictKnown100Ms'],
  ['hearsay', 'query', '15000', 'queryKnown100Ms'],
  ['hearsay', 'send', 'n4=2*10@15000', 'sendAnsweredMs'],
  ['consul', 'publish', 'a=b', 'eventKnown100Ms'],
  ['fabric', 'publish', 'b', 'eventKnown100Ms'],
  ['redis', 'take-slots', '0-100', 'slotsKnown100Ms'],
])('%s: %s is measured until it reaches a node behind a cut', (design, command, argument, key) => {
  const more = { design, start: 'converged', untilMs: '60s' };
  const scenario = scenarioOf([given(command, argument)], more);
  const { measures, traceHash } = measureScenario(scenario);
  expect(measures[key]).toBeGreaterThanOrEqual(10);
  expect(measures[key]).toBeLessThan(3000);
  expect(traceHash).toBe(runScenario(scenario, SCENARIO_DESIGNS).traceHash);
  expect(measured([given(command, argument), ...CUT], more).measures[key]).toBeGreaterThan(3000);
});

test.each([
  ['hearsay', 'job', 'a@20000', 'jobDecidedMs'],
  ['hearsay', 'run-once', 'a=n0,n1,n2@20000', 'jobDecidedMs'],
  ['dynamo', 'map-set', 'k=v', 'writeStoredMs'],
  ['consul', 'query', undefined, 'queryKnown100Ms'],
])('%s: %s has its time', (design, command, argument, key) => {
  const { measures } = measured([given(command, argument)], { design });
  expect(measures[key]).toBeGreaterThanOrEqual(10);
  expect(measures[key]).toBeLessThan(5000);
});

test('the second caller of a lock waits for the first', () => {
  const { measures } = measured([given('lock', 'a@5000'), given('lock', 'a@1', 'n2', 12_000)]);
  expect(measures['lockGrantedMs']).toBeGreaterThan(3000);
  expect(measures['lockGrantedMs']).toBeLessThan(6000);
});

test('a write that is replaced, repeated or deleted does not count as lost', () => {
  const { measures } = measured([
    given('map-set', 'k=a', 'all'),
    given('map-set', 'k=a', 'all', 15_000),
    given('map-delete', 'k', 'n2', 20_000),
    given('set', 'k=a'),
    given('delete', 'k'),
  ]);
  expect(measures['mapKnown100Ms']).toBeLessThan(3000);
  expect(measures['stateKnown100Ms']).toBeLessThan(3000);
});

test('a failover counts from the fault of the master, and needs a majority', () => {
  const nodes = [{ name: 'm1..m3' }, { name: 'r1', config: { replicaOf: 'm1' } }];
  const after = (type: string, node: string) =>
    measured([{ atMs: '10s', type, node }], {
      design: 'redis',
      nodes,
      config: { nodeTimeoutMs: 2000 },
    }).measures;
  const crash = after('crash', 'm1');
  expect(crash['failovers']).toBe(1);
  expect(crash['failoverKnown100Ms']).toBeGreaterThan(crash['crashKnown100Ms']! + 400);
  expect(after('pause', 'm1')['failoverKnown50Ms']).toBeGreaterThan(2500);
  expect(after('crash', 'm1..m2')).toMatchObject({ failovers: 0, failoverKnown100Ms: null });
  expect(after('crash', 'm2')).not.toHaveProperty('failovers');
});

test('refused calls are counted by their reason', () => {
  const { commands, measures } = measured(
    [
      given('fill', 'p=1000000000*10'),
      given('publish-many', '2000'),
      { atMs: 9000, type: 'crash', node: 'n2' },
      given('set', 'k=v', 'n2'),
    ],
    { nodes: 3, config: { stateEntriesMax: 10 } },
  );
  expect(commands).toEqual({
    fill: { calls: 1e9, refused: { DATA_FULL: 1e9 - 10 } },
    'publish-many': { calls: 2000, refused: { QUEUE_FULL: 975 } },
    set: { calls: 1, refused: { NOT_RUNNING: 1 } },
  });
  expect(measures['refusedCalls']).toBe(1e9 + 966);
});

test.each([
  ['set-large', 'k=1*99999999999'],
  ['publish', 'k=ab*9999999999'],
  ['send', 'n2=99999*60000'],
])('%s %s is refused before the run', (command, argument) => {
  expect(() => scenarioOf([given(command, argument)])).toThrow(
    /argument: expected at most \d+ bytes/,
  );
});

test.each(['fabric', 'serf', 'rumor'])('an event of %s has a route', (design) => {
  const { missing, publisher, receipts } = recordEventRoute(
    scenarioOf([given('publish', 'a=b')], { design }),
    1,
  );
  expect([publisher, missing, receipts.length]).toEqual(['n1', [], 4]);
  expect(receipts[0]).toMatchObject({ from: 'n1', hops: 1 });
});
