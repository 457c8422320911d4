/**
 * The invalidations that this node has applied, as a version vector.
 *
 * Each instance that invalidates is an *origin*, and numbers its invalidations. No entry of this
 * node is older than a counted invalidation that hits it. So the difference between two vectors
 * shows whether a node has missed something, and whether it may take a copy from the other.
 */
import { BoundedMap, coverageMark } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import { ORIGINS_MAX, TTL_MS_MAX, type Progress, type Target } from './messages.ts';

/** The latest invalidation of an origin. */
export interface Origin {
  readonly id: number;
  readonly seq: number;
  readonly atMs: number;
}

export interface Applied extends Target {
  readonly origin: number;
  readonly seq: number;
  /** True for a `set` of a key that this node owns. */
  readonly isOwnedSet: boolean;
}

/** What this node knows of the vector of another one. That one may be further, but not behind. */
export class RemoteVector {
  /** No change up to this version was lost. */
  version = 0;
  /** True if a later change was lost. The reply to a sync repeats it. */
  hasGap = false;
  readonly origins = new BoundedMap<number, Origin>(2 * ORIGINS_MAX);

  seqOf(id: number): number {
    return this.origins.get(id)?.seq ?? 0;
  }

  apply({ origins, since, version }: Progress, now: number): void {
    for (const { id, seq, ageMs } of origins)
      this.origins.setNewest(id, { id, seq, atMs: now - ageMs });
    this.hasGap = since > this.version;
    if (!this.hasGap) this.version = version;
  }
}

export class History {
  /** Counts the changes of the vector, so that a message carries only the new ones. */
  version = 0;
  /** Number of invalidations that have arrived. */
  count = 0;
  readonly #byId = new Map<number, Origin & { readonly version: number }>();
  /** The same, in the order of their last change. */
  readonly #origins: (Origin & { readonly version: number })[] = [];
  readonly #recent = new Fifo<Applied>();
  /** Origins that were last active before this time have had to make room. */
  #forgottenMs = -Infinity;

  get size(): number {
    return this.#origins.length;
  }

  seqOf(id: number): number {
    return this.#byId.get(id)?.seq ?? 0;
  }

  add(applied: Applied, now: number): void {
    if (applied.seq <= this.seqOf(applied.origin)) return;
    this.advance({ id: applied.origin, seq: applied.seq, atMs: now });
    this.count++;
    this.#recent.push(applied);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
  }

  /** Counts all invalidations up to this one. If that skips any, the caller drops all entries. */
  advance({ id, seq, atMs }: Origin): void {
    this.#forget(id);
    if (this.size === ORIGINS_MAX) {
      const oldest = this.#origins.reduce((a, b) => (a.atMs < b.atMs ? a : b));
      this.#forgottenMs = Math.max(this.#forgottenMs, oldest.atMs + EDGE_MS);
      this.#forget(oldest.id);
    }
    const origin = { id, seq, atMs, version: ++this.version };
    this.#origins.push(origin);
    this.#byId.set(id, origin);
  }

  progressSince(since: number, now: number): Progress {
    const origins = [];
    for (let i = this.size - 1; i >= 0 && this.#origins[i]!.version > since; i--) {
      const { id, seq, atMs } = this.#origins[i]!;
      origins.push({ id, seq, ageMs: Math.floor(now - atMs) });
    }
    return { since, version: this.version, origins };
  }

  /** Returns those origins of which this node lacks invalidations. */
  missing(origins: Iterable<Origin>, now: number): Origin[] {
    const horizonMs = Math.max(this.#forgottenMs, now - RELEVANT_MS);
    return [...origins].filter(({ id, seq, atMs }) => atMs > horizonMs && seq > this.seqOf(id));
  }

  /** True if an invalidation that the sender of a copy had not applied may hit that copy. */
  outdates(sender: RemoteVector, beganMs: number, hits: (applied: Applied) => boolean): boolean {
    for (const { id, seq, atMs } of this.#origins) {
      const known = sender.seqOf(id);
      if (known >= seq || atMs + CLOCK_MARGIN_MS < beganMs) continue;
      if (atMs < this.#forgottenMs + EDGE_MS) continue; // The sender may have forgotten it.
      let unchecked = seq - known;
      for (let i = this.#recent.length - 1; i >= 0 && unchecked > 0; i--) {
        const applied = this.#recent.at(i)!;
        if (applied.origin !== id) continue;
        if (applied.seq <= known || hits(applied)) break;
        unchecked--;
      }
      if (unchecked === 0) continue;
      coverageMark('cache-copy-refused');
      return true;
    }
    return false;
  }

  /** True if an invalidation that has arrived since this `count` may be one of those that hit. */
  hasSince(count: number, hits: (applied: Applied) => boolean): boolean {
    const { length } = this.#recent;
    for (let i = length - (this.count - count); i < length; i++)
      if (i < 0 || hits(this.#recent.at(i)!)) return true;
    return false;
  }

  removeExpired(now: number): void {
    for (const { id, atMs } of this.#byId.values()) if (atMs < now - KEPT_MS) this.#forget(id);
  }

  #forget(id: number): void {
    const origin = this.#byId.get(id);
    if (origin === undefined) return;
    this.#byId.delete(id);
    this.#origins.splice(this.#origins.lastIndexOf(origin), 1);
  }
}

/** A copy from a member that lags by more invalidations is refused. They take about 1 MB. */
const RECENT_MAX = 8192;
/** Times that were passed on as durations differ by less than this between members. */
const CLOCK_MARGIN_MS = 600_000;
/** They usually differ by less than this, so full vectors forget the same origins. */
const EDGE_MS = 1000;
/** An older invalidation hits only expired entries, even after the longest load. */
const RELEVANT_MS = TTL_MS_MAX + 2 * CLOCK_MARGIN_MS;
/** Longer, so that a forgotten origin does not come back as a missed one. */
const KEPT_MS = RELEVANT_MS + 2 * CLOCK_MARGIN_MS;
