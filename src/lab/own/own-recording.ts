import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { happenedFaults } from '../measures/lasting-faults.ts';
import type { CheckName, OwnDesign } from './own-design.ts';
import type { OwnMessage } from './own-node.ts';
import { isJudged, type RoundTasks } from './own-run.ts';
import type { Entry, Flaw } from './views.ts';
import type { Topology } from '../../sim/scenario/topology.ts';
import type { FailedCheck, RoundMeasures } from './round-observer.ts';
import { watchWarnings, type Warning } from './warnings.ts';
import type { RunObserver } from '../../sim/scenario/scenario-design.ts';

/** A whole run of a user's file as JSON data, to tell it or to draw it. */
export interface OwnRecording {
  readonly names: readonly string[];
  readonly topology: Topology;
  readonly hasWrite: boolean;
  readonly seed: number;
  readonly loss: number;
  readonly roundMs: number;
  readonly endMs: number;
  readonly faults: readonly ScenarioFault[];
  readonly entries: readonly Entry[];
  /** In the order of sending. */
  readonly packets: readonly OwnPacket[];
  /** Time from which packets, states and log lines are left out, because there are too many. */
  readonly fullMs: number | undefined;
  /** The results of the file's `measure`; empty without one. */
  readonly measures: readonly RoundMeasures[];
  /** What has judged the run; empty if nothing has. */
  readonly checked: readonly CheckName[];
  readonly failedCheck: FailedCheck | undefined;
  /** Empty if the run has failed. */
  readonly warnings: readonly Warning[];
  readonly flaw: Flaw | undefined;
  readonly error: string | undefined;
}

export interface OwnPacket extends OwnMessage {
  readonly to: string;
  readonly sentMs: number;
  /** Negative for a lost packet. */
  readonly latencyMs: number;
}

/** A browser reads so much JSON in a moment. */
const BYTES_MAX = 20e6;
const BYTES_PER_ITEM = 100;

const ALL_TASKS: RoundTasks = { measure: true, check: true, states: true };

export function recordOwn(design: OwnDesign, scenario: Scenario, tasks = ALL_TASKS): OwnRecording {
  const names = nodesOf(scenario).map(({ name }) => name);
  const entries: Entry[] = [];
  const packets: OwnPacket[] = [];
  let bytes = 0;
  let fullMs: number | undefined;
  const fits = (text: string): boolean => {
    bytes += BYTES_PER_ITEM + text.length;
    if (bytes > BYTES_MAX) fullMs ??= run.elapsedMs;
    return fullMs === undefined;
  };
  const observe: RunObserver = (observed) => {
    observed.observeMessages!({
      handleSend() {},
      handleReceipt() {},
      handlePacket(message: OwnMessage, _node, receiver, latencyMs) {
        if (receiver < 0 || !fits(message.json)) return;
        packets.push({ ...message, to: names[receiver]!, sentMs: observed.elapsedMs, latencyMs });
      },
    });
  };
  const run = design.open(scenario, observe, tasks);
  const warnings = watchWarnings(design, scenario, run);
  run.entryListeners.push((entry) => {
    const text = entry.type === 'log' ? entry.text : entry.type === 'state' && entry.json;
    if (text === false || fits(text)) entries.push(entry);
  });
  const { elapsedMs, error, failedCheck, flaw, outcome } = run.runUntil();
  const hasVerdict = error === undefined && (design.hasCheck || isJudged(scenario));
  return {
    names,
    topology: design.topology ?? scenario.topology ?? 'full',
    hasWrite: design.hasWrite,
    seed: scenario.seed,
    loss: scenario.network.loss ?? 0,
    roundMs: design.roundMsIn(scenario),
    endMs: Math.round(elapsedMs),
    faults: happenedFaults({ ...scenario, untilMs: Math.round(elapsedMs) }),
    entries,
    packets,
    fullMs,
    measures: outcome.rounds ?? [],
    checked: hasVerdict ? design.finalChecks : [],
    failedCheck,
    warnings: (error ?? flaw) ? [] : warnings(),
    flaw,
    error: error?.message,
  };
}

/** Measures help to explain a failed `check`, but a `measure` that fails too must not hide it. */
export function recordFinding(design: OwnDesign, scenario: Scenario): OwnRecording {
  try {
    return recordOwn(design, scenario, { ...ALL_TASKS, measure: design.hasCheck });
  } catch {
    return recordOwn(design, scenario, { ...ALL_TASKS, measure: false });
  }
}
