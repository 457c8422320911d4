import type { Violation } from '../../sim/checkers/checker.ts';
import type { Outcome } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { firstViolation } from '../verify/search/search.ts';
import type { OwnDesign } from './own-design.ts';
import { warningText } from './story.ts';
import { watchWarnings, type Warning } from './warnings.ts';

/** A violation or a warning in one run. */
export interface Problem {
  /** Equal for the same bug in different runs: the line that threw, or the type of flaw. */
  readonly kind: string;
  readonly violation: Violation;
  readonly warning?: Warning['type'];
}

/** Runs a scenario, and returns its first violation, or else its warnings. */
export function examine(
  design: OwnDesign,
  scenario: Scenario,
): { readonly outcome: Outcome; readonly problems: readonly Problem[] } {
  const run = design.open(scenario, undefined, { check: true });
  const warnings = watchWarnings(design, scenario, run);
  const { error, failedCheck, outcome } = run.runUntil();
  const violation = firstViolation(outcome);
  if (violation !== undefined) {
    const kind = (error ?? failedCheck)?.place ?? run.flaw?.type ?? violation.checker;
    return { outcome, problems: [{ kind, violation }] };
  }
  const problems = warnings().map((warning): Problem => {
    const { atMs, node, type } = warning;
    const text = warningText(warning, 'en');
    return { kind: type, warning: type, violation: { checker: type, atMs, node, text } };
  });
  return { outcome, problems };
}
