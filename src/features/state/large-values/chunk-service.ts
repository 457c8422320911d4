/**
 * Queue of chunks that other members have requested.
 *
 * Each request lists all chunks of a value that the member wants now. A chunk that is no longer
 * listed has arrived. The bytes in flight are limited, so that other messages do not wait
 * behind many chunks. Members take turns, one chunk each.
 */
import type { Peer } from '../../../core/index.ts';
import { CHUNK_BYTES, contentKey, type ContentReference } from '../entries/content.ts';

export interface ChunkToSend {
  readonly to: Peer;
  readonly reference: ContentReference;
  readonly index: number;
}

export class ChunkService {
  /** Number of requests for which there was no room. */
  refused = 0;
  /** Requests by member and value; the next one to serve is first. */
  readonly #requesters = new Map<Peer, Map<string, ChunkRequests>>();

  /** Number of members with requests. */
  get size(): number {
    return this.#requesters.size;
  }

  /** Replaces the requests of a member for one value. Returns false if there is no room. */
  handleRequest(from: Peer, reference: ContentReference, indices: readonly number[]): boolean {
    const key = contentKey(reference);
    const byValue = this.#requesters.get(from) ?? new Map<string, ChunkRequests>();
    const known = byValue.get(key);
    if (known === undefined && indices.length === 0) return true;
    const isFull = byValue.size === 0 && this.#requesters.size >= REQUESTERS_MAX;
    if (known === undefined && (isFull || byValue.size >= VALUES_PER_REQUESTER_MAX)) {
      this.refused++;
      return false;
    }
    const requests = known ?? { reference, waiting: [], inFlight: new Map<number, number>() };
    for (const index of requests.inFlight.keys()) {
      if (!indices.includes(index)) requests.inFlight.delete(index);
    }
    const waiting = indices.filter((index) => !requests.inFlight.has(index));
    requests.waiting = waiting.slice(0, CHUNKS_PER_REQUEST_MAX);
    byValue.set(key, requests);
    this.#requesters.set(from, byValue);
    this.#deleteIfDone(from, byValue, key);
    return true;
  }

  forget(peer: Peer): void {
    this.#requesters.delete(peer);
  }

  clear(): void {
    this.#requesters.clear();
  }

  /** Returns the next chunk to send. Undefined if none is requested or too many are in flight. */
  next(now: number, hasRoom: (to: Peer) => boolean = () => true): ChunkToSend | undefined {
    if (this.#inFlightBytes >= IN_FLIGHT_BYTES_MAX) this.expire(now);
    if (this.#inFlightBytes >= IN_FLIGHT_BYTES_MAX) return undefined;
    for (const [to, byValue] of this.#requesters) {
      if (!hasRoom(to)) continue;
      for (const [key, requests] of byValue) {
        const index = requests.waiting.shift();
        if (index === undefined) continue;
        requests.inFlight.set(index, now);
        // The member and the value go to the end of the queue.
        this.#requesters.delete(to);
        this.#requesters.set(to, byValue);
        byValue.delete(key);
        byValue.set(key, requests);
        return { to, reference: requests.reference, index };
      }
    }
    return undefined;
  }

  /** Removes chunks that were sent long ago: they are probably lost. */
  expire(now: number): void {
    for (const [peer, byValue] of this.#requesters) {
      for (const [key, { inFlight }] of byValue) {
        for (const [index, sentMs] of inFlight) {
          if (now - sentMs >= IN_FLIGHT_MS_MAX) inFlight.delete(index);
        }
        this.#deleteIfDone(peer, byValue, key);
      }
    }
  }

  get #inFlightBytes(): number {
    let bytes = 0;
    for (const byValue of this.#requesters.values()) {
      for (const { inFlight, reference } of byValue.values())
        bytes += inFlight.size * Math.min(CHUNK_BYTES, Math.max(COST_BYTES_MIN, reference.length));
    }
    return bytes;
  }

  #deleteIfDone(peer: Peer, byValue: Map<string, ChunkRequests>, key: string): void {
    const { inFlight, waiting } = byValue.get(key)!;
    if (waiting.length + inFlight.size > 0) return;
    byValue.delete(key);
    if (byValue.size === 0) this.#requesters.delete(peer);
  }
}

/** Requests of one member for one value. */
interface ChunkRequests {
  readonly reference: ContentReference;
  waiting: number[];
  /** Indices of sent chunks, and the times. */
  readonly inFlight: Map<number, number>;
}

/** 240 kB: they delay other messages by at most 19 ms on a link of 100 Mbit/s. */
const IN_FLIGHT_BYTES_MAX = 4 * CHUNK_BYTES;
/** A smaller chunk counts as this much, so that at most 60 are in flight. */
const COST_BYTES_MIN = 4000;
/** With four chunks for each, the last one waits 1.2 s on a link of 100 Mbit/s. */
export const REQUESTERS_MAX = 64;
const VALUES_PER_REQUESTER_MAX = 4;
const CHUNKS_PER_REQUEST_MAX = 4;
/** Twice the time for four chunks on a link of 2 Mbit/s. */
const IN_FLIGHT_MS_MAX = 2_000;
