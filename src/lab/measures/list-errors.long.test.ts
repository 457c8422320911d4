import { expect, test } from 'vitest';
import { isLive } from '../../core/index.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { HEARTBEAT_DEFAULTS } from '../../systems/heartbeat/config.ts';
import { designOf } from '../api/options.ts';
import { mean } from '../basics/statistics.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import type { LabProgram } from '../own/gossip-program.ts';
import { measureScenario } from '../scenario/measure-scenario.ts';
import { REPLACEMENTS_FOLLOWED_MAX } from './spread-tracker.ts';

function churned(fields: object, entry: object = {}): Scenario {
  const timeline = [{ atMs: '5s', type: 'churn', rate: '1%/s', ...entry }];
  const data = { nodes: 100, start: 'converged', timeline, untilMs: '65s', ...fields };
  return parseScenario(data, SCENARIO_DESIGNS);
}

test.for([
  { perSecond: 0.5, cleanupTimeoutMs: 10_000 },
  { perSecond: 1, cleanupTimeoutMs: 6000 },
])("the textbook's stale members follow Little's law: %j", ({ cleanupTimeoutMs, perSecond }) => {
  const { gossipIntervalMs, heartbeatIntervalMs } = HEARTBEAT_DEFAULTS;
  // The timeout begins when the last heartbeat arrives. That is half an interval old at the crash,
  // and takes about one round to spread. The next check comes half a round after the timeout.
  const listedMs = cleanupTimeoutMs - heartbeatIntervalMs / 2 + 1.5 * gossipIntervalMs;
  const fields = { design: 'heartbeat', config: { cleanupTimeoutMs } };
  const { measures } = measureScenario(churned(fields, { rate: `${perSecond}/s` }));
  const ratio = measures['staleMembers']! / ((perSecond * listedMs) / 1000);
  expect(Math.abs(ratio - 1)).toBeLessThan(0.07);
});

test('the sample agrees with reading every list', () => {
  const scenario = churned({ design: 'serf', nodes: 80 }, { rate: '3%/s' });
  const [missing, stale]: [number[], number[]] = [[], []];
  const { traceHash } = runScenario(scenario, SCENARIO_DESIGNS, (run) => {
    const readAll = (): void => {
      const running = run.hosts.filter(({ isUp }) => isUp);
      const names = new Set(running.map(({ name }) => name));
      for (const { protocol } of running) {
        const listed = [...protocol.members()].filter(({ status }) => isLive(status));
        stale.push(listed.filter(({ name }) => !names.has(name)).length);
        missing.push(names.size - listed.length + stale.at(-1)!);
      }
    };
    for (let atMs = 35_000; atMs < 65_000; atMs += 23) run.at(atMs, readAll);
  });
  const { measures, ...run } = measureScenario(scenario);
  expect(run.traceHash).toBe(traceHash);
  expect(measures['staleMembers']! / mean(stale)).toBeCloseTo(1, 1);
  expect(Math.abs(measures['missingMembers']! / mean(missing) - 1)).toBeLessThan(0.1);
  expect(measures['staleMembersPercent']).toBeCloseTo(measures['staleMembers']! / 0.8);
});

test.for(Object.keys(SCENARIO_DESIGNS))('%s runs under churn and shares', (design) => {
  const timeline = [
    { atMs: '5s', type: 'churn', rate: '2%/s' },
    { atMs: '8s', type: 'pause', node: '10%', forMs: '1s' },
  ];
  const { failure, measures, violations } = measureScenario(
    churned({ design, nodes: 12, timeline, untilMs: '35s' }),
  );
  expect({ failure, violations }).toEqual({ failure: undefined, violations: [] });
  expect(measures['staleMembers']! > 0).toBe(design !== 'rumor');
});

test('a custom protocol is measured, and a list that never changes gets ever worse', () => {
  const program: LabProgram = ({ peers }) => {
    const members = Object.fromEntries(peers.map((name) => [name, 'alive' as const]));
    return { receive() {}, members: () => members };
  };
  const designs = { own: designOf(program) };
  const timeline = [{ atMs: 0, type: 'churn', rate: '2%/s' }];
  const measuresAfter = (untilMs: string) => {
    const data = { design: 'own', nodes: 20, start: 'converged', timeline, untilMs };
    return measureScenario(parseScenario(data, designs), designs).measures;
  };
  const [early, late] = [measuresAfter('10s'), measuresAfter('60s')];
  expect(late['staleMembers']).toBeGreaterThan(2 * early['staleMembers']!);
  expect(late['missingMembers']).toBeCloseTo(late['staleMembers']!);
  expect(late['oldestStaleMs']).toBeGreaterThan(30_000);
});

test('nodes that leave make fewer stale members than machines that lose power', () => {
  const staleWith = (exit: string): number =>
    measureScenario(churned({ nodes: 30 }, { exit, rate: '2%/s' })).measures['staleMembers']!;
  expect(staleWith('leave')).toBeLessThan(staleWith('power-off') / 5);
});

test('many replacements are followed by a sample, and do not dilute the traffic per node', () => {
  const run = measureScenario(churned({ nodes: 30 }, { rate: '10%/s' }));
  expect(run.spread.crash!.count).toBeLessThanOrEqual(REPLACEMENTS_FOLLOWED_MAX);
  expect(run.spread.crash!.count).toBeGreaterThan(REPLACEMENTS_FOLLOWED_MAX / 2);
  const pings = run.messages['ping']!.count + run.messages['ack']!.count;
  expect(run.measures['probesPerNodePerSecond']).toBeCloseTo(pings / 30 / 65);
});
