/** Version digests, and the entries that are newer than a digest. */
import type { ReplicaEntry, Replica } from './replica.ts';

/** Latest known version by owner. */
export type VersionDigest = ReadonlyMap<number, number>;

/** Sizes on the wire. */
export interface VersionCosts {
  /** Owner with its version in a digest. */
  readonly digestBytes: number;
  /** Owner before its entries. */
  readonly ownerBytes: number;
  /** Overhead of an entry. */
  readonly factBytes: number;
}

export function digestOf(replica: Replica): VersionDigest {
  return new Map([...replica.owners].map((owner) => [owner, replica.version(owner)]));
}

/**
 * Entries that are newer than `known`, as many as fit into `bytesMax`. Starts with the owner at
 * index `first`. Sorted by version, so a node never has gaps. `isWhole` is true if all entries fit.
 */
export function deltaBeyond(
  replica: Replica,
  known: VersionDigest,
  costs: VersionCosts,
  bytesMax: number,
  first = 0,
): { readonly entries: readonly ReplicaEntry[]; readonly isWhole: boolean } {
  const owners = [...replica.owners];
  const entries: ReplicaEntry[] = [];
  let left = bytesMax;
  for (let i = 0; i < owners.length; i++) {
    const owner = owners[(first + i) % owners.length]!;
    const further = replica.after(owner, known.get(owner) ?? 0);
    if (further.length > 0) left -= costs.ownerBytes;
    for (const entry of further) {
      left -= entry.bytes + costs.factBytes;
      if (left < 0) return { entries, isWhole: false };
      entries.push(entry);
    }
  }
  return { entries, isWhole: true };
}

/** Overhead of these entries. */
export function deltaBytes(entries: readonly ReplicaEntry[], costs: VersionCosts): number {
  const owners = new Set(entries.map(({ owner }) => owner));
  return owners.size * costs.ownerBytes + entries.length * costs.factBytes;
}
