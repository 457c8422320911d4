/** One cache that this node has opened, and what its parts need of the protocol. */
import { Rendezvous } from '../../membership/members/rendezvous.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import type { Body } from './messages.ts';
import { Store, type Entry } from './store.ts';

export interface CacheNode {
  /** Stands for this node. A message to it is handled at once. */
  readonly self: Contact;
  send(env: CacheEnv, to: Contact, body: Body): void;
  /** Returns the entry of a key, unless it has expired or may have been invalidated. */
  valid(cache: LocalCache, key: string, now: number): Entry | undefined;
}

export interface CacheLimits {
  readonly bytesMax: number;
  /** Time for which an expired entry is kept. */
  readonly staleMs: number;
}

export class LocalCache {
  readonly name: string;
  readonly limits: CacheLimits;
  readonly store: Store;
  /** The responsive members that have opened this cache. */
  ring: Rendezvous<Contact>;
  /** Until then this node has entries from before the last change of the ring. */
  movedUntilMs = -Infinity;
  /** Times that all entries were dropped because of a missed invalidation. */
  resets = 0;

  constructor(name: string, limits: CacheLimits) {
    this.name = name;
    this.limits = limits;
    this.store = new Store(limits.bytesMax);
    this.ring = new Rendezvous(name, []);
  }

  setOwners(owners: readonly Contact[]): void {
    const ring = new Rendezvous(this.name, owners);
    const before = this.ring.members;
    if (owners.length === before.length && before.every((one, i) => one === ring.members[i]))
      return;
    this.ring = ring;
    this.movedUntilMs = this.store.lastExpiryMs;
  }

  /** True if a member may have an entry that its owner lacks, because the ring has changed. */
  hasMovedEntries(now: number): boolean {
    return (
      now < this.movedUntilMs ||
      this.ring.members.some(({ caches }) => now < (caches.get(this.name) ?? -Infinity))
    );
  }
}

/** Names a key among those of all caches. */
export function fullKey({ name }: LocalCache, key: string): string {
  return `${name.length} ${name}${key}`;
}
