/**
 * Fetches one large value in chunks, from a few members at a time.
 *
 * As in BitTorrent (Cohen 2003), chunks are requested in random order, and a member serves those
 * that it has. So readers soon have chunks for each other, and spare the writer's link.
 */
import type { Crypto, Peer } from '../../../core/index.ts';
import { chunkCount, chunkLength, contentHash, matchesHashList } from '../entries/content.ts';
import type { Content, ContentReference } from '../entries/content.ts';
import type { StateEnv } from '../wire/env.ts';
import { chunkBits, hasChunk, HASH_LIST } from '../wire/value-messages.ts';
import type { Chunk, ChunkUnavailable } from '../wire/value-messages.ts';
import { CHUNKS_REQUESTED, REPEAT_MS, type Pace } from './transfer.ts';

/** A member with open requests. */
interface Source {
  indices: number[];
  /** Undefined until it has replied. */
  have: Uint8Array | undefined;
  /** Time of its last reply, or of the first request. */
  heardMs: number;
  askedMs: number;
}

export class Download {
  readonly reference: ContentReference;
  /** Has holes until it's complete. */
  readonly chunks: Uint8Array[] = [];
  arrivedCount = 0;
  /** Time of the start, or of the last sign that the value is coming. */
  progressMs: number;
  readonly #crypto: Crypto;
  readonly #pace: Pace;
  readonly #count: number;
  #list: Uint8Array | undefined;
  readonly #sources = new Map<Peer, Source>();
  /** Members that have sent false bytes. */
  readonly #banned = new Set<Peer>();

  constructor(reference: ContentReference, crypto: Crypto, pace: Pace, now: number) {
    this.reference = reference;
    this.#count = chunkCount(reference.length);
    this.progressMs = now;
    this.#crypto = crypto;
    this.#pace = pace;
  }

  /** Undefined until every chunk is here. */
  get content(): Content | undefined {
    const { arrivedCount, chunks, reference } = this;
    return arrivedCount === this.#count ? { reference, list: this.#list!, chunks } : undefined;
  }

  /** True if it's complete, or if everyone that was asked has said that it has nothing. */
  get isOver(): boolean {
    const { arrivedCount } = this;
    return (
      arrivedCount === this.#count || arrivedCount + this.#sources.size + this.#banned.size === 0
    );
  }

  partOf(index: number): Uint8Array | undefined {
    return index === HASH_LIST ? this.#list : this.chunks[index];
  }

  addSource(env: StateEnv, peer: Peer): void {
    const isFull = this.#pace.sourceCount >= CHUNKS_REQUESTED && this.#hasAnswering(env.now);
    if (isFull || this.#sources.size >= 2 * CHUNKS_REQUESTED) return;
    if (this.#sources.has(peer) || this.#banned.has(peer)) return;
    const source = { indices: [], have: undefined, heardMs: env.now, askedMs: env.now };
    this.#sources.set(peer, source);
    this.#pace.sourceCount++;
    this.#ask(env, peer, source);
  }

  /** Takes a missing chunk even if its request has timed out, which a slow link can cause. */
  handleChunk(env: StateEnv, from: Peer, chunk: Chunk): 'taken' | 'invalid' | 'unrequested' {
    const result = this.#banned.has(from) ? 'unrequested' : this.#store(chunk);
    const source = this.#sources.get(from);
    if (result === 'taken' && chunk.index !== HASH_LIST)
      this.#pace.noteChunk(env.now - (source?.heardMs ?? this.progressMs));
    if (result === 'taken') this.progressMs = env.now;
    if (result === 'invalid') this.#banned.add(from);
    if (result === 'invalid' || source === undefined) this.#cancel(env, from);
    else this.#handleReply(env, from, source, chunk.have);
    return result;
  }

  handleUnavailable(env: StateEnv, from: Peer, { have, isBusy }: ChunkUnavailable): void {
    const source = this.#sources.get(from);
    if (source === undefined) return;
    if (isBusy) this.progressMs = env.now;
    else if (have.length === 0) this.forget(from);
    else this.#handleReply(env, from, source, have);
  }

  /** Repeats requests, because their packets may be lost. */
  handleTick(env: StateEnv): void {
    for (const [peer, source] of this.#sources) {
      if (env.now - source.heardMs >= this.#pace.stalledMs) this.#cancel(env, peer);
      else if (env.now - source.askedMs >= REPEAT_MS) this.#ask(env, peer, source);
    }
  }

  /** Drops a source without telling it. */
  forget(peer: Peer): void {
    if (this.#sources.delete(peer)) this.#pace.sourceCount--;
  }

  /** Cancels all requests. */
  end(env: StateEnv): void {
    for (const peer of this.#sources.keys()) this.#cancel(env, peer);
  }

  #handleReply(env: StateEnv, from: Peer, source: Source, bits: Uint8Array): void {
    source.have = bits;
    source.heardMs = env.now;
    this.#ask(env, from, source);
  }

  /** Each request lists all that is wanted from a source, and so confirms what has arrived. */
  #ask(env: StateEnv, peer: Peer, source: Source): void {
    const isWanted = (index: number): boolean =>
      this.partOf(index) === undefined &&
      (index === HASH_LIST || !source.have || hasChunk(source.have, index));
    const count = this.#count;
    const indices = (source.indices = source.indices.filter(isWanted));
    const needsList = count > 1 && isWanted(HASH_LIST);
    if (needsList && indices.length === 0) indices.push(HASH_LIST);
    // All readers of a long value start at its writer, who should send each of them little.
    const chunks = source.have === undefined && count > CHUNKS_REQUESTED ? 1 : this.#pace.share;
    const share = Math.min(CHUNKS_REQUESTED, chunks + Number(needsList));
    const first = env.random.below(count);
    for (let i = 0; i < count && indices.length < share; i++) {
      const index = (first + i) % count;
      if (isWanted(index) && !indices.includes(index) && !this.#isComing(env.now, index))
        indices.push(index);
    }
    source.askedMs = env.now;
    if (indices.length > 0 || source.have !== undefined) this.#sendRequest(env, peer, [...indices]);
    if (indices.length === 0) this.forget(peer);
  }

  #isComing(now: number, index: number): boolean {
    return this.#sources
      .values()
      .some(({ heardMs, indices }) => now - heardMs < this.#pace.slowMs && indices.includes(index));
  }

  #hasAnswering(now: number): boolean {
    return this.#sources.values().some(({ heardMs }) => now - heardMs < this.#pace.slowMs);
  }

  #cancel(env: StateEnv, peer: Peer): void {
    this.forget(peer);
    this.#sendRequest(env, peer, []);
  }

  #sendRequest(env: StateEnv, to: Peer, indices: readonly number[]): void {
    const { chunks, reference: of } = this;
    env.send(to, { type: 'want', of, have: chunkBits(of, chunks), indices });
  }

  #store({ bytes, index }: Chunk): 'taken' | 'invalid' | 'unrequested' {
    const { hash, length } = this.reference;
    if (this.partOf(index) !== undefined) return 'unrequested';
    if (index === HASH_LIST || this.#count === 1) {
      // The hash of a single chunk is the whole list.
      const list = index === HASH_LIST ? bytes : this.#crypto.sha256(bytes);
      if (contentHash(length, list, this.#crypto) !== hash) return 'invalid';
      this.#list = list;
      if (index === HASH_LIST) return 'taken';
    } else if (this.#list === undefined) return 'unrequested';
    else if (!matchesHashList(bytes, this.#list, index, this.#crypto)) return 'invalid';
    if (bytes.length !== chunkLength(length, index)) return 'invalid';
    this.chunks[index] = bytes;
    this.arrivedCount++;
    return 'taken';
  }
}
