/**
 * Exact counting: each call for a key runs at the store that owns the key. The owner shares its
 * counts like any store, so the next owner continues with them. A store that meets another
 * one counts nothing until it has the counts of that store.
 */
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import { ADAPTER_PREFIX } from '../../features/kit/payload.ts';
import type { Ring } from '../../features/ring/api/ring.ts';
import { isClosed } from '../peer-group.ts';
import { counterOf, hasEnded, totalHits, type ClientHits, type HitCounter } from './hit-table.ts';
import { HASH_LENGTH, WINDOW_MS_MAX, type SharedHits } from './shared-hits.ts';

const callSchema = z.object({
  type: z.enum(['get', 'increment', 'decrement', 'reset']),
  key: z.string().length(HASH_LENGTH),
  /** Length of the window that this call starts if none is open. */
  windowMs: z.int().min(1).max(WINDOW_MS_MAX),
  /** The first hit beyond `limit` moves the end of the window to `forMs` after that hit. */
  block: z.object({ limit: z.uint32(), forMs: z.int().min(1).max(WINDOW_MS_MAX) }).optional(),
});
export type Call = z.infer<typeof callSchema>;

/** No window is open if `leftMs` is 0. It is a duration, because clocks differ. */
const countSchema = z.object({
  hits: z.uint32(),
  leftMs: z
    .int()
    .min(0)
    .max(2 * WINDOW_MS_MAX),
});
export type Count = z.infer<typeof countSchema>;

export class OwnerCalls {
  readonly #cluster: Cluster;
  readonly #hits: SharedHits;
  /** Name of the messages and of the ring. */
  readonly #name: string;
  readonly #ring: Ring;
  readonly #removeHandler: () => void;

  /** Closes `hits` if the role of the node forbids the calls. */
  constructor(cluster: Cluster, name: string, hits: SharedHits) {
    this.#cluster = cluster;
    this.#hits = hits;
    this.#name = `${ADAPTER_PREFIX}rate-limit/owner/${name}`;
    this.#ring = cluster.ring(this.#name);
    try {
      this.#removeHandler = cluster.receive(this.#name, ({ payload }) => {
        const { data: call } = callSchema.safeParse(payload);
        return call && this.call(call, true);
      });
    } catch (error) {
      hits.close();
      throw error;
    }
    // A store that has just started is not announced here yet.
    for (const { name: member } of this.#ring.members)
      if (member !== cluster.name && !hits.isPeer(member)) hits.fetchFrom(member, SEARCH_MS);
  }

  /**
   * Asks the stores in the order of the ring. Rejects like `send` if the owner is alive.
   *
   * @param isPassedOn true for the call of another store, which may not know a new owner yet
   */
  async call(call: Call, isPassedOn = false): Promise<Count> {
    const gone: string[] = [];
    for (;;) {
      const owner = this.#storesBefore(call.key, isPassedOn).find((name) => !gone.includes(name));
      if (owner === undefined) {
        if (this.#hits.fetching === undefined) return this.#apply(call);
        await this.#hits.fetching;
      } else {
        const count = await this.#ask(owner, call);
        if (count !== undefined) return count;
        gone.push(owner);
      }
    }
  }

  close(): void {
    this.#removeHandler();
    this.#hits.close();
  }

  /** A call is passed on only to a better rank, so that it cannot go round in a circle. */
  #storesBefore(key: string, isPassedOn: boolean): string[] {
    const names = this.#ring.owners(key, this.#cluster.members.size).map(({ name }) => name);
    const rank = names.indexOf(this.#cluster.name);
    if (rank < 0 && isPassedOn) return [];
    return (rank < 0 ? names : names.slice(0, rank)).filter((name) => this.#hits.isPeer(name));
  }

  /** Returns undefined if the member has failed, is leaving, or does not serve the call. */
  async #ask(member: string, call: Call): Promise<Count | undefined> {
    try {
      return countSchema.safeParse(await this.#cluster.send(member, this.#name, call, OPTIONS))
        .data;
    } catch (error) {
      if (error instanceof HearsayError && isClosed(error)) return undefined;
      // The owner still counts for other stores, so a second one would allow the limit again.
      throw error;
    }
  }

  #apply(call: Call): Count {
    const known = this.#hits.read(call.key);
    const nowMs = Date.now();
    const open = known && isOpen(known, nowMs) ? known : undefined;
    const change = this.#changeOf(call, open, (known?.resets ?? -1) + 1, nowMs);
    const client = change === undefined ? open : this.#hits.write(change);
    if (client === undefined || !isOpen(client, nowMs)) return { hits: 0, leftMs: 0 };
    return { hits: totalHits(client), leftMs: client.endMs! - nowMs };
  }

  /** @param resets makes a change replace all that the stores know of the client */
  #changeOf(
    call: Call,
    open: ClientHits | undefined,
    resets: number,
    nowMs: number,
  ): ClientHits | undefined {
    const { key, type, windowMs, block } = call;
    const { storeId } = this.#hits;
    const changed = (client: ClientHits, counter: HitCounter) => ({
      ...client,
      counters: [counter],
    });
    const next = { key, resets, counters: [], endMs: nowMs + windowMs };
    switch (type) {
      case 'get':
        return undefined;
      case 'increment': {
        if (block !== undefined && block.limit === (open ? totalHits(open) : 0)) {
          return changed({ ...next, endMs: nowMs + block.forMs }, [storeId, block.limit + 1, 0]);
        }
        const [, added, removed] = counterOf(open, storeId);
        return changed(open ?? next, [storeId, added + 1, removed]);
      }
      case 'decrement': {
        // An earlier owner may have counted the hit.
        const counter = open?.counters.findLast(([, added, removed]) => added > removed);
        return open && counter && changed(open, [counter[0], counter[1], counter[2] + 1]);
      }
      case 'reset':
        return changed(next, [storeId, 0, 0]);
    }
  }
}

/** False after the end of the window, and after a reset. */
function isOpen(client: ClientHits, nowMs: number): boolean {
  return !hasEnded(client, nowMs) && client.counters.some(([, added]) => added > 0);
}

/** Longest wait for a member that is not known to have a store. */
const SEARCH_MS = 1000;
/** Longer than failure detection in a small cluster, so a request outlasts a failed owner. */
const OPTIONS = { timeoutMs: 15_000 };
