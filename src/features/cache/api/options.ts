/** The options of caches and of their calls. */
import { badArgument, checkCount, checkName, checkOptionNames } from '../../../core/arguments.ts';
import { checkFunction, checkTimeout, shown } from '../../../core/arguments.ts';
import { textBytes, UsageError } from '../../../core/index.ts';
import type { AbortSignalLike } from '../../../membership/api/node-handle.ts';
import { CACHE_NAME_BYTES_MAX, KEY_BYTES_MAX, ringNameOf } from '../messages.ts';
import { TAG_BYTES_MAX, TAGS_MAX, TTL_MS_MAX } from '../messages.ts';

/** Unlike `unknown`, it lets options without a type fit a cache of any type. */
// oxlint-disable-next-line typescript/no-explicit-any
type Untyped = any;

/** Options for `cluster.cache`. */
export interface CacheOptions<T = Untyped> {
  /**
   * Time to live (TTL) of an entry, in ms: at most 86,400,000 (a day). Default: 600,000
   * (10 minutes).
   */
  readonly ttlMs?: number | undefined;
  /**
   * Memory limit for this process's entries, in bytes. The least recently used entries are evicted
   * first. At least 64 KiB. Default: 64 MiB.
   */
  readonly bytesMax?: number | undefined;
  /**
   * How long after expiry a value may still be served if its load fails or is unusually slow, in
   * ms: at most a day. The load is retried with backoff. Deleted values are never served.
   * Default: 0.
   */
  readonly staleOnErrorMs?: number | undefined;
  /**
   * How long a load may take before it fails with LOAD_TIMEOUT and its `signal` is aborted: 1 to
   * 600,000 ms. Default: 30,000.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Change this when the shape or tags of your values change. Processes share values only if their
   * versions match, but invalidations reach all versions. A string or number, limited to 127 bytes
   * including the cache name. Default: none, which counts as a separate version.
   */
  readonly version?: string | number | undefined;
  /**
   * Converts values, for example to preserve their class. Processes with a serializer don't share
   * values with processes without one. Default: none.
   */
  readonly serializer?: Serializer<T> | undefined;
}

/** Serializes and deserializes cache values. Not called for `null` or `undefined`. */
export interface Serializer<T = Untyped> {
  /** Converts a value to plain data or bytes. Bytes reach `deserialize` as a Uint8Array. */
  serialize(value: NonNullable<T>): unknown;
  /** Restores a value. Called on every read, with a fresh copy of the serialized data. */
  deserialize(data: Untyped): T;
}

/** Options for `cache.getOrLoad` and `cache.set`. */
export interface EntryOptions {
  /** Time to live of this entry, in ms: at most a day. Default: the cache's `ttlMs`. */
  readonly ttlMs?: number | undefined;
  /** Tags for use with `deleteByTag`: up to 64 distinct strings of 1 to 256 bytes. */
  readonly tags?: readonly string[] | undefined;
}

/** Options for `cache.getOrLoad`. */
export interface LoadOptions extends EntryOptions {
  /**
   * Aborting it rejects this call with the signal's reason. A load in progress continues for other
   * callers.
   */
  readonly signal?: AbortSignalLike | undefined;
}

/** A cache's options, with defaults filled in. */
export type CacheSettings = {
  readonly [Name in Exclude<keyof CacheOptions, 'version' | 'serializer'>]: number;
} & { readonly version?: string; readonly serializer?: Serializer };

export const DEFAULTS: CacheSettings = {
  ttlMs: 600_000,
  bytesMax: 64 * 2 ** 20,
  staleOnErrorMs: 0,
  timeoutMs: 30_000,
};

/** @throws UsageError BAD_OPTION */
export function settingsOf(
  name: string,
  options: CacheOptions,
  defaults: CacheSettings,
): CacheSettings {
  checkOptionNames('cache', options, [...Object.keys(DEFAULTS), 'version', 'serializer']);
  const { version = defaults.version, serializer = defaults.serializer } = options;
  for (const method of serializer === undefined ? [] : (['serialize', 'deserialize'] as const))
    checkFunction(`cache: serializer.${method}`, serializer?.[method]);
  const { ttlMs = defaults.ttlMs, bytesMax = defaults.bytesMax } = options;
  const { staleOnErrorMs = defaults.staleOnErrorMs, timeoutMs = defaults.timeoutMs } = options;
  checkCount('cache: bytesMax', bytesMax, BYTES_MIN);
  checkTimeout('cache', timeoutMs);
  const settings = {
    ttlMs: durationOf('cache: ttlMs', ttlMs, 1),
    bytesMax,
    staleOnErrorMs: durationOf('cache: staleOnErrorMs', staleOnErrorMs, 0),
    timeoutMs: Math.ceil(timeoutMs),
    ...(version !== undefined && { version: versionOf(version) }),
    ...(serializer && { serializer }),
  };
  const excess = textBytes(ringNameOf(name, formOf(settings))) - CACHE_NAME_BYTES_MAX;
  if (excess > 0) throw badArgument('cache', `shorten its name or its version by ${excess} bytes`);
  return settings;
}

/** Members share values only if this is the same for their caches. */
export function formOf({ serializer, version }: CacheSettings): string | undefined {
  return serializer === undefined ? version : `${version ?? ''}\0`;
}

export interface EntrySettings {
  readonly ttlMs: number;
  readonly tags: readonly string[];
}

/** @throws UsageError BAD_OPTION */
export function entrySettingsOf(
  what: string,
  options: EntryOptions,
  cache: { readonly ttlMs: number },
): EntrySettings {
  const { ttlMs = cache.ttlMs } = options;
  return {
    tags: tagsOf(what, options.tags ?? []),
    ttlMs: durationOf(`${what}: ttlMs`, ttlMs, 1),
  };
}

/** @throws UsageError BAD_OPTION */
function tagsOf(what: string, given: unknown): string[] {
  const tags = distinctTags(what, given);
  if (tags.length > TAGS_MAX)
    throw badArgument(`${what}: tags`, `pass at most ${TAGS_MAX} distinct tags`);
  for (const tag of tags) checkName(`${what}: tag`, tag, TAG_BYTES_MAX);
  return tags;
}

/**
 * Checks only the types, not the limits.
 *
 * @throws UsageError BAD_OPTION
 */
export function distinctTags(what: string, given: unknown): string[] {
  const tags = Array.isArray(given) ? Array.from(given, textOf) : undefined;
  if (tags?.every((tag) => typeof tag === 'string')) return [...new Set(tags)];
  throw badArgument(`${what}: tags`, 'pass an array of strings or numbers');
}

export function isUsableTag(tag: string): boolean {
  return isUsableKey(tag) && textBytes(tag) <= TAG_BYTES_MAX;
}

/** Half of a surrogate pair would arrive as another key. */
export function isUsableKey(key: string): boolean {
  return key !== '' && textBytes(key) <= KEY_BYTES_MAX && !/\p{Surrogate}/u.test(key);
}

/** An entry's key or tag. Numbers are converted to strings, so `7` and `'7'` are the same key. */
export type CacheKey = string | number | bigint;

/** Returns anything else than a number as it is, for {@link checkKey}. */
export function textOf(key: CacheKey): string {
  return typeof key === 'bigint' || Number.isFinite(key) ? String(key) : (key as string);
}

/** @throws UsageError KEY_UNUSABLE */
export function checkKey(what: string, key: string): void {
  if (typeof key !== 'string' || !isUsableKey(key))
    throw new UsageError('KEY_UNUSABLE', `${what}: ${problemOf(key)}`);
}

function problemOf(key: unknown): string {
  if (typeof key !== 'string') return `key: expected a string or a number, not ${shown(key)}`;
  if (key === '') return 'the key is empty: use at least one character';
  return textBytes(key) > KEY_BYTES_MAX
    ? `this key is ${textBytes(key)} bytes long: use at most ${KEY_BYTES_MAX}, or hash the key`
    : 'this key contains a lone surrogate, such as half of an emoji: pass key.toWellFormed()';
}

function versionOf(version: string | number): string {
  if (typeof version === 'number' && !Number.isFinite(version))
    throw badArgument(`cache: version is ${version}`, 'expected a string or a finite number');
  const text = typeof version === 'number' ? String(version) : version;
  checkName('cache: version', text, CACHE_NAME_BYTES_MAX);
  return text;
}

function durationOf(what: string, ms: unknown, min: number): number {
  if (typeof ms !== 'number' || !(ms >= min))
    throw badArgument(what, `expected a duration of at least ${min} ms, not ${shown(ms)}`);
  if (ms > TTL_MS_MAX)
    throw badArgument(what, `no entry is kept for more than a day: use at most ${TTL_MS_MAX} ms`);
  return ms;
}

/** A smaller number was probably meant as megabytes, or as a number of entries. */
const BYTES_MIN = 65_536;
