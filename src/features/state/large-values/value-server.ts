/**
 * Sends large values to the members that ask, and the chunks of those that are still arriving.
 *
 * Each request lists all chunks of a value that the member wants now, so one that is no longer
 * listed has arrived. The bytes in flight are limited, so that other messages don't wait for them.
 */
import { Alarm, coverageMark, type Peer, type ResourceUsage } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { preparedPages } from '../../../membership/wire/pages.ts';
import type { Channels } from '../../channel/protocol.ts';
import { ANSWER_MS } from '../../channel/way.ts';
import { CHUNK_BYTES, wholeOf, type ContentReference } from '../entries/content.ts';
import { servesData } from '../entries/serves-data.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import { BATCH_BYTES_MAX, chunkBits, HASH_LIST } from '../wire/value-messages.ts';
import type { ChunkRequest, ValuesOffer, ValuesRequest } from '../wire/value-messages.ts';
import type { ContentStore } from '../table/content-store.ts';
import type { Downloads } from './downloads.ts';

interface Request {
  readonly to: Peer;
  readonly of: ContentReference;
  readonly index: number;
  sentMs: number | undefined;
}

export class ValueServer {
  readonly rejected = { 'fetches-by-non-members': 0, 'fetches-of-large-values': 0 };
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #store: ContentStore;
  readonly #downloads: Downloads;
  readonly #ticks = new Alarm(Timer.ValueServing);
  /** Requested chunks, oldest first. */
  #queue: Request[] = [];

  constructor(view: FeatureView, channels: Channels, store: ContentStore, downloads: Downloads) {
    this.#view = view;
    this.#channels = channels;
    this.#store = store;
    this.#downloads = downloads;
  }

  handleMessage(
    env: StateEnv,
    from: Peer,
    message: ChunkRequest | ValuesRequest | ValuesOffer,
  ): void {
    if (!servesData(this.#view, from)) this.rejected['fetches-by-non-members']++;
    else if (message.type === 'want') this.#handleChunkRequest(env, from, message);
    else this.#handleBatchRequest(env, from, message);
  }

  handleTimer(env: StateEnv): void {
    if (this.#ticks.handleTimer(env.now)) this.#sendChunks(env);
  }

  /** Call it if a member has left or can't be reached. */
  forget(peer: Peer): void {
    this.#queue = this.#queue.filter(({ to }) => to !== peer);
  }

  /** Call it when the member list is cleared, which releases all routes. */
  forgetAll(): void {
    this.#queue = [];
  }

  resourceUsage(): ResourceUsage {
    const count = new Set(this.#queue.map(({ to }) => to)).size;
    return { what: 'members fetching large values', count, countMax: QUEUE_MAX };
  }

  /** The reply is dropped if the channel has no way or room soon. */
  #handleBatchRequest(env: StateEnv, from: Peer, request: ValuesRequest | ValuesOffer): void {
    const references = request.references.filter((of) => this.#store.get(of) !== undefined);
    let room = BATCH_BYTES_MAX;
    const values = references
      .filter(({ length }) => request.type === 'values-request' && (room -= length) >= 0)
      .map((of) => ({ of, bytes: wholeOf(this.#store.get(of)!) }));
    const reply =
      request.type === 'values-offer'
        ? { type: 'values-held', references }
        : { type: 'values-reply', values };
    this.#channels.send(env, from, reply, undefined, ANSWER_MS);
  }

  #handleChunkRequest(env: StateEnv, from: Peer, { indices, of }: ChunkRequest): void {
    const available = indices.filter((index) => this.#partOf(env, of, index) !== undefined);
    const added = new Set(available.slice(0, CHUNKS_PER_REQUEST_MAX));
    this.#queue = this.#queue.filter(
      (request) =>
        request.to !== from || request.of.hash !== of.hash || added.delete(request.index),
    );
    const own = this.#queue.filter(({ to }) => to === from).length;
    const room = Math.min(QUEUE_MAX - this.#queue.length, QUEUED_PER_MEMBER_MAX - own);
    const isBusy = added.size > room;
    if (isBusy) {
      coverageMark('values-busy');
      this.rejected['fetches-of-large-values']++;
    } else for (const index of added) this.#queue.push({ to: from, of, index, sentMs: undefined });
    if (isBusy || available.length < indices.length)
      env.send(from, { type: 'lack', of, have: this.#chunkBits(of), isBusy });
    this.#sendChunks(env);
  }

  #sendChunks(env: StateEnv): void {
    const { streamSender } = this.#view;
    this.#queue = this.#queue.filter(({ sentMs = env.now }) => env.now - sentMs < IN_FLIGHT_MS_MAX);
    let inFlightBytes = 0;
    for (const request of this.#queue)
      if (request.sentMs !== undefined) inFlightBytes += costOf(request);
    for (const request of this.#queue) {
      if (inFlightBytes >= IN_FLIGHT_BYTES_MAX) break;
      const { index, of, sentMs, to } = request;
      // On a slow link, chunks are requested again before they have left.
      if (sentMs !== undefined || streamSender.waitingCount(to, 'chunk') >= CHUNKS_PER_REQUEST_MAX)
        continue;
      const bytes = this.#partOf(env, of, index);
      request.sentMs = bytes === undefined ? -Infinity : env.now;
      if (bytes === undefined) continue; // Deleted since the request.
      inFlightBytes += costOf(request);
      const chunk = { type: 'chunk', of, index, have: this.#chunkBits(of), bytes } as const;
      streamSender.send(env, to, 'chunk', preparedPages([chunk]));
    }
    if (this.#queue.length > 0) this.#ticks.set(env, TICK_MS);
  }

  #partOf({ now }: StateEnv, of: ContentReference, index: number): Uint8Array | undefined {
    const content = this.#store.use(of, now);
    if (content === undefined) return this.#downloads.of(of)?.partOf(index);
    return index === HASH_LIST ? content.list : content.chunks[index];
  }

  #chunkBits(of: ContentReference): Uint8Array {
    return chunkBits(of, (this.#store.get(of) ?? this.#downloads.of(of))?.chunks ?? []);
  }
}

/** A small chunk counts as 4 kB, so that at most 60 are in flight. */
function costOf({ index, of }: Request): number {
  return Math.max(4000, index === HASH_LIST ? 0 : Math.min(CHUNK_BYTES, of.length));
}

/** 240 kB: they delay other messages by at most 19 ms on a link of 100 Mbit/s. */
const IN_FLIGHT_BYTES_MAX = 4 * CHUNK_BYTES;
/** Then a chunk is probably lost. Twice the time for four chunks on a link of 2 Mbit/s. */
const IN_FLIGHT_MS_MAX = 2000;
/** The last one waits 1.2 s on a link of 100 Mbit/s. */
const QUEUE_MAX = 256;
const CHUNKS_PER_REQUEST_MAX = 4;
const QUEUED_PER_MEMBER_MAX = 16;
const TICK_MS = 200;
