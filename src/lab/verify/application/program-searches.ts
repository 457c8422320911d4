/** The searches that run programs in a `World`, by the `design` of their scenarios. */
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { APPLICATION, applicationScenario } from './application-scenario.ts';
import type { ApplicationOptions } from './application-scenario.ts';
import { CALLS, callScenario } from './calls/call-scenario.ts';
import { runCalls } from './calls/run-calls.ts';
import { COUNTERS, counterScenario } from './counters/counter-scenario.ts';
import { runCounters } from './counters/run-counters.ts';
import { JOINS, joinScenario } from './joins/join-scenario.ts';
import { runJoins } from './joins/run-joins.ts';
import { runApplication } from './run-application.ts';

interface ProgramSearch {
  readonly scenario: (options: ApplicationOptions) => Scenario;
  readonly run: (scenario: Scenario) => Promise<Outcome>;
}

export const PROGRAM_SEARCHES: ReadonlyMap<string, ProgramSearch> = new Map([
  [APPLICATION, { scenario: applicationScenario, run: runApplication }],
  [JOINS, { scenario: joinScenario, run: runJoins }],
  [COUNTERS, { scenario: counterScenario, run: runCounters }],
  [CALLS, { scenario: callScenario, run: runCalls }],
]);
