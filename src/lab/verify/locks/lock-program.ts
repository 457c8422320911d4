/** The program in each process: a singleton, a job each second, and locks that all want. */
import type { LockRequest } from '../../../features/locks/caller/calls.ts';
import type { LockEvent } from '../../../features/locks/contract/env.ts';
import { abortMarginOf, LEASE_MS } from '../../../features/locks/contract/limits.ts';
import type { Choices } from '../../basics/scenario-choices.ts';
import type { Holding, LockHistory } from '../../designs/hearsay/audits/lock-history.ts';
import type { LockProcess } from './lock-process.ts';

export const SINGLETON = 'singleton';

/** Key of the job of each second. */
export function tickKey(dueMs: number): string {
  return `tick/${dueMs}`;
}

export interface ProgramContext {
  readonly history: LockHistory;
  readonly choices: Choices;
  /** Adds the contended locks, and further jobs that some processes call late. */
  readonly isBusy: boolean;
  /** Leaves out the singleton and the job of each second, so that leaders become idle. */
  readonly isSleepy: boolean;
  readonly hasLongLeases: boolean;
  /** Time that a function takes to stop after the loss of its lease is announced. */
  readonly stopMs: number;
  /** Writes a line of the trace, if there is one. */
  readonly log: ((text: string) => void) | undefined;
}

type Wish = Omit<LockRequest, 'id'>;

interface OpenCall extends Wish {
  readonly onGrant: (release: () => void) => void;
  /** Called after a release, a loss or a refusal. */
  readonly onEnd: () => void;
  holdings?: readonly Holding[];
  ignoresLoss?: true;
}

export class LockProgram {
  readonly #process: LockProcess;
  readonly #context: ProgramContext;
  readonly #calls = new Map<number, OpenCall>();
  /** Keys of the undecided jobs. */
  readonly #jobs = new Map<number, string>();
  #lastId = 0;
  #isLeaving = false;

  constructor(process: LockProcess, context: ProgramContext) {
    this.#process = process;
    this.#context = context;
  }

  get openCalls(): number {
    return this.#calls.size;
  }

  start(): void {
    if (this.#context.isSleepy) return this.#doze();
    this.#runSingleton();
    if (this.#context.isBusy) this.#contend();
    this.#scheduleJobs();
  }

  /** Takes a lock and releases it at once. */
  touch(name: string, onGrant: () => void): void {
    const release = (end: () => void): void => {
      onGrant();
      end();
    };
    this.#acquire({ names: [name] }, () => {}, release);
  }

  /** Takes a lock, and keeps it until `release` or its loss. */
  hold(name: string, leaseMs?: number): void {
    this.#acquire({ names: [name], leaseMs }, () => {});
  }

  /** The same for a function that does not look at its signal. */
  holdBlindly(name: string): void {
    this.#calls.get(this.#acquire({ names: [name] }, () => {}))!.ignoresLoss = true;
  }

  /** Ends the call of this name. The singleton then waits for its next turn. */
  release(name: string): void {
    const id = [...this.#calls].find(([, call]) => call.names.includes(name))?.[0];
    if (id !== undefined) this.#end(id);
  }

  applyForJob(key: string, dueMs: number): void {
    if (this.#isLeaving) return;
    const id = ++this.#lastId;
    const process = this.#process;
    this.#jobs.set(id, key);
    process.call((locks, env) => locks.applyForJob(env, { id, key, dueMs }));
    process.after(JOB_TIMEOUT_MS, () => {
      if (this.#jobs.delete(id)) process.call((locks, env) => locks.release(env, id));
    });
  }

  leave(): void {
    this.#isLeaving = true;
    for (const id of this.#calls.keys()) this.#end(id);
    this.#process.machine.host.call((node, env) => node.leave(env));
  }

  handleEvent(event: LockEvent): void {
    const { history, log, stopMs } = this.#context;
    const process = this.#process;
    if (event.type === 'lock-granted') {
      const call = this.#calls.get(event.id)!;
      log?.(`${process.name} holds "${call.names.join()}" with token ${event.token}`);
      const isStalled = (): boolean => process.isStalled(event.id);
      call.holdings = call.names.map((name) =>
        history.addGrant(process, name, event.token, isStalled),
      );
      call.onGrant(() => this.#end(event.id));
    } else if (event.type === 'lock-lost') {
      const { names = [], leaseMs = LEASE_MS, ignoresLoss } = this.#calls.get(event.id) ?? {};
      log?.(`${process.name} is told that its lease on "${names.join()}" is ending`);
      if (ignoresLoss) return;
      const leftMs = process.isThrottled ? process.leaseLeftMs(event.id) : abortMarginOf(leaseMs);
      if (process.isCatchingUp || leftMs <= 0) this.#end(event.id);
      else process.after(Math.min(stopMs, leftMs), () => this.#end(event.id));
    } else if (event.type === 'lock-refused') {
      this.#end(event.id);
    } else if (event.type === 'lock-job-decided') {
      const key = this.#jobs.get(event.id)!;
      this.#jobs.delete(event.id);
      if (event.result !== 'ran') return;
      log?.(`${process.name} runs "${key}"`);
      history.addRun(process, key);
    }
  }

  #runSingleton(): void {
    this.#acquire({ names: [SINGLETON] }, () => this.#runSingleton());
  }

  /** Wakes at about the same times as other processes, for one lock and one job. */
  #doze(): void {
    const { choices } = this.#context;
    const process = this.#process;
    const dueMs = (Math.floor(process.wallMs / NAP_MS) + 1) * NAP_MS;
    process.after(dueMs - process.wallMs + choices.below(choices.pick(CALL_DELAYS_MS)) + 1, () => {
      if (!this.#context.isSleepy) return this.start();
      this.#doze();
      if (choices.chance(0.5)) return;
      this.applyForJob(`backup/${dueMs}`, dueMs);
      const hold = (release: () => void): void =>
        process.after(choices.below(HOLD_MS_MAX), release);
      this.#acquire(this.#drawWish(), () => {}, hold);
    });
  }

  /** Some calls do not wait, and some give up. */
  #contend(): void {
    const { choices } = this.#context;
    const process = this.#process;
    const id = this.#acquire(
      this.#drawWish(),
      () => process.after(choices.below(IDLE_MS_MAX), () => this.#contend()),
      (release) => process.after(choices.below(HOLD_MS_MAX), release),
    );
    if (choices.chance(0.1)) process.after(choices.below(HOLD_MS_MAX), () => this.#end(id));
  }

  /** Most calls want one name. Many names let a process claim all. */
  #drawWish(): Wish {
    const { choices, hasLongLeases } = this.#context;
    const ifAvailable = choices.chance(0.3);
    const count = choices.pick([1, 1, 1, 2, 3, NAMES.length - 1]);
    const names = choices.pickSome(NAMES.slice(0, count + 1), count).sort();
    const leaseMs = choices.pick([...SHORT_LEASES_MS, ...(hasLongLeases ? LONG_LEASES_MS : [])]);
    return { names, ifAvailable, leaseMs };
  }

  #acquire(wish: Wish, onEnd: OpenCall['onEnd'], onGrant: OpenCall['onGrant'] = () => {}): number {
    const id = ++this.#lastId;
    if (this.#isLeaving) return id;
    this.#calls.set(id, { ...wish, onGrant, onEnd });
    this.#process.call((locks, env) => locks.acquire(env, { ...wish, id }));
    return id;
  }

  #end(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    if (call.holdings) this.#context.log?.(`${this.#process.name} releases "${call.names.join()}"`);
    for (const holding of call.holdings ?? []) this.#context.history.endGrant(holding);
    this.#process.call((locks, env) => locks.release(env, id));
    call.onEnd();
  }

  /** Follows the wall clock, as cron does. If that is set back, jobs become due again. */
  #scheduleJobs(): void {
    const process = this.#process;
    const { choices, isBusy } = this.#context;
    const dueMs = (Math.floor(process.wallMs / 1000) + 1) * 1000;
    process.after(dueMs - process.wallMs + LATE_MS, () => {
      if (process.wallMs >= dueMs) this.applyForJob(tickKey(dueMs), dueMs);
      for (const job of isBusy && dueMs % RARE_JOBS_MS === 0 ? ['mail', 'report'] : []) {
        const delayMs = choices.below(choices.pick(CALL_DELAYS_MS));
        process.after(delayMs, () => this.applyForJob(`${job}/${dueMs}`, dueMs));
      }
      this.#scheduleJobs();
    });
  }
}

const NAMES = [...'abcdefghijk'];
const SHORT_LEASES_MS = [undefined, undefined, undefined, 1000, 3000];
/** The first may be claimed on all names, the second only by name. */
const LONG_LEASES_MS = [25_000, 70_000];
const HOLD_MS_MAX = 1500;
const IDLE_MS_MAX = 6000;
/** A little longer than a leader takes to become idle, so that calls meet it as it resigns. */
const NAP_MS = 15_000;
/** Above the rounding of wall clocks. */
const LATE_MS = 0.01;
/** Interval of the jobs that share their due time with others. */
const RARE_JOBS_MS = 7000;
/** At once, within an election, and later than a record remembers a key. */
const CALL_DELAYS_MS = [1, 3000, 15_000];
const JOB_TIMEOUT_MS = 20_000;
