/**
 * Entries whose large values aren't here yet. They wait outside the table, so a member that offers
 * an entry in a sync also has its value, and an interrupted write never happened. Only gossip may
 * run ahead of a value, see `Downloads`.
 *
 * A key keeps the latest offers of several members, because a newer entry that can't be fetched
 * must not hide an older one that can.
 */
import type { ContentReference, Peer } from '../../../core/index.ts';
import { compareEntries, keyIdOf, referenceOf, type Entry } from '../entries/entry.ts';

/** How an entry has reached this node. */
export interface Origin {
  readonly from: Peer;
  readonly shouldBroadcast: boolean;
  /** True if the sender may have missed deletions, see `MapCompleteness`. */
  readonly isDoubtful?: boolean;
  /** True if this node needs all that the sender has, see `PULL_SHARE`. */
  readonly isPulled?: boolean;
}

export interface Offer {
  readonly key: WaitingKey;
  readonly entry: Entry;
  readonly reference: ContentReference;
  readonly origin: Origin;
  readonly sinceMs: number;
  /** Requests that haven't brought the value. */
  failures: number;
  /** True if the member that offered it has said that it lacks the value, or a part of it. */
  isDisowned: boolean;
  /** No request is sent before that. */
  dueMs: number;
}

export interface WaitingKey {
  readonly id: string;
  /** It has had an offer ever since. */
  readonly sinceMs: number;
  /** The one to try next comes first. */
  offers: Offer[];
  /** Until then, a transfer has the key to itself. So a key that keeps changing still arrives. */
  busyUntilMs: number;
  /** The last value that this node has gossiped about before it was complete. */
  announced?: string;
}

export class WaitingEntries {
  readonly #keys = new Map<string, WaitingKey>();

  get size(): number {
    return this.#keys.size;
  }

  keys(): MapIterator<WaitingKey> {
    return this.#keys.values();
  }

  /** The offers that would bring this entry, or a newer one. */
  offersFor(entry: Entry): Offer[] {
    const offers = this.#keys.get(keyIdOf(entry))?.offers ?? [];
    return offers.filter((offer) => compareEntries(offer.entry, entry) >= 0);
  }

  /** Without room, it's ignored. A sync offers it again. */
  add(now: number, entry: Entry, origin: Origin): void {
    const id = keyIdOf(entry);
    if (this.size >= WAITING_KEYS_MAX && !this.#keys.has(id)) return;
    const key = this.#keys.getOrInsert(id, { id, sinceMs: now, offers: [], busyUntilMs: now });
    const last = key.offers.find((offer) => offer.origin.from === origin.from);
    const order = last === undefined ? 1 : compareEntries(entry, last.entry);
    if (order < 0 || (order === 0 && !isGivenUp(last!))) return;
    const sinceMs = order === 0 ? last!.sinceMs : now;
    const attempts = { failures: 0, isDisowned: false, dueMs: now };
    const offer = { key, entry, reference: referenceOf(entry)!, origin, sinceMs, ...attempts };
    const others = key.offers.filter((other) => other !== last);
    // Among equals the latest comes first, because the first members to offer are the busiest.
    key.offers = [offer, ...others].sort(byPromise).slice(0, OFFERS_PER_KEY_MAX);
  }

  noteFailure(now: number, offer: Offer): void {
    offer.dueMs = now + (RETRY_MS << Math.min(offer.failures++, FAILURES_MAX));
    offer.key.offers.sort(byPromise);
  }

  /** Gives up every offer of this entry. */
  giveUp({ entry, key }: Offer): void {
    for (const offer of key.offers)
      if (compareEntries(offer.entry, entry) === 0) offer.failures = FAILURES_MAX;
    key.offers.sort(byPromise);
  }

  remove(offer: Offer): void {
    const { key } = offer;
    key.offers = key.offers.filter((other) => other !== offer);
    if (key.offers.length === 0 && this.#keys.get(key.id) === key) this.#keys.delete(key.id);
  }

  /** Keys take turns, or those that keep changing would starve the others. */
  moveToBack(key: WaitingKey): void {
    if (this.#keys.get(key.id) === key && this.#keys.delete(key.id)) this.#keys.set(key.id, key);
  }

  clear(): void {
    this.#keys.clear();
  }
}

/** True if no more requests are sent, unless the entry is offered again. */
export function isGivenUp({ failures }: Offer): boolean {
  return failures >= FAILURES_MAX;
}

function byPromise(a: Offer, b: Offer): number {
  return a.failures - b.failures || compareEntries(b.entry, a.entry);
}

/** Twice the keys of a full map. */
export const WAITING_KEYS_MAX = 131_072;
const OFFERS_PER_KEY_MAX = 4;
/** They take 1.6 s if each member says at once that it lacks the value. */
const FAILURES_MAX = 6;
const RETRY_MS = 50;
