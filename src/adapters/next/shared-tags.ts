/** Applies the updates of tags that this process and the others make. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { ALL_TAGS, hashTag, nowMs, slotOf, TagTable, type EntryFreshness } from './tag-table.ts';
import {
  newUpdate,
  PREFIX,
  tagUpdate,
  TOPIC,
  UpdateSender,
  type TagUpdate,
} from './update-sender.ts';

/** The profile passed to `revalidateTag`. `expire` is in seconds. */
export interface Durations {
  readonly expire?: number | undefined;
}

export class SharedTags {
  readonly #updated = new TagTable();
  /** Times at which outdated computations ended. */
  readonly #finished = new TagTable();
  /** Ids of the latest applied updates of each slot. */
  readonly #seen = new Map<number, number[]>();
  /** Next.js passes the same array to each handler. */
  readonly #calls = new WeakMap<readonly string[], Promise<void>>();
  readonly #sender: UpdateSender;
  /** Start of the first process of this cluster. Earlier updates are forgotten. */
  #historyMs = nowMs();

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#sender = new UpdateSender(logger);
  }

  /** Call after each join. */
  attach(cluster: Cluster): void {
    const handleChange = ({ key, value }: { key: string; value: unknown }): void => {
      if (key === HISTORY_KEY) this.#extendHistory(value);
      else if (key.startsWith(PREFIX)) this.#receive(value);
    };
    cluster.on('map-changed', handleChange);
    this.#load(cluster);
    const stopListening = cluster.topic(TOPIC).on(
      ({ type, value, replayed }) => {
        if (Array.isArray(value)) for (const update of value) this.#receive(update);
        if (type === 'gap' && !replayed) this.#updated.update(ALL_TAGS, 0);
      },
      { replay: true },
    );
    cluster.once('closed', () => {
      this.#sender.stop();
      cluster.off('map-changed', handleChange);
      stopListening();
    });
    this.#sender.use(cluster);
  }

  /** False if a page of a build from this time may have been invalidated without a trace. */
  knowsUpdatesSince(builtMs: number): boolean {
    return this.#historyMs < builtMs + FIRST_START_MS;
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

  #load(cluster: Cluster): void {
    if (!cluster.map.isOpen) {
      void cluster.synced.then(() => cluster.map.isOpen && this.#load(cluster));
      return;
    }
    const knownMs = cluster.map.get(HISTORY_KEY);
    this.#extendHistory(knownMs);
    // Without this key, later processes only render more.
    if (knownMs === undefined) cluster.map.set(HISTORY_KEY, this.#historyMs).catch(() => {});
    for (const value of cluster.map.values(PREFIX)) {
      const update = this.#receive(value);
      if (update !== undefined) this.#updated.update(slotOf(update.hash), 0);
    }
  }

  async #send(hashes: readonly number[], expireMs: number): Promise<void> {
    if (hashes.length > SINGLE_TAGS_MAX) return this.#send([ALL_TAGS], expireMs);
    const updates = hashes.map((hash) => newUpdate(hash, expireMs));
    for (const update of updates) this.#apply(update);
    return this.#sender.send(updates);
  }

  #extendHistory(sinceMs: unknown): void {
    if (typeof sinceMs === 'number') this.#historyMs = Math.min(this.#historyMs, sinceMs);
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

const HISTORY_KEY = `${PREFIX}since`;
/** A cluster that starts this soon after a build counts as its first. Also covers clock errors. */
const FIRST_START_MS = 600_000;
/** JSON has no `Infinity`. */
const NEVER_MS = Number.MAX_SAFE_INTEGER;
/** More tags at once count as all tags, because their writes would block the process. */
const SINGLE_TAGS_MAX = 2000;
/** At most 4 MB for all slots. A forgotten id only expires entries once more. */
const SEEN_MAX = 32;
