/** Lets one sweep cover designs that reach different sizes. */
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { bySetting } from '../runner/experiment.ts';
import type { RunCost } from '../runner/run-cost.ts';
import type { LeftOut, SweepPlan } from './sweep-plan.ts';

/** The most that a single run may cost. */
export type RunLimits = Pick<RunCost, 'bytes' | 'ms'>;

/** Leaves out the settings whose runs are predicted to exceed a limit, with all of their seeds. */
export function withinLimits(
  plan: SweepPlan,
  limits: RunLimits,
  costOf: (scenario: Scenario) => RunCost,
): SweepPlan {
  const leftOut: LeftOut[] = [];
  const fitting = bySetting(plan.runs).filter(([first]) => {
    const cost = costOf(first!.scenario);
    const unit = (['ms', 'bytes'] as const).find((one) => cost[one] > limits[one]);
    if (unit !== undefined) leftOut.push({ settings: first!.settings, limit: limits[unit], unit });
    return unit === undefined;
  });
  if (leftOut.length === 0) return plan;
  return { ...plan, runs: fitting.flat().map((run, index) => ({ ...run, index })), leftOut };
}
