/**
 * Grants locks and jobs. Each write frees locks, grants them, and changes at most one voter.
 *
 * There is one write at a time. Replies wait until a majority of its voters has it, because another
 * leader may have been elected.
 */
import { ANYONE, coverageMark, withoutStream, type NodeId } from '../../core/index.ts';
import { type LockEnv, Timer } from './env.ts';
import { JobTable } from './job-table.ts';
import { type LocalVoter, wholeMs } from './voters/local-voter.ts';
import { NODES_NAMED_MAX } from './messages.ts';
import type { Ack, Grant, LockCall, ReportedLock, Sync, Write } from './messages.ts';
import { hasSeat, LEASE_MS, LOCKS_MAX, majorityOf, reachedTime, SILENCE_MS } from './record.ts';
import type { HeldLock, LockRecord, Route } from './record.ts';
import { nextVoters, type Follower } from './voters/voter-choice.ts';

interface Caller extends Follower {
  /** True if the next write has a reply for this node. */
  isOwed: boolean;
  /** Time at which each waiting call began, by the leader's clock. */
  readonly waitingSinceMs: Map<number, number>;
}

interface Waiter {
  readonly caller: Caller;
  readonly call: LockCall;
  readonly sinceMs: number;
}

interface OpenWrite {
  readonly startMs: number;
  /** Seats that have the record. */
  readonly acks: Set<string>;
  readonly replies: readonly (readonly [Route, Grant])[];
  hasReachedAll: boolean;
}

export class Leader {
  /** Time at which a majority last had the record. */
  committedMs: number;
  readonly jobs: JobTable;
  readonly callers = new Map<NodeId, Caller>();
  readonly #node: LocalVoter;
  readonly #sinceMs: number;
  /** Wall clock of each seat, minus the steady clock of this node. */
  readonly #clocks = new Map<string, { readonly offsetMs: number; readonly heardMs: number }>();
  /** Latest time at which an earlier leader may have heard each holder and renewed its lease. */
  readonly #inheritedMs: ReadonlyMap<NodeId, number>;
  #write: OpenWrite | undefined;
  /** Seats that were first with the last write. Empty until this leader has committed one. */
  #quorum: ReadonlySet<string> = new Set();
  /** Those that the last write left waiting, in order. */
  #waiters: readonly Waiter[] = [];
  #isDirty = false;
  #hasEarlyJob = false;
  #isRetrySet = false;
  #turn = 0;

  constructor(node: LocalVoter, record: LockRecord, now: number) {
    this.#node = node;
    this.#sinceMs = this.committedMs = now;
    this.#inheritedMs = new Map(record.locks.map((lock) => [lock.holder, now - lock.unheardMs]));
    this.jobs = new JobTable(record);
    node.record = { ...record, token: Math.max(record.token, node.term * TOKENS_PER_TERM) };
  }

  /** Writes for the first time, and makes this leader known. */
  start(env: LockEnv, callers: readonly Route[]): void {
    const node = this.#node;
    this.#startWrite(env, true);
    const members = node.list.isFixed === true ? [] : node.liveRoutes();
    const known = new Set([node.routeOf(env.self), ...node.record.voters].map(addressKey));
    const listed = node.list.addresses().map((address) => ({ address, nodeId: ANYONE }));
    for (const route of [...callers, ...members, ...listed]) {
      if (!known.has(addressKey(route))) node.send(env, route, this.#message);
      known.add(addressKey(route));
    }
  }

  handleTick(env: LockEnv): void {
    const node = this.#node;
    if (this.#write === undefined) this.#startWrite(env, true);
    else this.#sendWrite(env, this.#write, true);
    // If a broken condition has left two leaders, this makes them meet.
    const list = node.list.lastKnown?.() ?? node.list.addresses();
    const address = list[this.#turn++ % list.length];
    if (address === undefined) return;
    if (node.record.voters.some((voter) => addressKey(voter) === withoutStream(address))) return;
    node.send(env, { address, nodeId: ANYONE }, this.#message);
  }

  handleRetry(env: LockEnv): void {
    this.#isRetrySet = false;
    const write = this.#write;
    if (write === undefined) {
      if (this.#hasEarlyJob) this.#startWrite(env, false);
    } else if (env.now - write.startMs < RETRY_MS / 2) this.#setRetry(env);
    else if (!write.hasReachedAll) this.#sendWrite(env, write, true);
    else this.#isDirty ||= this.#hasEarlyJob;
  }

  handleSync(env: LockEnv, route: Route, sync: Sync): void {
    const before = this.callers.get(route.nodeId);
    if (before !== undefined && before.sync.number > sync.number) {
      // The sync that has overtaken this one has its calls, but not its urgency.
      if (sync.isUrgent && before.isOwed) this.#writeSoon(env);
      return;
    }
    if (before === undefined && this.callers.size >= CALLERS_MAX) return;
    const waitingSinceMs = new Map<number, number>();
    for (const { call, waitedMs } of sync.calls) {
      waitingSinceMs.set(call, before?.waitingSinceMs.get(call) ?? env.now - waitedMs);
    }
    this.callers.set(route.nodeId, { route, sync, heardMs: env.now, isOwed: true, waitingSinceMs });
    // A release that nobody waits for costs no write of its own.
    const freesWanted = before?.sync.calls.some(
      ({ call, name }) => !waitingSinceMs.has(call) && this.#isWanted(name),
    );
    if (sync.isUrgent || freesWanted === true) this.#writeSoon(env);
  }

  /** Returns false if this node has given up its seat, and so leads no longer. */
  handleAck(env: LockEnv, from: Route, ack: Ack): boolean {
    const node = this.#node;
    const { record } = node;
    const write = this.#write;
    if (!hasSeat(record, ack.seat)) return true;
    this.#clocks.set(ack.seat, { offsetMs: ack.wallMs - env.now, heardMs: env.now });
    if (write === undefined || ack.version !== record.version) return true;
    if (write.acks.add(ack.seat).size < majorityOf(record.voters.length)) return true;
    for (const [to, grant] of write.replies) node.send(env, to, grant);
    this.#write = undefined;
    this.#quorum = write.acks;
    this.committedMs = env.now;
    if (hasSeat(record, node.seat)) {
      if (this.#isDirty) this.#startWrite(env, false);
      return true;
    }
    coverageMark('lock-handover');
    const callers = [...this.callers.values()].slice(0, NODES_NAMED_MAX).map(({ route }) => route);
    node.send(env, from, { type: 'lock-handover', term: node.term, callers });
    return false;
  }

  report(now: number): ReportedLock[] {
    const locks = this.#node.record.locks.filter((lock) => this.#isHeld(lock, now));
    const waiters = this.#waiting(now, locks).slice(0, NODES_NAMED_MAX);
    return locks.map(({ name, holder, token }) => {
      const own = waiters.filter(({ call }) => call.name === name);
      return { name, holder, token, waiters: own.map(({ caller }) => caller.route.nodeId) };
    });
  }

  get #message(): Write {
    return { type: 'lock-write', term: this.#node.term, record: this.#node.record };
  }

  #writeSoon(env: LockEnv): void {
    if (this.#write === undefined) this.#startWrite(env, false);
    else this.#isDirty = true;
  }

  #startWrite(env: LockEnv, isForAll: boolean): void {
    const node = this.#node;
    const { record, term, seat } = node;
    const { now } = env;
    for (const [nodeId, { heardMs }] of this.callers) {
      if (now - heardMs > 2 * LEASE_MS) this.callers.delete(nodeId);
    }
    // The first write changes no voter, because an earlier leader may have half added another.
    const isFirst = this.#quorum.size === 0;
    const leader = { seat, sinceMs: this.#sinceMs };
    const voters = isFirst ? record.voters : nextVoters(record.voters, this.callers, leader, now);
    const hasChanged = voters !== record.voters;
    const changes = { ...this.#grantLocks(now), ...this.#grantJobs(now) };
    node.record = { term, version: record.version + 1, voters, ...changes };
    const replies = this.#takeReplies(hasChanged);
    this.#write = { startMs: now, acks: new Set(), replies, hasReachedAll: false };
    this.#isDirty = hasChanged || isFirst;
    if (hasChanged) env.emit({ type: 'lock-voters-changed' });
    for (const old of this.#clocks.keys()) if (!hasSeat(node.record, old)) this.#clocks.delete(old);
    this.#sendWrite(env, this.#write, isForAll || hasChanged);
    if (this.#hasEarlyJob || !this.#write.hasReachedAll) this.#setRetry(env);
  }

  /** Without `isForAll`, only the quickest majority gets the write. That halves its cost. */
  #sendWrite(env: LockEnv, write: OpenWrite, isForAll: boolean): void {
    const node = this.#node;
    const message = this.#message;
    write.hasReachedAll = true;
    for (const voter of node.record.voters) {
      if (write.acks.has(voter.seat)) continue;
      if (!isForAll && !this.#quorum.has(voter.seat)) write.hasReachedAll = false;
      else node.send(env, this.callers.get(voter.nodeId)?.route ?? voter, message);
    }
  }

  #setRetry(env: LockEnv): void {
    if (!this.#isRetrySet) env.after(RETRY_MS, Timer.LockRetry);
    this.#isRetrySet = true;
  }

  #grantLocks(now: number): Pick<LockRecord, 'locks' | 'token'> {
    let { token } = this.#node.record;
    const locks = this.#node.record.locks
      .filter((lock) => this.#isHeld(lock, now))
      .map((lock) => ({ ...lock, unheardMs: wholeMs(now - this.#heardMs(lock.holder)) }));
    const names = new Set(locks.map(({ name }) => name));
    this.#waiters = this.#waiting(now, locks).filter(({ caller, call: { call, name } }) => {
      if (names.has(name) || locks.length >= LOCKS_MAX) return true;
      names.add(name);
      locks.push({ holder: caller.route.nodeId, call, name, token: ++token, unheardMs: 0 });
      caller.isOwed = true;
      return false;
    });
    return { locks, token };
  }

  /** The holder counts its lease from sending a sync, this node from its receipt, and longer. */
  #isHeld({ holder, call }: HeldLock, now: number): boolean {
    const caller = this.callers.get(holder);
    if (now - this.#heardMs(holder) > LEASE_MS * CLOCK_MARGIN) return false;
    // A sync that is older than the call says nothing about it.
    return caller === undefined || caller.sync.number < call || caller.waitingSinceMs.has(call);
  }

  #heardMs(holder: NodeId): number {
    return this.callers.get(holder)?.heardMs ?? this.#inheritedMs.get(holder) ?? this.#sinceMs;
  }

  #isWanted(name: string): boolean {
    const isFull = this.#node.record.locks.length >= LOCKS_MAX;
    return isFull || this.#waiters.some(({ call }) => call.name === name);
  }

  /** Returns the calls that want a lock, oldest first. */
  #waiting(now: number, locks: readonly HeldLock[]): Waiter[] {
    const waiters: Waiter[] = [];
    for (const [nodeId, caller] of this.callers) {
      if (now - caller.heardMs >= SILENCE_MS) continue;
      for (const call of caller.sync.calls) {
        if (call.state === 'holds') continue;
        if (locks.some((lock) => lock.call === call.call && lock.holder === nodeId)) continue;
        waiters.push({ caller, call, sinceMs: caller.waitingSinceMs.get(call.call)! });
      }
    }
    const sameCaller = (a: Waiter, b: Waiter): number => a.call.call - b.call.call;
    return waiters.sort((a, b) =>
      a.caller === b.caller ? sameCaller(a, b) : a.sinceMs - b.sinceMs,
    );
  }

  #grantJobs(now: number): Pick<LockRecord, 'jobs' | 'mark'> {
    const { voters } = this.#node.record;
    const clocks = [...this.#clocks.values()].filter(({ heardMs }) => now - heardMs < SILENCE_MS);
    const timeMs = reachedTime(
      clocks.map(({ offsetMs }) => now + offsetMs),
      voters.length,
    );
    this.#hasEarlyJob = false;
    for (const [nodeId, caller] of this.callers) {
      if (caller.sync.isLeaving || now - caller.heardMs >= SILENCE_MS) continue;
      for (const job of caller.sync.jobs) {
        if (this.jobs.resultOf(nodeId, job) !== undefined) continue;
        if (job.dueMs <= timeMs) {
          this.jobs.grant(nodeId, job);
          caller.isOwed = true;
        } else if (job.dueMs < timeMs + 4 * RETRY_MS) this.#hasEarlyJob = true;
      }
    }
    return this.jobs.forRecord(timeMs);
  }

  #takeReplies(haveVotersChanged: boolean): [Route, Grant][] {
    const { record, term } = this.#node;
    const replies: [Route, Grant][] = [];
    for (const [nodeId, caller] of this.callers) {
      const { sync } = caller;
      if (!caller.isOwed && !(sync.isLeaving && haveVotersChanged)) continue;
      caller.isOwed = false;
      const locks = record.locks.filter(({ holder }) => holder === nodeId);
      const results: Grant['results'][number][] = [];
      for (const { call, state } of sync.calls) {
        const isBusy = state === 'tries' && !locks.some((lock) => lock.call === call);
        if (isBusy) results.push({ call, result: 'elsewhere' });
      }
      for (const job of sync.jobs) {
        const result = this.jobs.resultOf(nodeId, job);
        if (result !== undefined) results.push({ call: job.call, result });
      }
      const isLastVoter = record.voters.length === 1 && !haveVotersChanged && this.#quorum.size > 0;
      const mayExit = sync.isLeaving && (!hasSeat(record, sync.seat) || isLastVoter);
      const leases = locks.map(({ call, token }) => ({ call, token }));
      const { sentMs } = sync;
      replies.push([
        caller.route,
        { type: 'lock-grant', term, sentMs, locks: leases, results, mayExit },
      ]);
    }
    return replies;
  }
}

function addressKey({ address }: Route): string {
  return withoutStream(address);
}

/** Covers steady clocks that err by 1 % in opposite directions. */
const CLOCK_MARGIN = 1.03;
/** A term is a time in ms, and no leader grants a thousand locks in one. */
const TOKENS_PER_TERM = 1000;
/** Many round trips in a data centre. */
const RETRY_MS = 20;
/** Nodes that a leader serves. */
export const CALLERS_MAX = 4096;
