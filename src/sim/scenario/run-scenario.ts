import type { Design, Membership, Protocol } from '../../core/index.ts';
import type { Checker } from '../checkers/checker.ts';
import type {
  ConvergedStart,
  Outcome,
  RunObserver,
  ScenarioCommand,
  ScenarioDesigns,
  SteerableDesign,
} from './scenario-design.ts';
import type { GivenConfig } from './scenario-nodes.ts';
import { ScenarioRun } from './scenario-run.ts';
import type { Scenario, ScenarioFault } from './scenario.ts';
import type { Simulation } from '../simulation.ts';
import { drawScenario } from './draw-scenario.ts';
import { designKey } from './find-design.ts';

/**
 * Makes a design available to scenarios.
 *
 * `config` converts a scenario's options to the design's configuration, and rejects unknown ones.
 * `commands` can be scheduled like faults; one is ignored if the node isn't running or refuses it.
 * `audit` subscribes to the run's events and returns checkers for them; its `faults` grow if the
 * run is steered.
 */
export function scenarioDesign<C, M, E, S, P extends Protocol<M, E> & Membership>(
  design: Design<C, M, E, S, P>,
  config: (given: GivenConfig) => C,
  commands: Readonly<Record<string, ScenarioCommand<P, M, E>>> = {},
  audit: (
    simulation: Simulation<C, M, E, S, P>,
    faults: readonly ScenarioFault[],
  ) => readonly Checker[] = () => [],
  converged?: ConvergedStart<C, M, E, P>,
): SteerableDesign {
  const open: SteerableDesign['open'] = (scenario, observe) =>
    new ScenarioRun(
      { design, config, commands, audit, converged },
      drawScenario(scenario),
      observe,
    );
  return {
    commands: Object.keys(commands),
    checkConfig: (given) => void config(given),
    open,
    run(scenario, observe) {
      const run = open(scenario, observe);
      run.runUntil(scenario.untilMs);
      return run.outcome;
    },
  };
}

/** Runs a scenario to its end, or until a handler throws. */
export function runScenario(
  scenario: Scenario,
  designs: ScenarioDesigns,
  observe?: RunObserver,
): Outcome {
  return designs[designKey(scenario.design, designs)]!.run(scenario, observe);
}
