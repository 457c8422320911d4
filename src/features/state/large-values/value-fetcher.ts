/**
 * Fetches the values of waiting entries: many small ones in batches, and others in chunks.
 *
 * It asks the member that offered the entry. That one may have ended since, so later attempts also
 * ask the author and random members. An entry that nobody delivers is dropped with a warning.
 */
import { Alarm, ReportLimit } from '../../../core/index.ts';
import type { Content, Peer, ResourceUsage } from '../../../core/index.ts';
import { authorOf, compareEntries, type Entry } from '../entries/entry.ts';
import type { OwnerNames } from '../entries/owner-names.ts';
import { servesData } from '../entries/serves-data.ts';
import { MAILED_BYTES_MAX } from '../entries/value.ts';
import { type OverdueCause, type StateEnv, Timer } from '../wire/env.ts';
import type { Chunk, ChunkUnavailable, ValuesReply } from '../wire/value-messages.ts';
import { Batches } from './batches.ts';
import { Downloads, DOWNLOADS_MAX } from './downloads.ts';
import { Pace, SLOW_MS, type TransferParts } from './transfer.ts';
import { isGivenUp, WAITING_KEYS_MAX, WaitingEntries } from './waiting-entries.ts';
import type { Offer, Origin, WaitingKey } from './waiting-entries.ts';

export interface FetcherParts extends Pick<
  TransferParts,
  'view' | 'crypto' | 'channels' | 'store'
> {
  readonly owners: OwnerNames;
  /** Applies an entry if its value is given or stored. Returns true if it still needs the value. */
  readonly apply: (env: StateEnv, offer: Offer, content?: Content) => boolean;
  /** Only a sync can tell who has that value. */
  readonly handleGivenUp: (env: StateEnv) => void;
}

export class ValueFetcher {
  readonly rejected = { 'invalid-chunks': 0, 'unrequested-chunks': 0, 'values-overdue': 0 };
  readonly waiting = new WaitingEntries();
  readonly downloads: Downloads;
  /** Size of all values that have arrived. */
  arrivedBytes = 0;
  readonly #pace = new Pace();
  readonly #batches: Batches;
  readonly #parts: FetcherParts;
  readonly #ticks = new Alarm(Timer.ValueFetch);
  readonly #reports = new ReportLimit(REPORT_MS);
  /** Time at which bytes of any value last arrived. */
  #progressMs = -Infinity;

  constructor(parts: FetcherParts) {
    this.#parts = parts;
    const transferParts: TransferParts = {
      ...parts,
      pace: this.#pace,
      rejected: this.rejected,
      isNeeded: parts.apply,
      noteProgress: (now, offer) => this.#noteProgress(now, offer),
      deliver: (env, offer, content) => this.#deliver(env, offer, content),
      fail: (env, offer, isFinal) => this.#fail(env, offer, isFinal),
    };
    this.downloads = new Downloads(transferParts);
    this.#batches = new Batches(transferParts);
  }

  add(env: StateEnv, entry: Entry, origin: Origin): void {
    this.waiting.add(env.now, entry, origin);
    this.#ticks.set(env, this.#batches.isAsking(origin.from) ? TICK_MS : 0);
  }

  /** True if this entry, or a newer one, may still arrive. */
  expects(entry: Entry): boolean {
    return !this.waiting.offersFor(entry).every(isGivenUp);
  }

  /** True while values are arriving, or a batch of them is due. */
  isFlowing(now: number): boolean {
    return this.#batches.size > 0 || now - this.#progressMs < SLOW_MS;
  }

  handleMessage(env: StateEnv, from: Peer, message: Chunk | ChunkUnavailable | ValuesReply): void {
    if (!servesData(this.#parts.view, from)) return;
    if (message.type === 'values-reply') this.#batches.handleReply(env, from, message);
    else this.downloads.handleMessage(env, from, message);
  }

  handleTimer(env: StateEnv): void {
    if (!this.#ticks.handleTimer(env.now)) return;
    this.#batches.handleTick(env);
    this.downloads.handleTick(env);
    // All retries go to the same member, so that they share a batch.
    const random = this.#parts.view.pickPeer(env.random);
    for (const key of this.waiting.keys()) {
      const offer = env.now < key.busyUntilMs ? undefined : this.#nextOffer(env, key);
      if (offer !== undefined) this.#request(env, offer, this.#sourceOf(offer) ?? random);
    }
    this.#batches.send(env);
    if (this.waiting.size + this.downloads.size + this.#batches.size > 0)
      this.#ticks.set(env, TICK_MS);
  }

  reportOverdue(env: StateEnv, entry: Entry, cause: OverdueCause): void {
    const { owners, view } = this.#parts;
    // Own state is only fetched after `values-lost`, which has named it.
    const isOwn = entry.type === 'state' && entry.owner === view.self.info.nodeId;
    if (isOwn || this.#reports.add(env.now, cause) === 0) return;
    this.rejected['values-overdue']++;
    const name = entry.type === 'map' ? undefined : owners.nameOf(entry.owner);
    const { isSyncing } = view.progress;
    env.emit({ type: 'values-overdue', name, key: entry.key, cause, isSyncing });
  }

  clear(): void {
    this.waiting.clear();
    this.downloads.clear();
    this.#batches.clear();
  }

  resourceUsage(): ResourceUsage[] {
    return [
      { what: 'keys waiting for values', count: this.waiting.size, countMax: WAITING_KEYS_MAX },
      { what: 'large values being fetched', count: this.downloads.size, countMax: DOWNLOADS_MAX },
    ];
  }

  /** Drops the overdue offers, and returns the most promising one that is due. */
  #nextOffer(env: StateEnv, { offers }: WaitingKey): Offer | undefined {
    for (const offer of offers) {
      const isHopeless = isGivenUp(offer) || env.now - this.#progressMs >= OVERDUE_MS;
      if (isHopeless && env.now - offer.sinceMs >= OVERDUE_MS) {
        this.waiting.remove(offer);
        if (this.#parts.apply(env, offer) && !this.expects(offer.entry))
          this.reportOverdue(env, offer.entry, 'unavailable');
      } else if (env.now >= offer.dueMs && !isGivenUp(offer)) {
        if (this.downloads.of(offer.reference) === undefined) return offer;
      }
    }
    return undefined;
  }

  /** Undefined stands for a random member. */
  #sourceOf({ entry, failures, origin }: Offer): Peer | undefined {
    if (failures % 2 === 1) return undefined;
    const { owners, view } = this.#parts;
    const peer = failures % 4 === 0 ? origin.from : owners.infoOf(authorOf(entry))?.peer;
    return peer !== undefined && servesData(view, peer) ? peer : undefined;
  }

  #request(env: StateEnv, offer: Offer, source: Peer | undefined): void {
    if (source === undefined) return this.#fail(env, offer, false);
    const transfers = this.#isBatched(offer, source) ? this.#batches : this.downloads;
    if (!transfers.hasRoom(offer, source)) return;
    if (this.#parts.apply(env, offer)) {
      offer.key.busyUntilMs = env.now + this.#pace.firstReplyMs;
      transfers.add(env, offer, source);
    } else {
      this.waiting.remove(offer);
      this.#ticks.set(env, 0);
    }
  }

  /** A few values arrive before a new channel would open. A member that has left has none. */
  #isBatched({ reference }: Offer, source: Peer): boolean {
    const { channels, view } = this.#parts;
    if (reference.length > MAILED_BYTES_MAX || !view.isOtherMember(source)) return false;
    return this.waiting.size > DOWNLOADS_MAX || channels.statusOf(source).isOpen;
  }

  #noteProgress(now: number, offer: Offer): void {
    offer.key.busyUntilMs = now + this.#pace.slowMs;
    this.#progressMs = now;
  }

  #deliver(env: StateEnv, offer: Offer, content: Content): void {
    const { entry, key, reference } = offer;
    key.busyUntilMs = this.#progressMs = env.now;
    this.arrivedBytes += reference.length;
    this.waiting.remove(offer);
    this.waiting.moveToBack(key);
    this.#parts.apply(env, offer, content);
    this.#ticks.set(env, 0);
    // Smaller values lag by just a round trip.
    if (reference.length <= MAILED_BYTES_MAX || env.now - key.sinceMs < OVERDUE_MS) return;
    if (key.offers.some((other) => compareEntries(other.entry, entry) > 0))
      this.reportOverdue(env, entry, 'outpaced');
  }

  #fail(env: StateEnv, offer: Offer, isFinal: boolean): void {
    offer.key.busyUntilMs = env.now;
    if (isFinal) this.waiting.giveUp(offer);
    else this.waiting.noteFailure(env.now, offer);
    if (isGivenUp(offer) && !offer.isDisowned) this.#parts.handleGivenUp(env);
    this.#ticks.set(env, 0);
  }
}

const TICK_MS = 50;
/** Long enough to declare a member dead, and for a sync to find another that has the value. */
const OVERDUE_MS = 30_000;
/** Each sync may offer the same entries again. */
const REPORT_MS = 10 * 60_000;
