/** Building blocks: a simulated host that runs in virtual time. */
import type { InstanceOptions } from '../sim/sim-host.ts';

export type { Bandwidth } from '../core/network/bandwidth-queue.ts';
export type { CutMode } from '../core/network/partitions.ts';
export type { LatencyModel } from '../core/network/latency.ts';
export type { NetworkModel } from '../core/network/network.ts';
export type { ZoneLatency } from '../core/network/zone-latency.ts';
export { Accuracy } from '../sim/checkers/accuracy.ts';
export { healthyFor, membersFor } from '../sim/checkers/checker.ts';
export type {
  Checker,
  Observed,
  ObservedNode,
  Report,
  Violation,
} from '../sim/checkers/checker.ts';
export { Bounded } from '../sim/checkers/bounded.ts';
export { Completeness } from '../sim/checkers/completeness.ts';
export { Convergence } from '../sim/checkers/convergence.ts';
export { DataAgreement, type DataAgreementOptions } from '../sim/checkers/data-agreement.ts';
export { Departure } from '../sim/checkers/departure.ts';
export { Invariants } from '../sim/checkers/invariants.ts';
export { NoGhosts } from '../sim/checkers/no-ghosts.ts';
export { NoResurrection } from '../sim/checkers/no-resurrection.ts';
export { NoStuckSuspicion } from '../sim/checkers/no-stuck-suspicion.ts';
export { OneLife } from '../sim/checkers/one-life.ts';
export type { Counters, NodeTraffic } from '../sim/counters.ts';
export type {
  Fault,
  LinkBandwidth,
  OneWayCut,
  PairCut,
  Partition,
  Reordering,
  Restart,
  UdpCut,
} from '../sim/faults/fault.ts';
export type { Corrupt } from '../sim/transport/message-encoder.ts';
export type { MessageObserver } from '../sim/engine/world.ts';
export { parseReplay, recordReplay, runReplay } from '../sim/scenario/replay.ts';
export type { Replay, ReplayResult } from '../sim/scenario/replay.ts';
export { RunError } from '../sim/run-error.ts';
export { scenarioDesign, runScenario } from '../sim/scenario/run-scenario.ts';
export type {
  Outcome,
  ObservedRun,
  SteeredRun,
  ObservedHost,
  ScenarioDesign,
  SteerableDesign,
  ScenarioCommand,
  ScenarioDesigns,
  ConvergedStart,
  RunObserver,
  CommandListener,
} from '../sim/scenario/scenario-design.ts';
export type {
  Scenario,
  ScenarioNode,
  ScenarioFault,
  ScenarioCheck,
} from '../sim/scenario/scenario.ts';
export { LATENCY_DEFAULT, parseScenario } from '../sim/scenario/parse-scenario.ts';
export type { GivenConfig } from '../sim/scenario/scenario-nodes.ts';
export type { Topology } from '../sim/scenario/topology.ts';
export type { BrokenMinorityOptions } from '../sim/checkers/broken-minority.ts';
export { pureCrypto } from '../sim/sha256.ts';
export { SimHost, type InstanceOptions } from '../sim/sim-host.ts';
export type { TcpFault } from '../sim/engine/sim-node.ts';
export { addressOf, Simulation } from '../sim/simulation.ts';
export type { NodeOptions, SimulationOptions } from '../sim/simulation.ts';
export type { WatchOptions } from '../sim/engine/checker-runner.ts';

/** @deprecated Use `InstanceOptions`. */
export type Birth = InstanceOptions;

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './core.ts';
