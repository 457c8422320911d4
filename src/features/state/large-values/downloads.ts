/** Runs a few `Download`s at a time, and finds further sources for them. */
import { coverageMark, type ContentReference, type Peer } from '../../../core/index.ts';
import { contentKey } from '../entries/content.ts';
import { servesData } from '../entries/serves-data.ts';
import type { StateEnv } from '../wire/env.ts';
import { BATCH_BYTES_MAX, type Chunk, type ChunkUnavailable } from '../wire/value-messages.ts';
import { UNREFERENCED_MS } from '../table/content-store.ts';
import { Download } from './download.ts';
import type { TransferParts } from './transfer.ts';
import type { Offer } from './waiting-entries.ts';

interface Running {
  readonly offer: Offer;
  readonly download: Download;
  /** Time at which further sources are tried. */
  searchMs: number;
}

export class Downloads {
  readonly #parts: TransferParts;
  readonly #running = new Map<string, Running>();
  /** Kept for their chunks, until their entry is offered again or others need the room. */
  readonly #stalled = new Map<string, Running>();

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#running.size;
  }

  of(reference: ContentReference): Download | undefined {
    return this.size === 0 ? undefined : this.#running.get(contentKey(reference))?.download;
  }

  /** Neither one silent member nor values that nobody has can take every turn. */
  hasRoom({ failures, origin }: Offer, source: Peer): boolean {
    const isRetry = failures > 0 || source !== origin.from;
    if (this.size >= (isRetry ? DOWNLOADS_MAX / 2 : DOWNLOADS_MAX)) return false;
    const same = [...this.#running.values()].filter(({ offer }) => offer.origin.from === source);
    return same.length < DOWNLOADS_MAX - 1;
  }

  add(env: StateEnv, offer: Offer, source: Peer): void {
    const [{ crypto, pace }, key] = [this.#parts, contentKey(offer.reference)];
    const download =
      this.#stalled.get(key)?.download ?? new Download(offer.reference, crypto, pace, env.now);
    this.#stalled.delete(key);
    this.#running.set(key, { offer, download, searchMs: env.now + SEARCH_MS });
    if (this.size + this.#stalled.size > DOWNLOADS_MAX)
      this.#stalled.delete(this.#stalled.keys().next().value!);
    download.progressMs = env.now;
    download.addSource(env, source);
  }

  handleMessage(env: StateEnv, from: Peer, message: Chunk | ChunkUnavailable): void {
    const key = contentKey(message.of);
    if (message.type === 'chunk' && this.#stalled.has(key)) {
      this.#running.set(key, this.#stalled.get(key)!);
      this.#stalled.delete(key);
    }
    const running = this.#running.get(key);
    if (message.type === 'chunk') this.#handleChunk(env, from, message, running);
    else if (running !== undefined) {
      running.download.handleUnavailable(env, from, message);
      running.offer.isDisowned ||= from === running.offer.origin.from && !message.isBusy;
    }
    if (running?.download.isOver === true) this.#end(env, running, false);
  }

  handleTick(env: StateEnv): void {
    for (const running of this.#running.values()) {
      const { download, offer } = running;
      const silentMs = env.now - download.progressMs;
      // It's final, or members would keep fetching the same parts of a lost value from each other.
      if (silentMs >= this.#parts.pace.stalledMs) {
        this.#end(env, running, true);
        this.#stalled.set(contentKey(offer.reference), running);
      } else if (!this.#parts.isNeeded(env, offer)) this.#end(env, running, false);
      else {
        download.handleTick(env);
        if (env.now < running.searchMs) continue;
        running.searchMs = env.now + Math.max(SEARCH_MS, silentMs / 2);
        this.#addSources(env, running);
      }
    }
  }

  /** Call it when a member's route is released, because nothing may be sent to it afterwards. */
  forget(peer: Peer): void {
    for (const { download } of this.#running.values()) download.forget(peer);
  }

  removeExpired(now: number): void {
    for (const [key, { download }] of this.#stalled)
      if (now - download.progressMs >= UNREFERENCED_MS) this.#stalled.delete(key);
  }

  clear(): void {
    this.#running.clear();
    this.#stalled.clear();
    this.#parts.pace.sourceCount = 0;
  }

  #handleChunk(env: StateEnv, from: Peer, chunk: Chunk, running: Running | undefined): void {
    const result = running?.download.handleChunk(env, from, chunk) ?? 'unrequested';
    if (result === 'invalid') coverageMark('chunk-false');
    if (result !== 'taken') this.#parts.rejected[`${result}-chunks`]++;
    if (running === undefined) {
      // The sender counts it as in flight until a request no longer lists it.
      env.send(from, { type: 'want', of: chunk.of, have: new Uint8Array(0), indices: [] });
    } else if (result === 'taken') {
      this.#parts.noteProgress(env.now, running.offer);
      this.#announce(env, running);
    }
  }

  /** Gossips the entry with its first chunks, so that the value needn't be complete at each hop. */
  #announce(env: StateEnv, { download, offer }: Running): void {
    const { entry, key, origin, reference } = offer;
    const size = download.arrivedCount;
    if (!origin.shouldBroadcast || origin.isDoubtful || reference.length <= BATCH_BYTES_MAX) return;
    if (size === 0 || key.announced === reference.hash) return;
    if (size === ANNOUNCEMENTS) key.announced = reference.hash;
    const { view } = this.#parts;
    const slots = view.pickNear(view.config.gossipFanout, env.random);
    view.gossipTo(env, slots, { type: 'data-gossip', entries: [entry] });
  }

  #addSources(env: StateEnv, { download, offer }: Running): void {
    const { view } = this.#parts;
    const same = offer.key.offers.filter(
      ({ reference }) => reference.hash === offer.reference.hash,
    );
    for (const peer of [...same.map(({ origin }) => origin.from), view.pickPeer(env.random)])
      if (peer !== undefined && servesData(view, peer)) download.addSource(env, peer);
  }

  #end(env: StateEnv, { download, offer }: Running, isFinal: boolean): void {
    const { content } = download;
    this.#running.delete(contentKey(offer.reference));
    download.end(env);
    if (content === undefined) this.#parts.fail(env, offer, isFinal);
    else this.#parts.deliver(env, offer, content);
  }
}

export const DOWNLOADS_MAX = 4;
/** Shortest interval at which a download tries further sources. */
const SEARCH_MS = 50;
/** Rounds of gossip. One would miss 6 % of the members. */
const ANNOUNCEMENTS = 3;
