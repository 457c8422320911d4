/** Keeps the hits of the current window, and exchanges them with the other stores. */
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import { PeerGroup } from '../peer-group.ts';
import { BATCH_COUNTERS_MAX, HitTable, type ClientHits, totalHits } from './hit-table.ts';

export class SharedHits {
  /** The default of express-rate-limit, until it calls `init`. */
  windowMs = 60_000;
  readonly #group: PeerGroup;
  readonly #table: HitTable;
  readonly #queues = new Map<string, HitQueue>();
  readonly #timer: NodeJS.Timeout;
  #endMs = 0;

  constructor(cluster: Cluster, name: string, syncMs: number, countersMax: number) {
    this.#table = new HitTable(countersMax, (client) => {
      for (const queue of this.#queues.values()) queue.delete(client);
    });
    this.#group = new PeerGroup(cluster, 'rate-limit', name, {
      added: (peer) => {
        const queue = new HitQueue();
        for (const client of this.#table.values()) queue.add(client);
        this.#queues.set(peer, queue);
      },
      removed: (peer) => this.#queues.delete(peer),
      received: (from, payload) => this.#receive(from, payload),
    });
    this.#group.open();
    this.#timer = setInterval(() => {
      this.#advanceWindow();
      for (const [peer, queue] of this.#queues) if (!queue.isSending) void this.#send(peer, queue);
    }, syncMs).unref();
  }

  /** End of the window of the last `read`, in ms since 1970. */
  get endMs(): number {
    return this.#endMs;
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
    for (const [peer, queue] of this.#queues) void this.#send(peer, queue);
    this.#group.close();
  }

  #advanceWindow(): void {
    const endMs = (Math.floor(Date.now() / this.windowMs) + 1) * this.windowMs;
    if (endMs === this.#endMs) return;
    this.#endMs = endMs;
    this.#table.clear();
    for (const queue of this.#queues.values()) queue.clear();
  }

  async #send(peer: string, queue: HitQueue): Promise<void> {
    const clients = queue.takeBatch();
    if (clients.length === 0) return;
    queue.isSending = true;
    const batch = { windowMs: this.windowMs, endMs: this.#endMs, clients };
    const isDone = await this.#group.send(peer, batch).catch(() => false);
    queue.isSending = false;
    if (isDone === true) return;
    for (const client of clients) if (this.#table.get(client.key) === client) queue.add(client);
  }

  /** Returns false if the sender must repeat the batch, because its window has not started here. */
  #receive(from: string, payload: unknown): boolean {
    const { data: batch } = batchSchema.safeParse(payload);
    if (batch?.windowMs !== this.windowMs) return true;
    this.#advanceWindow();
    if (batch.endMs !== this.#endMs) return batch.endMs < this.#endMs;
    for (const received of batch.clients) {
      const client = this.#table.merge(received);
      if (client.resets > received.resets) this.#queues.get(from)?.add(client);
    }
    return true;
  }
}

/** Characters of a hashed key. 96 bits prevent a chosen collision with another client. */
export const HASH_LENGTH = 16;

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

/** Clients that one peer needs. Clients with more hits leave first, because they reach a limit. */
class HitQueue {
  isSending = false;
  /** The index is the logarithm of the hits. */
  readonly #ranks: Set<ClientHits>[] = [];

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
