/** One cache that this node has opened, and what its parts need of the protocol. */
import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';
import { Rendezvous } from '../../membership/members/rendezvous.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { Fills } from './fills.ts';
import { ringNameOf, type Body } from './messages.ts';
import type { Opening } from './opening.ts';
import { memoryOf, Store, type Entry } from './store.ts';

export interface CacheNode {
  /** Stands for this node. A message to it is handled at once. */
  readonly self: Contact;
  send(env: CacheEnv, to: Contact, body: Body): void;
  /** Returns the entry of a key, unless it has expired or may have been invalidated. */
  valid(cache: LocalCache, key: string, now: number, staleMs?: number): Entry | undefined;
}

export interface CacheLimits {
  readonly bytesMax: number;
  /** Time for which an expired entry is kept. */
  readonly staleMs: number;
}

export class LocalCache {
  readonly name: string;
  readonly ringName: string;
  readonly limits: CacheLimits;
  readonly store: Store;
  readonly fills = new Fills();
  opening: Opening | undefined;
  /** The responsive members that have opened this cache with the same version. */
  ring: Rendezvous<Contact>;
  /** Until then this node has entries from before the last change of the ring. */
  movedUntilMs = -Infinity;
  /** Times that all entries were dropped because of a missed invalidation. */
  resets = 0;
  /** Durations of the last loads that this node has run, or awaited as their owner. */
  readonly #loadsMs: number[] = [];

  constructor(name: string, limits: CacheLimits, version: string | undefined) {
    this.name = name;
    this.ringName = ringNameOf(name, version);
    this.limits = limits;
    this.store = new Store(limits.bytesMax);
    this.ring = new Rendezvous(name, []);
  }

  /** An entry whose load began earlier is not used. */
  get trustedFromMs(): number {
    return this.opening?.trustedFromMs ?? Infinity;
  }

  /** Time after which a load is overdue. */
  get patienceMs(): number {
    const usualMs = this.#loadsMs.toSorted((a, b) => a - b)[this.#loadsMs.length >> 1] ?? 0;
    return Math.min(TIMEOUT_MS_MAX, Math.max(PATIENCE_MS_MIN, Math.ceil(OVERDUE_FACTOR * usualMs)));
  }

  noteLoad(durationMs: number): void {
    if (this.#loadsMs.push(durationMs) > LOADS_KEPT) this.#loadsMs.shift();
  }

  setOwners(owners: readonly Contact[]): void {
    const before = new Set(this.ring.members);
    if (owners.length === before.size && owners.every((one) => before.has(one))) return;
    this.ring = new Rendezvous(this.name, owners);
    this.movedUntilMs = this.store.lastExpiryMs + this.limits.staleMs;
  }

  /** True if an entry of a leaving member fits without an eviction. */
  hasRoomFor(key: string, entry: Entry, self: Contact): boolean {
    const share = this.ring.first(key) === self ? 1 : SPARE_SHARE;
    return this.store.bytes + memoryOf(key, entry) <= this.limits.bytesMax * share;
  }

  /** Stores an entry of a leaving member, if there is room. */
  adopt(key: string, entry: Entry, self: Contact, now: number): void {
    if (!this.hasRoomFor(key, entry, self)) return;
    this.store.set(key, entry, now);
    // The leaving member may not have known the owner.
    if (this.ring.first(key) !== self)
      this.movedUntilMs = Math.max(this.movedUntilMs, entry.expiresMs + this.limits.staleMs);
  }

  /** True if a member may have an entry that its owner lacks, because the ring has changed. */
  hasMovedEntries(now: number): boolean {
    return (
      now < this.movedUntilMs ||
      this.ring.members.some(({ caches }) => now < (caches.get(this.ringName) ?? -Infinity))
    );
  }
}

/** Names a key among those of all caches. */
export function fullKey({ name }: LocalCache, key: string): string {
  return `${name.length} ${name}${key}`;
}

/** Second copies fill only half of a cache, to leave room for those of the next leaving member. */
const SPARE_SHARE = 0.5;
/** A healthy load can take this long, for example if it has to open a connection. */
const PATIENCE_MS_MIN = 1000;
/** A load is overdue after this multiple of the median. */
const OVERDUE_FACTOR = 4;
/** Few enough that the median soon follows a database that has become slow. */
const LOADS_KEPT = 15;
