/** Keeps the hits of the current window, and exchanges them with the other stores. */
import { randomInt } from 'node:crypto';
import { z } from 'zod';
import { badArgument } from '../../core/arguments.ts';
import { ReportLimit } from '../../core/index.ts';
import { beforeLeave } from '../../cluster/before-leave.ts';
import { printable } from '../../core/printable.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isGuest } from '../../membership/members/guest.ts';
import { PeerGroup } from '../peer-group.ts';
import { BATCH_COUNTERS_MAX, hasEnded, HitTable, type ClientHits, totalHits } from './hit-table.ts';

export interface SharedHitsOptions {
  readonly name: string;
  readonly syncMs: number;
  readonly countersMax: number;
  /** True if each client has its own window. Such stores share only with each other. */
  readonly exact: boolean;
}

export class SharedHits {
  /** Identifies the counters of this store. */
  readonly storeId = randomInt(STORE_IDS);
  readonly #cluster: Cluster;
  readonly #options: SharedHitsOptions;
  readonly #group: PeerGroup;
  readonly #table: HitTable;
  readonly #queues = new Map<string, HitQueue>();
  /** Open requests for the counts of other members. */
  readonly #fetches = new Set<Promise<unknown>>();
  /** Members that have asked for the counts before this node took them for alive. */
  readonly #earlyAskers = new Map<string, () => void>();
  readonly #timer: NodeJS.Timeout;
  #windowMs: number | undefined;
  #endMs = 0;
  readonly #warnings = new ReportLimit();

  constructor(cluster: Cluster, options: SharedHitsOptions) {
    const { countersMax, exact, name, syncMs } = options;
    this.#cluster = cluster;
    this.#options = options;
    this.#table = new HitTable(countersMax, (client) => {
      for (const queue of this.#queues.values()) queue.delete(client);
    });
    this.#group = new PeerGroup(cluster, exact ? 'rate-limit/exact' : 'rate-limit', name, {
      added: (peer) => {
        const queue = new HitQueue();
        for (const client of this.#table.values()) queue.add(client);
        this.#queues.set(peer, queue);
        this.#earlyAskers.get(peer)?.();
        this.fetchFrom(peer, FETCH_MS);
      },
      removed: (peer) => this.#queues.delete(peer),
      received: (from, payload) =>
        payload === FETCH ? this.#handleFetch(from) : this.#receive(from, payload),
    });
    this.#group.open();
    beforeLeave(cluster).add(this.#sendAll);
    this.#timer = setInterval(() => {
      this.#advanceWindow();
      for (const [peer, queue] of this.#queues)
        if (!queue.isSending && !queue.isEmpty) void this.#send(peer, queue);
    }, syncMs).unref();
  }

  /** The default of express-rate-limit, until it calls `init`. */
  get windowMs(): number {
    return this.#windowMs ?? 60_000;
  }

  set windowMs(ms: number) {
    this.#windowMs = ms;
  }

  /** End of the common window of the last `read`, in ms since 1970. */
  get endMs(): number {
    return this.#endMs;
  }

  /** Resolves when the counts that this store has asked for are here. Undefined if they are. */
  get fetching(): Promise<unknown> | undefined {
    return this.#fetches.values().next().value;
  }

  /** Asks a member for all its counts. From its answer on, that member knows this store. */
  fetchFrom(member: string, timeoutMs: number): void {
    if (isGuest(this.#cluster.self)) return;
    const end = (): boolean => this.#fetches.delete(fetch);
    // A member that does not answer has no store, or sends its counts when it can.
    const fetch = this.#group.send(member, FETCH, timeoutMs).then(end, end);
    this.#fetches.add(fetch);
  }

  /** A guest knows neither the window nor the earlier resets, which a new one must exceed. */
  checkCanReset(): void {
    if (this.#cluster.phase === 'running' && isGuest(this.#cluster.self))
      throw badArgument(
        'resetKey',
        'a guest cannot reset with `exact: false`: call it in a server',
      );
  }

  isPeer(member: string): boolean {
    return this.#group.has(member);
  }

  read(key: string): ClientHits | undefined {
    this.#advanceWindow();
    return this.#table.get(key);
  }

  write(change: ClientHits): ClientHits {
    const client = this.#table.merge(change);
    for (const queue of this.#queues.values()) queue.add(client);
    return client;
  }

  close(): void {
    clearInterval(this.#timer);
    beforeLeave(this.#cluster).delete(this.#sendAll);
    this.#sendAll();
    this.#group.close();
  }

  #advanceWindow(): void {
    const nowMs = Date.now();
    const periodMs = this.#options.exact ? KEEP_MS : this.windowMs;
    const endMs = (Math.floor(nowMs / periodMs) + 1) * periodMs;
    if (endMs === this.#endMs) return;
    this.#endMs = endMs;
    if (this.#options.exact) return this.#table.removeEndedBefore(nowMs - KEEP_MS);
    this.#table.clear();
    for (const queue of this.#queues.values()) queue.clear();
  }

  readonly #sendAll = (): void => {
    for (const [peer, queue] of this.#queues) void this.#flush(peer, queue);
  };

  async #handleFetch(from: string): Promise<void> {
    if (!this.isPeer(from)) {
      await new Promise<void>((resolve) => {
        this.#earlyAskers.set(from, resolve);
        setTimeout(resolve, FETCH_MS).unref();
      });
      this.#earlyAskers.delete(from);
    }
    const queue = this.#queues.get(from);
    if (queue !== undefined) await this.#flush(from, queue);
  }

  /** Sends at least one batch, because its answer shows that all earlier ones have arrived. */
  async #flush(peer: string, queue: HitQueue): Promise<void> {
    const sent = [this.#send(peer, queue)];
    while (!queue.isEmpty) sent.push(this.#send(peer, queue));
    await Promise.all(sent);
  }

  async #send(peer: string, queue: HitQueue): Promise<void> {
    const clients = queue.takeBatch();
    queue.isSending = true;
    const batch = { windowMs: this.windowMs, endMs: this.#endMs, clients };
    const isDone = await this.#group.send(peer, batch).catch(() => false);
    queue.isSending = false;
    if (isDone === true) return;
    for (const client of clients) if (this.#table.get(client.key) === client) queue.add(client);
  }

  /** Returns false if the sender must repeat the batch, because its window has not started here. */
  #receive(from: string, payload: unknown): boolean {
    const { exact } = this.#options;
    const { data: batch } = (exact ? exactBatchSchema : batchSchema).safeParse(payload);
    if (batch === undefined || batch.clients.length === 0) return true;
    this.#advanceWindow();
    if (batch.windowMs !== this.windowMs) {
      this.#warnOfWindow(from, batch.windowMs);
      if (!exact) return this.#windowMs !== undefined;
    }
    if (!exact && batch.endMs !== this.#endMs) return batch.endMs < this.#endMs;
    for (const received of batch.clients) {
      const known = this.#table.get(received.key);
      // An ended window still replaces the reset before it, which would shorten the next window.
      const followsReset = known && known.resets < received.resets && totalHits(known) === 0;
      if (hasEnded(received) && !followsReset) continue;
      const client = this.#table.merge(received);
      if (client.resets > received.resets) this.#queues.get(from)?.add(client);
    }
    return true;
  }

  #warnOfWindow(from: string, windowMs: number): void {
    if (this.#windowMs === undefined || !this.#warnings.isFirst()) return;
    const { exact, name } = this.#options;
    const effect = exact ? 'mixes window lengths' : 'cannot share counts with a member';
    const problem = `${printable(from)} uses windowMs ${windowMs}, not ${this.#windowMs}`;
    const advice = 'give both the same window, or different names';
    const text = `store "${name}" ${effect}, because ${problem}: ${advice}`;
    process.emitWarning(`hearsay/rate-limit: ${text}`, { code: 'BAD_OPTION' });
  }
}

/** Asks for all counts. */
const FETCH = 'fetch';
/** Longest wait for the counts of a store. A full table needs about a second. */
const FETCH_MS = 5000;
/** V8 stores smaller numbers without an allocation. */
const STORE_IDS = 2 ** 30;
/** An ended window stays so long, so that the next one replaces it at stores with a slow clock. */
const KEEP_MS = 60_000;
/** Characters of a hashed key. 96 bits prevent a chosen collision with another client. */
export const HASH_LENGTH = 16;
/** The end of a longer window might not fit a Date. */
export const WINDOW_MS_MAX = 4e15;

const clientSchema = z.object({
  key: z.string().length(HASH_LENGTH),
  resets: z.uint32(),
  counters: z
    .array(z.tuple([z.uint32(), z.uint32(), z.uint32()]))
    .min(1)
    .max(BATCH_COUNTERS_MAX),
});
const batchSchema = z.object({
  windowMs: z.number(),
  endMs: z.number(),
  clients: z.array(clientSchema).max(BATCH_COUNTERS_MAX),
});
const exactBatchSchema = batchSchema.extend({
  clients: z
    .array(clientSchema.extend({ endMs: z.int().max(2 * WINDOW_MS_MAX) }))
    .max(BATCH_COUNTERS_MAX),
});

/** Clients that one peer needs. Clients with more hits leave first, because they reach a limit. */
class HitQueue {
  isSending = false;
  /** The index is the logarithm of the hits. */
  readonly #ranks: Set<ClientHits>[] = [];

  get isEmpty(): boolean {
    return this.#ranks.every(({ size }) => size === 0);
  }

  add(client: ClientHits): void {
    this.delete(client);
    const rank = Math.floor(Math.log2(totalHits(client) || 1));
    while (this.#ranks.length <= rank) this.#ranks.push(new Set());
    this.#ranks[rank]!.add(client);
  }

  delete(client: ClientHits): void {
    for (const clients of this.#ranks) clients.delete(client);
  }

  clear(): void {
    this.#ranks.length = 0;
  }

  /** Removes and returns the clients for one message. */
  takeBatch(): ClientHits[] {
    const batch: ClientHits[] = [];
    let room = BATCH_COUNTERS_MAX;
    for (const clients of this.#ranks.toReversed()) {
      for (const client of clients) {
        room -= client.counters.length;
        if (room < 0) return batch;
        clients.delete(client);
        batch.push(client);
      }
    }
    return batch;
  }
}
