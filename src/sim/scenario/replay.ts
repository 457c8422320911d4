import { definedOnly } from '../../core/defined-only.ts';
import { drawScenario } from './draw-scenario.ts';
import { FieldError } from './field-error.ts';
import { fields, oneOf, parseField, record, text } from './field-schemas.ts';
import { parseScenario } from './parse-scenario.ts';
import { runScenario } from './run-scenario.ts';
import type { Outcome, ScenarioDesigns } from './scenario-design.ts';
import type { Scenario, ScenarioNode } from './scenario.ts';

/** A recorded run as JSON data: the scenario and its trace hash. */
export interface Replay {
  readonly version: 1;
  readonly scenario: Scenario;
  readonly traceHash: string;
}

export interface ReplayResult {
  /** True if the trace hash matches the recording. */
  readonly isSame: boolean;
  /** The two builds, if they differ. A different trace then doesn't imply nondeterminism. */
  readonly builds?: { readonly recorded: string; readonly running: string };
  readonly outcome: Outcome;
}

export function recordReplay(scenario: Scenario, outcome: Outcome): Replay {
  return { version: 1, scenario: drawScenario(scenario), traceHash: outcome.traceHash };
}

/** Validates JSON data. Throws a UsageError that names the invalid field. */
export function parseReplay(value: unknown): Replay {
  const replay = parseField(replayFormat, value) as Replay;
  try {
    return { ...replay, scenario: migrated(drawScenario(parseScenario(replay.scenario))) };
  } catch (error) {
    throw error instanceof FieldError ? error.within('scenario') : error;
  }
}

const replayFormat = fields({ version: oneOf(1), scenario: record, traceHash: text });

/** Runs a recorded scenario again; `build` names the running program. */
export function runReplay(replay: Replay, designs: ScenarioDesigns, build: string): ReplayResult {
  return compareReplay(replay, runScenario(migrated(replay.scenario), designs), build);
}

/** Compares a new run of a recorded scenario with the recording. */
export function compareReplay(replay: Replay, outcome: Outcome, build: string): ReplayResult {
  const { scenario, traceHash } = replay;
  const builds =
    scenario.build === build ? {} : { builds: { recorded: scenario.build, running: build } };
  return { isSame: outcome.traceHash === traceHash, ...builds, outcome };
}

/** Updates the options of hearsay's design, which a saved replay can have under former names. */
export function migrated(scenario: Scenario): Scenario {
  if (scenario.design !== 'hearsay') return scenario;
  const { nodes } = scenario;
  return {
    ...withCurrentOptions(scenario),
    nodes: typeof nodes === 'number' ? nodes : nodes.map(withCurrentOptions),
  };
}

function withCurrentOptions<T extends Pick<ScenarioNode, 'config'>>(owner: T): T {
  if (owner.config === undefined) return owner;
  const { certificateMs, certificatesMax, channels: _removed, ...config } = owner.config;
  const renamed = definedOnly({ tombstoneMs: certificateMs, tombstonesMax: certificatesMax });
  return { ...owner, config: { ...renamed, ...config } };
}
