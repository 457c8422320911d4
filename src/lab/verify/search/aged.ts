/** Gives a scenario's cluster a past: members that have come and gone, and the state they left. */
import { UsageError, Xoshiro128 } from '../../../core/index.ts';
import type { Scenario, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { BUSY_DAY } from '../../designs/hearsay/hearsay-history.ts';
import { Choices } from '../../basics/scenario-choices.ts';

/** The made-up members have no signatures, so a scenario with identities stays as it is. */
export function aged(scenario: Scenario): Scenario {
  if (scenario.design !== 'hearsay')
    throw new UsageError('BAD_OPTION', 'faults: aged requires the hearsay design');
  if (scenario.config?.['identities'] === true) return scenario;
  const choices = new Choices(new Xoshiro128(scenario.seed, 'age'));
  const upTo = (max: number): number => choices.between(0, max / choices.pick([1, 10, 10]));
  const { crashed, keys, tombstones } = BUSY_DAY;
  const argument = `${crashed + upTo(tombstones - crashed)},${upTo(crashed)}*${upTo(keys)}`;
  const { atMs = 0, name: node } = (scenario.nodes as readonly ScenarioNode[])[0]!;
  const age = { atMs: atMs + 1, type: 'command', node, command: 'age', argument } as const;
  const { tombstoneMs: _short, ...config } = scenario.config ?? {};
  // These members never ran, so the check may only complain if one is listed as live.
  const checks = scenario.checks.map((check) =>
    check.type === 'no-ghosts' ? { boundMs: 1, ...check } : check,
  );
  return {
    ...scenario,
    checks,
    config,
    faults: [age, ...scenario.faults].sort((a, b) => a.atMs - b.atMs),
  };
}
