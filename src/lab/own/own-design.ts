import { definedOnly } from '../../core/defined-only.ts';
import { RunError } from '../../sim/run-error.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import type { Outcome, RunObserver } from '../../sim/scenario/scenario-design.ts';
import type { ScenarioDesign } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { converge, trafficOf } from '../studies/membership/converge.ts';
import type { ConvergeOptions, ConvergeResult } from '../studies/membership/converge.ts';
import { detect, type DetectOptions, type DetectResult } from '../studies/membership/detect.ts';
import { ProtocolTrial, type Trial, type TrialOptions } from '../designs/trial.ts';
import { NODES_MAX } from '../../sim/scenario/scenario-format.ts';
import { TOPOLOGIES, type Topology } from '../../sim/scenario/topology.ts';
import { milliseconds } from '../basics/statistics.ts';
import { readFaults, type FaultName } from './fault-episodes.ts';
import { readsWorld, type Goal } from './goal.ts';
import { configsOf, type OwnOptions } from './own-config.ts';
import { FileError, ResultError, type OwnFile } from './own-file.ts';
import { KEEP_STATE_INSIDE, ROUND_MS_DEFAULT } from './own-node.ts';
import { Directory, ownProtocolDesign } from './own-protocol.ts';
import { FINAL_CHECKS, isJudged, OwnRun, RUNNING_CHECKS, WRITE_COMMANDS } from './own-run.ts';
import type { OwnOutcome, RoundTasks } from './own-run.ts';

type OwnConvergeOptions = ConvergeOptions & {
  /** A built-in topology, or one from `addTopology`. */
  readonly topology?: string | undefined;
};

/** The file's own check, or a built-in check of one of its tables. */
export type CheckName = 'check' | 'members' | 'values';

/** Faults of TCP and of the address book. */
const IDLE_FAULTS = ['tcp-port', 'listener-restart', 'forget-flows', 'descriptors', 'book'];

/** A user's file for the experiments of the lab. */
export class OwnDesign implements ScenarioDesign {
  readonly name: string;
  /** Options from the command line. They replace those of a scenario. */
  readonly options: OwnOptions;
  readonly hasMembers: boolean;
  readonly hasValues: boolean;
  readonly hasWrite: boolean;
  readonly hasState: boolean;
  readonly hasTopology = true;
  readonly nodesMax = NODES_MAX;
  /** From the command line. It replaces that of a scenario. */
  readonly topology: Topology | undefined;
  /** The trace hash of a short run with five nodes. */
  readonly trialHash: string;
  /** Checks of scenarios that the lab could not make. */
  readonly skippedChecks = new Set<string>();
  readonly #file: OwnFile;
  readonly #topologies = new Map<string, Topology>(TOPOLOGIES.map((name) => [name, name]));
  readonly #givenOptions = new Set<string>();
  readonly #readOptions = new Set<string | symbol>(['peers']);
  readonly #optionReader: ProxyHandler<OwnOptions> = {
    get: (target, name): unknown => {
      this.#readOptions.add(name);
      return Reflect.get(target, name);
    },
  };

  /** @throws FileError if no node can start, or if two equal runs differ */
  constructor(file: OwnFile, options: OwnOptions = {}, topology?: Topology) {
    this.name = file.name;
    this.options = options;
    this.#file = file;
    // These short runs have five nodes, which a list of edges may not have.
    this.topology = typeof topology === 'string' ? topology : undefined;
    const opening = parseScenario({ nodes: 5, untilMs: 1000 });
    const first = this.open(opening).runUntil();
    const view = first.views.running.get('n0');
    if (view === undefined) throw first.error!;
    this.hasMembers = view.members !== undefined;
    this.hasValues = view.values !== undefined;
    this.hasWrite = first.hasMethod('write');
    this.hasState = first.hasMethod('state');
    const timeline = [
      ...(this.hasWrite ? [{ atMs: 2000, node: 'n0', command: 'write', argument: 'x=A' }] : []),
      { atMs: 4000, type: 'crash', node: 'n1' },
      { atMs: 35_000, type: 'restart', node: 'n1' },
    ];
    const scenario = parseScenario({ nodes: 5, timeline, untilMs: 40_000 });
    const run = this.open(scenario).runUntil();
    this.checkRepeats(scenario, run.outcome);
    // State that each run overwrites shows only against the very first one.
    this.checkRepeats(opening, first.outcome);
    this.topology = topology;
    this.trialHash = run.outcome.traceHash;
  }

  get commands(): readonly string[] {
    return this.hasWrite ? WRITE_COMMANDS : [];
  }

  get hasMeasure(): boolean {
    return this.hasState && this.#file.measure !== undefined;
  }

  get hasCheck(): boolean {
    return this.hasState && this.#file.check !== undefined;
  }

  /** True if the file exports a function with that name. It may be an unrelated helper. */
  get exportsDone(): boolean {
    return typeof this.#file.done === 'function';
  }

  /**
   * Decides what `converge` waits for. If the file has a member list, a `done` that doesn't read
   * the world is assumed to be an unrelated helper. With neither, one write has to spread.
   *
   * @returns the goals that were asked for, or else the default
   * @throws FileError if the file lacks what a goal needs
   */
  chooseGoals(wanted?: readonly Goal[]): readonly Goal[] {
    const { exportsDone, hasMembers, hasState, name } = this;
    const prefersDone = (): boolean => exportsDone && hasState && readsWorld(this.#file);
    const canSpread = this.hasWrite && this.hasValues;
    const withoutList = canSpread && !exportsDone ? 'values' : 'done';
    const goals = wanted ?? [hasMembers ? (prefersDone() ? 'done' : 'members') : withoutList];
    if (goals.includes('members')) this.requireMembers();
    if (goals.includes('values') && !canSpread)
      throw new FileError(name, 'this goal needs an agent that returns write() and values()');
    if (!goals.includes('done')) return goals;
    if (!exportsDone) {
      const example = 'export function done({ states }) { return … }';
      throw new FileError(
        name,
        `to define when it has converged, return state() and add \`${example}\``,
      );
    }
    if (!hasState) throw new FileError(name, 'done(world) needs an agent that returns state()');
    return goals;
  }

  /** Lets runs of `converge` refer to a list of edges by name. */
  addTopology(name: string, topology: Topology): void {
    this.#topologies.set(name, topology);
  }

  /** The topology of a run that names one, or none. */
  topologyOf(name: string | undefined): Topology | undefined {
    return name === undefined ? this.topology : this.#topologies.get(name);
  }

  /** Without `state()` they have nothing to read, and may be helpers with the same names. */
  get ignoredExports(): string[] {
    return (['measure', 'check'] as const).filter((name) => this.#file[name] && !this.hasState);
  }

  /** @throws FileError if the file exports an unknown one */
  get faults(): FaultName[] | undefined {
    try {
      return this.#file.faults && readFaults(this.#file.faults);
    } catch (error) {
      const located = new ResultError((error as Error).message, 'faults =');
      throw new FileError(this.#file.placeOf(located), located.message);
    }
  }

  /** What decides whether a run has ended correctly. */
  get finalChecks(): CheckName[] {
    if (this.hasCheck) return ['check'];
    const tables = [this.hasMembers && 'members', this.hasValues && 'values'] as const;
    return tables.filter((table) => table !== false);
  }

  /** The names of everything that `run` checks in this scenario. */
  checkedIn(scenario: Scenario): string[] {
    const types = this.#checksOf(scenario).map(({ type }) => type);
    const isFinal = this.hasCheck || types.some((type) => FINAL_CHECKS.includes(type));
    const running = types.filter((type) => RUNNING_CHECKS.includes(type));
    return [...(isFinal ? this.finalChecks : []), ...running];
  }

  get roundMs(): number {
    return this.roundMsIn({ config: {} });
  }

  roundMsIn({ config }: Pick<Scenario, 'config'>): number {
    const ms = Number(this.options['intervalMs'] ?? config['intervalMs']);
    return ms >= 1 ? ms : ROUND_MS_DEFAULT;
  }

  readsOption(name: string): boolean {
    return this.#readOptions.has(name);
  }

  /** Options that have had no effect so far, because the program has not read them. */
  get unreadOptions(): string[] {
    return [...this.#givenOptions].filter((name) => !this.#readOptions.has(name));
  }

  readonly argumentAdvice = (_command: string, argument = ''): string | undefined =>
    /^[^=]+=/.test(argument) ? undefined : 'key=value';

  readonly faultAdvice = (type: string): string | undefined =>
    IDLE_FAULTS.includes(type)
      ? `${type} would have no effect, because your protocol only sends UDP packets: remove it`
      : undefined;

  /** Skips the tasks for which the file has no function. */
  open(given: Scenario, observe?: RunObserver, tasks: RoundTasks = {}): OwnRun {
    const scenario = drawScenario(given);
    const [checks, { topology }] = [this.#checksOf(scenario), this];
    return new OwnRun(
      this.#file,
      { ...scenario, checks, ...(topology && { topology }) },
      {
        observe,
        complete: (options) => this.#complete(options),
        roundMs: this.roundMsIn(scenario),
        measure: tasks.measure === true && this.hasMeasure,
        check: tasks.check === true && this.hasCheck,
        done: tasks.done === true,
        states: tasks.states === true && this.hasState,
      },
    );
  }

  /** @throws FileError, because the figures of half a run would mislead */
  run(scenario: Scenario, observe?: RunObserver): OwnOutcome {
    const tasks = { measure: true, check: true };
    const { error, outcome } = this.open(scenario, observe, tasks).runUntil();
    if (error !== undefined) throw error;
    return outcome;
  }

  /** @throws FileError if another run of the scenario has another trace */
  checkRepeats(scenario: Scenario, { traceHash }: Outcome, tasks?: RoundTasks): void {
    if (this.open(scenario, undefined, tasks).runUntil().outcome.traceHash === traceHash) return;
    const what =
      'two runs with the same seed differ, due to Math.random, a clock or module-level state';
    throw new FileError(this.name, `${what}: ${KEEP_STATE_INSIDE}`);
  }

  /** False if `state()` shows a variable that outlives a run. The trace may not depend on it. */
  get hasRepeatableState(): boolean {
    const statesOf = (): string => {
      const entries: unknown[] = [];
      const run = new OwnRun(this.#file, parseScenario({ nodes: 5, untilMs: 1000, checks: [] }), {
        observe: undefined,
        complete: (given) => this.#complete(given),
        roundMs: this.roundMs,
        states: true,
      });
      run.entryListeners.push((entry) => entries.push(entry));
      run.runUntil();
      return JSON.stringify(entries);
    };
    return !this.hasState || statesOf() === statesOf();
  }

  /** @throws FileError unless the program has a member list */
  requireMembers(): void {
    if (this.hasMembers) return;
    const remedy = '. To measure values() and state(), use `hearsay sim run`';
    throw new FileError(
      this.name,
      `this command needs members(), which the file does not return${remedy}`,
    );
  }

  /** @throws FileError unless the program has a member list or values */
  requireTables(): void {
    if (this.hasMembers || this.hasValues) return;
    throw new FileError(
      this.name,
      'the demo measures changes in members() or values(), so return one of them',
    );
  }

  /** @param given options of this run. Without a fanout among them, the result has null for it. */
  converge(options: OwnConvergeOptions, given: OwnOptions): ConvergeResult {
    const { design, mode, nodes } = options;
    const topology = this.topologyOf(options.topology);
    const { fanout, intervalMs = this.roundMs } = given;
    const heartbeat = { gossipIntervalMs: Number(intervalMs) };
    const result = this.#measure(given, topology, (open) =>
      converge({ ...options, design: 'heartbeat', heartbeat, open }),
    );
    if (result.timeMs === 0 && (options.peers ?? topology) === undefined && nodes > 3) {
      const what = 'each node lists all its peers from the start, so nothing is left to converge';
      throw new FileError(this.name, `${what}: add --peers 2`);
    }
    return { ...result, design, mode: mode ?? null, fanout: (fanout ?? null) as number };
  }

  /** Runs like `sim run --rounds`, until the file's `done` returns true or its write has spread. */
  convergeUntilDone(
    options: OwnConvergeOptions &
      Pick<Scenario, 'faults' | 'untilMs'> & { goal?: Goal | undefined },
    given: OwnOptions,
  ): ConvergeResult {
    const { cpu, design, latency, loss, mode = null, nodes, peers, seed, untilMs } = options;
    const scenario: Scenario = {
      ...parseScenario({ nodes, seed, cpu, network: definedOnly({ latency, loss }) }),
      topology: this.topologyOf(options.topology) ?? 'full',
      config: definedOnly({ peers, ...given }) as Scenario['config'],
      faults: options.faults,
      checks: [],
      untilMs,
    };
    const done = options.goal !== 'values';
    const run = this.open(scenario, undefined, { done });
    const finish = done ? run.runUntilDone() : run.runUntilSpread(nodes);
    if (run.error !== undefined) throw run.error;
    return {
      design,
      mode,
      nodes,
      fanout: (given['fanout'] ?? null) as number,
      loss,
      seed,
      converged: finish !== undefined,
      rounds: finish?.round ?? null,
      timeMs: finish ? milliseconds(finish.atMs) : null,
      ...trafficOf({ ...run.outcome, cpuMs: run.cpuMs, ...finish }, nodes),
      observedMs: milliseconds(finish?.atMs ?? run.elapsedMs),
    };
  }

  detect(options: DetectOptions, given: OwnOptions): DetectResult {
    const design = this.name as DetectOptions['design'];
    return this.#measure(given, this.topology, (open) => detect({ ...options, design, open }));
  }

  #measure<R>(
    given: OwnOptions,
    topology: Topology | undefined,
    experiment: (open: (options: TrialOptions) => Trial) => R,
  ): R {
    this.requireMembers();
    try {
      return experiment((options) => this.#openTrial(options, given, topology));
    } catch (error) {
      throw error instanceof RunError && error.cause instanceof FileError ? error.cause : error;
    }
  }

  /** The checks of a scenario that apply to this file. */
  #checksOf(scenario: Scenario): Scenario['checks'] {
    if (this.hasCheck || scenario.checks.length === 0) return [];
    const possible = [
      ...(this.hasMembers ? RUNNING_CHECKS : []),
      ...(this.finalChecks.length > 0 && isJudged(scenario) ? FINAL_CHECKS : []),
    ];
    for (const { type } of scenario.checks)
      if (!possible.includes(type)) this.skippedChecks.add(type);
    return scenario.checks.filter(({ type }) => possible.includes(type));
  }

  #openTrial(options: TrialOptions, given: OwnOptions, topology: Topology = 'full'): Trial {
    const { nodes, peers, seed } = options;
    const configOf = configsOf({ nodes, seed, topology }, () =>
      this.#complete({ peers, ...given }),
    );
    const directory = new Directory();
    const roundMs = Number(given['intervalMs'] ?? this.roundMs);
    const trial: Trial = new ProtocolTrial(
      {
        design: ownProtocolDesign(this.#file, directory),
        prefix: 'n',
        config: (name) => configOf({ name, seeds: [] }),
        introduce: (hosts) => void (directory.hosts = hosts),
        rounds: ({ node }) => node.ticksOf(roundMs) || Math.ceil(trial.elapsedMs / roundMs),
      },
      { ...options, start: 'converged' },
    );
    return trial;
  }

  /** Returns the options of one node, and notes which of them the program reads. */
  #complete(given: OwnOptions): OwnOptions {
    const options = JSON.parse(JSON.stringify({ ...given, ...this.options })) as OwnOptions;
    for (const name of Object.keys(options)) this.#givenOptions.add(name);
    return new Proxy(options, this.#optionReader);
  }
}
