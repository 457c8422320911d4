/**
 * Takes the locks and applies for the jobs of a scenario, and checks them: no two holders, no
 * falling token, no job twice. A lock that no other call wants is granted if all nodes are healthy.
 *
 * The list of processes shows the running nodes at once, as that of one machine does. After the
 * command `referee`, the nodes have a referee instead, which no fault cuts off. Faults can
 * break the other conditions in the manual: see `#isExcused`.
 */
import { withoutStream, Xoshiro128, type NodeId } from '../../../../core/index.ts';
import type { LockEnv } from '../../../../features/locks/contract/env.ts';
import { locksFeature } from '../../../../features/locks/index.ts';
import type { ProcessList } from '../../../../features/locks/contract/process-list.ts';
import type { LockFeature } from '../../../../features/locks/protocol.ts';
import {
  healthyFor,
  type Checker,
  type Observed,
  type Report,
} from '../../../../sim/checkers/checker.ts';
import type { ScenarioFault } from '../../../../sim/scenario/scenario.ts';
import { LockHistory, type BrokenPromise, type Holding, type Party } from './lock-history.ts';
import { SimReferee, type RefereeUser } from './sim-referee.ts';
import { Choices } from '../../../basics/scenario-choices.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import { callName, type AuditedEvent } from './call-commands.ts';
import { CALM_MS } from './call-log.ts';
import { ViolationBuffer } from './violation-buffer.ts';

/** One instance of a node. */
interface Caller extends Party {
  readonly host: HearsaySimulationHost;
  readonly isUp: boolean;
}

interface Call {
  readonly caller: Caller;
  readonly id: number;
  /** Of the lock, or the key of the job. */
  readonly name: string;
  /** Undefined for a job. */
  readonly holdMs?: number;
  readonly atMs: number;
  holding?: Holding;
}

export class LockAudit implements Checker {
  readonly name = 'locks';
  readonly #simulation: HearsaySimulation;
  readonly #faults: readonly ScenarioFault[];
  readonly #list: ProcessList;
  readonly #violations = new ViolationBuffer();
  readonly #history = new LockHistory((broken, { name }, text) => {
    if (!this.#isExcused(broken)) this.#violations.add({ node: name }, text);
  });
  readonly #callers = new Map<NodeId, Caller>();
  readonly #open = new Map<string, Call>();
  /** Time at which each lock was last held. */
  readonly #heldMs = new Map<string, number>();
  #referee: SimReferee | undefined;
  #foundedMs = -Infinity;
  #lastId = 0;

  constructor(simulation: HearsaySimulation, faults: readonly ScenarioFault[]) {
    this.#simulation = simulation;
    this.#faults = faults;
    this.#list = runningProcesses(simulation);
  }

  handleEvent(host: HearsaySimulationHost, event: AuditedEvent): void {
    if (event.type === 'lock-wanted') this.#acquire(host, event.name, event.holdMs);
    else if (event.type === 'job-wanted') this.#apply(host, event.key, event.dueMs);
    else if (event.type === 'referee-wanted') this.#addReferee();
    else if (event.type === 'lock-referee-asked') this.#referee!.ask(this.#userAt(host), event);
    else if (event.type === 'lock-leader-elected') {
      if (event.isFounding) this.#foundedMs = this.#simulation.elapsedMs;
    } else if (event.type.startsWith('lock-') && 'id' in event) {
      const call = this.#open.get(callName(host.nodeId, event.id as number));
      if (call === undefined) return;
      if (event.type === 'lock-granted') return this.#handleGrant(call, event.token);
      const hasRun = event.type === 'lock-job-decided' && event.result === 'ran';
      if (hasRun) this.#history.addRun(call.caller, call.name);
      this.#end(call);
    }
  }

  observe(run: Observed, report: Report): void {
    for (const call of this.#open.values()) {
      const { caller, name, holding, holdMs, atMs } = call;
      if (!caller.isUp) this.#end(call);
      else if (holding !== undefined) {
        this.#heldMs.set(name, run.elapsedMs);
        this.#history.checkResumed(caller);
      } else if (caller.isRunning && run.elapsedMs - atMs > TIMEOUT_MS) {
        const isStuck = holdMs !== undefined && this.#wasUndisturbed(call, run);
        if (isStuck)
          report(
            caller.name,
            `lock "${name}" was not granted, although it is free and all nodes are healthy`,
          );
        this.#end(call);
      }
    }
    this.#violations.flush(report);
  }

  /** Nodes with a list and nodes with only a referee would not know of each other. */
  #addReferee(): void {
    if (this.#callers.size > 0) return;
    const choices = new Choices(new Xoshiro128(1, 'referee'));
    this.#referee ??= new SimReferee(this.#simulation, choices, true);
  }

  #userAt(host: HearsaySimulationHost): RefereeUser {
    const caller = this.#callerAt(host);
    const after = (delayMs: number, task: () => void): void =>
      this.#simulation.after(delayMs, () => run(task));
    const run = (task: () => void): void => {
      if (caller.isRunning) task();
      else if (caller.isUp) after(RETRY_MS, task);
    };
    const handleReferee: RefereeUser['handleReferee'] = (outcome) =>
      command(caller, (locks, env) => locks.handleReferee(env, outcome));
    return { machine: host, run, after, handleReferee };
  }

  #acquire(host: HearsaySimulationHost, name: string, holdMs: number): void {
    const { id, caller } = this.#begin(host, { name, holdMs });
    command(caller, (locks, env) => locks.acquire(env, { id, names: [name] }));
  }

  #apply(host: HearsaySimulationHost, key: string, dueMs: number): void {
    const { id, caller } = this.#begin(host, { name: key });
    command(caller, (locks, env) => locks.applyForJob(env, { id, key, dueMs }));
  }

  #begin(host: HearsaySimulationHost, wish: Pick<Call, 'name' | 'holdMs'>): Call {
    const { hosts, elapsedMs: atMs } = this.#simulation;
    // Nodes get their list only now, so that a scenario without locks is not changed by them.
    for (const each of hosts) if (each.isRunning) this.#callerAt(each);
    const call = { ...wish, caller: this.#callerAt(host), id: ++this.#lastId, atMs };
    this.#open.set(callName(host.nodeId, call.id), call);
    return call;
  }

  #callerAt(host: HearsaySimulationHost): Caller {
    const { name, nodeId } = host;
    const known = this.#callers.get(nodeId);
    if (known !== undefined) return known;
    const caller = {
      name,
      host,
      get isUp(): boolean {
        return host.nodeId === nodeId && host.isUp;
      },
      get isRunning(): boolean {
        return host.nodeId === nodeId && host.isRunning;
      },
    };
    this.#callers.set(nodeId, caller);
    const setup = this.#referee === undefined ? { list: this.#list } : { hasReferee: true };
    command(caller, (locks, env) => locks.setUp(env, setup));
    return caller;
  }

  #handleGrant(call: Call, token: number): void {
    call.holding = this.#history.addGrant(call.caller, call.name, token);
    this.#heldMs.set(call.name, this.#simulation.elapsedMs);
    this.#simulation.after(call.holdMs!, () => this.#end(call));
  }

  /** A paused node tells the leader later. */
  #end(call: Call): void {
    const { caller, holding, id } = call;
    for (const [key, open] of this.#open) if (open === call) this.#open.delete(key);
    if (holding !== undefined) this.#history.endGrant(holding);
    if (caller.isUp && !caller.isRunning) this.#simulation.after(RETRY_MS, () => this.#end(call));
    command(caller, (locks, env) => locks.release(env, id));
  }

  #wasUndisturbed({ name, atMs }: Call, run: Observed): boolean {
    const up = run.nodes.filter(({ isUp }) => isUp);
    const isCalm = healthyFor(run, run.elapsedMs - atMs + CALM_MS).length === up.length;
    const checksums = new Set(up.map((node) => node.checksum()));
    return isCalm && checksums.size === 1 && (this.#heldMs.get(name) ?? -Infinity) < atMs;
  }

  /** Steady clocks must always be right. After a founding, tokens and jobs rely on wall clocks. */
  #isExcused(broken: BrokenPromise): boolean {
    return this.#faults.some((fault) => {
      const isFast = fault.type === 'drift' && Math.abs(fault.rate - 1) > DRIFT_MAX;
      if (isFast) return fault.atMs <= this.#simulation.elapsedMs;
      const isClock = fault.type === 'wall-jump' || fault.type === 'drift';
      return isClock && broken !== 'two-holders' && fault.atMs <= this.#foundedMs;
    });
  }
}

/** Subscribes to a run. */
export function auditLocks(
  simulation: HearsaySimulation,
  faults: readonly ScenarioFault[],
): LockAudit {
  const audit = new LockAudit(simulation, faults);
  simulation.on((host, event) => audit.handleEvent(host, event));
  return audit;
}

function command(caller: Caller, run: (locks: LockFeature, env: LockEnv) => void): void {
  if (caller.isRunning) withLocks(caller.host, run);
}

export function withLocks(
  host: HearsaySimulationHost,
  run: (locks: LockFeature, env: LockEnv) => void,
): void {
  host.call((protocol, env) => run(protocol.feature(locksFeature), env as LockEnv));
}

/** A list that shows the running nodes at once. */
export function runningProcesses(simulation: HearsaySimulation): ProcessList {
  return {
    settleMs: 0,
    mayVote: true,
    addresses: () =>
      simulation.hosts.flatMap(({ isUp, address }) => (isUp ? withoutStream(address) : [])),
    listedForMs: () => Infinity,
    problem: undefined,
  };
}

/** Outlasts a lease and a founding. */
const TIMEOUT_MS = 30_000;
const RETRY_MS = 100;
/** 1 %, and the rounding of a rate. */
const DRIFT_MAX = 0.010_001;
