/** Checks each measure of the standard comparison against what the nodes list and send. */
import { describe, expect, test } from 'vitest';
import { isLive, type Status } from '../../core/index.ts';
import { parseScenario, runScenario, type ObservedRun, type Scenario } from '../../entries/sim.ts';
import type { DesignEvent } from '../membership/status-change.ts';
import type { DesignName } from '../membership/trial.ts';
import { measureScenario } from '../scenario/measure-scenario.ts';
import { SCENARIO_DESIGNS } from '../scenario/scenario-designs.ts';
import { COMPARED_DESIGNS, planComparison, type Situation } from './compare-systems.ts';

const NODES = 9;
const POLL_MS = 100;

function scenarioOf(design: DesignName, situation: Situation, nodes = NODES): Scenario {
  const { runs } = planComparison({ designs: [design], sizes: [nodes], seeds: [1] });
  return runs.find(({ settings }) => settings['situation'] === situation)!.scenario;
}

type Host = ObservedRun['hosts'][number];
/** A member that the viewer doesn't list counts as dead. */
type Condition = (status: Status, member: Host, viewer: Host) => boolean;

/** Expects a measure to be the time from `fromMs` until all member lists meet the condition. */
function expectTime(scenario: Scenario, key: string, fromMs: number, isMet: Condition): void {
  let observedMs: number | null = null;
  runScenario(scenario, SCENARIO_DESIGNS, (run) => {
    const agrees = (viewer: Host): boolean => {
      const list = new Map(Array.from(viewer.protocol.members(), (one) => [one.name, one.status]));
      return run.hosts.every((member) => isMet(list.get(member.name) ?? 'dead', member, viewer));
    };
    const poll = (): void => {
      if (run.hosts.filter(({ isUp }) => isUp).every(agrees)) observedMs = run.elapsedMs - fromMs;
      else run.at(run.elapsedMs + POLL_MS, poll);
    };
    run.at(fromMs, poll);
  });
  const ms = measureScenario(scenario).measures[key];
  expect(ms && Math.ceil(ms / POLL_MS) * POLL_MS).toBe(observedMs);
}

/** The lists must also be equal: a viewer may have missed both a suspicion and its refutation. */
const isHealed: Condition = (status, { isUp, protocol }, viewer) =>
  isUp
    ? status === 'alive' && protocol.checksum() === viewer.protocol.checksum()
    : status !== 'alive';

describe.for(COMPARED_DESIGNS)('%s', (design) => {
  test('start and join end when all list the new nodes', () => {
    expectTime(scenarioOf(design, 'crash'), 'startKnown100Ms', 0, isLive);
    expectTime(
      scenarioOf(design, 'join'),
      'joinKnown100Ms',
      180_000,
      (status, { name }) => name !== 'new' || isLive(status),
    );
  });

  test.for(['crash', 'power-off'] as const)('%s ends when all list the node as dead', (type) => {
    const isRemoved: Condition = (status, { isUp }) => isUp || !isLive(status);
    expectTime(scenarioOf(design, type), 'crashKnown100Ms', 30_000, isRemoved);
  });

  test('a side that is only suspected has not been given up', () => {
    const isMinority = ({ index }: Host): boolean => index < NODES / 3;
    const isGivenUp: Condition = (status, member, viewer) =>
      isMinority(member) === isMinority(viewer) || !isLive(status);
    expectTime(scenarioOf(design, 'partition'), 'separatedMs', 30_000, isGivenUp);
  });

  test.for([33_000, 36_000, 120_000])('a heal at %i ms ends with the last suspicion', (atMs) => {
    const timeline = [
      { atMs: 30_000, type: 'partition', groups: ['n0..n2'] },
      { atMs, type: 'heal' },
    ];
    const data = { design, nodes: NODES, timeline, untilMs: atMs + 40_000 };
    expectTime(parseScenario(data, SCENARIO_DESIGNS), 'healedMs', atMs, isHealed);
  });

  test('the traffic is that of a settled cluster of the stated size', () => {
    const idle = parseScenario({ design, nodes: 4, untilMs: '600s' }, SCENARIO_DESIGNS);
    const { bytesPerNodePerSecond: settled } = measureScenario(idle).measures;
    const { measures } = measureScenario(scenarioOf(design, 'join', 4));
    expect(measures['calmBytesPerNodePerSecond']! / settled!).toBeCloseTo(1, 1);
  });
});

test('false deaths count only between nodes that are not overloaded', () => {
  const scenario = scenarioOf('serf', 'overload', 30);
  const isHealthy = (name: string): boolean => !['n1', 'n2', 'n3'].includes(name);
  let deaths = 0;
  runScenario(scenario, SCENARIO_DESIGNS, (run) => {
    run.on((viewer, event) => {
      const { type, member } = event as DesignEvent;
      if (type === 'member-failed' && isHealthy(viewer.name) && isHealthy(member!.name)) deaths++;
    });
  });
  expect(deaths).toBeGreaterThan(0);
  expect(measureScenario(scenario).measures['falseDeathViews']).toBe(deaths);
});
