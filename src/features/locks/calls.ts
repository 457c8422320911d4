/** The open calls of this node, and their leases. A lease counts from the sending of a sync. */
import { coverageMark } from '../../core/index.ts';
import type { LockEnv } from './env.ts';
import { wholeMs } from './voters/local-voter.ts';
import type { Grant, JobCall, LockCall, Sync } from './messages.ts';
import { ABORT_MARGIN_MS, LEASE_MS, SYNCED_JOBS_MAX } from './record.ts';

/** `id` is the caller's number for a call. Events repeat it. */
export interface LockRequest {
  readonly id: number;
  readonly name: string;
  readonly ifAvailable?: boolean | undefined;
}

export interface JobRequest {
  readonly id: number;
  readonly key: string;
  readonly dueMs: number;
}

interface OpenLock extends LockRequest {
  readonly startMs: number;
  /** 0 before the grant. */
  token: number;
  /** End of the lease. */
  untilMs: number;
  isLost: boolean;
}

export class Calls {
  /** By the number of the call, which syncs share. */
  readonly locks = new Map<number, OpenLock>();
  readonly jobs = new Map<number, JobCall & { readonly id: number }>();
  /** True while syncs omit the waiting calls, because this node could not hold their locks. */
  isWithholding = false;
  #number = 0;

  get size(): number {
    return this.locks.size + this.jobs.size;
  }

  get waiting(): number {
    return this.jobs.size + [...this.locks.values()].filter(({ token }) => token === 0).length;
  }

  holds(now: number): boolean {
    return [...this.locks.values()].some(({ untilMs }) => untilMs > now);
  }

  addLock(now: number, { id, name, ifAvailable }: LockRequest): void {
    const lease = { token: 0, untilMs: -Infinity, isLost: false };
    this.locks.set(++this.#number, { id, name, ifAvailable, startMs: now, ...lease });
  }

  addJob({ id, key, dueMs }: JobRequest): void {
    const call = ++this.#number;
    this.jobs.set(call, { id, call, key, dueMs });
  }

  /** Returns false if there is no such call. */
  remove(from: 'locks' | 'jobs', id: number): boolean {
    for (const [call, open] of this[from]) if (open.id === id) return this[from].delete(call);
    return false;
  }

  forSync(now: number, listedUntilMs: number): Pick<Sync, 'number' | 'sentMs' | 'calls' | 'jobs'> {
    const mayHold = listedUntilMs - ABORT_MARGIN_MS > now;
    if (mayHold && this.isWithholding) this.#renumberWaiting();
    this.isWithholding = !mayHold;
    const shown = [...this.locks].filter(([, { token }]) => mayHold || token > 0);
    const calls = shown.map(([call, lock]): LockCall => {
      const wish = lock.ifAvailable === true ? 'tries' : 'waits';
      const state = lock.token > 0 ? 'holds' : wish;
      return { call, name: lock.name, state, waitedMs: wholeMs(now - lock.startMs) };
    });
    const first = [...this.jobs.values()].slice(0, SYNCED_JOBS_MAX);
    const jobs = first.map(({ call, key, dueMs }) => ({ call, key, dueMs }));
    return { number: ++this.#number, sentMs: wholeMs(now), calls, jobs };
  }

  /** @param listedUntilMs no lease outlasts this node's entry in the list */
  applyGrant(env: LockEnv, grant: Grant, listedUntilMs: number): void {
    this.checkLeases(env, listedUntilMs);
    const untilMs = grant.sentMs + LEASE_MS;
    const isUsable = Math.min(untilMs, listedUntilMs) - ABORT_MARGIN_MS > env.now;
    for (const { call, token } of isUsable ? grant.locks : []) {
      const lock = this.locks.get(call);
      if (lock === undefined || lock.isLost || (lock.token > 0 && lock.token !== token)) continue;
      if (lock.token === 0 && this.isWithholding) continue;
      if (lock.token === 0) env.emit({ type: 'lock-granted', id: lock.id, name: lock.name, token });
      lock.token = token;
      lock.untilMs = Math.max(lock.untilMs, untilMs);
    }
    for (const { call, result } of grant.results) {
      const [job, lock] = [this.jobs.get(call), this.locks.get(call)];
      if (job !== undefined) {
        this.jobs.delete(call);
        env.emit({ type: 'lock-job-decided', id: job.id, result });
      } else if (lock?.token === 0) {
        this.locks.delete(call);
        env.emit({ type: 'lock-busy', id: lock.id });
      }
    }
  }

  /** Reports leases that are about to end. Returns the time at which the next one is. */
  checkLeases(env: LockEnv, listedUntilMs: number): number {
    let nextMs = Infinity;
    for (const lock of this.locks.values()) {
      if (lock.token === 0 || lock.isLost) continue;
      const abortMs = abortTime(lock, listedUntilMs);
      if (abortMs > env.now) nextMs = Math.min(nextMs, abortMs);
      else {
        coverageMark('lock-lost');
        lock.isLost = true;
        env.emit({ type: 'lock-lost', id: lock.id });
      }
    }
    return nextMs;
  }

  /** Time at which `checkLeases` reports the lease of a call; -Infinity if it has none. */
  abortMsOf(id: number, listedUntilMs: number): number {
    const lock = [...this.locks.values()].find((open) => open.id === id);
    return lock === undefined || lock.isLost ? -Infinity : abortTime(lock, listedUntilMs);
  }

  /** Leaves the undecided jobs to other nodes. */
  giveUpJobs(env: LockEnv): void {
    for (const { id } of this.jobs.values())
      env.emit({ type: 'lock-job-decided', id, result: 'left' });
    this.jobs.clear();
  }

  /** A sync has released what it omitted, so a late grant for an old number must not count. */
  #renumberWaiting(): void {
    for (const [call, lock] of [...this.locks].filter(([, { token }]) => token === 0)) {
      this.locks.delete(call);
      this.locks.set(++this.#number, lock);
    }
  }
}

function abortTime({ untilMs }: OpenLock, listedUntilMs: number): number {
  return Math.min(untilMs, listedUntilMs) - ABORT_MARGIN_MS;
}
