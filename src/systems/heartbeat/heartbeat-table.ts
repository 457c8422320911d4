import { BoundedMap, hashText, mix32 } from '../../core/index.ts';
import { isNewer, type HeartbeatVersion, type MemberEntry } from './messages.ts';

export interface HeartbeatRow {
  readonly entry: MemberEntry;
  /** Time of the last new heartbeat, by the clock of this node. */
  readonly updatedMs: number;
}

/** Needs a few hundred kB. */
const TOMBSTONES_MAX = 4096;

/**
 * Other members that one node knows, and tombstones of removed ones.
 *
 * A tombstone keeps the last incarnation and heartbeat. Only a newer entry adds the member again,
 * so old gossip cannot resurrect it.
 */
export class HeartbeatTable {
  readonly #rows = new Map<string, { entry: MemberEntry; updatedMs: number }>();
  readonly #tombstones = new BoundedMap<string, HeartbeatVersion>(TOMBSTONES_MAX);
  #checksum = 0;
  #live = 0;

  get size(): number {
    return this.#rows.size;
  }

  /** Number of members that are alive or suspect. */
  get live(): number {
    return this.#live;
  }

  /** 32 bits, equal for equal sets of live (name, incarnation). */
  get checksum(): number {
    return this.#checksum >>> 0;
  }

  rows(): Iterable<HeartbeatRow> {
    return this.#rows.values();
  }

  row(name: string): HeartbeatRow | undefined {
    return this.#rows.get(name);
  }

  entry(name: string): MemberEntry | undefined {
    return this.#rows.get(name)?.entry;
  }

  /** True if there is no tombstone, or an older one. */
  acceptsNew(entry: MemberEntry): boolean {
    const tombstone = this.#tombstones.get(entry.name);
    return tombstone === undefined || isNewer(entry, tombstone);
  }

  /** Adds or replaces a row. Only a new heartbeat sets the update time, not another status. */
  put(entry: MemberEntry, now: number): void {
    const row = this.#rows.get(entry.name);
    if (row === undefined) {
      this.#tombstones.delete(entry.name);
      this.#rows.set(entry.name, { entry, updatedMs: now });
      this.#count(entry, 1);
      return;
    }
    const before = row.entry;
    row.entry = entry;
    if (isNewer(entry, before)) row.updatedMs = now;
    if (before.incarnation === entry.incarnation && isLive(before) === isLive(entry)) return;
    this.#count(before, -1);
    this.#count(entry, 1);
  }

  remove(entry: MemberEntry): void {
    this.#rows.delete(entry.name);
    this.#count(entry, -1);
    this.addTombstone(entry);
  }

  addTombstone(entry: MemberEntry): void {
    const { name, incarnation, heartbeat } = entry;
    this.#tombstones.setNewest(name, { incarnation, heartbeat });
  }

  #count(entry: MemberEntry, sign: 1 | -1): void {
    if (!isLive(entry)) return;
    this.#live += sign;
    this.#checksum = (this.#checksum + sign * checksumTerm(entry)) | 0;
  }
}

export function isLive(entry: MemberEntry): boolean {
  return entry.status === 'alive' || entry.status === 'suspect';
}

/** Returns the share of one member in the checksum. */
export function checksumTerm(entry: MemberEntry): number {
  const { name, incarnation } = entry;
  return hashText(name, mix32(incarnation % 2 ** 32) ^ Math.floor(incarnation / 2 ** 32));
}
