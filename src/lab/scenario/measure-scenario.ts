/** Runs a scenario and measures what its nodes know, and what that costs. */
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import type { ObservedRun, Outcome, ScenarioDesigns } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import {
  statusChangeOf,
  type DesignEvent,
  type StatusChange,
} from '../membership/status-change.ts';
import { FalseAlarms } from '../membership/false-alarms.ts';
import { SCENARIO_DESIGNS } from './scenario-designs.ts';
import { SPREAD_PERCENTS } from './change-spread.ts';
import type { DeliveredEvent } from './event-receipts.ts';
import { HealingTime } from './healing-time.ts';
import { LongestQueue } from './longest-queue.ts';
import { PausedDeaths } from './paused-deaths.ts';
import { Resurrections } from './resurrections.ts';
import { Separation } from './separation.ts';
import { hasMemberLists, SpreadTracker, type ChangeTimes } from './spread-tracker.ts';
import { TrafficMeasures, type MessageTotal } from './traffic-measures.ts';

/**
 * Measured values by name. Null: it did not happen within the run. A value is missing if the
 * scenario has no such fault.
 */
export type Measures = Readonly<Record<string, number | null>>;

/** Results of one run. */
export interface Measurements {
  readonly measures: Measures;
  /** Curves: how fast the nodes learned of each kind of change. */
  readonly spread: ChangeTimes;
  /** Messages that all nodes sent, by type. */
  readonly messages: Readonly<Record<string, MessageTotal>>;
}

export interface MeasuredRun
  extends Measurements, Pick<Outcome, 'traceHash' | 'violations' | 'failure'> {
  readonly seed: number;
}

export function measureScenario(
  scenario: Scenario,
  designs: ScenarioDesigns = SCENARIO_DESIGNS,
): MeasuredRun {
  let measurements = (): Measurements => ({ measures: {}, spread: {}, messages: {} });
  const outcome = runScenario(scenario, designs, (run) => {
    measurements = startMeasures(run, scenario);
  });
  const { traceHash, violations, failure } = outcome;
  return {
    seed: scenario.seed,
    traceHash,
    ...measurements(),
    violations,
    ...(failure && { failure }),
  };
}

/** Subscribes to the run. The returned function gives the results at its end. */
export function startMeasures(run: ObservedRun, scenario: Scenario): () => Measurements {
  const { hosts } = run;
  const nodes = new Map(hosts.map(({ name, index }) => [name, index]));
  const changes: ((viewer: number, change: StatusChange) => void)[] = [];
  const spread = new SpreadTracker(run, scenario);
  const traffic = new TrafficMeasures(run, scenario);
  const unsound = new Set<string>();
  run.on(({ index }, event) => {
    const { type, member } = event as DesignEvent;
    if (type === 'member-unsound') unsound.add(member!.name);
    if (type === 'informed') spread.handleEvent(index, type);
    if (type === 'event-published') {
      const { origin, seq } = event as DeliveredEvent;
      spread.handleEvent(index, `${origin.nodeId} ${seq}`);
      traffic.events.handleDelivery(index, event as DeliveredEvent, run.elapsedMs);
    }
    const change = statusChangeOf(event as DesignEvent);
    if (change === undefined || !nodes.has(change.name)) return;
    for (const listener of changes) listener(index, change);
  });
  const nodeOf = (name: string): number => nodes.get(name)!;
  const watch = (listener: (typeof changes)[0]): void => void changes.push(listener);
  const alarms = new FalseAlarms({ size: hosts.length, nodeOf, watch }, (node, instance) => {
    const { isFaultFree, self } = hosts[node]!;
    return !isFaultFree || (instance ?? self) !== self;
  });
  const resurrections = new Resurrections();
  const pausedDeaths = new PausedDeaths(run, scenario);
  watch((viewer, change) => {
    const host = hosts[nodeOf(change.name)]!;
    spread.handleStatus(viewer, change, host.index);
    pausedDeaths.handleStatus(change);
    resurrections.handleStatus(viewer, change, host.isUp && host.self === change.peer);
  });
  const healing = new HealingTime(run, scenario);
  const separation = new Separation(run, scenario);
  const queue = new LongestQueue(run);
  return () => {
    const { longestMs } = healing;
    const { detectedMs, times } = spread;
    const memberMeasures = {
      ...(longestMs !== undefined && { healedMs: longestMs }),
      ...separation.measures,
      ...alarms.counts,
      ...(pausedDeaths.count !== undefined && { pausedDeaths: pausedDeaths.count }),
      unsoundMembers: unsound.size,
      resurrections: resurrections.count,
      ...(queue.length !== undefined && { updatesQueuedMax: queue.length }),
    };
    const measures = {
      ...(detectedMs !== undefined && { crashDetectedMs: detectedMs }),
      ...spreadMeasures(times),
      ...(hasMemberLists(scenario) && memberMeasures),
      ...traffic.measures,
    };
    return { measures, spread: times, messages: traffic.totals };
  };
}

/** `crashKnown90Ms`: time until 90 % of the live nodes knew of a crash. */
function spreadMeasures(times: ChangeTimes): Measures {
  const entries = Object.entries(times).flatMap(([kind, { slowestMs }]) =>
    KNOWN_PERCENTS.map(
      (percent) =>
        [`${kind}Known${percent}Ms`, slowestMs[SPREAD_PERCENTS.indexOf(percent)]!] as const,
    ),
  );
  return Object.fromEntries(entries);
}

const KNOWN_PERCENTS = [50, 90, 99, 100];
