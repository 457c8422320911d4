/** What `sim run` says about churn. */
import { clusterSize, nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { mean } from '../../basics/statistics.ts';
import { REPLACEMENTS_FOLLOWED_MAX } from '../../measures/spread-tracker.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import { valuesOf } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from './english.ts';
import { sentences } from './results.ts';

type Runs = readonly Pick<MeasuredRun, 'measures'>[];

/** How wrong the member lists were. Empty if no run has measured that. */
export function churnSummary(runs: Runs, { run }: SimTexts): string {
  if (valuesOf(runs, 'staleMembers').length === 0) return '';
  const text = (key: string): string => mean(valuesOf(runs, key)).toFixed(2);
  return run.churn.answer(text('missingMembers'), text('staleMembers'));
}

/** Says how many nodes were replaced, and what the table shows of it. */
export function churnExplanation(scenario: Scenario, runs: Runs, { run }: SimTexts): string {
  if (scenario.churnPeriods === undefined) return '';
  const count = nodesOf(scenario).length - clusterSize(scenario);
  const hasLists = valuesOf(runs, 'staleMembers').length > 0;
  const isSampled = hasLists && count > REPLACEMENTS_FOLLOWED_MAX;
  return sentences([
    run.churn.replaced(count),
    hasLists ? run.churn.errors : '',
    isSampled ? run.churn.sampled(REPLACEMENTS_FOLLOWED_MAX) : '',
  ]);
}
