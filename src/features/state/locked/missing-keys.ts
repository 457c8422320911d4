/** The keys whose entries a catch-up has found, but whose values this node can't show yet. */
import type { Entry } from '../entries/entry.ts';
import type { StateReplica } from '../store/state-replica.ts';

interface MissingKey {
  readonly entry: Entry;
  /** Undefined if a sync has found it, so that it may belong to any lock, or to none. */
  readonly scopes: readonly number[] | undefined;
  /** Until then, a holder that may need it waits. */
  readonly untilMs: number;
}

export class MissingKeys {
  readonly #replica: StateReplica;
  readonly #keys = new Map<string, MissingKey>();
  /** True if there were too many to list, so that any key may be missing. */
  #hasOverflowed = false;

  constructor(replica: StateReplica) {
    this.#replica = replica;
  }

  get size(): number {
    return this.#keys.size;
  }

  /** Adds those entries of a fetch that lack their values, or that this node has refused. */
  addFetched(entries: readonly Entry[], scopes: readonly number[]): void {
    for (const entry of entries) {
      if (this.#replica.holds(entry)) continue;
      const known = this.#keys.get(entry.key);
      const all =
        known && !known.scopes ? undefined : new Set([...scopes, ...(known?.scopes ?? [])]);
      this.#add({ entry, scopes: all && [...all], untilMs: Infinity });
    }
  }

  /** Adds an entry of a sync for which this node has no room. */
  addRefused(entry: Entry): void {
    this.#add({ entry, scopes: undefined, untilMs: 0 });
  }

  /** Adds all large values of the map that are on their way. */
  addPending(untilMs: number): void {
    for (const { entry } of this.#replica.visible.pendingRows())
      if (entry.type === 'map') this.#add({ entry, scopes: undefined, untilMs });
  }

  /** A value that no member delivers was never confirmed. */
  removeSettled(): void {
    const { isExpecting } = this.#keys.size > 0 ? this.#replica.visible.largeValues.fetcher : {};
    for (const [key, { entry }] of this.#keys) {
      if (this.#replica.holds(entry) || (!isExpecting && !this.#isRefused(entry)))
        this.#keys.delete(key);
    }
  }

  /** Returns true once all listed keys have settled, if there were more. */
  endOverflow(): boolean {
    if (!this.#hasOverflowed || this.size > 0) return false;
    this.#hasOverflowed = false;
    return true;
  }

  /** Returns until when a holder should wait, or undefined if it lacks nothing. */
  awaitedUntilMs(scopes: readonly number[]): number | undefined {
    const needed = [...this.#keys.values()].filter((one) => isNeeded(one, scopes));
    const times = needed.map((one) => (this.#isRefused(one.entry) ? 0 : one.untilMs));
    if (this.#hasOverflowed) times.push(0);
    return times.length === 0 ? undefined : times.reduce((a, b) => Math.max(a, b));
  }

  /** @param key undefined for any */
  has(scopes: readonly number[], key: string | undefined): boolean {
    const isMissing = (one: MissingKey | undefined): boolean =>
      one !== undefined && isNeeded(one, scopes) && !this.#replica.holds(one.entry);
    if (this.#hasOverflowed) return true;
    return key === undefined ? this.#keys.values().some(isMissing) : isMissing(this.#keys.get(key));
  }

  #add(missing: MissingKey): void {
    const { key } = missing.entry;
    if (this.size < KEYS_MAX || this.#keys.has(key)) this.#keys.set(key, missing);
    else this.#hasOverflowed = true;
  }

  #isRefused(entry: Entry): boolean {
    return !this.#replica.knows(entry) || this.#replica.visible.isRefused(entry);
  }
}

function isNeeded(missing: MissingKey, scopes: readonly number[]): boolean {
  return missing.scopes?.some((scope) => scopes.includes(scope)) ?? true;
}

/** Each may hold a value of up to a kilobyte. */
const KEYS_MAX = 4096;
