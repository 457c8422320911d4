/** Fetches many values of up to 64 kB with one request, and one request at a time per member. */
import { coverageMark, type Content, type Peer } from '../../../core/index.ts';
import { CHUNK_BYTES, contentKey, contentOf } from '../entries/content.ts';
import type { StateEnv } from '../wire/env.ts';
import { BATCH_BYTES_MAX, type ValuesReply } from '../wire/value-messages.ts';
import type { TransferParts } from './transfer.ts';
import type { Offer } from './waiting-entries.ts';

interface Batch {
  /** Once it's `slow`, other members are asked too. Its reply still counts. */
  state: 'filling' | 'sent' | 'slow';
  readonly offers: Offer[];
  bytes: number;
  readonly sentMs: number;
  heardMs: number;
}

export class Batches {
  readonly #parts: TransferParts;
  readonly #batches = new Map<Peer, Batch>();

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#batches.size;
  }

  isAsking(peer: Peer): boolean {
    return this.#batches.has(peer);
  }

  hasRoom({ reference }: Offer, source: Peer): boolean {
    const batch = this.#batches.get(source);
    if (batch !== undefined)
      return batch.state === 'filling' && batch.bytes + reference.length <= BATCH_BYTES_MAX;
    return [...this.#batches.values()].filter(({ state }) => state !== 'slow').length < BATCHES_MAX;
  }

  /** The request leaves with `send`. */
  add({ now }: StateEnv, offer: Offer, source: Peer): void {
    const empty: Batch = { state: 'filling', offers: [], bytes: 0, sentMs: now, heardMs: now };
    const batch = this.#batches.getOrInsert(source, empty);
    batch.offers.push(offer);
    batch.bytes += offer.reference.length;
  }

  send(env: StateEnv): void {
    for (const [peer, batch] of this.#batches) {
      if (batch.state !== 'filling') continue;
      coverageMark('values-batched');
      batch.state = 'sent';
      const request = { type: 'values-request', references: batch.offers.map((o) => o.reference) };
      this.#parts.channels.send(env, peer, request, undefined, this.#parts.pace.stalledMs);
    }
  }

  handleReply(env: StateEnv, from: Peer, { values }: ValuesReply): void {
    const { crypto, deliver, fail, pace, rejected, store } = this.#parts;
    const contents = new Map<string, Content>();
    for (const { bytes, of } of values) {
      const content = contentOf(bytes, crypto);
      if (content.reference.hash === of.hash) contents.set(contentKey(of), content);
      else rejected['invalid-chunks']++;
    }
    const batch = this.#batches.get(from);
    const requested = new Set(batch?.offers.map(({ reference }) => contentKey(reference)));
    if (batch === undefined || !values.every(({ of }) => requested.has(contentKey(of)))) {
      // It answers an earlier request, whose entries will find their values in the store.
      for (const content of contents.values()) store.put(content, env.now);
      return store.trim();
    }
    this.#batches.delete(from);
    pace.noteChunk((env.now - batch.sentMs) / Math.ceil(batch.bytes / CHUNK_BYTES));
    for (const offer of batch.offers) {
      const content = contents.get(contentKey(offer.reference));
      offer.isDisowned ||= content === undefined && from === offer.origin.from;
      if (content !== undefined) deliver(env, offer, content);
      else if (batch.state === 'sent') fail(env, offer, false);
    }
  }

  handleTick(env: StateEnv): void {
    const { channels, fail, noteProgress, pace, view } = this.#parts;
    for (const [peer, batch] of this.#batches) {
      if (channels.isReceivingLarge(peer, env.now)) {
        batch.heardMs = env.now;
        for (const offer of batch.offers) noteProgress(env.now, offer);
      }
      const silentMs = view.isOtherMember(peer) ? env.now - batch.heardMs : Infinity;
      if (silentMs >= pace.stalledMs) this.#batches.delete(peer);
      if (silentMs < pace.firstReplyMs || batch.state === 'slow') continue;
      batch.state = 'slow';
      for (const offer of batch.offers) fail(env, offer, false);
    }
  }

  clear(): void {
    this.#batches.clear();
  }
}

/** Each has up to 240 kB on its way. */
const BATCHES_MAX = 4;
