/**
 * List of processes from a source that is asked at intervals, such as a table in a database.
 *
 * Entries that expire hide exactly the processes that are cut off. So a process counts as listed
 * only until shortly before its own entry can expire. All times count from sending a request,
 * because the source may have handled it at any moment until the reply.
 */
import type { Address } from '../../../core/index.ts';
import { SETTLE_MARGIN_MS, type ProcessList } from '../contract/process-list.ts';
import { LEASE_MS } from '../contract/limits.ts';
import { Renewals, type ListEntry } from './renewals.ts';

/** Interval of the requests. Two of them fit into {@link LIST_AGE_MS_MAX}, so one may fail. */
export const POLL_MS = 2000;
/** Age of an answer that the wait before a founding allows for. A wait for leases allows more. */
export const LIST_AGE_MS_MAX = 5000;
/** Leaves time for two renewals after the margins. */
export const EXPIRY_MS_MIN = 10_000;
export const SLOW_ADVICE =
  'check its data source, and use a dedicated connection if it is waiting on a busy pool';

export interface PolledListOptions {
  /** Milliseconds from any start. Never goes back. */
  readonly now: () => number;
  /** How stale an answer of the source can be. 0 for a table on a primary. */
  readonly staleMs: number;
  /** Time for which a renewal lists this process. Undefined if entries do not expire. */
  readonly expiryMs: number | undefined;
}

export class PolledList implements ProcessList {
  /** Also outlasts a lease, because a member with other seeds can hold a lock without an entry. */
  readonly settleMs: number;
  /** Time after which a request is given up. */
  readonly requestMsMax: number;
  readonly #options: PolledListOptions;
  /** Time for which the addresses of an answer are used. */
  readonly #ageMsMax: number;
  /** Time for which a renewal is certain to list this process. */
  readonly #certainMs: number;
  readonly #renewals = new Renewals();
  #addresses: readonly Address[] = [];
  #readMs = -Infinity;
  #renewedMs = -Infinity;
  /** True if the last answer has shown this process. */
  #isShown = false;
  #failure: string | undefined;
  /** From the last answer. Undefined until the source has told whether all use the referee. */
  #referee: { readonly sentMs: number; readonly isShared: boolean } | undefined;

  constructor(options: PolledListOptions) {
    this.#options = options;
    const { staleMs, expiryMs = Infinity } = options;
    this.#ageMsMax = Math.max(LIST_AGE_MS_MAX, LEASE_MS - staleMs);
    this.settleMs = staleMs + this.#ageMsMax + SETTLE_MARGIN_MS;
    this.#certainMs = expiryMs * (1 - DRIFT) - EXPIRY_MARGIN_MS;
    const affordableMs = Math.floor(this.#certainMs / REQUESTS_PER_ENTRY / 1000) * 1000;
    this.requestMsMax = Math.min(Math.max(LIST_AGE_MS_MAX, affordableMs), this.#ageMsMax);
  }

  get mayVote(): boolean {
    return this.#options.expiryMs === undefined ? this.#isShown : this.listedForMs() > 0;
  }

  get isRefereed(): boolean | undefined {
    if (this.#referee === undefined) return undefined;
    const { sentMs, isShared } = this.#referee;
    const isCurrent = this.mayVote && this.#options.now() - sentMs <= LIST_AGE_MS_MAX;
    return isShared && (isCurrent || undefined);
  }

  get wasRefereed(): boolean {
    return this.#referee?.isShared === true;
  }

  get problem(): string | undefined {
    if (this.mayVote && this.addresses().length > 0) return undefined;
    if (this.#failure !== undefined) return this.#failure;
    return this.addresses().length === 0
      ? `seeds: the function has not returned a list for ${this.#ageMsMax / 1000} s: ` + SLOW_ADVICE
      : "seeds: the function's result is missing this node's address: add it to the data source";
  }

  addresses(): readonly Address[] {
    return this.#options.now() - this.#readMs <= this.#ageMsMax ? this.#addresses : [];
  }

  runningAt(address: Address): number {
    return this.#renewals.runningAt(address);
  }

  listedForMs(): number {
    const { expiryMs, now } = this.#options;
    if (expiryMs === undefined) return Infinity;
    return Math.max(0, this.#renewedMs + this.#certainMs - now());
  }

  /** Notes that the source has stored the entry of this process. */
  handleRenewal(sentMs: number): void {
    this.#renewedMs = Math.max(this.#renewedMs, sentMs);
  }

  /** Notes the entries of an answer, if the source shows their renewals. */
  handleEntries(entries: readonly ListEntry[]): void {
    this.#renewals.handleRead(entries);
  }

  /** Notes the whole list. With entries that expire, it must have been read after the renewal. */
  handleList(sentMs: number, addresses: readonly Address[], own: Address): void {
    if (sentMs < this.#readMs) return;
    this.#readMs = sentMs;
    this.#addresses = addresses;
    this.#isShown = addresses.includes(own);
    this.#failure = undefined;
  }

  /** Notes whether all entries of an answer use the referee, even if its list is of no use. */
  handleReferee(sentMs: number, isShared: boolean | undefined): void {
    if (isShared === undefined && this.#referee === undefined) return;
    this.#referee = { sentMs, isShared: isShared === true };
  }

  /** Notes why there is no new list. The last one stays in use until it is too old. */
  handleFailure(why: string): void {
    this.#failure = why;
  }

  /** Notes that the entry no longer leads to this process, because its address has changed. */
  forgetEntry(): void {
    this.#renewedMs = -Infinity;
    this.#isShown = false;
  }
}

/** An entry outlasts a request that hangs, the request after it, and the interval before both. */
const REQUESTS_PER_ENTRY = 2.5;
/** The clocks of this process and of the source may each err by 1 %. */
const DRIFT = 0.03;
/** Covers a step of the source's clock, or one renewal that the source loses in a failover. */
const EXPIRY_MARGIN_MS = 4000;
