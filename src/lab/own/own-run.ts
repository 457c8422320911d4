import type { Violation } from '../../sim/checkers/checker.ts';
import type { SimHost } from '../../sim/sim-host.ts';
import { RunError } from '../../sim/run-error.ts';
import { scenarioDesign } from '../../sim/scenario/run-scenario.ts';
import type { ObservedHost, Outcome, RunObserver } from '../../sim/scenario/scenario-design.ts';
import type { ScenarioCommand, SteeredRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { happenedFaults, lastingFaults } from '../measures/lasting-faults.ts';
import type { FileError, OwnFile } from './own-file.ts';
import { configsOf, type OwnConfig, type OwnOptions } from './own-config.ts';
import type { OwnMessage } from './own-node.ts';
import { RoundObserver, type FailedCheck, type RoundMeasures } from './round-observer.ts';
import { Directory, ownProtocolDesign, type OwnEvent, type OwnProtocol } from './own-protocol.ts';
import { STORY_TEXTS } from './story-texts.ts';
import { Views, type Change, type Entry, type Flaw } from './views.ts';
import { OwnWrites } from './own-writes.ts';
import type { GossipWorld } from './gossip-program.ts';

type OwnHost = SimHost<OwnProtocol, OwnMessage, OwnEvent>;

/** Checks that the simulator makes during a run. They need only names and statuses. */
export const RUNNING_CHECKS: readonly string[] = ['completeness', 'accuracy'];
/** Checks that ask for a right end. A correct program may be wrong for a moment before it. */
export const FINAL_CHECKS: readonly string[] = ['convergence', 'data'];

/** With `map-set`, a file can run the same scenario as hearsay. */
export const WRITE_COMMANDS = ['write', 'map-set'];

/** A program has no join that `start: converged` could skip: it always starts with `node.peers`. */
const NO_JOIN = { withoutJoin: (config: OwnConfig) => config, introduce(): void {} };

export function keyAndValue(argument = ''): [key: string, value: string] {
  const at = argument.indexOf('=');
  return [argument.slice(0, at), argument.slice(at + 1)];
}

/** What a run does once per round. */
export interface RoundTasks {
  readonly measure?: boolean;
  readonly check?: boolean;
  readonly done?: boolean;
  /** Reports each changed `state()` as an entry. */
  readonly states?: boolean;
}

export interface OwnRunOptions extends RoundTasks {
  readonly roundMs: number;
  /** Returns the options of a node, given those of the scenario. */
  readonly complete: (options: OwnOptions) => OwnOptions;
  readonly observe: RunObserver | undefined;
}

export interface OwnOutcome extends Outcome {
  /** The results of the file's `measure`, if it was called. */
  readonly rounds?: readonly RoundMeasures[];
}

/** When a run reached its goal. */
interface Finish {
  readonly round: number;
  readonly atMs: number;
  /** At that moment. The simulation may go on to the end of the round. */
  readonly counters: Outcome['counters'];
  readonly cpuMs: number | undefined;
}

/** One run of a scenario with a user's file. */
export class OwnRun {
  readonly views = new Views();
  /** They get each change of each node. */
  readonly entryListeners: ((entry: Entry) => unknown)[] = [];
  /** The error that has ended the run. */
  error: FileError | undefined;
  readonly #scenario: Scenario;
  readonly #options: OwnRunOptions;
  readonly #run: SteeredRun;
  readonly #hosts: ReadonlyMap<string, ObservedHost>;
  readonly #file: OwnFile;
  readonly #directory = new Directory();
  readonly #writes = new OwnWrites();
  readonly #rounds: RoundObserver;
  /** The last reported state of each node, as JSON. */
  readonly #states = new Map<string, string>();
  #round = 0;
  /** The first round in which the file's `done` returned true. */
  #doneRound: number | undefined;

  constructor(file: OwnFile, scenario: Scenario, options: OwnRunOptions) {
    const { complete, observe } = options;
    this.#scenario = scenario;
    this.#options = options;
    this.#rounds = new RoundObserver(file);
    this.#file = file;
    const guard: OwnFile['guard'] = (moment, run) => {
      try {
        file.guard(moment, run);
      } catch (error) {
        this.#fail(error, moment.name);
      }
    };
    const design = ownProtocolDesign({ ...file, guard }, this.#directory);
    const checks = scenario.checks.filter(({ type }) => RUNNING_CHECKS.includes(type));
    const write: ScenarioCommand<OwnProtocol, OwnMessage, OwnEvent> = (protocol, env, argument) => {
      const [key, value] = keyAndValue(argument);
      this.#writes.add(this.views, { node: protocol.name, key, value, atMs: this.elapsedMs });
      protocol.write(env, key, value);
    };
    const commands = Object.fromEntries(WRITE_COMMANDS.map((name) => [name, write]));
    const runs = scenarioDesign(
      design,
      configsOf(scenario, complete),
      commands,
      undefined,
      NO_JOIN,
    );
    this.#run = runs.open({ ...scenario, checks, wire: false }, (run, onCommand) => {
      this.#directory.hosts = run.hosts;
      run.on(({ name }, event) => {
        if ('change' in (event as OwnEvent))
          this.#apply(name, (event as { change: Change }).change);
      });

      observe?.(run, onCommand);
    });
    this.#hosts = new Map(this.#run.observed.hosts.map((host) => [host.name, host]));
    for (const fault of scenario.faults) this.#watch(fault);
    if (options.measure || options.check || options.done || options.states)
      this.#run.observed.at(0, () => this.#observeRound());
  }

  /** True if the agent of any node has it. All nodes must have been created. */
  hasMethod(name: 'state' | 'write'): boolean {
    return this.#directory.hosts.some(({ protocol }) => (protocol as OwnProtocol).node.has(name));
  }

  get states(): GossipWorld['states'] {
    return this.#readStates(Math.ceil(this.elapsedMs / this.#options.roundMs)) ?? {};
  }

  get failedCheck(): FailedCheck | undefined {
    return this.#rounds.failedCheck;
  }

  /** Sets the listener for each message that arrives. */
  onMessage(listener: (message: OwnMessage) => void): void {
    this.#directory.onMessage = listener;
  }

  get elapsedMs(): number {
    return this.#run.observed.elapsedMs;
  }

  get cpuMs(): number | undefined {
    return this.#run.observed.cpu?.workMs;
  }

  /** @throws FileError for a bug in `measure` or `check`. A bug in the protocol sets `error`. */
  runUntil(atMs = this.#scenario.untilMs): this {
    this.#run.runUntil(atMs);
    return this;
  }

  /** Runs until the file's `done` returns true. Returns undefined if the scenario ends first. */
  runUntilDone(): Finish | undefined {
    this.#runRounds(() => this.#doneRound !== undefined);
    return this.#doneRound === undefined ? undefined : this.#finish(this.#doneRound);
  }

  /** The same, until the `values()` of `count` nodes show the first write. */
  runUntilSpread(count: number): Finish | undefined {
    const reached = new Set<string>();
    let finish: Finish | undefined;
    this.entryListeners.push((entry) => {
      const [write] = this.#writes.all;
      if (entry.type !== 'values' || entry.key !== write?.key) return;
      // A set or a multi-value register shows it among other values.
      if (entry.value?.includes(JSON.stringify(write.value))) reached.add(entry.node);
      else reached.delete(entry.node);
      if (reached.size < count) return;
      finish ??= this.#finish(Math.ceil(entry.atMs / this.#options.roundMs));
    });
    this.#runRounds(() => finish !== undefined);
    return finish;
  }

  #finish(round: number): Finish {
    const { cpuMs, elapsedMs: atMs } = this;
    return { round, atMs, counters: { ...this.#run.outcome.counters }, cpuMs };
  }

  #runRounds(isFinished: () => boolean): void {
    const [{ roundMs }, { untilMs }] = [this.#options, this.#scenario];
    for (let round = 0; !isFinished() && this.error === undefined; round++) {
      this.runUntil(Math.min(round * roundMs, untilMs));
      if (round * roundMs >= untilMs) break;
    }
  }

  add(fault: ScenarioFault): void {
    this.#run.add(fault);
    this.#watch(fault);
  }

  /** What the built-in checks find at the end, if the scenario asks for them. */
  get flaw(): Flaw | undefined {
    if (this.error !== undefined || !isJudged(this.#scenario)) return undefined;
    return this.views.flaw ?? this.#writes.flawIn(this.views);
  }

  /** The result at the end of the run. */
  get outcome(): OwnOutcome {
    const { outcome } = this.#run;
    return {
      ...outcome,
      violations: outcome.violations.concat(this.#violation ?? []),
      ...(this.#options.measure && { rounds: this.#rounds.measures }),
    };
  }

  get #violation(): Violation | undefined {
    const { failedCheck: failed, flaw } = this;
    if (failed)
      return { checker: 'check', atMs: failed.atMs, node: failed.place, text: failed.text };
    if (flaw === undefined) return undefined;
    const text = STORY_TEXTS.en.flaws[flaw.type](flaw);
    return { checker: CHECKERS[flaw.type], atMs: this.#scenario.untilMs, node: flaw.node, text };
  }

  #observeRound(): void {
    const [{ check, done, measure, roundMs }, { untilMs }] = [this.#options, this.#scenario];
    const round = this.#round++;
    const now = Math.min(round * roundMs, untilMs);
    const isFinal = now === untilMs;
    if (!isFinal)
      this.#run.observed.at(Math.min(this.#round * roundMs, untilMs), () => this.#observeRound());
    const [states, writes] = [this.#readStates(round), Object.freeze([...this.#writes.all])];
    if (states === undefined) return;
    const world = Object.freeze({ states, round, now, writes, isFinal });
    if (measure) this.#rounds.measure(world);
    if (check) this.#rounds.check(world);
    if (done && this.#rounds.isDone(world)) this.#doneRound ??= round;
  }

  /** Undefined if no node is running. */
  #readStates(round: number): GossipWorld['states'] | undefined {
    let states: Record<string, unknown> | undefined;
    for (const host of this.#directory.hosts as readonly OwnHost[]) {
      // A node that starts at this very moment may have no agent yet.
      if (!host.isUp || !host.protocol.node.has('receive')) continue;
      const state = ((states ??= {})[host.name] = this.#stateOf(host, round));
      if (!this.#options.states) continue;
      const json = JSON.stringify(state);
      if (json !== this.#states.get(host.name)) this.#apply(host.name, { type: 'state', json });
      this.#states.set(host.name, json);
    }
    return states && Object.freeze(states);
  }

  #stateOf({ name, protocol, wallSkewMs }: OwnHost, round: number): unknown {
    const now = Math.round(this.elapsedMs + wallSkewMs);
    let state: unknown;
    try {
      this.#file.guard({ name, now, round }, () => (state = protocol.node.readState(now)));
      return state;
    } catch (error) {
      const { check, done, measure, states } = this.#options;
      if (check || done || measure) this.#fail(error, name);
      if (!states) throw error;
      // Merely showing a run must not change its result.
      return (error as FileError).message;
    }
  }

  /** Ends the run. The simulator would keep only the text of the error. */
  #fail(error: unknown, node: string): never {
    this.error = error as FileError;
    throw new RunError('the file threw', this.#scenario.seed, this.elapsedMs, node, error);
  }

  #watch(fault: ScenarioFault): void {
    if (fault.type !== 'crash' && fault.type !== 'power-off') return;
    this.#run.observed.at(fault.atMs, () => {
      if (!this.#hosts.get(fault.node)!.isUp) this.#apply(fault.node, { type: 'ended' });
    });
  }

  #apply(node: string, change: Change): void {
    if (change.type === 'started' || change.type === 'ended') {
      this.#writes.excuse(node);
      this.#states.delete(node);
    }
    this.views.apply(node, change);
    for (const listener of this.entryListeners) listener({ ...change, atMs: this.elapsedMs, node });
  }
}

const CHECKERS = {
  ghost: 'completeness',
  missing: 'convergence',
  different: 'data',
  lost: 'data',
  stale: 'data',
  unwritten: 'data',
};

/** True if the scenario asks for a right end, and leaves the time for it. */
export function isJudged(scenario: Scenario): boolean {
  const { cutsMs, paused } = lastingFaults(scenario);
  const calmMs = scenario.untilMs - lastFaultMs(scenario);
  return (
    cutsMs.length + paused.length === 0 &&
    scenario.checks.some(
      (check) => (check.type === 'convergence' || check.type === 'data') && check.boundMs <= calmMs,
    )
  );
}

export function lastFaultMs(scenario: Scenario): number {
  const starts = nodesOf(scenario).map(({ atMs = 0 }) => atMs);
  return starts.reduce((a, b) => Math.max(a, b), happenedFaults(scenario).at(-1)?.atMs ?? 0);
}
