/** Building blocks: simulated experiments. */
import type { StatusChange } from '../lab/designs/status-change.ts';
import { queryRun } from '../lab/studies/queries/query-run.ts';
import { falseAlarmRun } from '../lab/studies/membership/false-alarm-run.ts';
import { joinStorm } from '../lab/studies/membership/join-storm.ts';

export type { Tuning } from '../lab/designs/adapter.ts';
export type { StatusChange, Verdict } from '../lab/designs/status-change.ts';
export { type AskOptions, type AskResult, queryRun } from '../lab/studies/queries/query-run.ts';
export { advise, searchSettings, ADVICE_RUNS_MAX } from '../lab/studies/advice/advise.ts';
export type {
  AdviceOptions,
  MeasuredSettings,
  Advice,
  AdviceSearch,
} from '../lab/studies/advice/advise.ts';
export type { ProbeSettings } from '../lab/studies/advice/knobs.ts';
export { recordTimeline } from '../lab/scenario/timeline.ts';
export type { Opinion, OpinionSpan, Timeline, Alarm } from '../lab/scenario/timeline.ts';
export {
  COMPARED_DESIGNS,
  SITUATION,
  planComparison,
  middleOf,
} from '../lab/sweep/compare-systems.ts';
export type { Situation, ComparisonOptions } from '../lab/sweep/compare-systems.ts';
export { isComparison, systemResults } from '../lab/sweep/system-results.ts';
export type { SystemValue, SystemResult } from '../lab/sweep/system-results.ts';
export { headOf, sweepRow, csvRow } from '../lab/sweep/sweep-results.ts';
export type { SweepHead, SweepResults, SweepRow } from '../lab/sweep/sweep-results.ts';
export {
  type SettingResult,
  type SettingSummary,
  summarize,
  mainMeasure,
} from '../lab/sweep/sweep-summary.ts';
export { combinations } from '../lab/basics/combinations.ts';
export { UsageError } from '../core/index.ts';
export { groupBy } from '../core/group-by.ts';
export { planSweep } from '../lab/sweep/sweep-plan.ts';
export { parseSweepValue } from '../lab/sweep/sweep-value.ts';
export type {
  SweepValue,
  SweepParameter,
  SweepRun,
  SweepPlan,
  SweepOptions,
} from '../lab/sweep/sweep-plan.ts';
export { experiment, type ExperimentOptions, type ExperimentRow } from '../lab/api/experiment.ts';
export { search, simulate } from '../lab/api/own-protocols.ts';
export type {
  SearchFinding,
  SearchOptions,
  SearchResult,
  SimulateOptions,
  SimulateResult,
} from '../lab/api/own-protocols.ts';
export type { CheckName } from '../lab/own/own-design.ts';
export { converge, detect, estimateConverge, rumor } from '../lab/api/single-runs.ts';
export type {
  ConvergeOptions,
  ConvergeResult,
  ObservedConvergeResult,
} from '../lab/studies/membership/converge.ts';
export type { ConvergeRoundsOptions } from '../lab/studies/membership/converge-rounds.ts';
export { dataHealing } from '../lab/studies/state/data-healing.ts';
export type { DataHealingOptions, DataHealingResult } from '../lab/studies/state/data-healing.ts';
export type {
  DetectOptions,
  DetectResult,
  ObservedDetectResult,
} from '../lab/studies/membership/detect.ts';
export {
  type EventsOptions,
  type EventsResult,
  spreadEvents,
} from '../lab/studies/topics/event-spread.ts';
export { eventsHealing } from '../lab/studies/topics/event-healing.ts';
export type {
  EventsHealingOptions,
  EventsHealingResult,
} from '../lab/studies/topics/event-healing.ts';
export type { FalseAlarmCounts } from '../lab/measures/false-alarms.ts';
export type { EventBytes } from '../lab/studies/topics/event-bytes.ts';
export {
  type FlappingOptions,
  type FlappingResult,
  flapping,
} from '../lab/studies/membership/flapping.ts';
export { largeValue } from '../lab/studies/state/large-value.ts';
export type { LargeValueOptions, LargeValueResult } from '../lab/studies/state/large-value.ts';
export { massRestart } from '../lab/studies/membership/mass-restart.ts';
export type {
  MassRestartOptions,
  MassRestartResult,
} from '../lab/studies/membership/mass-restart.ts';
export { falseAlarmRun } from '../lab/studies/membership/false-alarm-run.ts';
export type {
  QuietOptions,
  ShutPorts,
  QuietResult,
} from '../lab/studies/membership/false-alarm-run.ts';
export { STOP_RULES, type StopRuleName } from '../systems/rumor/stop-rule.ts';
export { RUMOR_MODES, type RumorMode } from '../systems/rumor/config.ts';
export type { RumorRun } from '../lab/studies/rumor/rumor-simulation.ts';
export type { LatencyRange } from '../lab/studies/rumor/latency-simulation.ts';
export { rumorBytes } from '../lab/studies/rumor/rumor.ts';
export { REFERENCES, compare, runsFor } from '../lab/studies/rumor/references.ts';
export type { ReferenceValue, Reference, Comparison } from '../lab/studies/rumor/references.ts';
export { LATENCY_MAX, RUMOR_NODES_MAX, spreadRumors } from '../lab/studies/rumor/rumor.ts';
export type {
  RumorOptions,
  RumorResult,
  RumorMeasure,
  RumorSample,
} from '../lab/studies/rumor/rumor.ts';
export {
  roundsInTheory,
  residueInTheory,
  infectAndDieMessages,
  fixedPoint,
} from '../lab/studies/rumor/theory.ts';
export type { Prediction } from '../lab/studies/rumor/theory.ts';
export { recordEventRoute } from '../lab/scenario/event-route.ts';
export type { EventRoute, EventReceipt } from '../lab/scenario/event-route.ts';
export { expectedMeasures, isUnexpected } from '../lab/scenario/theory.ts';
export type { Expectation, Formula, Expectations } from '../lab/scenario/theory.ts';
export { SCENARIO_DESIGNS } from '../lab/designs/scenario-designs.ts';
export { measureScenario, startMeasures } from '../lab/scenario/measure-scenario.ts';
export type { Measures, Measurements, MeasuredRun } from '../lab/scenario/measure-scenario.ts';
export type { CommandResult } from '../lab/designs/command-results.ts';
export type { RoundMeasures } from '../lab/own/round-observer.ts';
export { SPREAD_PERCENTS, type SpreadTimes } from '../lab/measures/change-spread.ts';
export { hasMemberLists } from '../lab/measures/spread-tracker.ts';
export type { ChangeKind, ChangeTimes } from '../lab/measures/spread-tracker.ts';
export type { MessageTotal } from '../lab/measures/traffic-measures.ts';
export { SearchCoverage, type Reached } from '../lab/verify/search/search-coverage.ts';
export {
  randomScenario,
  type RandomScenarioOptions,
} from '../lab/verify/search/random-scenario.ts';
export {
  EXCEPTION,
  firstViolation,
  searchSeed,
  type SeedResult,
} from '../lab/verify/search/search.ts';
export { shrink, type Shrunk, type ShrinkOptions } from '../lab/verify/search/shrink.ts';
export { SUBJECT_NAMES } from '../lab/verify/search/search-targets.ts';
export {
  type SpeedOptions,
  type SpeedPhase,
  SimulatorBenchmark,
} from '../lab/studies/membership/speed.ts';
export { type StarveOptions, type StarveResult, starve } from '../lab/studies/membership/starve.ts';
export {
  type StormOptions,
  type StormResult,
  joinStorm,
} from '../lab/studies/membership/join-storm.ts';
export {
  sorted,
  quantile,
  median,
  mean,
  deviation,
  confidence95,
  milliseconds,
} from '../lab/basics/statistics.ts';
export type { SyncMode } from '../lab/studies/state/strategies/strategy.ts';
export { SYNC_STRATEGIES, SYNC_FACT_BYTES, SyncTrial } from '../lab/studies/state/sync.ts';
export type { SyncStrategy, SyncLoad, SyncWay, SyncResult } from '../lab/studies/state/sync.ts';
export { differenceGrid, sweepSync, cheapestFrom } from '../lab/studies/state/sync-sweep.ts';
export type { CheapestFrom } from '../lab/studies/state/sync-sweep.ts';
export { type Cell, type Row, csv, textTable } from '../core/table.ts';
export { DESIGN_NAMES, LATENCY, openTrial } from '../lab/designs/trial.ts';
export type { DesignName, TrialOptions, Trial } from '../lab/designs/trial.ts';

/** @deprecated Use `StatusChange`. */
export type Belief = StatusChange;
/** @deprecated Use `queryRun`. */
export const ask = queryRun;
/** @deprecated Use `falseAlarmRun`. */
export const quiet = falseAlarmRun;
/** @deprecated Use `joinStorm`. */
export const storm = joinStorm;
/** @deprecated Use `SearchCoverage`. */
export { SearchCoverage as Coverage } from '../lab/verify/search/search-coverage.ts';
/** @deprecated Use `SimulatorBenchmark`. */
export { SimulatorBenchmark as SpeedRun } from '../lab/studies/membership/speed.ts';
export type {
  GossipAgent,
  GossipDone,
  GossipNode,
  GossipProgram,
  GossipStatus,
  GossipModule,
  GossipWorld,
  GossipWrite,
  LabNode,
  LabProgram,
} from '../lab/own/gossip-program.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';
export type {} from './sim.ts';
export type {} from './designs/akka.ts';
export type {} from './designs/cassandra.ts';
export type {} from './designs/dynamo.ts';
export type {} from './designs/fabric.ts';
export type {} from './designs/heartbeat.ts';
export type {} from './designs/redis-cluster.ts';
