import { tagsBytes } from '../../../membership/wire/tags.ts';
import { compareValues, isInline, lengthOf, type HeldValue } from '../entries/value.ts';
import { checkFunction, checkText } from '../../../core/arguments.ts';
import { limitArguments } from '../../../membership/api/limit-arguments.ts';
import { type Content } from '../../kit/content.ts';
import { literalPrefix } from '../../kit/redis-habits.ts';
import { EventStream, streamOptions } from '../../kit/event-stream.ts';
import { watchSettings, type StateHandle, type WatchOptions } from './key-value-view.ts';
import type { LiveMembers } from '../../../membership/api/live-members.ts';
import { isLive, type Member } from '../../../membership/api/member.ts';
import { notRunningError } from '../../../core/index.ts';
import { MEMBER_EVENTS, type InstanceHandle } from '../../../membership/api/node-handle.ts';
import type { StateFeature } from '../protocol.ts';
import { fromHeld } from './changes.ts';

/** A key's value in one member's state. */
export interface MemberValue<T = Content> {
  /** The member whose state has the key. */
  readonly member: Member;
  /** The value that this member has set. */
  readonly value: T;
}

/** Summary of the live members' numeric values for one key, including strings such as `'0.50'`. */
export interface Aggregate {
  /** Number of members with a numeric value for the key. */
  readonly count: number;
  /** Sum of the values; 0 if there are none. */
  readonly sum: number;
  /** Smallest value; absent if there are none. */
  readonly min?: number;
  /** Largest value; absent if there are none. */
  readonly max?: number;
  /** Mean of the values; absent if there are none. */
  readonly mean?: number;
  /** Number of members skipped because their value isn't numeric. */
  readonly skipped: number;
}

/** Emitted when an entry is added, changed or removed. */
export interface EverywhereChange<T = Content> {
  /** Distinguishes a change from an `overflow`. */
  readonly type: 'entry-changed';
  /** The member whose state has the key. */
  readonly member: Member;
  /** The key that has changed. */
  readonly key: string;
  /** The new value. Undefined if the key was deleted, or if its member is no longer live. */
  readonly value: T | undefined;
  /** The previous value; undefined if the entry is new. */
  readonly before: T | undefined;
}

/**
 * Looks up keys in the state of all live members, including this node, for example to track
 * presence. Entries disappear when their member fails or leaves. Reads are local.
 *
 * @example
 * cluster.state.set('users/ada', { since: Date.now() });
 * const isOnline = cluster.everywhere.get('users/ada').length > 0;
 */
export class Everywhere {
  readonly #handle: StateHandle;
  readonly #live: LiveMembers;

  static {
    limitArguments(this.prototype, {
      throws: {
        get: ['key'],
        find: ['key', 'predicate'],
        sum: ['key'],
        min: ['key'],
        max: ['key'],
        mean: ['key'],
        count: ['key'],
        aggregate: ['key'],
        entries: ['prefix'],
        watch: ['prefix', 'options'],
      },
    });
  }

  /** @internal */
  constructor(handle: StateHandle, live: LiveMembers) {
    this.#handle = handle;
    this.#live = live;
  }

  /** Returns the live members that have this key, with their values, sorted by name. */
  get<T = Content>(key: string): MemberValue<T>[] {
    checkText('everywhere: key', key);
    const found: MemberValue<T>[] = [];
    for (const member of this.#live.list) {
      const value = this.#handle.feature?.get(member.name, key);
      if (value !== undefined) found.push({ member, value: fromHeld(value) as T });
    }
    return found.sort((a, b) => (a.member.name < b.member.name ? -1 : 1));
  }

  /** Returns all entries of `get(key)` for which `predicate(value, member)` is true. */
  find<T = Content>(
    key: string,
    predicate: (value: T, member: Member) => unknown,
  ): MemberValue<T>[] {
    checkFunction('everywhere.find: predicate', predicate);
    return this.get<T>(key).filter(({ value, member }) => predicate(value, member));
  }

  /** Returns the sum of this key's numeric values across live members; 0 if there are none. */
  sum(key: string): number {
    return this.#aggregateOrWarn(key).sum;
  }

  /** Returns this key's smallest numeric value across live members; undefined if there are none. */
  min(key: string): number | undefined {
    return this.#aggregateOrWarn(key).min;
  }

  /** Returns this key's largest numeric value across live members; undefined if there are none. */
  max(key: string): number | undefined {
    return this.#aggregateOrWarn(key).max;
  }

  /** Returns the mean of this key's numeric values across live members; undefined if none. */
  mean(key: string): number | undefined {
    return this.#aggregateOrWarn(key).mean;
  }

  /** Returns how many live members have a numeric value for this key. */
  count(key: string): number {
    return this.#aggregateOrWarn(key).count;
  }

  /** Returns this key's `count`, `sum`, `min`, `max` and `mean` in one call. */
  aggregate(key: string): Aggregate {
    checkText('everywhere: key', key);
    const { feature } = this.#handle;
    const numbers: number[] = [];
    let skipped = 0;
    for (const { name } of this.#live.list) {
      const held = feature?.get(name, key);
      if (held === undefined) continue;
      const value = numberIn(held);
      if (Number.isFinite(value)) numbers.push(value);
      else skipped++;
    }
    const count = numbers.length;
    if (count === 0) return { count, sum: 0, skipped };
    // Rounding depends on the order, and all members should get the same sum.
    const sorted = new Float64Array(numbers).sort();
    const sum = sorted.reduce((total, value) => total + value);
    return { count, sum, min: sorted[0]!, max: sorted[count - 1]!, mean: sum / count, skipped };
  }

  /** Iterates over the entries with keys that start with `prefix`, in no particular order. */
  *entries<T = Content>(prefix = ''): Generator<MemberValue<T> & { readonly key: string }> {
    const start = literalPrefix(this.#handle.node, 'everywhere', prefix);
    for (const member of this.#live.list) {
      for (const { key, value } of this.#handle.feature?.entries(member.name) ?? []) {
        if (key.startsWith(start)) yield { member, key, value: fromHeld(value) as T };
      }
    }
  }

  /**
   * Streams changes to keys that start with `prefix`, until the node leaves.
   *
   * @throws HearsayError NOT_RUNNING, KEY_UNUSABLE, BAD_OPTION
   */
  watch<T = Content>(prefix = '', options: WatchOptions = {}): EventStream<EverywhereChange<T>> {
    const { bufferMax, present, signal } = watchSettings('everywhere.watch', prefix, options);
    const { events, isRunning, node } = this.#handle;
    if (!isRunning) throw notRunningError('everywhere.watch');
    const start = literalPrefix(node, 'everywhere', prefix);
    const entries = new ReportedEntries(node.last!, this.#handle.feature!, start);
    const existing = this.#live.list.flatMap(({ name }) => entries.updateMember(name));
    const push = (changes: readonly HeldChange[]): void => {
      for (const change of changes) stream.push(decoded<T>(change), change.bytes);
    };
    const stops = [
      events.on('state-changed', ({ key, name }) => push(entries.updateKey(name, key))),
      events.on('slept', () => push(entries.updateAll())),
      // This node lists itself from now on, without an event about a member.
      events.on('joined', () => push(entries.updateMember(node.name))),
      events.on(MEMBER_EVENTS, ({ member }) => push(entries.updateMember(member.name))),
      events.on('instance-ended', () => stream.end()),
    ];
    const stream = new EventStream<EverywhereChange<T>>({
      bufferMax: Math.max(bufferMax, present ? existing.length : 0),
      ...streamOptions('everywhere.watch', node),
      onEnd: () => stops.forEach((stop) => stop()),
      signal,
    });
    for (const change of present ? existing : []) stream.pushLazily(() => decoded<T>(change));
    return stream;
  }

  #aggregateOrWarn(key: string): Aggregate {
    const aggregate = this.aggregate(key);
    if (aggregate.skipped > 0) {
      const text = `everywhere: ignoring non-numeric values of ${JSON.stringify(key)}`;
      this.#handle.node.warnOfUse(`${text}: find them with \`everywhere.get\``);
    }
    return aggregate;
  }
}

/** NaN for any other value. Remembers the result, because decoding takes most of the time. */
function numberIn(held: HeldValue): number {
  let number = decodedNumbers.get(held);
  if (number === undefined) {
    const value = isInline(held) && fromHeld(held);
    const isNumeric =
      typeof value === 'number' || (typeof value === 'string' && DECIMAL.test(value));
    decodedNumbers.set(held, (number = isNumeric ? Number(value) : Number.NaN));
  }
  return number;
}

/** Shell scripts and `toFixed` write numbers such as `0.50`, which are stored as strings. */
const DECIMAL = /^\s*[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?\s*$/i;
const decodedNumbers = new WeakMap<HeldValue, number>();

interface HeldChange extends Omit<EverywhereChange<HeldValue>, 'type'> {
  /** Memory that it keeps while it is unread. */
  readonly bytes: number;
}

function decoded<T>({ member, key, value, before }: HeldChange): EverywhereChange<T> {
  const [now, earlier] = [value && (fromHeld(value) as T), before && (fromHeld(before) as T)];
  return { type: 'entry-changed', member, key, value: now, before: earlier };
}

/** The entries that one watcher knows. Each method returns the differences to the current ones. */
class ReportedEntries {
  readonly #instance: InstanceHandle;
  readonly #state: StateFeature;
  readonly #prefix: string;
  readonly #byName = new Map<string, { member: Member; values: Map<string, HeldValue> }>();

  constructor(instance: InstanceHandle, state: StateFeature, prefix: string) {
    this.#state = state;
    this.#instance = instance;
    this.#prefix = prefix;
  }

  updateAll(): HeldChange[] {
    return [...this.#byName.keys()].flatMap((name) => this.updateMember(name));
  }

  updateMember(name: string): HeldChange[] {
    const keys = new Set(this.#byName.get(name)?.values.keys());
    for (const { key } of this.#state.entries(name)) keys.add(key);
    return [...keys].flatMap((key) => this.updateKey(name, key));
  }

  updateKey(name: string, key: string): HeldChange[] {
    if (!key.startsWith(this.#prefix)) return [];
    const known = this.#byName.get(name);
    const current = this.#instance.member(name);
    const member = current ?? known?.member;
    const value = current && isLive(current) ? this.#state.get(name, key) : undefined;
    const values = known?.values ?? new Map<string, HeldValue>();
    const before = values.get(key);
    if (member === undefined || compareValues(value, before) === 0) return [];
    if (value === undefined) values.delete(key);
    else values.set(key, value);
    if (values.size === 0) this.#byName.delete(name);
    else this.#byName.set(name, { member, values });
    const newTags = member.tags === known?.member.tags ? 0 : tagsBytes(member.tags);
    const bytes = key.length + lengthOf(value) + lengthOf(before) + newTags;
    return [{ member, key, value, before, bytes }];
  }
}
