/**
 * Calls a leader of release 0.2.0. Each sync has all open calls that fit, and releases the others.
 *
 * That leader knows only single names and leases of 10 s. So a call with several names takes them
 * one after another, in their sorted order.
 */
import type { Calls, OpenLock } from '../caller/calls.ts';
import type { LockEnv } from '../env.ts';
import { LEASE_MS, wholeMs } from '../limits.ts';
import { SYNCED_JOBS_MAX, SYNCED_LOCKS_MAX } from '../voters/messages.ts';
import type { Grant, LockCall, Sync } from '../voters/messages.ts';

/** One name of a call. */
interface Part {
  readonly call: number;
  readonly name: string;
  /** 0 before its grant. */
  token: number;
}

export class OldLeader {
  readonly #calls: Calls;
  /** The calls that syncs show. */
  readonly #shown = new Map<OpenLock, Part[]>();
  /** Numbers parts and syncs. It starts above the ids of jobs, which grants name beside them. */
  #number = 2 ** 40;

  constructor(calls: Calls) {
    this.#calls = calls;
  }

  /** A session has taken the calls over. */
  forget(): void {
    this.#shown.clear();
  }

  /** @param hasCalls false for a sync that is only a sign of life */
  forSync(now: number, hasCalls: boolean): Pick<Sync, 'number' | 'sentMs' | 'calls' | 'jobs'> {
    if (hasCalls) this.#choose(now);
    const calls = [...(hasCalls ? this.#shown : [])].flatMap(([lock, parts]) => {
      const wish = lock.ifAvailable ? 'tries' : 'waits';
      const [state, waitedMs] = [
        lock.token > 0 ? 'holds' : wish,
        wholeMs(now - lock.startMs),
      ] as const;
      return parts.map(({ call, name }): LockCall => ({ call, name, state, waitedMs }));
    });
    const first = hasCalls ? [...this.#calls.jobs.values()].slice(0, SYNCED_JOBS_MAX) : [];
    const jobs = first.map(({ call, key, dueMs }) => ({ call, key, dueMs }));
    return { number: ++this.#number, sentMs: wholeMs(now), calls, jobs };
  }

  /** Returns true if the next sync has something new to ask for. */
  applyGrant(env: LockEnv, { sentMs, locks, results }: Grant): boolean {
    const calls = this.#calls;
    const tokens = new Map(locks.map(({ call, token }) => [call, token]));
    const busy = new Set(results.map(({ call }) => call));
    const renewal = { sentMs, coveredMs: sentMs };
    let hasNews = results.length > 0 && calls.size > 1;
    let confirmed = 0;
    calls.checkLeases(env);
    for (const [lock, parts] of this.#shown) {
      if (!calls.locks.has(lock.id)) continue;
      if (lock.token > 0) {
        const isListed = parts.every(({ call, token }) => tokens.get(call) === token);
        if (isListed && calls.isValid(lock)) confirmed++;
      } else if (parts.some(({ call }) => busy.has(call))) calls.refuse(env, lock, 'busy');
      else if (parts.every(({ call }) => tokens.has(call))) {
        for (const part of parts) part.token = tokens.get(part.call)!;
        const token = Math.max(...parts.map((part) => part.token));
        if (this.#addPart(lock, parts)) hasNews = true;
        else if (calls.grant(env, lock, token, renewal)) confirmed++;
      }
    }
    const valid = [...calls.locks.values()].filter((lock) => calls.isValid(lock));
    if (confirmed === valid.length) calls.renew(renewal);
    for (const { call, result } of results) calls.decideJob(env, call, result);
    return hasNews;
  }

  /** A call that is shown again gets new numbers, so that no late grant counts for it. */
  #choose(now: number): void {
    const { locks } = this.#calls;
    const mayHold = this.#calls.mayHold(now);
    const lines = new Map<string, number>();
    let room = SYNCED_LOCKS_MAX;
    const count = ({ names }: OpenLock): void => {
      room -= names.length;
      lines.set(names[0]!, (lines.get(names[0]!) ?? 0) + 1);
    };
    for (const lock of this.#shown.keys()) {
      if (locks.has(lock.id) && (mayHold || lock.token > 0)) count(lock);
      else this.#shown.delete(lock);
    }
    for (const lock of mayHold ? locks.values() : []) {
      if (this.#shown.has(lock) || lock.token > 0) continue;
      if (lock.names.length > room) return;
      if ((lines.get(lock.names[0]!) ?? 0) >= CALLS_PER_NAME_MAX) continue;
      const parts: Part[] = [];
      lock.leaseMs = Math.min(lock.wishedMs, LEASE_MS);
      this.#addPart(lock, parts);
      this.#shown.set(lock, parts);
      count(lock);
    }
  }

  /** Returns false if the call has no further name. */
  #addPart({ names }: OpenLock, parts: Part[]): boolean {
    const name = names[parts.length];
    if (name !== undefined) parts.push({ call: ++this.#number, name, token: 0 });
    return name !== undefined;
  }
}

/** Later calls wait behind these in their process, so that one name leaves room for others. */
const CALLS_PER_NAME_MAX = 16;
