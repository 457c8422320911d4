import { expect, test } from 'vitest';
import { SCENARIO_DESIGNS } from '../../lab/designs/scenario-designs.ts';
import { parseScenario } from './parse-scenario.ts';
import { parseReplay, recordReplay, runReplay } from './replay.ts';
import { runScenario } from './run-scenario.ts';

const scenarioWith = (config: object, own: object, design = 'hearsay') =>
  parseScenario({
    design,
    config,
    nodes: [{ name: 'a' }, { name: 'b', config: own }],
    untilMs: 2000,
  });
const saved = (scenario: object, traceHash = '0') => ({ version: 1, scenario, traceHash }) as const;

const CURRENT = scenarioWith({ tombstoneMs: 5000 }, { tombstonesMax: 7 });
const FORMER = scenarioWith({ certificateMs: 5000 }, { certificatesMax: 7, channels: false });

test('a saved replay gets the current names of its options, and loses removed ones', () => {
  expect(parseReplay(saved(FORMER)).scenario).toEqual(CURRENT);
});

test('such a replay runs without being parsed', () => {
  const replay = recordReplay(FORMER, runScenario(CURRENT, SCENARIO_DESIGNS));
  expect(runReplay(replay, SCENARIO_DESIGNS, FORMER.build).isSame).toBe(true);
});

test('the current name wins over the former one', () => {
  const both = scenarioWith({ certificateMs: 86_400_000, tombstoneMs: 5000 }, { tombstonesMax: 7 });
  expect(parseReplay(saved(both)).scenario).toEqual(CURRENT);
});

test('the options of another design stay as they are', () => {
  const scenario = scenarioWith({ channels: 3 }, {}, 'own.mjs');
  expect(parseReplay(saved(scenario)).scenario).toEqual(scenario);
});

test('a scenario must use the current names', () => {
  expect(() => runScenario(FORMER, SCENARIO_DESIGNS)).toThrow(/certificateMs/);
});
