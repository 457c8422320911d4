/**
 * The hello exchange: finds out the nodeId of the node at an address.
 *
 * 1. A packet for a route with nodeId `ANYONE` is held, and a hello goes to the address. The hello
 *    contains a hash of the cluster name and a nonce.
 * 2. The node at the address answers with a welcome: its nodeId, its hash and the same nonce.
 * 3. The held packets go to this nodeId, or are dropped if the cluster is another one.
 *
 * So each packet names its receiver. An instance that gets a packet for another nodeId answers
 * `gone`, at a limited rate. The sender accepts a `gone` only if it sent a packet to that nodeId in
 * the last {@link RECENT_SEND_MS}.
 *
 * A hello creates no state at its receiver, and a welcome is not longer than a hello. So a forged
 * source address cannot be used to flood others.
 *
 * Live hosts and the simulator use the same code: `Place` is an address or a Peer, `Item` is an
 * encoded body or a message.
 */
import type { Random } from '../random.ts';
import { RateLimit } from '../limits/rate-limit.ts';

/** Held packets per place: enough for the first push-pull and a few pings. */
export const HELD_PER_PLACE_MAX = 8;

/** Places with held packets: more than any list of seeds. 256 · 8 packets need 3 MB. */
export const HELD_PLACES_MAX = 256;

/** Maximum time in the queue. Two attempts to connect by TCP have timed out by then. */
export const HELD_MS = 10_000;

/** Time after a send in which a `gone` is accepted. */
export const RECENT_SEND_MS = 10_000;

/** Time until the first hello is repeated. It doubles with each repetition. */
const REPEAT_MS = 500;
const REPEAT_MS_MAX = 4_000;

/** `gone` answers per second. A restarted node receives packets from all members at first. */
const GONE_PER_SOURCE_MAX = 10;
const GONE_MAX = 100;

/** The caller sends the hello, and calls `handleRepeatTimer` after `repeatMs`. */
export interface HelloToSend {
  /** 48 random bits. */
  readonly nonce: number;
  readonly repeatMs: number;
}

/** Held packets, oldest first. The caller sends them to the place and the nodeId of the welcome. */
export interface ReleasedSends<Place, Item> {
  readonly place: Place;
  readonly items: readonly Item[];
}

interface PendingHello<Item> {
  readonly nonce: number;
  readonly items: Item[];
  readonly heldAt: number[];
  repeatMs: number;
  repeatAt: number;
}

export class NodeIdDiscovery<Place, Item> {
  /** Number of held packets that were dropped: too many, too old, or for another cluster. */
  dropped = 0;
  readonly #clusterHash: string;
  readonly #pending = new Map<Place, PendingHello<Item>>();
  /** Number of `gone` answers in the current window of the limit. */
  readonly #goneBySource = new Map<Place, number>();
  readonly #goneLimit = new RateLimit(GONE_MAX);

  /** @param clusterHash any text that differs between clusters */
  constructor(clusterHash: string) {
    this.#clusterHash = clusterHash;
  }

  /** Number of packets held now. */
  get held(): number {
    let count = 0;
    for (const { items } of this.#pending.values()) count += items.length;
    return count;
  }

  /** Holds a packet. Returns undefined if no hello is needed, because one was sent before. */
  hold(place: Place, item: Item, now: number, random: Random): HelloToSend | undefined {
    const pending = this.#pending.get(place);
    if (pending !== undefined) {
      this.#expire(pending, now);
      if (pending.items.length === HELD_PER_PLACE_MAX) this.#dropOldest(pending);
      pending.items.push(item);
      pending.heldAt.push(now);
      return undefined;
    }
    if (this.#pending.size >= HELD_PLACES_MAX) {
      this.dropped++;
      return undefined;
    }
    const nonce = random.below(0x10000) * 2 ** 32 + random.u32();
    const repeatAt = now + REPEAT_MS;
    const first = { nonce, items: [item], heldAt: [now], repeatMs: REPEAT_MS, repeatAt };
    this.#pending.set(place, first);
    return { nonce, repeatMs: REPEAT_MS };
  }

  /** Returns the next hello, or undefined if nothing is held for the place. */
  handleRepeatTimer(place: Place, now: number): HelloToSend | undefined {
    const pending = this.#pending.get(place);
    if (pending === undefined || now < pending.repeatAt) return undefined;
    this.#expire(pending, now);
    if (pending.items.length === 0) {
      this.#pending.delete(place);
      return undefined;
    }
    pending.repeatMs = Math.min(2 * pending.repeatMs, REPEAT_MS_MAX);
    pending.repeatAt = now + pending.repeatMs;
    return { nonce: pending.nonce, repeatMs: pending.repeatMs };
  }

  /**
   * Returns the held packets. Undefined for an unknown nonce: a repeated hello also gets repeated
   * answers.
   */
  handleWelcome(
    nonce: number,
    clusterHash: string,
    now: number,
  ): ReleasedSends<Place, Item> | 'wrong-cluster' | undefined {
    for (const [place, pending] of this.#pending) {
      if (pending.nonce !== nonce) continue;
      this.#pending.delete(place);
      if (clusterHash !== this.#clusterHash) {
        this.dropped += pending.items.length;
        return 'wrong-cluster';
      }
      this.#expire(pending, now);
      return { place, items: pending.items };
    }
    return undefined;
  }

  /** True if the rate limits allow a `gone` answer to this source now. */
  allowGone(source: Place, now: number): boolean {
    if (this.#goneLimit.isWindowOver(now)) this.#goneBySource.clear();
    const sent = this.#goneBySource.get(source) ?? 0;
    if (sent >= GONE_PER_SOURCE_MAX || !this.#goneLimit.allow(now)) return false;
    this.#goneBySource.set(source, sent + 1);
    return true;
  }

  #expire(pending: PendingHello<Item>, now: number): void {
    while (pending.heldAt.length > 0 && now - pending.heldAt[0]! >= HELD_MS) {
      this.#dropOldest(pending);
    }
  }

  #dropOldest(pending: PendingHello<Item>): void {
    pending.items.shift();
    pending.heldAt.shift();
    this.dropped++;
  }
}
