/** Connects locks with discovery, says why nothing is granted, and knows the running functions. */
import { HearsayError, notRunningError } from '../../../core/index.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { endsByItself, type LockBlocker } from '../voters/election.ts';
import type { ReportedLock } from '../messages.ts';
import type { NoProcessList, ProcessList } from '../process-list.ts';
import type { LockFeature } from '../protocol.ts';

/** What locks need from the platform. */
export interface LockPlatform {
  /** The processes that locks must know. Read when an instance opens, and at each call. */
  readonly processes?: ProcessList | NoProcessList | undefined;
  /** True if the node takes part in locks from its join on, not only from their first use. */
  readonly startsLocks?: boolean | undefined;
  /** Follows a function through its `await`s, to find a lock that is taken inside itself. */
  createContext?<T>(): AsyncContext<T>;
  /** Like `after`, but a late call does not wait for input. It does not keep the process alive. */
  beforeInput?(delayMs: number, callback: () => void): void;
  now(): number;
}

/** Part of the `AsyncLocalStorage` of Node.js. */
export interface AsyncContext<T> {
  run<R>(store: T, run: () => R): R;
  getStore(): T | undefined;
  disable(): void;
}

export interface LockStatus {
  /**
   * `ready`: there is a leader. `blocked`: there is none. `idle`: this node takes no part before
   * its first call. `unavailable`: calls are refused.
   */
  readonly state: 'unavailable' | 'idle' | 'blocked' | 'ready';
  /** Why nothing is granted, and what to do. */
  readonly why?: string;
  /** Name of the member that grants locks. */
  readonly leader?: string;
  /** Names of the voters, as this node last heard them. */
  readonly voters: string[];
  /** Addresses that prevent a first leader. */
  readonly blockers: LockBlocker[];
  /** Locks that this node holds. */
  readonly held: number;
  /** Calls of this node that wait for a lock or a job. */
  readonly waiting: number;
}

export interface LockInfo {
  readonly name: string;
  /** Name of the member. */
  readonly holder: string;
  readonly token: number;
  /** Names of members, first in line first. At most 16 calls of each member are shown. */
  readonly waiters: string[];
}

export class LockNode {
  readonly handle: FeatureHandle<LockFeature>;
  readonly platform: LockPlatform;
  /** True from `leave()` until the next instance. */
  isLeaving = false;
  /** Functions of locks and jobs. */
  readonly #running = new Set<Promise<unknown>>();
  #warned: { readonly why: string; readonly atMs: number } | undefined;
  #report: Promise<LockInfo[]> | undefined;
  #lastId = 0;
  readonly #source: Pick<LockPlatform, 'processes'>;

  /** @param source of the processes, if that is not the platform */
  constructor(
    handle: FeatureHandle<LockFeature>,
    platform: LockPlatform,
    source: Pick<LockPlatform, 'processes'> = platform,
  ) {
    this.#source = source;
    this.handle = handle;
    this.platform = platform;
    handle.events.on('instance-opened', () => {
      this.isLeaving = false;
      const list = this.#list;
      if (list !== undefined) handle.command('join', (locks, env) => locks.setList(env, list));
    });
    handle.events.on('locks-blocked', () => this.#warnOfBlock());
    handle.events.on('lock-leader-elected', ({ term, isFounding }) => {
      const by = isFounding ? 'all listed processes' : 'a majority of the voters';
      handle.node.logger.info(`this node leads the locks in term ${term}, chosen by ${by}`);
    });
    handle.events.on('lock-leader-found', () => {
      if (this.#warned !== undefined) handle.node.logger.info('locks and jobs can be granted now');
      this.#warned = undefined;
    });
  }

  nextId(): number {
    return ++this.#lastId;
  }

  /**
   * Returns the time that a first leader may take.
   *
   * @throws HearsayError NOT_RUNNING or LOCKS_UNAVAILABLE
   */
  check(what: string): number {
    if (!this.handle.isRunning || this.isLeaving) throw notRunningError(what);
    const list = this.#list;
    if (list === undefined)
      throw new HearsayError('LOCKS_UNAVAILABLE', `${what}: ${this.#refusal}`);
    if (this.handle.feature!.node.list !== list) {
      this.handle.command(what, (locks, env) => locks.setList(env, list));
    }
    return list.settleMs;
  }

  /**
   * Looks for a leader after a join. Where a founding needs no wait, resolves after it, because
   * jobs that are due up to its millisecond are skipped.
   */
  async startAfter(joined: Promise<void>): Promise<void> {
    const { handle } = this;
    await joined;
    const list = this.#list;
    if (list === undefined || this.platform.startsLocks !== true || !handle.isRunning) return;
    handle.command('join', (locks, env) => locks.start(env, list));
    if (list.settleMs > 0 || !list.mayVote) return;
    if (handle.feature!.state !== 'ready') await this.#next('lock-leader-found', FIRST_LEADER_MS);
    await new Promise<void>((resolve) => void handle.node.platform.after(2, resolve));
  }

  /** Counts a function as running until it has finished. */
  track<T>(result: Promise<T>): Promise<T> {
    const remove = (): boolean => this.#running.delete(result);
    this.#running.add(result);
    result.then(remove, remove);
    return result;
  }

  /** Resolves when all functions have finished, or at the deadline. Undefined if none runs. */
  finished(deadlineMs: number): Promise<void> | undefined {
    if (this.#running.size === 0) return undefined;
    const { node } = this.handle;
    return new Promise((resolve) => {
      const cancel = node.platform.after(Math.max(0, deadlineMs - this.platform.now()), () => {
        const advice =
          'end it when its signal is aborted, do not await leave() inside it, ' +
          'or raise `leaveTimeoutMs`';
        node.warnOfUse(`leave: the function of a lock or job still runs: ${advice}`);
        resolve();
      });
      void Promise.allSettled(this.#running).then(() => resolve(cancel()));
    });
  }

  /** @param queued calls that the protocol does not know yet */
  status(queued: number): LockStatus {
    const nothing = { voters: [], blockers: [], held: 0, waiting: 0 };
    const list = this.#list;
    if (list === undefined) return { state: 'unavailable', why: this.#refusal, ...nothing };
    const locks = this.handle.isRunning ? this.handle.feature : undefined;
    if (locks === undefined) return { state: 'idle', ...nothing };
    const { state, calls, node } = locks;
    const { leader, record } = node;
    return {
      state,
      ...(state === 'blocked' && { why: this.why() }),
      ...(state === 'ready' && leader && { leader: this.#nameOf(leader.nodeId) }),
      voters: record.voters.map(({ nodeId }) => this.#nameOf(nodeId)),
      blockers: state === 'blocked' ? [...locks.blockers] : [],
      held: calls.size - calls.waiting,
      waiting: calls.waiting + queued,
    };
  }

  /** Says why there is no leader, and what to do. */
  why(): string {
    const { blockers } = this.handle.feature!;
    const problem = this.#list?.problem;
    const [first] = blockers;
    if (first === undefined) return problem ?? NO_VOTER;
    // A node outside a fixed list takes locks, too. So that is not what blocks it.
    if (problem !== undefined && this.#list?.isFixed !== true) return problem;
    const more = blockers.length > 1 ? ` (and ${blockers.length - 1} more)` : '';
    return `${first.address}${more} ${first.reason}`;
  }

  /** See `Cluster.locks`. */
  async report(): Promise<LockInfo[]> {
    this.check('locks');
    return (this.#report ??= this.#askLeader().finally(() => (this.#report = undefined)));
  }

  async #askLeader(): Promise<LockInfo[]> {
    const reported = this.#next<{ locks: readonly ReportedLock[] }>('locks-reported', REPORT_MS);
    this.handle.command('locks', (locks, env) => locks.inquire(env));
    const report = await reported;
    if (report === undefined) {
      this.handle.command('locks', (locks, env) => locks.inquire(env, false));
      throw new HearsayError('LOCK_TIMEOUT', `locks: there is no leader to ask: ${this.why()}`);
    }
    return report.locks.map(({ name, holder, token, waiters }) => ({
      name,
      holder: this.#nameOf(holder),
      token,
      waiters: waiters.map((waiter) => this.#nameOf(waiter)),
    }));
  }

  /** Resolves to the next event of a type, or to undefined after the timeout or the instance. */
  #next<E>(
    type: 'lock-leader-found' | 'locks-reported',
    timeoutMs: number,
  ): Promise<E | undefined> {
    const { events, node } = this.handle;
    return new Promise((resolve) => {
      const end = (event?: unknown): void => {
        for (const stop of stops) stop();
        resolve(event as E | undefined);
      };
      const stops = [
        events.on(type, end),
        events.on('instance-ended', () => end()),
        node.platform.after(timeoutMs, () => end()),
      ];
    });
  }

  #warnOfBlock(): void {
    const [why, atMs] = [this.why(), this.platform.now()];
    const pauseMs = why === this.#warned?.why ? SAME_WARNING_MS : OTHER_WARNING_MS;
    if (atMs - (this.#warned?.atMs ?? -Infinity) < pauseMs) return;
    this.#warned = { why, atMs };
    const when = endsByItself(why) ? ' yet, as after each start or loss of most processes' : '';
    this.handle.node.warn(`no lock or job can be granted${when}: ${why}`);
  }

  /** An instance that is no member any more is shown by its id. */
  #nameOf(nodeId: string): string {
    return this.handle.feature!.node.members.nameOf(nodeId) ?? nodeId;
  }

  get #list(): ProcessList | undefined {
    const { processes } = this.#source;
    return processes === undefined || 'refusal' in processes ? undefined : processes;
  }

  get #refusal(): string {
    const { processes } = this.#source;
    return processes !== undefined && 'refusal' in processes ? processes.refusal : NO_LIST;
  }
}

const NO_LIST =
  'this node has no complete list of processes: call `joinCluster` without `name`, or give all ' +
  'members the same addresses as `seeds`';
const NO_VOTER =
  'no leader is chosen yet: if this lasts, check that a listed process runs, and that its role ' +
  "has `jobs: ['*']`";
/** Two rounds. A join does not wait for a process that is paused. */
const FIRST_LEADER_MS = 1000;
/** Outlasts an election. */
const REPORT_MS = 3000;
const SAME_WARNING_MS = 60_000;
const OTHER_WARNING_MS = 10_000;
