import { BATCH_COUNTERS_MAX, totalHits, type ClientHits } from './hit-table.ts';

/** Clients that one peer needs. Clients with more hits leave first, because they reach a limit. */
export class HitQueue {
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
