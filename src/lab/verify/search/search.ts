/** Runs random scenarios and finds their first violation. */
import { runScenario } from '../../../sim/scenario/run-scenario.ts';
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { randomScenario, type RandomScenarioOptions } from './random-scenario.ts';

/** Result of one seed. */
export interface SeedResult {
  readonly seed: number;
  readonly scenario: Scenario;
  readonly outcome: Outcome;
  /** The first violation, if any. */
  readonly violation: Violation | undefined;
}

export function searchSeed(options: RandomScenarioOptions): SeedResult {
  const scenario = randomScenario(options);
  const outcome = runScenario(scenario, SCENARIO_DESIGNS);
  return { seed: options.seed, scenario, outcome, violation: firstViolation(outcome) };
}

/** Returns the first violation. An exception takes precedence, because it ended the run. */
export function firstViolation({ failure, violations }: Outcome): Violation | undefined {
  if (failure === undefined) return violations[0];
  const { atMs, node, text } = failure;
  return { checker: EXCEPTION, atMs, node, text };
}

/** Name of the checker for exceptions. */
export const EXCEPTION = 'no-exception';
