/**
 * Requests many values of up to 64 kB in one message, if their entries have come without them: by
 * gossip or by a sync. It asks each probable holder once. `ValueFetcher` repairs what remains.
 */
import { Alarm, type ContentReference, type Peer } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Channels } from '../../channel/protocol.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import { BATCH_BYTES_MAX } from '../wire/value-messages.ts';
import type { ValueFetcher } from './value-fetcher.ts';

export class ValueBatches {
  readonly #channels: Channels;
  readonly #fetcher: ValueFetcher;
  /** The values to request from each member. Only the first member is asked. */
  readonly #wanted = new Map<Peer, Fifo<ContentReference>>();
  readonly #checks = new Alarm(Timer.ValueBatch);
  #current: { readonly peer: Peer; readonly untilMs: number } | undefined;
  #count = 0;

  constructor(channels: Channels, fetcher: ValueFetcher) {
    this.#channels = channels;
    this.#fetcher = fetcher;
  }

  add(env: StateEnv, reference: ContentReference, holder: Peer): void {
    if (this.#count >= WANTED_MAX) return;
    const wanted = this.#wanted.get(holder) ?? new Fifo();
    this.#wanted.set(holder, wanted);
    wanted.push(reference);
    this.#count++;
    if (this.#current === undefined) this.#checks.set(env, 0);
  }

  /** Call after the values of the reply were stored. */
  handleReply(env: StateEnv, from: Peer): void {
    if (from !== this.#current?.peer) return;
    this.#current = undefined;
    this.#askNext(env);
  }

  handleTimer(env: StateEnv): void {
    this.#checks.handleTimer(env.now);
    this.#askNext(env);
  }

  removePeer(peer: Peer): void {
    this.#count -= this.#wanted.get(peer)?.length ?? 0;
    this.#wanted.delete(peer);
    if (peer === this.#current?.peer) this.#current = undefined;
  }

  removeAllPeers(): void {
    for (const peer of this.#wanted.keys()) this.removePeer(peer);
  }

  #askNext(env: StateEnv): void {
    for (const [peer, wanted] of this.#wanted) {
      if (this.#ask(env, peer, wanted)) return this.#checks.set(env, CHECK_MS);
      this.removePeer(peer);
    }
  }

  /** Returns false if nothing more is expected from this member. */
  #ask(env: StateEnv, peer: Peer, wanted: Fifo<ContentReference>): boolean {
    if (this.#current !== undefined) return env.now < this.#current.untilMs;
    const count = Math.min(wanted.length, this.#fetcher.queuedCount);
    if (count < OPENING_VALUES_MIN && !this.#channels.statusOf(peer).isOpen) return false;
    const references: ContentReference[] = [];
    for (let room = BATCH_BYTES_MAX; wanted.head !== undefined && wanted.head.length <= room;) {
      const reference = wanted.shift()!;
      this.#count--;
      if (!this.#fetcher.isQueued(reference)) continue;
      references.push(reference);
      room -= reference.length;
    }
    if (references.length === 0) return false;
    const request = { type: 'values-request', references };
    this.#current = { peer, untilMs: env.now + REPLY_MS };
    return this.#channels.send(env, peer, request, undefined, REPLY_MS).state !== 'dropped';
  }
}

/** Fewer values are fetched one by one in the four round trips that a new channel takes. */
const OPENING_VALUES_MIN = 16;
/** Two holders for each key of a full map: 1 MB. */
const WANTED_MAX = 131_072;
/** Timeout of a batch. It allows for opening a channel, and for a link of 1 Mbit/s. */
const REPLY_MS = 3000;
/** Time within which the next member is asked, if the asked one has ended. */
const CHECK_MS = 20;
