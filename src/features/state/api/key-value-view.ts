import { lengthOf, type HeldValue } from '../entries/value.ts';
import { badArgument, checkCount, checkOptionNames, checkText } from '../../../core/arguments.ts';
import { limitArguments } from '../../../membership/api/limit-arguments.ts';
import { type Content } from '../../kit/content.ts';
import { EventStream, streamOptions } from '../../kit/event-stream.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { isPattern, literalPrefix, matchesAny, patternError } from '../../kit/redis-habits.ts';
import type { StateFeature } from '../protocol.ts';
import { fromHeld, changeBytesOf, type MapChange, type StateChange } from './changes.ts';
import { signalOf, type SubscribeOptions } from '../../../membership/api/subscription.ts';

export type StateHandle = FeatureHandle<StateFeature>;
export type KeyValueChange = StateChange | MapChange;

/** A change `C` whose values have type `T`. */
type ChangeTo<C extends KeyValueChange, T> = Omit<C, 'value' | 'before'> & {
  readonly [key in 'value' | 'before']: T | undefined;
};

/** Options for `state.watch`, `map.watch` and `everywhere.watch`. */
export interface WatchOptions extends SubscribeOptions {
  /** If true, starts by emitting a change for each existing key. Default: false. */
  readonly present?: boolean;
  /**
   * Maximum number of unread changes. Beyond this limit or 64 MiB, the oldest are dropped and an
   * `overflow` event is emitted. Default: 4,096.
   */
  readonly bufferMax?: number;
}

/** Data source of a {@link KeyValueView}. */
export interface KeyValueSource<C extends KeyValueChange, E extends KeyValueEntry> {
  /** For error messages. */
  readonly label: string;
  readonly type: C['type'];
  value(key: string): HeldValue | undefined;
  size(): number;
  entries(prefix: string, extent: Extent): Iterable<E>;
  /** Returns the change event for an existing entry. It decodes its value at each read. */
  readonly toChange: (entry: E) => C;
  /** True if the change belongs to this source. */
  readonly includesChange: (change: C) => boolean;
}

export interface KeyValueEntry {
  readonly key: string;
  readonly value: HeldValue;
}

/**
 * Read access to keys and values. Base class of {@link MemberState} and {@link SharedMap}. A prefix
 * may end in a wildcard: `flags/*` is the same as `flags/`.
 */
export class KeyValueView<C extends KeyValueChange, E extends KeyValueEntry> {
  readonly #handle: StateHandle;
  readonly #source: KeyValueSource<C, E>;

  static {
    limitArguments(this.prototype, {
      throws: {
        get: ['key'],
        has: ['key'],
        keys: ['prefix'],
        values: ['prefix'],
        entries: ['prefix'],
        watch: ['prefix', 'options'],
      },
    });
  }

  /** @internal */
  constructor(handle: StateHandle, source: KeyValueSource<C, E>) {
    this.#handle = handle;
    this.#source = source;
  }

  /** @internal For readers that must know the size of an answer before they decode it. */
  get undecoded(): Undecoded {
    return {
      get: (key) => this.#value(key),
      bytesUnder: (prefix) =>
        Iterator.from(this.#entries(prefix, 'so-far')).reduce(
          (bytes, { key, value }) => bytes + ENTRY_BYTES + key.length + lengthOf(value),
          0,
        ),
      snapshot: (prefix, extent) =>
        [...this.#entries(prefix, extent)].values().map(this.#source.toChange),
    };
  }

  /** Number of keys. */
  get size(): number {
    return this.#source.size();
  }

  /**
   * Returns the value of a key; undefined if the key does not exist. While a large value is being
   * fetched, returns the previous one.
   *
   * @typeParam T the type of value that writers store; not checked at runtime
   */
  get<T = Content>(key: string): T | undefined {
    const value = this.#value(key);
    return value && (fromHeld(value) as T);
  }

  /** True if the key has a value. */
  has(key: string): boolean {
    return this.#value(key) !== undefined;
  }

  /** Iterates over the keys that start with `prefix`, in no particular order. */
  *keys(prefix = ''): Generator<string> {
    for (const { key } of this.#entries(prefix)) yield key;
  }

  /** Iterates over the values of the keys that start with `prefix`. */
  *values<T = Content>(prefix = ''): Generator<T> {
    for (const { value } of this.#entries(prefix)) yield fromHeld(value) as T;
  }

  /** Iterates over the entries whose keys start with `prefix`. */
  *entries<T = Content>(prefix = ''): Generator<[string, T]> {
    for (const { key, value } of this.#entries(prefix)) yield [key, fromHeld(value) as T];
  }

  /** Iterates over all keys and their values, as a JavaScript `Map` does. */
  [Symbol.iterator](): Generator<[string, Content]> {
    return this.entries();
  }

  /**
   * Streams changes to keys that start with `prefix`, until the node leaves.
   *
   * @throws HearsayError NOT_RUNNING, KEY_UNUSABLE, BAD_OPTION
   */
  watch<T = Content>(prefix = '', options: WatchOptions = {}): EventStream<ChangeTo<C, T>> {
    const { label, type, toChange, includesChange } = this.#source;
    const { node } = this.#handle;
    if (typeof options === 'function')
      throw badArgument(`${label}.watch`, 'takes no listener: iterate over it with `for await`');
    const { bufferMax, present, signal } = watchSettings(`${label}.watch`, prefix, options);
    const start = literalPrefix(node, label, prefix);
    const existing = present ? [...this.#entries(prefix, 'so-far')] : [];
    const isChange = (event: { readonly type: string }): event is C => event.type === type;
    const listener = (event: { readonly type: string }): void => {
      if (event.type === 'closed') stream.end();
      else if (isChange(event) && event.key.startsWith(start) && includesChange(event)) {
        stream.push(event, changeBytesOf(event));
      }
    };
    // Queued changes are older than the existing entries, or equal.
    const onEnd = node.listenToAll('watch', listener, present);
    const stream = new EventStream<C>({
      bufferMax: Math.max(bufferMax, existing.length),
      ...streamOptions(`${label}.watch`, node),
      onEnd,
      signal,
    });
    for (const entry of existing) stream.pushLazily(() => ({ ...toChange(entry) }));
    return stream as EventStream<unknown> as EventStream<ChangeTo<C, T>>;
  }

  #value(key: string): HeldValue | undefined {
    return this.#source.value(typeof key === 'number' ? String(key) : key);
  }

  #entries(prefix: string, extent: Extent = 'whole'): Iterable<E> {
    const source = this.#source;
    return source.entries(literalPrefix(this.#handle.node, source.label, prefix), extent);
  }
}

interface Undecoded {
  get(key: string): HeldValue | undefined;
  /** The memory that a `snapshot` can keep alive. */
  bytesUnder(prefix: string): number;
  /** The present entries as changes, which are only decoded when they're read. */
  snapshot(prefix: string, extent: Extent): IteratorObject<KeyValueChange, undefined>;
}

/** `whole` throws while the entries are incomplete. */
type Extent = 'whole' | 'so-far';

/** The memory of an entry beside its key and value. */
const ENTRY_BYTES = 100;

/** @throws HearsayError KEY_UNUSABLE, or MAP_UNAVAILABLE if the matches of a pattern are unknown */
export function checkDeletedKey(
  what: string,
  key: string,
  view: { has(key: string): boolean; keys(): Iterable<string> },
): void {
  checkText(`${what}: key`, key);
  if (isPattern(key) && !view.has(key) && matchesAny(key, view.keys()))
    throw patternError(what, 'iterate over `keys(prefix)`, and delete each key');
}

/** @throws HearsayError KEY_UNUSABLE, BAD_OPTION */
export function watchSettings(what: string, prefix: string, options: WatchOptions) {
  checkOptionNames(what, options, ['present', 'bufferMax', 'signal']);
  const { bufferMax = CHANGES_MAX, present = false } = options;
  const signal = signalOf(what, options);
  checkText(`${what}: prefix`, prefix);
  checkCount('bufferMax', bufferMax, 1);
  return { bufferMax, present, signal };
}

const CHANGES_MAX = 4096;
