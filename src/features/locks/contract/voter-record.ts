/** The one record that a leader copies to its voters: who they are, and the ledger. */
import type { NodeId } from '../../../core/index.ts';
import { claimOnAll, type GrantedJob, type Ledger } from './ledger.ts';
import { CLOCK_MARGIN, LEASE_MS } from './limits.ts';
import type { Route } from './messages.ts';

export interface LockRecord {
  readonly term: number;
  /** Rises with each write. */
  readonly version: number;
  readonly voters: readonly Voter[];
  readonly locks: readonly HeldLock[];
  readonly token: number;
  readonly jobs: readonly GrantedJob[];
  readonly mark: number;
}

export interface Voter extends Route {
  /** Random 64 bits. A process that drops out of the list draws new ones, and so loses its vote. */
  readonly seat: string;
}

/** A claim as voters store it. */
export interface HeldLock {
  readonly holder: NodeId;
  /** The time that is left, in ms. */
  readonly call: number;
  readonly name: string;
  /** 0. With any other token, the record has no ledger. */
  readonly token: number;
  /** Always 0. */
  readonly unheardMs: number;
}

export const NO_RECORD: LockRecord = {
  term: 0,
  version: 0,
  voters: [],
  locks: [],
  token: 0,
  jobs: [],
  mark: 0,
};

export function isNewer(a: LockRecord, b: LockRecord): boolean {
  return a.term > b.term || (a.term === b.term && a.version > b.version);
}

export function hasSeat({ voters }: LockRecord, seat: string): boolean {
  return voters.some((voter) => voter.seat === seat);
}

export function majorityOf(count: number): number {
  return (count >> 1) + 1;
}

/** Returns the time that a majority of `count` clocks has reached. One false clock is ignored. */
export function reachedTime(clocks: readonly number[], count: number): number {
  return [...clocks].sort((a, b) => b - a)[majorityOf(count) - 1] ?? -Infinity;
}

/** Returns the fields of a record. A first claim of no duration marks it as having a ledger. */
export function fieldsOf(ledger: Ledger): Pick<LockRecord, 'locks' | 'token' | 'jobs' | 'mark'> {
  const { claims, token, jobs, mark } = ledger;
  const locks = [claimOnAll(0), ...claims].map(({ owner: holder, name, ms: call }) => ({
    holder,
    call,
    name,
    token: 0,
    unheardMs: 0,
  }));
  return { locks, token, jobs, mark };
}

/** Undefined for a record without a ledger, such as that of a bootstrap. */
export function ledgerOf({ locks, token, jobs, mark }: LockRecord): Ledger | undefined {
  if (locks[0]?.token !== 0) return undefined;
  const claims = locks
    .slice(1)
    .map(({ holder: owner, name, call: ms }) => ({ owner, name, ms, isWatched: false }));
  return { token, claims, jobs, mark };
}

/** Returns the ledger for a record that has none. Whatever locks it lists end within a lease. */
export function unknownLedger({ locks, token, jobs, mark }: LockRecord): Ledger {
  const claims = locks.length > 0 ? [claimOnAll(LEASE_MS * CLOCK_MARGIN)] : [];
  return { token, claims, jobs, mark };
}

/** Five voters survive two failures. More only add messages. */
export const VOTERS_MAX = 5;
