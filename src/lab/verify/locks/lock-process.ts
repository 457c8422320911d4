/** Machines and processes of a {@link LockWorld}. */
import type { Peer } from '../../../core/index.ts';
import type { LockEnv } from '../../../features/locks/contract/env.ts';
import type { LockFeature } from '../../../features/locks/protocol.ts';
import type { RefereeOutcome } from '../../../features/locks/referee/keeper.ts';
import { WALL_START_MS } from '../../../sim/engine/sim-env.ts';
import type { Party } from '../../designs/hearsay/audits/lock-history.ts';
import type { Timers } from '../../designs/hearsay/audits/sim-referee.ts';
import type { LocksOnlyHost } from './locks-only.ts';

/** One address, with at most one process at a time. */
export interface Machine {
  readonly host: LocksOnlyHost;
  /** Speed of its steady clock. */
  readonly rate: number;
  /** Usual error of its wall clock. */
  readonly skewMs: number;
  /** Further error, while somebody has set the clock wrong. */
  stepMs: number;
  /** Added to the pauses between retries, while it is throttled. */
  stretchMs: number;
  process: LockProcess | undefined;
}

/**
 * What remains of an ended process:
 * - `refuses`: its machine stays listed, and refuses connections.
 * - `vanishes`: its address is silent, and discovery removes it.
 * - `loses-power`: the same, but no connection is closed, and discovery notices it a minute later.
 */
export type Ending = 'refuses' | 'vanishes' | 'loses-power';

/** What a process obeys. `old`: voters with the code of the last release, which tests provide. */
export type Release = 'old' | 'voters' | 'referee';

export class LockProcess implements Party {
  readonly name: string;
  readonly machine: Machine;
  readonly release: Release;
  readonly peer: Peer;
  readonly nodeId: string;
  readonly startMs: number;
  endMs = Infinity;
  /** Set when it is told to leave. */
  leavesAs: Ending | undefined;
  /** True while it handles the messages and timers of a pause. */
  isCatchingUp = false;
  /** True while those wait for a CPU. */
  #isBehind = false;
  /** Lead of the protocol's steady clock over `now`. */
  #clockLeadMs = 0;
  readonly #timers: Timers;
  /** Overdue tasks, while it is paused. */
  readonly #overdue: (() => void)[] = [];

  constructor(name: string, machine: Machine, release: Release, timers: Timers) {
    this.release = release;
    this.name = name;
    this.machine = machine;
    this.peer = machine.host.self;
    this.nodeId = machine.host.nodeId;
    this.startMs = timers.elapsedMs;
    this.#timers = timers;
  }

  get isUp(): boolean {
    return this.machine.process === this && this.machine.host.isUp;
  }

  get isRunning(): boolean {
    return this.machine.process === this && this.machine.host.isRunning && !this.#isBehind;
  }

  get isThrottled(): boolean {
    return this.machine.stretchMs > 0;
  }

  /** For reading, to aim a fault. */
  get locks(): LockFeature {
    return this.machine.host.protocol.locks;
  }

  /** Its steady clock. */
  get now(): number {
    return this.#timers.elapsedMs * this.machine.rate;
  }

  get wallMs(): number {
    return WALL_START_MS + this.machine.host.wallSkewMs + this.now;
  }

  /** Runs a command, unless the process has just ended. */
  call(command: (locks: LockFeature, env: LockEnv) => void): void {
    if (!this.isUp) return;
    this.machine.host.call(({ locks }, env) => {
      this.#clockLeadMs = env.now - this.now;
      command(locks, env);
    });
  }

  /** Time until the lease of a call ends, by this process's own count. */
  leaseLeftMs(id: number): number {
    return this.locks.calls.endMsOf(id) - this.now - this.#clockLeadMs;
  }

  /**
   * True if a CPU quota has paused it: the lease has ended, and its locks haven't run since the
   * signal was due. The first input or timer that they get must end that.
   */
  isStalled(id: number): boolean {
    const { calls, nowMs } = this.locks;
    return this.isThrottled && nowMs < calls.abortMsOf(id) && this.leaseLeftMs(id) <= 0;
  }

  handleReferee(outcome: RefereeOutcome): void {
    if (this.isUp) this.machine.host.call((node, env) => node.handleReferee(env, outcome));
  }

  /** Runs a task by the clock of this process: after a pause, and never after its end. */
  after(delayMs: number, run: () => void): void {
    this.#timers.after(delayMs / this.machine.rate, () => this.run(run));
  }

  run(task: () => void): void {
    if (this.isRunning) task();
    else if (this.isUp) this.#overdue.push(task);
  }

  /** @param resumeNode continues the protocol, which comes before the program */
  resume(resumeNode: () => void): void {
    this.isCatchingUp = true;
    resumeNode();
    this.#resumeProgram();
  }

  /** The same if computing takes time. The pause lasts until the protocol has caught up. */
  resumeSlowly(resumeNode: () => void, onResumed: () => void): void {
    this.isCatchingUp = this.#isBehind = true;
    resumeNode();
    const finish = (): void => {
      this.#isBehind = false;
      this.#resumeProgram();
      onResumed();
    };
    this.machine.host.call((node, env) => node.catchUp(env, () => this.#timers.after(0, finish)));
  }

  #resumeProgram(): void {
    for (const task of this.#overdue.splice(0)) this.run(task);
    this.isCatchingUp = false;
  }
}
