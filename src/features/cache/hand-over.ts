/**
 * Gives the entries of a leaving node to the members that stay, the most used first.
 *
 * The node first withdraws from its rings, by listing none in its syncs, so members that leave
 * together choose none of each other. Each entry then goes to its new owner. Afterwards it also
 * goes to the next member of the ring, so that one crash does not lose it.
 *
 * Rings follow those lists, never the phase `leaving`: events and state are handed over first,
 * which can take seconds. Until then the node owns its keys, or others would load them again.
 *
 * A sync follows each portion. Its reply allows the next one, and shows that the member stays.
 * While a reply is late, the next members of the ring get that member's share.
 */
import { coverageMark, ROUNDING_MS } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import type { FeatureHandOver } from '../../membership/contract/env.ts';
import type { Contact, Contacts } from './contacts.ts';
import { Timer, type CacheEnv } from './env.ts';
import { staleOf } from './fallbacks.ts';
import type { CacheNode, LocalCache } from './local-cache.ts';
import { UNASKED_ID } from './messages.ts';
import { memoryOf } from './store.ts';

export interface LeavingNode extends CacheNode {
  /** Takes this node out of the rings of its caches, and returns the caches. */
  withdraw(env: CacheEnv): readonly LocalCache[];
  sendSync(env: CacheEnv, to: Contact): void;
}

interface Item {
  readonly cache: LocalCache;
  readonly key: string;
  readonly uses: number;
  sentTo: readonly Contact[];
}

interface Receiver {
  readonly queue: Fifo<Item>;
  /** Time of the sync whose reply is due. */
  askedMs: number | undefined;
  portionBytes: number;
}

export class CacheHandOver implements FeatureHandOver {
  /** True once the other data of the node is safe. */
  isDue: () => boolean = () => false;
  readonly #node: LeavingNode;
  readonly #contacts: Contacts;
  readonly #receivers = new Map<Contact, Receiver>();
  /** The ring of each cache by which the queues were filled. */
  readonly #rings = new Map<LocalCache, LocalCache['ring']>();
  /** Members that have owed a reply for a whole step. */
  readonly #late = new Set<Contact>();
  #items: Item[] = [];
  /** Counts through the items once for each copy. */
  #next = 0;
  /** Steps that have begun. They are counted instead of time, because this node may be paused. */
  #steps = 0;
  #isDone = false;

  constructor(node: LeavingNode, contacts: Contacts) {
    this.#node = node;
    this.#contacts = contacts;
  }

  isDone(): boolean {
    return this.#isDone;
  }

  /** An entry can be loaded again, so none counts as lost. */
  undelivered(): Record<string, never> {
    return {};
  }

  /** The rings choose the receivers, not the successor of the node. */
  sendTo(env: CacheEnv): void {
    this.advance(env);
  }

  handleSynced(from: Contact, askedMs: number): void {
    const receiver = this.#receivers.get(from);
    if (receiver?.askedMs === undefined || askedMs < receiver.askedMs) return;
    receiver.askedMs = undefined;
    if (this.#late.delete(from)) this.#restart();
  }

  handleStep(env: CacheEnv): void {
    if (this.#isDone || ++this.#steps > STEPS) return;
    env.after(STEP_MS, Timer.CacheHandOverStep);
    const { size } = this.#late;
    for (const [contact, { askedMs = env.now }] of this.#receivers)
      if (env.now - askedMs >= STEP_MS - ROUNDING_MS) this.#late.add(contact);
    if (this.#late.size > size) this.#restart();
  }

  advance(env: CacheEnv): void {
    if (this.#isDone || (this.#steps === 0 && !this.isDue())) return;
    if (this.#steps === 0) this.#begin(env);
    if (this.#steps <= STEPS && this.#sendPortions(env) && this.#items.length > 0) return;
    this.#isDone = true;
    this.#items = [];
    this.#receivers.clear();
  }

  #begin(env: CacheEnv): void {
    for (const cache of this.#node.withdraw(env)) {
      this.#rings.set(cache, cache.ring);
      for (const [key, { uses }] of cache.store.recent(ENTRIES_MAX))
        this.#items.push({ cache, key, uses, sentTo: NOBODY });
    }
    // Entries that were handed to this node and not used since stay in the order of their arrival.
    this.#items = this.#items
      .toReversed()
      .sort((a, b) => b.uses - a.uses)
      .slice(0, ENTRIES_MAX);
    this.handleStep(env);
  }

  /** Returns true if a reply is due. */
  #sendPortions(env: CacheEnv): boolean {
    this.#checkRings();
    let isAwaited = false;
    for (const contact of this.#contacts.list) {
      const receiver = this.#receiverOf(env, contact);
      if (contact.state !== 'responsive') continue;
      if (receiver.askedMs === undefined) this.#sendPortion(env, contact, receiver);
      isAwaited ||= receiver.askedMs !== undefined;
    }
    return isAwaited;
  }

  #receiverOf(env: CacheEnv, contact: Contact): Receiver {
    const known = this.#receivers.get(contact);
    if (known !== undefined) return known;
    const receiver = { queue: new Fifo<Item>(), askedMs: env.now, portionBytes: PORTION_BYTES_MIN };
    this.#receivers.set(contact, receiver);
    this.#node.sendSync(env, contact);
    return receiver;
  }

  /** Starts again if a member has entered or left a ring. */
  #checkRings(): void {
    for (const [cache, ring] of this.#rings) {
      if (cache.ring === ring) continue;
      this.#rings.set(cache, cache.ring);
      this.#restart();
    }
  }

  /** Chooses the receivers anew, from the most used entry on. */
  #restart(): void {
    this.#next = 0;
    for (const { queue } of this.#receivers.values()) queue.clear();
  }

  #sendPortion(env: CacheEnv, to: Contact, receiver: Receiver): void {
    if (![...this.#rings.values()].some(({ members }) => members.includes(to))) return;
    let bytes = 0;
    while (bytes < receiver.portionBytes && this.#fill(env, receiver)) {
      const item = receiver.queue.shift()!;
      const { cache, key } = item;
      const entry = this.#node.valid(cache, key, env.now, cache.limits.staleMs);
      const copy = entry?.copy(env.now);
      if (copy === undefined) continue;
      item.sentTo = [...item.sentTo, to];
      bytes += memoryOf(key, entry!);
      if (entry!.expiresMs <= env.now)
        this.#node.send(env, to, staleOf(cache, key, entry!, env.now));
      else this.#node.send(env, to, { kind: 'done', id: UNASKED_ID, cache: cache.name, key, copy });
    }
    if (bytes === 0) return;
    coverageMark('cache-handed-over');
    receiver.portionBytes = Math.min(2 * receiver.portionBytes, PORTION_BYTES_MAX);
    receiver.askedMs = env.now;
    this.#node.sendSync(env, to);
  }

  /** Queues items for their receivers until this receiver has one. False if none is left for it. */
  #fill(env: CacheEnv, { queue }: Receiver): boolean {
    const count = this.#items.length;
    for (; queue.length === 0 && this.#next < COPIES * count; this.#next++) {
      const item = this.#items[this.#next % count]!;
      const ranked = item.cache.ring.ranked(item.key).filter((one) => !this.#late.has(one));
      const to = ranked[Math.floor(this.#next / count)];
      if (to !== undefined && !item.sentTo.includes(to)) this.#receiverOf(env, to).queue.push(item);
    }
    return queue.length > 0;
  }
}

const NOBODY: readonly Contact[] = [];
/** Together they take a second, which is a small part of the grace period of a deploy. */
const STEPS = 4;
const STEP_MS = 250;
/** One for the owner, and one for the member that takes its place after a crash. */
const COPIES = 2;
/** Bounds the time and memory for sorting the entries. */
const ENTRIES_MAX = 100_000;
/** Portions start small, so that confirmations do not wait long behind them on a slow link. */
const PORTION_BYTES_MIN = 64 * 1024;
/** The window of a channel. */
const PORTION_BYTES_MAX = 2 ** 20;
