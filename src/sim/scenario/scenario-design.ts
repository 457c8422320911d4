/** Interface between scenarios and designs, and results of a run. */
import type { Env, Membership, Peer, Protocol } from '../../core/index.ts';
import type { Violation } from '../checkers/checker.ts';
import type { Counters, NodeTraffic } from '../counters.ts';
import type { MessageObserver } from '../engine/world.ts';
import type { GivenConfig } from './scenario-nodes.ts';
import type { Scenario, ScenarioFault } from './scenario.ts';
import type { SimHost } from '../sim-host.ts';

/** Result of a run. */
export interface Outcome {
  /** The same scenario and build always produce the same hash. */
  readonly traceHash: string;
  readonly counters: Readonly<Counters>;
  readonly violations: readonly Violation[];
  /** Number of times that each coverage mark and each rare check was reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** The error that a handler threw, which ended the run. */
  readonly failure?: { readonly node: string; readonly atMs: number; readonly text: string };
}

/** A run of any design, for measurements. */
export interface ObservedRun {
  readonly elapsedMs: number;
  readonly hosts: readonly ObservedHost[];
  /** @internal The CPU time of all nodes so far, if the run charges for it. */
  readonly cpu?: { readonly workMs: number } | undefined;
  /** Subscribes to the events of all nodes. */
  on(listener: (host: ObservedHost, event: unknown) => void): () => void;
  /** Runs a function at a time since the start, after any faults due at that time. */
  at(atMs: number, run: () => void): void;
  /** @internal */
  measureTraffic(): Pick<NodeTraffic, 'messagesOf' | 'bytesOf'>;
  /** @internal Sets the observer of all messages. Real agents have none. */
  observeMessages?(observer: MessageObserver): void;
}

/** Subscribes to a run before it starts. */
export type RunObserver = (
  run: ObservedRun,
  onCommand: (listener: CommandListener) => void,
) => void;

/** Called after each command of a scenario. `refusal`: the code of its error, if it had one. */
export type CommandListener = (
  host: ObservedHost,
  command: GivenCommand,
  refusal: string | undefined,
) => void;

export type GivenCommand = Extract<ScenarioFault, { readonly type: 'command' }>;

/** A run that advances step by step, and accepts new faults and commands as it goes. */
export interface SteeredRun {
  /** @internal */
  readonly observed: ObservedRun;
  /** The run so far as a scenario. Replaying it produces the same trace hash. */
  readonly scenario: Scenario;
  readonly outcome: Outcome;
  /** Runs until the given time since the start, or until a handler throws. */
  runUntil(atMs: number): void;
  /**
   * Adds a fault or command.
   *
   * @throws UsageError unless its time is later than the run's current time
   */
  add(entry: ScenarioFault): void;
}

/** A node of an observed run. */
export interface ObservedHost {
  readonly name: string;
  readonly index: number;
  /** Route to the current or last instance. */
  readonly self: Peer;
  readonly isUp: boolean;
  readonly isFaultFree: boolean;
  /** @internal */
  readonly protocol: Membership;
}

/** A design that scenarios can name. */
export interface ScenarioDesign {
  /** Calls `observe` before the run starts. */
  run(scenario: Scenario, observe?: RunObserver): Outcome;
  /** Alternative names, in lower case. */
  readonly aliases?: readonly string[];
  /** Names of the commands that a scenario can use. */
  readonly commands?: readonly string[];
  /** Describes the expected argument if a command's argument is invalid. */
  readonly argumentAdvice?: (command: string, argument: string | undefined) => string | undefined;
  /** Largest cluster; default 10,000. */
  readonly nodesMax?: number;
  /** True if events report every member list change. If false, member lists aren't measured. */
  readonly hasMembers?: boolean;
  /** True if nodes stop using a member as soon as it is suspect, before it is dead. */
  readonly avoidsSuspects?: boolean;
  /** True for a user's file with `values()`. */
  readonly hasValues?: boolean;
  /** True if the design uses the `topology` of a scenario. */
  readonly hasTopology?: boolean;
  /** Explains why a type of fault would have no effect on this design. */
  readonly faultAdvice?: (type: string) => string | undefined;
  /** Names what a run checks. Default: the types of the scenario's checks. */
  checkedIn?(scenario: Scenario): string[];
  /** @internal Throws a UsageError if the design rejects a node's configuration. */
  checkConfig?(given: GivenConfig): void;
}

/** A design whose runs can be steered. */
export interface SteerableDesign extends ScenarioDesign {
  /** Prepares a run. Calls `observe` before it starts. */
  open(scenario: Scenario, observe?: RunObserver): SteeredRun;
}

/** A scenario command. Each one interprets its own argument. */
export type ScenarioCommand<P, M, E> = (
  protocol: P,
  env: Env<M, E>,
  argument: string | undefined,
) => void;

/** Designs by the name that scenarios use. */
export type ScenarioDesigns = Readonly<Record<string, ScenarioDesign>>;

/** Lets a design's nodes start out knowing each other (`start: 'converged'`). */
export interface ConvergedStart<C, M, E, P extends Protocol<M, E> & Membership> {
  /** Changes the configuration for a node that does not have to join. */
  withoutJoin(config: C): C;
  /** Adds every node to every member list. Called after the nodes have started. */
  introduce(hosts: readonly SimHost<P, M, E>[]): void;
}
