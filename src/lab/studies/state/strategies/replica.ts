/** The entries of a node, indexed by digest and by owner and version. */
import { ReconciliationSet } from '../../../../features/state/reconcile/reconciliation-set.ts';

/** An entry. Versions of an owner start at 1 and increase by 1. */
export interface ReplicaEntry {
  readonly owner: number;
  readonly version: number;
  /** Size on the wire. */
  readonly bytes: number;
  readonly digest: Uint8Array;
}

export class Replica {
  readonly set = new ReconciliationSet();
  readonly #bySlot: ReplicaEntry[] = [];
  /** Entries by owner, then by version − 1. */
  readonly #byOwner = new Map<number, ReplicaEntry[]>();
  #bytes = 0;

  constructor(entries: Iterable<ReplicaEntry> = []) {
    this.addAll(entries);
  }

  get size(): number {
    return this.#bySlot.length;
  }

  /** Size of all entries on the wire. */
  get bytes(): number {
    return this.#bytes;
  }

  get owners(): Iterable<number> {
    return this.#byOwner.keys();
  }

  has({ owner, version }: ReplicaEntry): boolean {
    return this.#byOwner.get(owner)?.[version - 1] !== undefined;
  }

  /** Adds an entry if it is missing. */
  add(entry: ReplicaEntry): void {
    if (this.has(entry)) return;
    this.#bySlot[this.set.add(entry.digest, entry)] = entry;
    const own = this.#byOwner.get(entry.owner);
    if (own === undefined) this.#byOwner.set(entry.owner, []);
    (own ?? this.#byOwner.get(entry.owner)!)[entry.version - 1] = entry;
    this.#bytes += entry.bytes;
  }

  addAll(entries: Iterable<ReplicaEntry>): void {
    for (const entry of entries) this.add(entry);
  }

  all(): readonly ReplicaEntry[] {
    return this.#bySlot;
  }

  /** Entries that `others` does not contain. */
  entriesNotIn(others: Iterable<ReplicaEntry>): ReplicaEntry[] {
    const theirs = new Replica(others);
    return this.#bySlot.filter((entry) => !theirs.has(entry));
  }

  at(slot: number): ReplicaEntry {
    return this.#bySlot[slot]!;
  }

  /** Latest version of an owner, or 0. Assumes that all earlier ones are present. */
  version(owner: number): number {
    return this.#byOwner.get(owner)?.length ?? 0;
  }

  /** Entries of an owner after a version, in order. */
  after(owner: number, version: number): readonly ReplicaEntry[] {
    return this.#byOwner.get(owner)?.slice(version) ?? [];
  }
}
