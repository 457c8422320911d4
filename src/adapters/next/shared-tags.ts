/**
 * Spreads updates of tags in two ways. The map keeps the last update of each slot without a time
 * limit, but loses one of two concurrent writes. A topic delivers all, but forgets old updates.
 */
import { randomInt } from 'node:crypto';
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { HearsayError } from '../../core/index.ts';
import { ALL_TAGS, hashTag, slotOf, TagTable, type EntryFreshness } from './tag-table.ts';

/** Profile of `revalidateTag`. `expire` is in seconds. */
export interface Durations {
  readonly expire?: number | undefined;
}

const tagUpdate = z.object({
  id: z.number(),
  /** Hash of a tag, or a slot. */
  hash: z.int().min(0),
  expireMs: z.number().min(0),
  /** Id of the update that this update replaces in the map. */
  previous: z.number().optional(),
});
type TagUpdate = z.infer<typeof tagUpdate>;

export class SharedTags {
  readonly #updated = new TagTable();
  /** Times at which outdated computations ended. */
  readonly #finished = new TagTable();
  /** Ids of the latest applied updates of each slot. */
  readonly #seen = new Map<number, number[]>();
  readonly #unsentSlots = new Set<number>();
  /** Next.js passes the same array to each handler. */
  readonly #calls = new WeakMap<readonly string[], Promise<void>>();
  readonly #logger: Pick<Logger, 'warn'>;
  #cluster: Cluster | undefined;

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger;
  }

  /** Call after each join. */
  attach(cluster: Cluster): void {
    this.#cluster = cluster;
    const handleChange = ({ key, value }: { key: string; value: unknown }): void => {
      if (key.startsWith(PREFIX)) this.#receive(value);
    };
    cluster.on('map-changed', handleChange);
    for (const value of cluster.map.values(PREFIX)) {
      const update = this.#receive(value);
      if (update !== undefined) this.#updated.update(slotOf(update.hash), 0);
    }
    const stopListening = cluster.topic(TOPIC).on(
      ({ type, value, replayed }) => {
        if (Array.isArray(value)) for (const update of value) this.#receive(update);
        if (type === 'gap' && !replayed) this.#updated.update(ALL_TAGS, 0);
      },
      { replay: true },
    );
    cluster.once('closed', () => {
      this.#cluster = undefined;
      cluster.off('map-changed', handleChange);
      stopListening();
    });
    this.#sendUnsent();
  }

  freshness(tags: readonly string[], startedMs: number): EntryFreshness {
    const hashes = tags.map(hashTag);
    const both = [this.#updated, this.#finished].map((table) => table.freshness(hashes, startedMs));
    if (both.includes('expired')) return 'expired';
    return both.includes('stale') ? 'stale' : 'fresh';
  }

  /**
   * Repeats, in this process, the updates that arrived during a computation. Next.js shares running
   * computations, so a page that started after the update can contain the outdated result.
   */
  handleComputed(tags: readonly string[], startedMs: number): void {
    for (const hash of tags.map(hashTag)) {
      const freshness = this.#updated.freshness([hash], startedMs);
      if (freshness !== 'fresh') this.#finished.update(hash, freshness === 'stale' ? NEVER_MS : 0);
    }
  }

  /** Takes effect here at once, and waits briefly for the other members. Never rejects. */
  async update(tags: readonly string[], durations: Durations = { expire: 0 }): Promise<void> {
    const wantedMs = (durations.expire ?? Infinity) * 1000;
    const expireMs = wantedMs > 0 ? Math.min(wantedMs, NEVER_MS) : 0;
    if (!this.#calls.has(tags)) this.#calls.set(tags, this.#send(tags.map(hashTag), expireMs));
    return this.#calls.get(tags);
  }

  async #send(hashes: readonly number[], expireMs: number): Promise<void> {
    if (hashes.length > SINGLE_TAGS_MAX) return this.#send([ALL_TAGS], expireMs);
    const cluster = this.#cluster;
    if (cluster === undefined) {
      for (const hash of hashes) {
        this.#updated.update(hash, expireMs);
        this.#unsentSlots.add(slotOf(hash));
      }
      return;
    }
    const replicas = hashes.length > CONFIRMED_TAGS_MAX ? 0 : cluster.members.size - 1;
    const options = replicas > 0 ? { replicas, timeoutMs: CONFIRM_MS } : undefined;
    const writes: Promise<void>[] = [];
    const updates = hashes.map((hash) => {
      const key = `${PREFIX}${slotOf(hash)}`;
      const previous = tagUpdate.optional().safeParse(cluster.map.get(key)).data?.id;
      const update = { id: randomInt(2 ** 47), hash, expireMs, previous };
      this.#apply(update);
      writes.push(cluster.map.set(key, update, options));
      return update;
    });
    while (updates.length > 0) writes.push(this.#publish(cluster, updates.splice(0, BATCH_MAX)));
    await Promise.all(writes).catch((error: unknown) => {
      if (error instanceof HearsayError && error.code === 'WRITE_TIMEOUT') return;
      this.#logger.warn(`hearsay/next: new processes may miss an updated tag: ${String(error)}`);
    });
  }

  async #publish(cluster: Cluster, updates: readonly TagUpdate[]): Promise<void> {
    const topic = cluster.topic<readonly TagUpdate[]>(TOPIC);
    try {
      await topic.publish(updates);
    } catch (error) {
      const isWaiting = this.#unsentSlots.size > 0;
      for (const { hash } of updates) this.#unsentSlots.add(slotOf(hash));
      if (isWaiting || !(error instanceof HearsayError && error.code === 'QUEUE_FULL')) return;
      topic.drained().then(
        () => this.#sendUnsent(),
        () => {}, // The next join sends the slots.
      );
    }
  }

  #sendUnsent(): void {
    const slots = [...this.#unsentSlots];
    this.#unsentSlots.clear();
    void this.#send(slots, 0);
  }

  #receive(value: unknown): TagUpdate | undefined {
    const update = tagUpdate.safeParse(value).data;
    if (update !== undefined) this.#apply(update);
    return update;
  }

  #apply({ id, hash, expireMs, previous }: TagUpdate): void {
    const slot = slotOf(hash);
    const seen = this.#seen.get(slot) ?? [];
    if (seen.includes(id)) return;
    this.#updated.update(hash, expireMs);
    // A missed update may belong to any tag of the slot.
    if (previous !== undefined && !seen.includes(previous)) this.#updated.update(slot, 0);
    this.#seen.set(slot, [id, ...seen].slice(0, SEEN_MAX));
  }
}

const TOPIC = 'hearsay/next';
const PREFIX = `${TOPIC}/`;
/** JSON has no `Infinity`. */
const NEVER_MS = Number.MAX_SAFE_INTEGER;
/** More tags at once count as all tags, because their writes would block the process. */
const SINGLE_TAGS_MAX = 2000;
/** Updates in one event, 100 bytes each. */
const BATCH_MAX = 500;
/** Enough for two retries of a lost packet. A crashed member delays updates by this time. */
const CONFIRM_MS = 250;
/** Each confirmation takes two packets for each member. */
const CONFIRMED_TAGS_MAX = 16;
/** At most 4 MB for all slots. A forgotten id only expires entries once more. */
const SEEN_MAX = 32;
