import { assert, invariantBroken, mix32 } from '../../core/index.ts';
import type { Peer, Random, Status } from '../../core/index.ts';
import type { MemberInfo } from './member-info.ts';
import { qualityOf } from './quality.ts';
import { VERSIONS_PER_SLOT, type MemberInterner } from './member-interner.ts';

/**
 * Members that one node knows, with their status: two bytes per member.
 *
 * Indexed by the slots of the {@link MemberInterner}. An entry is the version plus one, and the
 * status. Each change updates the number of live members (alive or suspect) and their checksum.
 */
export class MemberTable {
  readonly #interner: MemberInterner;
  #entries = new Uint16Array(0);
  /** Entries written since {@link share}. Undefined if this table owns its array. */
  #changes: Map<number, number> | undefined;
  /** Slots freed since the current pass started, with their names. */
  #freed: Map<number, string> | undefined;
  /** Cache for {@link sparseLiveSlots}. */
  #liveSlots: readonly number[] | undefined;
  #size = 0;
  #live = 0;
  #checksum = 0;
  #contentHash = 0;
  #version = 0;
  /** Invalidates a cached member. Code that stores member data elsewhere calls it too. */
  onChange: ((slot: number) => void) | undefined;

  constructor(interner: MemberInterner) {
    this.#interner = interner;
  }

  /** Number of known members of any status. */
  get size(): number {
    return this.#size;
  }

  /** Number of members that are alive or suspect. */
  get live(): number {
    return this.#live;
  }

  /** 32 bits, equal for equal sets of live (name, instance, incarnation). */
  get checksum(): number {
    return this.#checksum >>> 0;
  }

  /** Like {@link checksum}, but it also covers routes, statuses and tombstones. */
  get contentHash(): number {
    return this.#contentHash;
  }

  /** Number of changes so far. */
  get version(): number {
    return this.#version;
  }

  /** All slots are below this number. */
  get capacity(): number {
    return this.#entries.length;
  }

  info(slot: number): MemberInfo | undefined {
    const entry = this.#read(slot);
    return entry ? this.#interner.info(slot, (entry >>> STATUS_BITS) - 1) : undefined;
  }

  /** Only for slots that have a member. */
  status(slot: number): Status {
    return STATUSES[this.#read(slot) & STATUS_MASK] ?? 'alive';
  }

  isLive(slot: number): boolean {
    const code = this.#read(slot) & STATUS_MASK;
    return code === ALIVE || code === SUSPECT;
  }

  /** Number of live members other than this one. */
  liveBesides(slot: number): number {
    return this.#live - (this.isLive(slot) ? 1 : 0);
  }

  isUnsound(slot: number): boolean {
    const info = this.info(slot);
    return info !== undefined && qualityOf(info) === 'unsound';
  }

  /** Returns −1 for an unknown name. */
  slot(name: string): number {
    return this.#slotIfKnown(this.#interner.slot(name));
  }

  slotOfInfo(info: MemberInfo): number {
    return this.#slotIfKnown(this.#interner.slotOfInfo(info));
  }

  /** Slot of the member with this route, a live one if there are several. −1: none. */
  slotOfPeer(peer: Peer): number {
    const slot = this.#interner.slotOfPeer(peer);
    const isHere = this.info(slot)?.peer === peer;
    if (isHere && this.isLive(slot)) return slot;
    let dead = isHere ? slot : -1;
    for (const other of this.#interner.conflictingSlotsOf(peer)) {
      if (this.info(other)?.peer !== peer) continue;
      if (this.isLive(other)) return other;
      if (dead < 0) dead = other;
    }
    return dead;
  }

  isLivePeer(peer: Peer): boolean {
    return this.isLive(this.slotOfPeer(peer));
  }

  /** Adds or replaces a member. Returns its slot. */
  set(info: MemberInfo, status: Status): number {
    this.#version++;
    const slotAndVersion = this.#interner.retain(info);
    const slot = Math.floor(slotAndVersion / VERSIONS_PER_SLOT);
    if (slot >= this.#entries.length) this.#grow();
    if (this.#read(slot) === 0) {
      this.#size++;
      const formerName = this.#freed?.get(slot);
      if (formerName !== undefined && formerName !== info.name)
        invariantBroken('a slot reused within a pass');
    } else {
      this.#releaseEntry(slot);
    }
    const version = slotAndVersion % VERSIONS_PER_SLOT;
    this.#write(slot, ((version + 1) << STATUS_BITS) | STATUS_CODES[status]);
    this.#count(1, info.hash | 0, info.peer, STATUS_CODES[status]);
    return slot;
  }

  /**
   * Like `set(info, 'alive')` for an unknown member, but much faster for interned data. A
   * simulation starts with N² of these.
   */
  addAlive(info: MemberInfo): number {
    const { peer, slot } = info;
    const isPlain = (this.#changes ?? this.#freed ?? this.onChange) === undefined;
    const hasRoom = slot >= 0 && slot < this.#entries.length;
    if (!isPlain || !hasRoom || !this.#interner.retainFirst(info)) return this.set(info, 'alive');
    this.#version++;
    this.#size++;
    this.#entries[slot] = (1 << STATUS_BITS) | ALIVE;
    this.#liveSlots = undefined;
    this.#count(1, this.#interner.hash(slot, 0), peer, ALIVE);
    return slot;
  }

  delete(slot: number): void {
    const name = this.info(slot)?.name;
    if (name === undefined) return;
    this.#version++;
    this.#releaseEntry(slot);
    this.#write(slot, 0);
    (this.#freed ??= new Map()).set(slot, name);
    this.#size--;
  }

  /**
   * Becomes a copy-on-write copy of a table with the same interner. Both then store only their
   * changes, because 100,000 simulated tables would take 25 GB. Shared members stay interned.
   */
  share(source: MemberTable): void {
    assert(!source.#changes?.size, 'the shared table has changed');
    source.#changes ??= new Map();
    this.#changes = new Map();
    this.#entries = source.#entries;
    this.#liveSlots = undefined;
    this.#size = source.#size;
    this.#live = source.#live;
    this.#checksum = source.#checksum;
    this.#contentHash = source.#contentHash;
    this.#version++;
  }

  /** Starts a pass over all slots: free slots may be reused from now on. */
  startPass(): void {
    this.#freed = undefined;
  }

  /** Slots of all known members, in ascending order. */
  *slots(): Generator<number> {
    for (let slot = 0; slot < this.#entries.length; slot++) {
      if (this.#read(slot) !== 0) yield slot;
    }
  }

  /** Slots of the live members, in ascending order. */
  *liveSlots(): Generator<number> {
    for (const slot of this.sparseLiveSlots ?? this.slots()) if (this.isLive(slot)) yield slot;
  }

  /** The same, but only if most entries are tombstones, which an old cluster shouldn't pay for. */
  get sparseLiveSlots(): readonly number[] | undefined {
    if (this.#size < 2 * this.#live + SPARSE_MIN) return undefined;
    return (this.#liveSlots ??= [...this.slots()].filter((slot) => this.isLive(slot)));
  }

  /**
   * Writes the slot of every entry, and a hash of its version and status, as used in digests. Both
   * arrays need room for {@link size} items.
   */
  copyHashes(slots: Int32Array, hashes: Uint32Array): void {
    const interner = this.#interner;
    const entries = this.#entries;
    const isShared = this.#changes !== undefined;
    const size = this.#size;
    for (let slot = 0, count = 0; count < size; slot++) {
      const entry = isShared ? this.#read(slot) : entries[slot]!;
      if (entry === 0) continue;
      const hash = interner.hash(slot, (entry >>> STATUS_BITS) - 1);
      hashes[count] = hash + (entry & STATUS_MASK) - ALIVE;
      slots[count++] = slot;
    }
  }

  /**
   * Picks a random live member other than `self`, or −1.
   *
   * Draws random slots, so each member is equally likely. If most slots are free or have
   * tombstones, it counts off the live members, because these may be neighbours.
   */
  pick(random: Random, self: number): number {
    const capacity = this.#entries.length;
    const others = this.liveBesides(self);
    if (others <= 0) return -1;
    let slot = 0;
    for (let i = 0; i < PICK_TRIES; i++) {
      slot = random.below(capacity);
      if (slot !== self && this.isLive(slot)) return slot;
    }
    let skipped = slot % others;
    const sparse = this.sparseLiveSlots;
    if (sparse !== undefined) return sparse.filter((each) => each !== self)[skipped]!;
    for (slot = 0; slot < capacity; slot++) {
      if (slot !== self && this.isLive(slot) && skipped-- === 0) return slot;
    }
    return -1;
  }

  /** Picks `count` random live members, or all if there are fewer. Never `self` or `excluded`. */
  pickSome(count: number, random: Random, self: number, excluded = -1): number[] {
    const picked: number[] = [];
    let others = this.liveBesides(self);
    if (excluded !== self && this.isLive(excluded)) others--;
    const wanted = Math.min(count, others);
    for (let i = 0; i < wanted * 4 && picked.length < wanted; i++) {
      const slot = this.pick(random, self);
      if (slot !== excluded && !picked.includes(slot)) picked.push(slot);
    }
    if (picked.length >= wanted) return picked;
    // Few candidates: random draws repeat. Take the rest in order from a random slot on.
    let slot = random.below(this.#entries.length);
    while (picked.length < wanted) {
      slot = slot + 1 === this.#entries.length ? 0 : slot + 1;
      if (slot === self || slot === excluded || !this.isLive(slot)) continue;
      if (!picked.includes(slot)) picked.push(slot);
    }
    return picked;
  }

  #read(slot: number): number {
    // A read outside the array would make V8 compile a slower one for all callers.
    if (slot < 0 || slot >= this.#entries.length) return 0;
    return this.#changes?.get(slot) ?? this.#entries[slot]!;
  }

  #write(slot: number, entry: number): void {
    const wasLive = this.isLive(slot);
    if (this.#changes === undefined) this.#entries[slot] = entry;
    else this.#changes.set(slot, entry);
    if (wasLive !== this.isLive(slot)) this.#liveSlots = undefined;
    this.onChange?.(slot);
  }

  #slotIfKnown(slot: number): number {
    return this.#read(slot) ? slot : -1;
  }

  /** Removes an entry from all counts. The caller overwrites it. */
  #releaseEntry(slot: number): void {
    const entry = this.#read(slot);
    const { hash, peer } = this.info(slot)!;
    this.#count(-1, hash | 0, peer, entry & STATUS_MASK);
    const isShared = this.#changes?.has(slot) === false;
    if (!isShared) this.#interner.release(slot, (entry >>> STATUS_BITS) - 1);
  }

  /** Adds an entry to the sums (1), or subtracts it (−1). */
  #count(sign: 1 | -1, hash: number, peer: Peer, code: number): void {
    const content = mix32(hash ^ Math.imul((peer << STATUS_BITS) | code, 0x9e3779b1));
    this.#contentHash = (this.#contentHash + Math.imul(sign, content)) | 0;
    if (code !== ALIVE && code !== SUSPECT) return;
    this.#live += sign;
    this.#checksum = (this.#checksum + Math.imul(sign, hash)) | 0;
  }

  #grow(): void {
    const entries = new Uint16Array(Math.max(8, Math.ceil(this.#interner.capacity * 1.25)));
    entries.set(this.#entries);
    this.#entries = entries;
  }
}

const STATUS_BITS = 3;
const STATUS_MASK = 7;
const ALIVE = 1;
const SUSPECT = 2;
const STATUSES: readonly (Status | undefined)[] = [
  undefined,
  'alive',
  'suspect',
  'dead',
  'left',
  'evicted',
];
/** Never renumbered, because digests depend on them. */
const STATUS_CODES: Readonly<Record<Status, number>> = {
  alive: ALIVE,
  suspect: SUSPECT,
  dead: 3,
  left: 4,
  evicted: 5,
};
/** Fewer tombstones are cheap to skip. */
const SPARSE_MIN = 256;
const PICK_TRIES = 32;
