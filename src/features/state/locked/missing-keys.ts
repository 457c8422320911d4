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
      this.#keys.set(entry.key, { entry, scopes: all && [...all], untilMs: Infinity });
    }
  }

  /** Adds all large values of the map that are on their way. */
  addPending(untilMs: number): void {
    for (const { entry } of this.#replica.visible.pendingRows())
      if (entry.type === 'map') this.#keys.set(entry.key, { entry, scopes: undefined, untilMs });
  }

  /** A value that no member delivers was never confirmed. */
  removeSettled(): void {
    const { isExpecting } = this.#keys.size > 0 ? this.#replica.visible.largeValues.fetcher : {};
    for (const [key, { entry }] of this.#keys) {
      if (this.#replica.holds(entry) || (!isExpecting && !this.#isRefused(entry)))
        this.#keys.delete(key);
    }
  }

  /** Returns until when a holder should wait, or undefined if it lacks nothing. */
  awaitedUntilMs(scopes: readonly number[]): number | undefined {
    const times = this.#of(scopes).map((one) => (this.#isRefused(one.entry) ? 0 : one.untilMs));
    return times.length === 0 ? undefined : times.reduce((a, b) => Math.max(a, b));
  }

  /** @param key undefined for any */
  has(scopes: readonly number[], key: string | undefined): boolean {
    return this.#of(scopes).some(
      ({ entry }) => (key === undefined || entry.key === key) && !this.#replica.holds(entry),
    );
  }

  #of(scopes: readonly number[]): MissingKey[] {
    const isNeeded = (one: MissingKey): boolean =>
      one.scopes?.some((scope) => scopes.includes(scope)) ?? true;
    return this.#keys.size === 0 ? [] : [...this.#keys.values()].filter(isNeeded);
  }

  #isRefused(entry: Entry): boolean {
    return !this.#replica.knows(entry) || this.#replica.visible.isRefused(entry);
  }
}
