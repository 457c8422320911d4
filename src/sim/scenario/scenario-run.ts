import { HearsayError, UsageError } from '../../core/index.ts';
import type { Design, Membership, NodeId, Protocol } from '../../core/index.ts';
import type { Checker } from '../checkers/checker.ts';
import type { Fault } from '../faults/fault.ts';
import { RunError } from '../run-error.ts';
import type {
  CommandListener,
  ConvergedStart,
  ObservedRun,
  Outcome,
  RunObserver,
  ScenarioCommand,
  SteeredRun,
} from './scenario-design.ts';
import { checkerOf } from './scenario-checkers.ts';
import { givenConfig, nodesOf, type GivenConfig } from './scenario-nodes.ts';
import type { Scenario, ScenarioFault } from './scenario.ts';
import { Simulation } from '../simulation.ts';

/** The parameters of `scenarioDesign`. */
interface DesignParts<C, M, E, S, P extends Protocol<M, E> & Membership> {
  readonly design: Design<C, M, E, S, P>;
  readonly config: (given: GivenConfig) => C;
  readonly commands: Readonly<Record<string, ScenarioCommand<P, M, E>>>;
  readonly audit: (
    simulation: Simulation<C, M, E, S, P>,
    faults: readonly ScenarioFault[],
  ) => readonly Checker[];
  readonly converged: ConvergedStart<C, M, E, P> | undefined;
}

/** One run of a scenario. */
export class ScenarioRun<C, M, E, S, P extends Protocol<M, E> & Membership> implements SteeredRun {
  readonly #parts: DesignParts<C, M, E, S, P>;
  readonly #scenario: Scenario;
  readonly #faults: ScenarioFault[] = [];
  readonly #simulation: Simulation<C, M, E, S, P>;
  readonly #schedule: (atMs: number, run: () => void) => void;
  /** Nodes that got the command to leave. */
  readonly #leaving = new Set<NodeId>();
  /** Number of times that each rare check was reached. */
  readonly #checked = new Map<string, number>();
  readonly #commandListeners: CommandListener[] = [];
  readonly #faultListeners: ((fault: Fault) => void)[] = [];
  #hasStarted = false;
  #failure: Outcome['failure'];

  constructor(parts: DesignParts<C, M, E, S, P>, scenario: Scenario, observe?: RunObserver) {
    const { seed, network, snapshotEveryMs, security = false, wire = false } = scenario;
    const checksInvariants = scenario.checks.some(({ type }) => type === 'invariants');
    this.#parts = parts;
    this.#scenario = scenario;
    const simulation = new Simulation({
      design: parts.design,
      seed,
      network,
      cpu: scenario.cpu,
      wire,
      // A converged start passes routes from node to node without a message.
      checkRoutes: wire && checksInvariants && scenario.start !== 'converged',
      security,
      bury: true, // Releases the names that only ended instances know.
      ...(snapshotEveryMs !== undefined && { snapshotEveryMs }),
    });
    this.#simulation = simulation;
    this.#addNodes();
    this.#schedule = simulation.reserve();
    for (const fault of scenario.faults) this.add(fault);
    for (const check of scenario.checks) {
      const checker = checkerOf(check, simulation, this.#checked, (listener) => {
        this.#faultListeners.push(listener);
      });
      simulation.watch(checker, { collect: true });
    }
    for (const checker of parts.audit(simulation, this.#faults)) {
      simulation.watch(checker, { collect: true });
    }
    observe?.(simulation, (listener) => void this.#commandListeners.push(listener));
  }

  get observed(): ObservedRun {
    return this.#simulation;
  }

  get scenario(): Scenario {
    return { ...this.#scenario, faults: this.#faults, untilMs: this.#simulation.elapsedMs };
  }

  get outcome(): Outcome {
    const { traceHash, counters, violations } = this.#simulation;
    const marks = Object.fromEntries([...this.#simulation.marks, ...this.#checked]);
    const failure = this.#failure;
    return { traceHash, counters, violations, marks, ...(failure && { failure }) };
  }

  runUntil(atMs: number): void {
    if (this.#failure !== undefined) return;
    this.#hasStarted = true;
    try {
      this.#simulation.runUntil(atMs);
    } catch (error) {
      if (!(error instanceof RunError)) throw error;
      this.#failure = { node: error.node, atMs: error.elapsedMs, text: error.summary };
    }
  }

  add(fault: ScenarioFault): void {
    const { elapsedMs } = this.#simulation;
    if (this.#hasStarted && fault.atMs <= elapsedMs) {
      const text = `atMs: the run has already reached ${elapsedMs} ms: pass a later time`;
      throw new UsageError('BAD_OPTION', text);
    }
    this.#schedule(fault.atMs, this.#taskOf(fault));
    this.#faults.push(fault);
  }

  #taskOf(fault: ScenarioFault): () => void {
    const simulation = this.#simulation;
    if (fault.type !== 'command') {
      return () => {
        for (const listener of this.#faultListeners) listener(fault);
        simulation.apply(fault);
      };
    }
    const { commands, design } = this.#parts;
    const command = commands[fault.command];
    if (command === undefined) {
      throw new UsageError('BAD_OPTION', `${design.name} has no command "${fault.command}"`);
    }
    return () => {
      const host = simulation.host(fault.node);
      // Like the API, which refuses commands while a node leaves.
      const isReady = host.isRunning && !this.#leaving.has(host.nodeId);
      if (isReady && fault.command === 'leave') this.#leaving.add(host.nodeId);
      const refusal = isReady
        ? refusalOf(() => host.call((...on) => command(...on, fault.argument)))
        : 'NOT_RUNNING';
      for (const listener of this.#commandListeners) listener(host, fault, refusal);
    };
  }

  #addNodes(): void {
    const scenario = this.#scenario;
    const simulation = this.#simulation;
    const { config, converged, design } = this.#parts;
    const isConverged = scenario.start === 'converged';
    if (isConverged && converged === undefined) {
      const text = `start: ${design.name} nodes cannot start converged`;
      throw new UsageError('BAD_OPTION', text);
    }
    const nodes = nodesOf(scenario);
    for (const node of nodes) {
      const given = config(givenConfig(scenario, nodes[0]!, node));
      if (!isConverged || node.atMs !== undefined) {
        simulation.add(node.name, given, node);
      } else {
        const options = { ...node, restartConfig: given };
        simulation.add(node.name, converged!.withoutJoin(given), options);
      }
    }
    if (isConverged) converged!.introduce(simulation.hosts.filter(({ isUp }) => isUp));
  }
}

/** Runs a command. Returns the code of its error if the node is leaving or full. */
export function refusalOf(command: () => void): string | undefined {
  try {
    command();
    return undefined;
  } catch (error) {
    if (error instanceof HearsayError && REFUSALS.has(error.code)) return error.code;
    throw error;
  }
}

const REFUSALS: ReadonlySet<string> = new Set([
  'NOT_RUNNING',
  'DATA_FULL',
  'QUEUE_FULL',
  'EVENT_TOO_LARGE',
  'TOO_MANY_QUERIES',
]);
