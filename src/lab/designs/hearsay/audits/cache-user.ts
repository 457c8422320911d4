/** A program that uses a cache at random, on one instance of a scenario. */
import type { NodeId, Random } from '../../../../core/index.ts';
import type { CallEnded } from '../../../../features/cache/env.ts';
import { cacheFeature } from '../../../../features/cache/index.ts';
import type { LocalCache } from '../../../../features/cache/local-cache.ts';
import type { Target } from '../../../../features/cache/messages.ts';
import type { CacheFeature } from '../../../../features/cache/protocol.ts';
import type { HearsaySimulationHost } from '../hearsay-simulation.ts';
import type { Program } from './programs.ts';

/** `step` orders the moments of one millisecond. */
export interface Moment {
  readonly step: number;
  readonly atMs: number;
}

export interface CacheCall {
  readonly user: CacheUser;
  readonly kind: 'get' | 'getOrLoad' | 'set' | 'invalidate';
  readonly target: Target;
  readonly start: Moment;
}

/** What a user reports to its audit. Values are the texts that `newValue` has returned. */
export interface CacheRecord {
  now(): Moment;
  /** A load or a `set` begins. */
  newValue(call: CacheCall, ttlMs: number): string;
  handleLoaded(value: string): void;
  handleRead(call: CacheCall, value: unknown, staleMs?: number): void;
  handleWriting(call: CacheCall): (event: CallEnded & { type: 'cache-written' }) => void;
}

export interface CacheHabits {
  readonly isSickly: boolean;
  readonly version: string | undefined;
}

export class CacheUser {
  readonly host: HearsaySimulationHost;
  readonly instance: NodeId;
  readonly version: string | undefined;
  /** Calls that wait for the protocol, by id. */
  readonly open = new Map<number, { readonly call: CacheCall; end(event: CallEnded): void }>();
  readonly #program: Program;
  /** True if loads fail or hang for long, set their own tags, and expired values stand in. */
  readonly #isSickly: boolean;
  readonly #random: Random;
  readonly #record: CacheRecord;
  readonly #feature: CacheFeature;
  readonly #cache: LocalCache;
  #lastId = 0;

  constructor(
    program: Program,
    random: Random,
    record: CacheRecord,
    { isSickly, version }: CacheHabits,
  ) {
    this.#isSickly = isSickly;
    this.version = version;
    this.host = program.host;
    this.instance = program.instance;
    this.#program = program;
    this.#random = random;
    this.#record = record;
    this.#feature = this.host.protocol.feature(cacheFeature);
    // A small cache has room for three entries.
    const limits = {
      bytesMax: random.below(4) === 0 ? 2000 : 2 ** 20,
      staleMs: isSickly ? STALE_MS : 0,
    };
    this.#cache = this.host.call((_, env) => this.#feature.open(env, 'cache', limits, version));
  }

  get isUp(): boolean {
    return this.#program.phase === 'running';
  }

  /** Makes one call. Low keys are frequent, so that their calls race while the others grow old. */
  act(writesPercent: number): void {
    const random = this.#random;
    const key = `k${Math.min(random.below(KEYS), random.below(KEYS))}`;
    const [kind, scope] =
      random.below(100) < writesPercent
        ? WRITES[random.below(WRITES.length)]!
        : ([random.below(4) === 0 ? 'get' : 'getOrLoad', 'key'] as const);
    const target = { cache: 'cache', scope, name: scope === 'tag' ? tagsOf(key)[0]! : key };
    const call = { user: this, kind, target, start: this.#record.now() };
    if (kind === 'get' || kind === 'getOrLoad') this.#read(++this.#lastId, call);
    else this.#write(++this.#lastId, call);
  }

  #read(id: number, call: CacheCall): void {
    const [cache, key] = [this.#cache, call.target.name];
    const hit = this.host.call((_, env) => this.#feature.hit(env, cache, key));
    if (hit !== undefined) return this.#record.handleRead(call, hit.value);
    const tags = this.#isSickly && this.#random.below(2) === 0 ? [] : tagsOf(key);
    const end = (event: CallEnded): void => {
      if (event.type === 'cache-read')
        this.#record.handleRead(call, event.value, event.isStale ? STALE_MS : 0);
      if (event.type === 'cache-load-due')
        this.#load(event, call, tags.length === 0 ? tagsOf(key) : undefined);
    };
    this.open.set(id, { call, end });
    const loadMs = call.kind === 'get' ? 0 : LOAD_TIMEOUT_MS;
    this.host.call((_, env) => this.#feature.read(env, { id, cache, key, tags, loadMs }));
  }

  #load(
    { id, overdueMs = Infinity }: CallEnded & { type: 'cache-load-due' },
    call: CacheCall,
    finalTags: string[] | undefined,
  ): void {
    const [feature, random] = [this.#feature, this.#random];
    const ttlMs = this.#drawTtl();
    const value = this.#record.newValue(call, ttlMs);
    const isDown = this.#isSickly && call.start.atMs % (3 * OUTAGE_MS) < OUTAGE_MS;
    const fails = random.below(10) === 0 || isDown;
    const hangs = this.#isSickly && random.below(10) === 0;
    const loadMs = hangs ? LOAD_TIMEOUT_MS : random.below(LOADS_MS[random.below(LOADS_MS.length)]!);
    if (overdueMs < loadMs) this.#program.after(overdueMs, () => this.#readStale(call));
    this.#program.after(loadMs, () => {
      if (fails || hangs) {
        this.host.call((_, env) => feature.failLoad(env, id, 'failed', hangs));
        if (this.#isSickly) this.#readStale(call);
      } else if (this.#isSickly && random.below(20) === 0) {
        this.host.call((_, env) => feature.misses.cancelLoad(env, id));
      } else {
        this.#record.handleLoaded(value);
        this.host.call((_, env) => feature.misses.finishLoad(env, id, value, ttlMs, finalTags));
      }
    });
  }

  /** Counts as a new call, so it must respect the invalidations that have ended during the load. */
  #readStale(first: CacheCall): void {
    const id = ++this.#lastId;
    const call = { ...first, kind: 'get' as const, start: this.#record.now() };
    const end = (event: CallEnded & { type: 'cache-read' }): void =>
      this.#record.handleRead(call, event.value, event.isStale ? STALE_MS : 0);
    this.open.set(id, { call, end });
    this.host.call((_, env) => this.#feature.readStale(env, id, this.#cache, call.target.name));
  }

  #write(id: number, call: CacheCall): void {
    const { kind, target } = call;
    const ttlMs = this.#drawTtl();
    const replacement =
      kind === 'set'
        ? { value: this.#record.newValue(call, ttlMs), tags: tagsOf(target.name), ttlMs }
        : undefined;
    this.open.set(id, { call, end: this.#record.handleWriting(call) });
    this.host.call((_, env) => this.#feature.write(env, id, target, replacement));
  }

  #drawTtl(): number {
    return this.#random.below(this.#isSickly ? 2 : 8) === 0 ? 2000 : 3_600_000;
  }
}

export function tagsOf(key: string): string[] {
  return [`t${Number(key.slice(1)) % 4}`];
}

export const LOAD_TIMEOUT_MS = 4000;
const KEYS = 8;
const STALE_MS = 10_000;
/** The source of sickly users is down this long, and then works for twice as long. */
const OUTAGE_MS = 6000;
/** Longest times of loads: shorter than a round trip, and longer than a sync. */
const LOADS_MS = [2, 50, 300, 3000];
/** Mostly single keys, because a wide invalidation hides one that was missed. */
const WRITES = [
  ...Array.from({ length: 10 }, () => ['invalidate', 'key'] as const),
  ...Array.from({ length: 6 }, () => ['set', 'key'] as const),
  ...Array.from({ length: 3 }, () => ['invalidate', 'tag'] as const),
  ['invalidate', 'all'] as const,
];
