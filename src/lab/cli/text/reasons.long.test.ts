import { expect, test } from 'vitest';
import { detect } from '../../studies/membership/detect.ts';
import { measureScenario } from '../../scenario/measure-scenario.ts';
import { scenarioIn } from '../scenario/scenario-file.ts';
import { english } from './english.ts';
import { detectReasons, scenarioReasons } from './reasons.ts';

const { duration, reasons } = english;
const crash = { atMs: 10_000, type: 'power-off', node: 'n1' };
const cut = { atMs: 10_000, type: 'partition', groups: [['n0'], ['n1']] };
const write = { atMs: 11_000, command: 'map-set', node: 'n2', argument: 'a=b' };
const redis = { design: 'redis-cluster', config: { nodeTimeoutMs: 2000 } };

test.each([
  [[], [crash], redis],
  [[reasons.noMajority(1, 3)], [{ ...crash, node: ['n1', 'n2'] }], redis],
  [[reasons.noMajority(1, 3)], [crash, { ...crash, type: 'pause', node: 'n2' }], redis],
  [[reasons.noMajority(1, 3)], [cut], redis],
  [[reasons.ended(duration(500))], [crash], { untilMs: 10_500 }],
  [[reasons.healedEarly(duration(200))], [cut, { atMs: 10_200, type: 'heal' }], {}],
  [[reasons.cut(duration(10_000))], [cut, write], {}],
])('a scenario gives the reasons %j', (expected, timeline, more) => {
  const scenario = scenarioIn({ nodes: 3, timeline, ...more }, {});
  expect(scenarioReasons(scenario, [measureScenario(scenario)], english)).toEqual(expected);
});

test.each([
  ['redis-cluster', 2, reasons.noMajority(1, 3)],
  ['redis-cluster', 1, ''],
  ['akka', 2, reasons.minority(1, 3)],
  ['hearsay', 0, reasons.noCrash],
] as const)('detect explains %s with %i crashes', (design, crashes, expected) => {
  const result = detect({ design, nodes: 3, crash: crashes, loss: 0, seed: 1 });
  expect(detectReasons([result], english)).toBe(expected);
});
