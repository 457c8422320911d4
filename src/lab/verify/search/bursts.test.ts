import { expect, test } from 'vitest';
import { parseScenario } from '../../../sim/scenario/parse-scenario.ts';
import { runScenario } from '../../../sim/scenario/run-scenario.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { randomScenario } from './random-scenario.ts';

const OPTIONS = { design: 'hearsay', build: 'test', faults: 'bursts' } as const;

test('burst scenarios survive being saved, and contain every kind of change', () => {
  const kinds = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) {
    const scenario = randomScenario({ ...OPTIONS, seed });
    expect(parseScenario(JSON.parse(JSON.stringify(scenario)))).toEqual(scenario);
    for (const one of scenario.faults) kinds.add(one.type === 'command' ? one.command : one.type);
  }
  expect([...kinds].sort().join(' ')).toBe(
    'crash delete evict heal leave map-delete map-set partition pause power-off ' +
      'restart resume set sync update',
  );
});

test.each([{ design: 'heartbeat' }, { nodes: 11 }])('bursts refuse %o', (options) => {
  expect(() => randomScenario({ ...OPTIONS, ...options, seed: 1 })).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION' }),
  );
});

/** Returns the nodes, out of four, at which a check fails. */
function violators(check: object, timeline: readonly object[], loss = 0): string[] {
  const cluster = { nodes: 4, start: 'converged', network: { loss }, untilMs: 90_000 };
  const scenario = parseScenario({ ...cluster, timeline, checks: [check] });
  const { violations } = runScenario(scenario, SCENARIO_DESIGNS);
  return [...new Set(violations.map(({ node }) => node))].sort();
}

test('watched-crash reports the healthy members that are late, if the member was watched', () => {
  const crash = { atMs: 4990, type: 'crash', node: 'n3' };
  const within = (boundMs: number, ...timeline: object[]): string[] =>
    violators({ type: 'watched-crash', boundMs }, timeline);
  expect(within(1000, crash)).toEqual([]);
  expect(within(5, crash)).toEqual(['n0', 'n1', 'n2']);
  expect(within(5, { ...crash, type: 'pause', node: 'n0' }, crash)).toEqual(['n1', 'n2']);
  expect(within(5, { ...crash, atMs: 1 })).toEqual([]);
});

test('no-false-failure reports the deaths that no fault explains', () => {
  const check = { type: 'no-false-failure' };
  const at = (fault: object): object[] => [{ atMs: 1, ...fault }];
  const partition = at({ type: 'partition', groups: [['n3']] });
  for (const type of ['crash', 'pause'])
    expect(violators(check, at({ type, node: 'n3' }))).toEqual([]);
  expect(violators(check, partition)).toEqual([]);
  // Without a working network, members also give up on their own side, and miss departures.
  expect(violators(check, partition, 1)).toEqual(['n0', 'n1', 'n2']);
  expect(violators(check, at({ type: 'command', command: 'leave', node: 'n1..n3' }), 1)).toEqual([
    'n0',
  ]);
});
