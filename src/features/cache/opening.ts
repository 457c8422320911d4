/**
 * Lets an invalidation end without the confirmation of a member that has not opened its cache.
 *
 * A reply to a sync lists the caches of its sender, and grants a lease: the receiver may rely on
 * that list for some seconds. So a node that opens a cache uses no entry whose load began while a
 * member relied on an older list. That ends with the member's reply to the new list, which shows
 * all its invalidations.
 *
 * A node that owns no keys, such as a guest, declines leases: it may end soon, and each lease that
 * outlives it would delay the caches that others open. A node grants none if it still reads caches
 * that it no longer lists.
 *
 * A lease decides whether a stale entry can be read. So it travels with the list, in order with the
 * invalidations, and is never inferred from an announced phase, which may be lost or late.
 */
import type { Contact, Contacts } from './contacts.ts';
import { stemOf, type Sync } from './messages.ts';

export class Opening {
  /** An entry whose load began earlier may have missed an invalidation that has ended. */
  trustedFromMs = Infinity;
  readonly #askedMs: number;
  readonly #goneMs: number;
  #unaware: readonly { readonly contact: Contact; readonly untilMs: number }[];

  /** @param askedMs time of the first sync that lists the cache */
  constructor({ goneReliesUntilMs, list }: Contacts, askedMs: number) {
    this.#askedMs = askedMs;
    this.#goneMs = goneReliesUntilMs;
    this.#unaware = list.map((contact) => ({ contact, untilMs: contact.reliesUntilMs }));
    this.check();
  }

  check(): void {
    if (this.trustedFromMs === this.#goneMs) return;
    this.#unaware = this.#unaware.filter(({ contact }) => contact.syncedMs < this.#askedMs);
    this.trustedFromMs = this.#unaware.reduce(
      (ms, { contact, untilMs }) => Math.max(ms, Math.min(untilMs, contact.reliesUntilMs)),
      this.#goneMs,
    );
  }
}

/**
 * Learns from a sync which caches a member uses, and whether it will rely on the reply.
 *
 * @param hasAll says whether this node has applied all invalidations that the member has
 */
export function noteListing(from: Contact, sync: Sync, now: number, hasAll: () => boolean): void {
  const { caches, kind, lease } = sync;
  if (caches.length > from.opened.size)
    from.opened = new Set(caches.map(({ name }) => stemOf(name)));
  if (kind === 'synced') {
    from.lease = lease;
    return;
  }
  // Only a member with a cache asks, so an empty list is incomplete.
  if (caches.length === 0) from.lease &&= false;
  if (lease !== false) {
    from.reliesUntilMs = now + LEASE_MS * CLOCK_FACTOR;
  } else if (hasAll()) {
    from.reliesUntilMs = -Infinity;
  }
}

/** True if a member can use no entry of this cache that exists now. */
export function lacksCache(contact: Contact, cache: string, now: number): boolean {
  const { lease, syncedMs } = contact;
  return lease === true && now - syncedMs < LEASE_MS && !hasOpened(contact, cache);
}

/** True if a member has listed any version of this cache. */
export function hasOpened({ opened }: Contact, cache: string): boolean {
  return opened.has(stemOf(cache));
}

/** Covers a worker that computes for seconds, and bounds the time in which a cache stays unused. */
const LEASE_MS = 5000;
/** Allows for one clock that is a tenth slow, and another that is a tenth fast. */
const CLOCK_FACTOR = 1.25;
