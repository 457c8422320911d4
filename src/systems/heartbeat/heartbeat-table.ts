import { BoundedMap, hashText, mix32, varintBytes } from '../../core/index.ts';
import { entryBytes } from './codec.ts';
import { isNewer, type HeartbeatVersion, type MemberEntry } from './messages.ts';

/** Needs a few hundred kB. */
const TOMBSTONES_MAX = 4096;

/** Allows as many hints as a host keeps routes by default, in at most 128 KiB. */
const HINT_MASK = 0xffff;

/**
 * Other members that one node knows, and tombstones of removed ones.
 *
 * A tombstone keeps the last incarnation and heartbeat. Only a newer entry adds the member again,
 * so old gossip cannot resurrect it.
 *
 * Rows are numbered in insertion order and stored as parallel arrays. A large simulation has
 * millions of them, and with an object per row it spends most of its time on cache misses.
 */
export class HeartbeatTable {
  #entries: MemberEntry[] = [];
  #sizes: number[] = [];
  #updatedMs: number[] = [];
  readonly #rows = new Map<string, number>();
  /** Caches `#rows` by the low bits of a member's route. A hint may be wrong, so check the name. */
  #hints = new Uint16Array(0);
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

  get hasTombstones(): boolean {
    return this.#tombstones.size > 0;
  }

  /** 32 bits, equal for equal sets of live (name, incarnation). */
  get checksum(): number {
    return this.#checksum >>> 0;
  }

  get entries(): readonly MemberEntry[] {
    return this.#entries;
  }

  /** The {@link entryBytes} of each row. */
  get sizes(): readonly number[] {
    return this.#sizes;
  }

  /** Time of the last new heartbeat, by the clock of this node. */
  updatedMs(row: number): number {
    return this.#updatedMs[row]!;
  }

  rowNamed(name: string): number | undefined {
    return this.#rows.get(name);
  }

  /** Same as `rowNamed(entry.name)`, but usually avoids the hash lookup. */
  rowOf(entry: MemberEntry): number | undefined {
    const hint = this.#hintFor(entry);
    if (this.#entries[hint]?.name === entry.name) return hint;
    const row = this.#rows.get(entry.name);
    if (row !== undefined) this.#setHint(entry, row);
    return row;
  }

  /**
   * Guesses the stored entry for each of these from the hints alone. The loop doesn't branch on
   * what it loads, so the CPU can overlap the cache misses of a whole message.
   */
  likelyEntries(entries: readonly MemberEntry[]): (MemberEntry | undefined)[] {
    return entries.map((entry) => this.#entries[this.#hintFor(entry)]);
  }

  /** True if there is no tombstone, or an older one. */
  acceptsNew(entry: MemberEntry): boolean {
    const tombstone = this.#tombstones.get(entry.name);
    return tombstone === undefined || isNewer(entry, tombstone);
  }

  /** Adds a member that has no row yet. */
  add(entry: MemberEntry, now: number): void {
    const row = this.#entries.length;
    this.#entries.push(entry);
    this.#sizes.push(entryBytes(entry));
    this.#updatedMs.push(now);
    this.#rows.set(entry.name, row);
    this.#setHint(entry, row);
    this.#tombstones.delete(entry.name);
    this.#count(entry, 1);
  }

  /** Only a new heartbeat sets the update time, not another status. */
  replace(row: number, entry: MemberEntry, now: number): void {
    const before = this.#entries[row]!;
    this.#entries[row] = entry;
    if (varintBytes(entry.heartbeat) !== varintBytes(before.heartbeat))
      this.#sizes[row] = entryBytes(entry);
    if (isNewer(entry, before)) this.#updatedMs[row] = now;
    if (before.incarnation === entry.incarnation && isLive(before) === isLive(entry)) return;
    this.#count(before, -1);
    this.#count(entry, 1);
  }

  /** Replaces rows with tombstones. Takes a batch, because it renumbers all remaining rows. */
  remove(rows: ReadonlySet<number>): void {
    if (rows.size === 0) return;
    for (const row of rows) {
      const entry = this.#entries[row]!;
      this.#rows.delete(entry.name);
      this.#count(entry, -1);
      this.addTombstone(entry);
    }
    const remains = (_: unknown, row: number): boolean => !rows.has(row);
    this.#entries = this.#entries.filter(remains);
    this.#sizes = this.#sizes.filter(remains);
    this.#updatedMs = this.#updatedMs.filter(remains);
    for (const [row, { name }] of this.#entries.entries()) this.#rows.set(name, row);
  }

  addTombstone(entry: MemberEntry): void {
    const { name, incarnation, heartbeat } = entry;
    this.#tombstones.setNewest(name, { incarnation, heartbeat });
  }

  #hintFor({ peer }: MemberEntry): number {
    return this.#hints[peer & HINT_MASK] ?? 0;
  }

  #setHint({ peer }: MemberEntry, row: number): void {
    const index = peer & HINT_MASK;
    if (index >= this.#hints.length) {
      const wider = new Uint16Array(Math.min(2 * index, HINT_MASK) + 1);
      wider.set(this.#hints);
      this.#hints = wider;
    }
    this.#hints[index] = row;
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
