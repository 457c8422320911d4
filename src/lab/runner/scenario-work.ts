import type { ScenarioDesigns } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { scenarioCost } from './run-cost.ts';
import type { Work } from './work.ts';
import { measureScenario, type MeasuredRun } from '../scenario/measure-scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';

export function scenarioWork(
  inputs: readonly Scenario[],
  designs?: ScenarioDesigns,
): Work<Scenario, MeasuredRun> {
  return {
    inputs,
    run: (scenario) => measureScenario(scenario, designs),
    cost: (scenario) => scenarioCost(scenario, designs?.[scenario.design]),
    worker: 'scenarios',
    isLocal: ({ design }) => !(design in SCENARIO_DESIGNS),
  };
}
