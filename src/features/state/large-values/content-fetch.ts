/**
 * Fetches one large value in chunks from several members.
 *
 * Partners are the members that have chunks, or may have some: the author, the sender of the entry,
 * other members that fetch the value, and random ones. As in BitTorrent (Cohen 2003), each of them
 * also serves the chunks that it has, and chunks are requested in random order, so that partners
 * soon have different chunks.
 *
 * A partner gets one request at a time until it has delivered a chunk, then up to four. A slow
 * chunk is also requested from another partner. A partner that does not deliver gets no request for
 * a while, twice as long each time.
 */
import type { Crypto, Peer, Random } from '../../../core/index.ts';
import { ChunkSet } from './chunk-set.ts';
import {
  chunkCount,
  chunkLength,
  HASH_BYTES,
  contentHash,
  matchesHashList,
} from '../entries/content.ts';
import type { Content, ContentReference } from '../entries/content.ts';
import { DIAL_TIMEOUT_MS } from '../../../core/transport/connection-rules.ts';

/** Index that stands for the list of chunk hashes. */
export const HASH_LIST = -1;

/** `false`: the hash is wrong. `unasked`: the chunk was not requested from this partner. */
export type ChunkResult = 'taken' | 'false' | 'unasked';

export class ContentFetch {
  readonly reference: ContentReference;
  readonly #crypto: Crypto;
  #list: Uint8Array | undefined;
  readonly #chunks: (Uint8Array | undefined)[] = [];
  readonly #have: ChunkSet;
  readonly #partners = new Map<Peer, FetchPartner>();
  /** Requested chunks that are not slow, each with the partner that was asked last. */
  readonly #outstanding = new Map<number, Peer>();
  /** Moving average of the time that a chunk takes; 0 before the first one. */
  #averageMs = 0;
  /** Time of the last chunk, or of the start. */
  #progressMs: number;

  constructor(reference: ContentReference, crypto: Crypto, now: number) {
    this.reference = reference;
    this.#crypto = crypto;
    this.#progressMs = now;
    this.#have = new ChunkSet(chunkCount(reference.length));
  }

  get have(): ChunkSet {
    return this.#have;
  }

  /** Number of requested chunks that are not slow. */
  get outstanding(): number {
    return this.#outstanding.size;
  }

  get isDone(): boolean {
    return this.#have.isFull;
  }

  isStalled(now: number): boolean {
    return now - this.#progressMs >= STALLED_MS;
  }

  get partners(): Iterable<Peer> {
    return this.#partners.keys();
  }

  /** Number of partners that have reported to have none of the missing chunks. */
  get exhaustedCount(): number {
    return [...this.#partners.values()].filter(({ have }) => have?.isSubsetOf(this.#have)).length;
  }

  /** Only valid if the fetch is done. */
  get content(): Content {
    const { reference } = this;
    return { reference, list: this.#list!, chunks: this.#chunks as Uint8Array[] };
  }

  /** A chunk, or the list of chunk hashes for {@link HASH_LIST}. Undefined until it has arrived. */
  chunkOrList(index: number): Uint8Array | undefined {
    return index === HASH_LIST ? this.#list : this.#chunks[index];
  }

  /** Indices currently requested from a partner. */
  requestedFrom(peer: Peer): readonly number[] {
    return [...(this.#partners.get(peer)?.requested.keys() ?? [])];
  }

  /** Adds a member that may have chunks. Returns false if there is no room for it. */
  addPartner(peer: Peer): boolean {
    if (this.#partners.has(peer)) return true;
    if (!this.#makeRoom()) return false;
    this.#partners.set(peer, {
      have: undefined,
      requested: new Map(),
      hasDelivered: false,
      backoffMs: 0,
      retryAtMs: -Infinity,
      lastReportMs: -Infinity,
      lastDeliveryMs: -Infinity,
      statusSentMs: -Infinity,
      statusSentSize: 0,
    });
    return true;
  }

  /** Notes which chunks a member has, and adds it as a partner. */
  handleChunkSet(peer: Peer, have: ChunkSet, now: number): void {
    if (!this.addPartner(peer)) return;
    const partner = this.#partners.get(peer)!;
    if (have.size > (partner.have?.size ?? 0)) partner.retryAtMs = now;
    partner.have = have;
    partner.lastReportMs = now;
  }

  /** Cancels requests for chunks that a partner does not have, or all requests if it is busy. */
  handleUnavailable(peer: Peer, have: ChunkSet, isBusy: boolean, now: number): void {
    const partner = this.#partners.get(peer);
    if (partner === undefined) return;
    this.handleChunkSet(peer, have, now);
    if (partner.requested.size === 0) return;
    for (const index of partner.requested.keys()) {
      if (isBusy || !mayHave(partner, index, now)) this.#cancelRequest(peer, partner, index);
    }
    if (partner.requested.size === 0) backOff(partner, now);
  }

  /** Removes a partner that has left or cannot be reached. */
  forget(peer: Peer): void {
    const partner = this.#partners.get(peer);
    if (partner === undefined) return;
    this.#cancelRequests(peer, partner);
    this.#partners.delete(peer);
  }

  /** Stores a chunk, or the list of chunk hashes, if its hash is correct. */
  handleChunk(peer: Peer, index: number, bytes: Uint8Array, now: number): ChunkResult {
    const partner = this.#partners.get(peer);
    const requestedMs = partner?.requested.get(index);
    if (partner === undefined || requestedMs === undefined) return 'unasked';
    if (!this.#isValid(index, bytes)) {
      this.#cancelRequests(peer, partner);
      backOff(partner, now);
      return 'false';
    }
    if (index === HASH_LIST) this.#list = bytes;
    else {
      this.#chunks[index] = bytes;
      this.#have.add(index);
    }
    for (const [other, otherPartner] of this.#partners) {
      this.#cancelRequest(other, otherPartner, index);
    }
    const tookMs = now - requestedMs;
    this.#averageMs = this.#averageMs === 0 ? tookMs : this.#averageMs * 0.8 + tookMs * 0.2;
    partner.hasDelivered = true;
    partner.backoffMs = 0;
    partner.lastDeliveryMs = now;
    this.#progressMs = now;
    return 'taken';
  }

  /**
   * Chooses chunks to request until `outstandingMax` are outstanding. Returns the partners with new
   * requests; see {@link requestedFrom}.
   */
  chooseRequests(now: number, random: Random, outstandingMax: number): Peer[] {
    const changed = new Set<Peer>();
    while (this.#outstanding.size < outstandingMax) {
      const choice = this.#chooseRequest(now, random);
      if (choice === undefined) break;
      const { peer, partner, index } = choice;
      partner.requested.set(index, now);
      this.#outstanding.set(index, peer);
      changed.add(peer);
    }
    return [...changed];
  }

  /**
   * Call regularly: frees slow requests for other partners, and cancels those of a silent partner.
   * Returns the partners that need a status message, because they have not replied or do not know
   * which chunks are here.
   */
  checkPartners(now: number): Peer[] {
    const due: Peer[] = [];
    const slowMs = Math.max(SLOW_MS, this.#averageMs * SLOW_FACTOR);
    for (const [peer, partner] of this.#partners) {
      const { requested } = partner;
      for (const [index, requestedMs] of requested) {
        const isSlow = now - requestedMs >= slowMs;
        if (isSlow && this.#outstanding.get(index) === peer) this.#outstanding.delete(index);
      }
      if (requested.size === 0) {
        if (lacksStatus(partner, this.#have)) due.push(peer);
      } else if (now - Math.max(partner.lastDeliveryMs, ...requested.values()) >= NO_REPLY_MS) {
        this.#cancelRequests(peer, partner);
        backOff(partner, now);
        due.push(peer);
      } else if (now - partner.statusSentMs >= REPEAT_MS) due.push(peer);
    }
    return due;
  }

  noteStatusSent(peer: Peer, now: number): void {
    const partner = this.#partners.get(peer);
    if (partner === undefined) return;
    partner.statusSentMs = now;
    partner.statusSentSize = this.#have.size;
  }

  /** Chooses the partner with the fewest requests that has a missing chunk. */
  #chooseRequest(
    now: number,
    random: Random,
  ): { peer: Peer; partner: FetchPartner; index: number } | undefined {
    let best: { peer: Peer; partner: FetchPartner; index: number } | undefined;
    for (const [peer, partner] of this.#partners) {
      const requestsMax = partner.hasDelivered ? REQUESTS_PER_PARTNER_MAX : 1;
      if (partner.retryAtMs > now || partner.requested.size >= requestsMax) continue;
      if (best !== undefined && partner.requested.size >= best.partner.requested.size) continue;
      const index = this.#findMissing(partner, now, random);
      if (index !== undefined) best = { peer, partner, index };
    }
    return best;
  }

  /** Returns a random missing chunk that can be requested from a partner. The list comes first. */
  #findMissing(partner: FetchPartner, now: number, random: Random): number | undefined {
    const { count } = this.#have;
    if (this.#list === undefined && count > 1) {
      return this.#canRequest(partner, HASH_LIST, now) ? HASH_LIST : undefined;
    }
    const first = random.below(count);
    for (let i = 0; i < count; i++) {
      const index = (first + i) % count;
      if (!this.#have.has(index) && this.#canRequest(partner, index, now)) return index;
    }
    return undefined;
  }

  #canRequest(partner: FetchPartner, index: number, now: number): boolean {
    const isRequested = this.#outstanding.has(index) || partner.requested.has(index);
    return !isRequested && mayHave(partner, index, now);
  }

  #isValid(index: number, bytes: Uint8Array): boolean {
    const { length, hash } = this.reference;
    const { count } = this.#have;
    if (index === HASH_LIST) {
      const isWhole = bytes.length === count * HASH_BYTES;
      return isWhole && contentHash(length, bytes, this.#crypto) === hash;
    }
    if (bytes.length !== chunkLength(length, index)) return false;
    if (this.#list !== undefined) return matchesHashList(bytes, this.#list, index, this.#crypto);
    const list = this.#crypto.sha256(bytes); // The value has only one chunk.
    if (contentHash(length, list, this.#crypto) !== hash) return false;
    this.#list = list;
    return true;
  }

  #cancelRequests(peer: Peer, partner: FetchPartner): void {
    for (const index of partner.requested.keys()) this.#cancelRequest(peer, partner, index);
  }

  #cancelRequest(peer: Peer, partner: FetchPartner, index: number): void {
    const wasRequested = partner.requested.delete(index);
    if (wasRequested && this.#outstanding.get(index) === peer) this.#outstanding.delete(index);
  }

  /** Removes the partner that has reported least recently, if one has no chunks and no requests. */
  #makeRoom(): boolean {
    if (this.#partners.size < PARTNERS_MAX) return true;
    let idlest: Peer | undefined;
    let lastReportMs = Infinity;
    for (const [peer, partner] of this.#partners) {
      const isIdle = partner.requested.size === 0 && (partner.have?.size ?? 0) === 0;
      if (!isIdle || partner.lastReportMs >= lastReportMs) continue;
      idlest = peer;
      lastReportMs = partner.lastReportMs;
    }
    return idlest !== undefined && this.#partners.delete(idlest);
  }
}

interface FetchPartner {
  /** Undefined until it has reported its chunks. */
  have: ChunkSet | undefined;
  /** Requested indices and the times of the requests. */
  readonly requested: Map<number, number>;
  hasDelivered: boolean;
  backoffMs: number;
  /** It gets no request before that time. */
  retryAtMs: number;
  lastReportMs: number;
  lastDeliveryMs: number;
  /** Time of the last status message to it, and the number of chunks in that message. */
  statusSentMs: number;
  statusSentSize: number;
}

/** Reports are only valid for a while, because a partner may have got chunks since. */
function mayHave({ have, lastReportMs }: FetchPartner, index: number, now: number): boolean {
  if (have === undefined || now - lastReportMs >= REPORT_VALID_MS) return true;
  return index === HASH_LIST ? have.size > 0 : have.has(index);
}

/** True if a partner with missing chunks does not know all chunks that are here. */
function lacksStatus({ have, statusSentSize }: FetchPartner, here: ChunkSet): boolean {
  return have?.isFull !== true && here.size > statusSentSize;
}

function backOff(partner: FetchPartner, now: number): void {
  partner.backoffMs = Math.min(BACKOFF_MS_MAX, Math.max(BACKOFF_MS, partner.backoffMs * 2));
  partner.retryAtMs = now + partner.backoffMs;
}

const REQUESTS_PER_PARTNER_MAX = 4;
/** Twice the 8 partners that are enough to connect all members in a random graph. */
const PARTNERS_MAX = 16;
/** A chunk is slow if it takes this many times the average. */
const SLOW_FACTOR = 4;
const SLOW_MS = 1_000;
/** Timeout of a partner, which may first have to open a connection. */
export const NO_REPLY_MS = DIAL_TIMEOUT_MS;
/** A fetch is stalled if two partners in a row have not replied. */
const STALLED_MS = 2 * NO_REPLY_MS;
/** A request is repeated after this time, because its packet may be lost. */
const REPEAT_MS = 1_000;
const REPORT_VALID_MS = 10_000;
const BACKOFF_MS = 500;
const BACKOFF_MS_MAX = 30_000;
