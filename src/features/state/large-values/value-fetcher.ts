/**
 * Fetches missing large values from other members.
 *
 * It fetches a few values at a time, the smallest first. A value for which there is no room, or
 * that no member has, stays missing and is tried again.
 */
import { NO_REPLY_MS, ContentFetch } from './content-fetch.ts';
import { contentKey } from '../entries/content.ts';
import type { ChunkSet } from './chunk-set.ts';
import { coverageMark } from '../../../core/index.ts';
import type { Content, ContentReference, Crypto, Peer } from '../../../core/index.ts';
import type { ContentStore } from './content-store.ts';
import type { StateEnv } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Chunk, ChunkUnavailable } from '../wire/value-messages.ts';
import { MissingValues, type MissingValue } from './missing-values.ts';
import { servesData } from '../entries/serves-data.ts';

export interface LargeValueListener {
  /** A missing value is in memory now. */
  handleValueArrived(env: StateEnv, content: Content): void;
  /** There is no room for a value. Called once for each value. */
  handleValueRefused(env: StateEnv, reference: ContentReference): void;
}

export class ValueFetcher {
  readonly rejected = {
    'large-values': 0,
    'invalid-chunks': 0,
    'unrequested-chunks': 0,
    'values-overdue': 0,
  };
  readonly #view: FeatureView;
  readonly #crypto: Crypto;
  readonly #store: ContentStore;
  readonly #listener: LargeValueListener;
  readonly #fetches = new Map<string, ContentFetch>();
  /** Referenced values that are not in memory, including those being fetched. */
  readonly #missing = new MissingValues();
  /** Calls of `retry` since the last chunk or the start of a fetch. */
  #idleTicks = 0;
  /** Time of the report that no chunk arrives; infinite after it. Undefined while chunks arrive. */
  #overdueAtMs: number | undefined;

  constructor(
    view: FeatureView,
    crypto: Crypto,
    store: ContentStore,
    listener: LargeValueListener,
  ) {
    this.#view = view;
    this.#crypto = crypto;
    this.#store = store;
    this.#listener = listener;
  }

  /** Number of values being fetched. */
  get size(): number {
    return this.#fetches.size;
  }

  /** Total size of the values being fetched. */
  get bytes(): number {
    let bytes = 0;
    for (const { reference } of this.#fetches.values()) bytes += reference.length;
    return bytes;
  }

  get queuedCount(): number {
    return this.#missing.queue.length;
  }

  /** True if a missing value has room, and waits for its fetch. */
  isQueued(reference: ContentReference): boolean {
    return this.#missing.get(reference)?.isRefused === false && !this.fetchOf(reference);
  }

  /** True if there was no room for this value. */
  isRefused(reference: ContentReference): boolean {
    return this.#missing.get(reference)?.isRefused === true;
  }

  /** True if a chunk has arrived within the last 3 s, or a reply is owed and not overdue. */
  get isExpecting(): boolean {
    const isAwaited = (fetch: ContentFetch): boolean =>
      this.#idleTicks <= RECENT_TICKS ||
      (this.#overdueAtMs !== Infinity && !this.#isExhausted(fetch));
    return [...this.#fetches.values()].some(isAwaited);
  }

  /** Time until the next call of `retry`. */
  get retryMs(): number {
    const extraTicks = Math.max(0, this.#idleTicks - IDLE_TICKS);
    return Math.min(TICK_MS_MAX, TICK_MS * (1 + extraTicks));
  }

  fetchOf(reference: ContentReference): ContentFetch | undefined {
    return this.#fetches.get(contentKey(reference));
  }

  /** True if a value has been missing for minutes, and no member has any part of it. */
  isLost(env: StateEnv, reference: ContentReference): boolean {
    const missing = this.#missing.get(reference);
    return (
      missing !== undefined && env.now - missing.sinceMs >= LOST_MS && this.#isNowhere(missing)
    );
  }

  /** Adds a missing value; `holders` may have it. */
  add(
    env: StateEnv,
    reference: ContentReference,
    holders: readonly Peer[],
    lastFetchMs?: number,
  ): void {
    const missing =
      this.#missing.get(reference) ?? this.#missing.add(reference, env.now, lastFetchMs);
    for (const peer of holders) {
      if (missing.holders.size < HOLDERS_MAX) missing.holders.add(peer);
      if (servesData(this.#view, peer)) this.fetchOf(reference)?.addPartner(peer);
    }
    // Thousands of values without room must not each start a search through the queue.
    if (this.#refuses(env, missing)) return;
    if (this.#fetches.size >= FETCHES_MAX) this.#cancelHopelessFetch(env);
    this.startFetches(env);
  }

  /** Call if a value is no longer missing or needed. Returns false if it was not missing. */
  remove(env: StateEnv, reference: ContentReference): boolean {
    if (this.#missing.size === 0) return false;
    this.#cancelFetch(env, contentKey(reference));
    return this.#missing.delete(reference);
  }

  /** Cancels fetches until there are `bytes` for a value that is written on this node. */
  makeRoom(env: StateEnv, { reference }: Content, bytes: number): void {
    if (this.#fetches.size === 0) return;
    this.#cancelFetch(env, contentKey(reference));
    if (this.#store.fits(bytes)) this.cancelFetchesFor(env, bytes);
  }

  /** Cancels fetches until there is room for `bytes`, or else all of them. */
  cancelFetchesFor(env: StateEnv, bytes: number): void {
    for (const key of this.#fetches.keys()) {
      if (this.#store.makeRoom(bytes, this.bytes)) return;
      this.#cancelFetch(env, key);
    }
  }

  /** Repeats requests and looks for further partners. */
  retry(env: StateEnv): void {
    this.#idleTicks++;
    for (const [key, fetch] of this.#fetches) {
      if (this.#shouldYield(env.now, fetch)) {
        coverageMark('fetch-set-aside');
        this.#cancelFetch(env, key); // Other missing values come first now.
        continue;
      }
      for (const peer of fetch.checkPartners(env.now)) this.#requestChunks(env, peer, fetch);
      this.#addRandomSource(env, fetch);
    }
    this.startFetches(env);
    if (this.#fetches.size === 0) this.#overdueAtMs = undefined;
    else if (env.now >= (this.#overdueAtMs ??= env.now + OVERDUE_MS)) this.reportOverdue(env);
  }

  /** Reports that the running fetches get no chunks, once until a chunk arrives. */
  reportOverdue(env: StateEnv): void {
    if (this.#fetches.size === 0 || this.#overdueAtMs === Infinity) return;
    this.#overdueAtMs = Infinity;
    this.rejected['values-overdue']++;
    const { isSyncing } = this.#view.progress;
    env.emit({ type: 'values-overdue', count: this.#missing.size, isSyncing });
  }

  /** Starts fetches of missing values for which there is room, and continues the others. */
  startFetches(env: StateEnv): void {
    const { queue } = this.#missing;
    for (let next = 0; next < queue.length && this.#fetches.size < FETCHES_MAX;) {
      const missing = queue[next]!;
      const { holders, reference } = missing;
      if (this.#refuses(env, missing) || !this.#store.makeRoom(reference.length, this.bytes)) {
        next++;
        continue;
      }
      this.#missing.startFetch(reference, env.now); // Takes it out of the queue.
      const fetch = new ContentFetch(reference, this.#crypto, env.now);
      for (const peer of holders) if (servesData(this.#view, peer)) fetch.addPartner(peer);
      this.#fetches.set(contentKey(reference), fetch);
      this.#idleTicks = 0;
      this.#addRandomSource(env, fetch);
    }
    for (const fetch of this.#fetches.values()) this.#requestMore(env, fetch);
  }

  /** Notes which chunks a member has. */
  handleChunkSet(env: StateEnv, from: Peer, fetch: ContentFetch, chunks: ChunkSet): void {
    fetch.handleChunkSet(from, chunks, env.now);
    this.#requestMore(env, fetch);
  }

  /** Returns true if the value is complete. */
  handleChunk(
    env: StateEnv,
    from: Peer,
    fetch: ContentFetch,
    message: Chunk,
    chunks: ChunkSet,
  ): boolean {
    const { bytes, index, of } = message;
    const result = fetch.handleChunk(from, index, bytes, env.now);
    if (result === 'false') coverageMark('chunk-false');
    if (result !== 'taken') {
      this.rejected[result === 'false' ? 'invalid-chunks' : 'unrequested-chunks']++;
      return false;
    }
    this.#missing.get(of)?.lackedBy.clear();
    this.#idleTicks = 0;
    this.#overdueAtMs = undefined;
    fetch.handleChunkSet(from, chunks, env.now);
    if (fetch.isDone) return this.#finishFetch(env, fetch);
    this.#requestMore(env, fetch, from);
    return false;
  }

  handleUnavailable(env: StateEnv, from: Peer, message: ChunkUnavailable, chunks: ChunkSet): void {
    const { isBusy, of } = message;
    const fetch = this.fetchOf(of);
    if (fetch === undefined) return;
    const lackedBy = this.#missing.get(of)?.lackedBy;
    if (isBusy || chunks.size > 0) lackedBy?.clear();
    else if (lackedBy !== undefined && lackedBy.size < LACKED_BY_MIN) lackedBy.add(from);
    fetch.handleUnavailable(from, chunks, isBusy, env.now);
    this.#requestMore(env, fetch);
  }

  /** Call if a member has left or cannot be reached. */
  removePeer(peer: Peer): void {
    for (const fetch of this.#fetches.values()) fetch.forget(peer);
    for (const { holders, lackedBy } of this.#missing.all()) {
      holders.delete(peer);
      lackedBy.delete(peer);
    }
  }

  removeAllPeers(): void {
    for (const fetch of this.#fetches.values()) {
      for (const peer of fetch.partners) fetch.forget(peer);
    }
    for (const { holders } of this.#missing.all()) holders.clear();
  }

  /** True if a value has no room. Reports that once. */
  #refuses(env: StateEnv, missing: MissingValue): boolean {
    const { isRefused, reference } = missing;
    missing.isRefused = !this.#store.fits(reference.length);
    if (missing.isRefused && !isRefused) {
      coverageMark('value-refused');
      this.rejected['large-values']++;
      this.#listener.handleValueRefused(env, reference);
    }
    return missing.isRefused;
  }

  /** True if the other members have reported to have no part of a value. */
  #isNowhere({ lackedBy }: MissingValue): boolean {
    return lackedBy.size >= Math.min(this.#view.roster.live - 1, LACKED_BY_MIN);
  }

  /** True if enough partners of this fetch have replied that they have no missing chunk. */
  #isExhausted(fetch: ContentFetch): boolean {
    return fetch.exhaustedCount >= Math.min(this.#view.roster.live - 1, HOLDERS_MAX);
  }

  /**
   * A stalled fetch yields to any queued value. A fetch of a value that nobody has yields sooner,
   * but only to one that somebody may have, so that lost values alone cause little traffic.
   */
  #shouldYield(now: number, fetch: ContentFetch): boolean {
    const { queue } = this.#missing;
    if (fetch.isStalled(now)) return queue.length > 0;
    const missing = this.#missing.get(fetch.reference);
    if (missing === undefined || !this.#isNowhere(missing) || !this.#isExhausted(fetch))
      return false;
    return queue.some((queued) => !queued.isRefused && !this.#isNowhere(queued));
  }

  /** Values that a failed member has taken with it must not delay new ones. */
  #cancelHopelessFetch(env: StateEnv): void {
    for (const [key, { reference }] of this.#fetches) {
      const missing = this.#missing.get(reference);
      if (missing !== undefined && this.#isNowhere(missing)) return this.#cancelFetch(env, key);
    }
  }

  #finishFetch(env: StateEnv, fetch: ContentFetch): boolean {
    const { content, reference } = fetch;
    this.#fetches.delete(contentKey(reference));
    if (!this.#store.put(content, env.now)) {
      this.#missing.endFetch(reference);
      return false;
    }
    this.#missing.delete(reference);
    const message = { type: 'want', of: reference, have: fetch.have.bits, indices: [] } as const;
    for (const peer of fetch.partners) env.send(peer, message);
    this.#listener.handleValueArrived(env, content);
    this.startFetches(env);
    return true;
  }

  #cancelFetch(env: StateEnv, key: string): void {
    const fetch = this.#fetches.get(key);
    if (fetch === undefined) return;
    this.#fetches.delete(key);
    const { partners, reference: of } = fetch;
    this.#missing.endFetch(of);
    for (const peer of partners) {
      if (fetch.requestedFrom(peer).length === 0) continue;
      env.send(peer, { type: 'want', of, have: NO_CHUNKS, indices: [] });
    }
  }

  #addRandomSource(env: StateEnv, fetch: ContentFetch): void {
    const peer = this.#view.pickPeer(env.random);
    if (peer !== undefined) fetch.addPartner(peer);
  }

  /** Requests more chunks if few are outstanding. Always sends a status to `chunkSender`. */
  #requestMore(env: StateEnv, fetch: ContentFetch, chunkSender?: Peer): void {
    let outstanding = 0;
    for (const other of this.#fetches.values()) outstanding += other.outstanding;
    const outstandingMax = fetch.outstanding + Math.max(0, OUTSTANDING_MAX - outstanding);
    const changed = fetch.chooseRequests(env.now, env.random, outstandingMax);
    if (chunkSender !== undefined && !changed.includes(chunkSender)) changed.push(chunkSender);
    for (const peer of changed) this.#requestChunks(env, peer, fetch);
  }

  #requestChunks(env: StateEnv, to: Peer, fetch: ContentFetch): void {
    fetch.noteStatusSent(to, env.now);
    const { have, reference } = fetch;
    const indices = fetch.requestedFrom(to);
    env.send(to, { type: 'want', of: reference, have: have.bits, indices });
  }
}

export const NO_CHUNKS: Uint8Array = new Uint8Array(0);
/** Number of values being fetched at a time. */
export const FETCHES_MAX = 4;
/** Total number of outstanding chunks: 240 kB, or 19 ms of a link of 100 Mbit/s. */
const OUTSTANDING_MAX = 4;
const HOLDERS_MAX = 8;
/** A value spreads within seconds. A writer that was cut off has some minutes to come back. */
const LOST_MS = 5 * 60_000;
/** If a tenth of the members had the value, one of so many would have it with 97 %. */
const LACKED_BY_MIN = 32;
/** Fetches are overdue after this time, in which several members have been asked. */
const OVERDUE_MS = 30_000;
const TICK_MS = 200;
/** Lost packets delay a chunk by up to 3 s. */
const RECENT_TICKS = 15;
/** The ticks get slower if no chunk has arrived within the timeout of a partner. */
const IDLE_TICKS = NO_REPLY_MS / TICK_MS;
const TICK_MS_MAX = 10_000;
