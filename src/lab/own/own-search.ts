import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { firstViolation, type SeedResult } from '../search/search.ts';
import { shrink, type ShrinkOptions, type Shrunk } from '../search/shrink.ts';
import type { OwnDesign } from './own-design.ts';
import { lastFaultMs } from './own-run.ts';
import { searchedScenario, type SearchedScenario } from './own-scenarios.ts';

export function searchOwnSeed(design: OwnDesign, options: SearchedScenario): SeedResult {
  design.requireTables();
  const scenario = searchedScenario(design, options);
  const run = design.open(scenario).runUntil();
  const { outcome } = run;
  const violation = firstViolation(outcome);
  if (violation !== undefined) design.checkRepeats(scenario, run);
  return { seed: options.seed, scenario, outcome, violation };
}

/** Returns the smallest run with the same flaw. It has the options, so a replay needs no flags. */
export function shrinkOwn(
  design: OwnDesign,
  { scenario, violation }: SeedResult,
  options: ShrinkOptions,
): Shrunk {
  const { network, untilMs } = scenario;
  const settleMs = untilMs - lastFaultMs(scenario);
  const complete = (smaller: Scenario): Scenario => ({
    ...smaller,
    config: design.options,
    network,
    untilMs: lastFaultMs(smaller) + settleMs,
  });
  const place = design.open(scenario).runUntil().error?.place;
  const shrunk = shrink(scenario, violation!.checker, {
    ...options,
    run(smaller) {
      const { error, outcome } = design.open(complete(smaller)).runUntil();
      // A lone node, or an error in another line, would tell another story.
      return error?.place === place && nodesOf(smaller).length > 1 ? outcome : undefined;
    },
  });
  return { ...shrunk, scenario: complete(shrunk.scenario) };
}
