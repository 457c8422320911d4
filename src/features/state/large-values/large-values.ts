/**
 * Large values of this node, which its entries refer to. Other members get chunks of them, also
 * while this node still fetches the rest.
 */
import { chunkCount, contentKey, contentOf, wholeOf } from '../entries/content.ts';
import { ChunkService, REQUESTERS_MAX } from './chunk-service.ts';
import { ChunkSet } from './chunk-set.ts';
import { ContentStore } from './content-store.ts';
import { HASH_LIST } from './content-fetch.ts';
import { Alarm, coverageMark } from '../../../core/index.ts';
import type {
  Content,
  ContentReference,
  Crypto,
  Peer,
  ResourceUsage,
} from '../../../core/index.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import { ANSWER_MS } from '../../channel/way.ts';
import { MAILED_BYTES_MAX } from '../entries/value.ts';
import { BATCH_BYTES_MAX, BATCH_VALUES_MAX } from '../wire/value-messages.ts';
import type { BatchMessage, ChunkMessage, ChunkRequest } from '../wire/value-messages.ts';
import { ValueBatches } from './value-batches.ts';
import { preparedPages } from '../../../membership/wire/pages.ts';
import { keepsCopies } from '../../../membership/joining/keeps-copies.ts';
import { FETCHES_MAX, NO_CHUNKS, ValueFetcher, type LargeValueListener } from './value-fetcher.ts';
import { servesData } from '../entries/serves-data.ts';

export class LargeValues {
  readonly fetcher: ValueFetcher;
  readonly batches: ValueBatches;
  readonly #view: FeatureView;
  readonly #crypto: Crypto;
  readonly #channels: Channels;
  readonly #listener: LargeValueListener;
  readonly #store: ContentStore;
  readonly #chunkService = new ChunkService();
  /** Number of messages from nodes that are not members. */
  #strangers = 0;
  readonly #retries = new Alarm(Timer.ChunkRetry);

  constructor(view: FeatureView, crypto: Crypto, channels: Channels, listener: LargeValueListener) {
    this.#view = view;
    this.#crypto = crypto;
    this.#channels = channels;
    this.#listener = listener;
    this.#store = new ContentStore(view.config.valuesBytesMax, UNREFERENCED_MS);
    this.fetcher = new ValueFetcher(view, crypto, this.#store, listener);
    this.batches = new ValueBatches(channels, this.fetcher);
  }

  /**
   * Stores a whole value, before an entry refers to it. Returns false if there is no room. Own
   * state has room of its own, so that other members cannot fill it.
   */
  put(env: StateEnv, content: Content, isOwnState: boolean): boolean {
    return this.#put(env, content, isOwnState ? this.#ownBytesMax : 0);
  }

  /**
   * Stores the value of an accepted entry. If it is false or finds no room, it stays missing.
   *
   * @param isTrusted skips the hash. Without identities, the sender of an entry may write any value
   * anyway. With them, false bytes could stand in for the value of another member.
   */
  receive(
    env: StateEnv,
    reference: ContentReference,
    bytes: Uint8Array,
    from: Peer,
    isTrusted = this.#view.self.signer === undefined,
  ): void {
    if (this.#store.has(reference)) return;
    const content = contentOf(bytes, this.#crypto, isTrusted ? reference : undefined);
    if (content.reference.hash !== reference.hash) {
      this.fetcher.rejected['invalid-chunks']++;
      return;
    }
    if (!this.#store.put(content, env.now, -this.fetcher.bytes)) return;
    coverageMark('value-carried');
    this.#addHolder(reference, from);
    const wasFetched = this.fetcher.fetchOf(reference) !== undefined;
    if (this.fetcher.remove(env, reference)) this.#listener.handleValueArrived(env, content);
    if (wasFetched) this.fetcher.startFetches(env);
  }

  /** True if `put` would find room for `bytes` once these references are removed. */
  fitsWithout(bytes: number, isOwnState: boolean, removed: readonly ContentReference[]): boolean {
    const extraBytes = isOwnState ? this.#ownBytesMax : 0;
    return this.#store.fits(bytes - extraBytes - this.#store.bytesOnlyOf(removed));
  }

  /** Stores a value of the data directory, also beyond the limit. Missing values give way to it. */
  restore(env: StateEnv, content: Content): void {
    if (this.#store.has(content.reference)) return;
    this.fetcher.cancelFetchesFor(env, content.reference.length);
    this.#put(env, content, Infinity);
  }

  /** Size of the values that entries refer to, also of the missing ones. */
  get referencedBytes(): number {
    return this.#store.referencedBytes;
  }

  get(reference: ContentReference): Content | undefined {
    return this.#store.get(reference);
  }

  /** Adds a reference from an entry. Fetches the value if it is missing; `holders` may have it. */
  addReference(
    env: StateEnv,
    reference: ContentReference,
    holders: readonly Peer[],
    lastFetchMs?: number,
  ): void {
    this.#store.addReference(reference);
    if (this.#store.has(reference)) return;
    this.fetcher.add(env, reference, holders, lastFetchMs);
    this.#setTimer(env);
    if (reference.length > MAILED_BYTES_MAX || !this.fetcher.isQueued(reference)) return;
    // The sender comes before the author, which all other members would ask, too.
    for (const peer of holders.toReversed()) {
      const isLive = peer !== env.self && this.#view.roster.isLivePeer(peer);
      if (isLive) this.batches.add(env, reference, peer);
    }
  }

  removeReference(env: StateEnv, reference: ContentReference): void {
    this.#store.removeReference(reference, env.now);
    if (!this.#store.isReferenced(reference)) this.fetcher.remove(env, reference);
  }

  /** Deletes unreferenced values and uses the room for missing ones. */
  deleteExpired(env: StateEnv): void {
    this.#store.deleteExpired(env.now);
    this.fetcher.startFetches(env);
    this.#setTimer(env);
  }

  handleChunkMessage(env: StateEnv, from: Peer, message: ChunkMessage): void {
    if (!servesData(this.#view, from)) {
      this.#strangers++;
      return;
    }
    const { have, of } = message;
    const chunks = ChunkSet.fromBits(chunkCount(of.length), have);
    if (chunks.isFull && this.#view.isOtherMember(from)) this.#addHolder(of, from);
    const fetch = this.fetcher.fetchOf(of);
    if (message.type === 'want') {
      this.#handleChunkRequest(env, from, message);
      if (fetch !== undefined) this.fetcher.handleChunkSet(env, from, fetch, chunks);
      this.#setTimer(env);
    } else if (message.type === 'lack') {
      this.fetcher.handleUnavailable(env, from, message, chunks);
    } else if (fetch === undefined) {
      if (message.index !== HASH_LIST || !this.#store.has(of))
        this.fetcher.rejected['unrequested-chunks']++;
      // Ends a request of `requestHolders`, or one that has arrived after its cancellation.
      env.send(from, { type: 'want', of, have: this.#chunkBits(of), indices: [] });
    } else if (this.fetcher.handleChunk(env, from, fetch, message, chunks)) this.#setTimer(env);
  }

  handleBatchMessage(env: StateEnv, from: Peer, message: BatchMessage): void {
    if (!this.#view.isOtherMember(from)) {
      this.#strangers++;
      return;
    }
    if (message.type === 'values-reply') {
      for (const { of, bytes } of message.values) {
        if (this.#store.isReferenced(of)) this.receive(env, of, bytes, from, false);
      }
      return this.batches.handleReply(env, from);
    }
    const references = message.references.filter((of) => this.#store.has(of));
    if (message.type === 'values-held') {
      for (const of of references) this.#addHolder(of, from);
    } else if (message.type === 'values-offer') {
      this.#sendBatch(env, from, { type: 'values-held', references });
    } else {
      coverageMark('values-batched');
      let room = BATCH_BYTES_MAX;
      const fitting = references.filter(({ length }) => (room -= length) >= 0);
      const values = fitting.map((of) => ({ of, bytes: wholeOf(this.#store.get(of)!) }));
      this.#sendBatch(env, from, { type: 'values-reply', values });
    }
  }

  /** Repeats requests and chunks, as long as chunks are in transfer. */
  handleChunkRetry(env: StateEnv): void {
    if (!this.#retries.handleTimer(env.now)) return;
    this.#chunkService.expire(env.now);
    this.#sendChunks(env);
    this.fetcher.retry(env);
    this.#setTimer(env);
  }

  /** Values that no other member is known to have, by `contentKey`. */
  get unsharedKeys(): ReadonlySet<string> {
    return new Set([...this.#store.unshared()].map(contentKey));
  }

  /** Forgets who has the values, because those members may be leaving, too. */
  markAllUnshared(): void {
    this.#store.removeAllHolders();
  }

  /** Asks a member which values it has of those that only this node may have. */
  requestHolders(env: StateEnv, to: Peer): void {
    const references = [...this.#store.unshared()].slice(0, BATCH_VALUES_MAX);
    if (references.length > HOLDER_REQUESTS_MAX) {
      this.#sendBatch(env, to, { type: 'values-offer', references });
    }
    // A request for the list of chunk hashes is also answered while no channel is open.
    for (const of of references.slice(0, HOLDER_REQUESTS_MAX)) {
      env.send(to, { type: 'want', of, have: this.#chunkBits(of), indices: [HASH_LIST] });
    }
  }

  /** Call if a member has left or cannot be reached. */
  removePeer(peer: Peer, keepsFetching = false): void {
    this.#chunkService.forget(peer);
    this.#store.removeHolder(peer);
    if (!keepsFetching) this.fetcher.removePeer(peer);
    this.batches.removePeer(peer);
  }

  removeAllPeers(): void {
    this.#chunkService.clear();
    this.fetcher.removeAllPeers();
    this.batches.removeAllPeers();
  }

  resourceUsage(): ResourceUsage[] {
    const { bytesMax } = this.#store;
    const bytes = this.#store.bytes + this.fetcher.bytes;
    const served = this.#chunkService.size;
    return [
      { what: 'bytes of large values', count: bytes, countMax: bytesMax + this.#ownBytesMax },
      { what: 'large values being fetched', count: this.fetcher.size, countMax: FETCHES_MAX },
      { what: 'members fetching large values', count: served, countMax: REQUESTERS_MAX },
    ];
  }

  rejectionCounts(): Readonly<Record<string, number>> {
    const { rejected } = this.fetcher;
    const { refused: busy } = this.#chunkService;
    return {
      ...rejected,
      'fetches-by-non-members': this.#strangers,
      'fetches-of-large-values': busy,
    };
  }

  get #ownBytesMax(): number {
    return Math.floor(this.#store.bytesMax * OWN_SHARE);
  }

  #addHolder(reference: ContentReference, peer: Peer): void {
    if (keepsCopies(this.#view, peer)) this.#store.addHolder(reference, peer);
  }

  #put(env: StateEnv, content: Content, extraBytes: number): boolean {
    const { reference } = content;
    if (this.#store.has(reference)) return true;
    this.fetcher.makeRoom(env, content, reference.length - extraBytes);
    if (!this.#store.put(content, env.now, extraBytes)) return false;
    // An entry of another member may refer to the same value.
    if (this.fetcher.remove(env, reference)) this.#listener.handleValueArrived(env, content);
    return true;
  }

  /** Drops the message if the channel has no way or room soon. Single requests repair that. */
  #sendBatch(env: StateEnv, to: Peer, message: BatchMessage): void {
    this.#channels.send(env, to, message, undefined, ANSWER_MS);
  }

  #handleChunkRequest(env: StateEnv, from: Peer, { indices, of }: ChunkRequest): void {
    const available = indices.filter((index) => this.#chunkOrList(of, index) !== undefined);
    const isBusy = !this.#chunkService.handleRequest(from, of, available);
    if (isBusy || available.length < indices.length) {
      if (isBusy) coverageMark('values-busy');
      env.send(from, { type: 'lack', of, have: this.#chunkBits(of), isBusy });
    }
    this.#sendChunks(env);
  }

  /** Sends requested chunks until enough are in flight. */
  #sendChunks(env: StateEnv): void {
    const { streamSender } = this.#view;
    // On a slow link, chunks are requested again before they have left.
    const hasRoom = (to: Peer): boolean =>
      streamSender.waitingCount(to, 'chunk') < CHUNKS_WAITING_MAX;
    for (let i = 0; i < CHUNKS_SENT_AT_ONCE_MAX; i++) {
      const next = this.#chunkService.next(env.now, hasRoom);
      if (next === undefined) return;
      const { index, reference: of, to } = next;
      const bytes = this.#chunkOrList(of, index);
      if (bytes === undefined) continue; // Deleted since the request.
      const chunk = { type: 'chunk', of, index, have: this.#chunkBits(of), bytes } as const;
      streamSender.send(env, to, 'chunk', preparedPages([chunk]));
    }
  }

  #chunkOrList(reference: ContentReference, index: number): Uint8Array | undefined {
    const content = this.#store.get(reference);
    if (content === undefined) return this.fetcher.fetchOf(reference)?.chunkOrList(index);
    return index === HASH_LIST ? content.list : content.chunks[index];
  }

  /** Bitmap of the chunks in memory. */
  #chunkBits(reference: ContentReference): Uint8Array {
    if (this.#store.has(reference)) return ChunkSet.full(chunkCount(reference.length)).bits;
    return this.fetcher.fetchOf(reference)?.have.bits ?? NO_CHUNKS;
  }

  #setTimer(env: StateEnv): void {
    if (this.fetcher.size + this.#chunkService.size === 0) return;
    this.#retries.set(env, this.fetcher.retryMs);
  }
}

/** Time for which a member keeps a value that no entry refers to. */
export const UNREFERENCED_MS = 60_000;
/** Additional room for own state, as a share of `valuesBytesMax`. */
const OWN_SHARE = 0.25;
/** Small packets, sent several times a second. */
const HOLDER_REQUESTS_MAX = 128;
/** A member requests four chunks of a value at once. */
const CHUNKS_WAITING_MAX = 4;
/** Only bounds the loop that sends chunks: the limit of chunks in flight is reached first. */
const CHUNKS_SENT_AT_ONCE_MAX = 64;
