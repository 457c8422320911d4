/** State and map with the keys `S` of a contract. `typed-cluster.ts` explains `this: never`. */
import type { Content } from '../../features/kit/content.ts';
import type { EventStream } from '../../features/kit/event-stream.ts';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';
import type { Aggregate, Everywhere } from '../../features/state/api/everywhere.ts';
import type { EverywhereChange, MemberValue } from '../../features/state/api/everywhere.ts';
import type { WatchOptions } from '../../features/state/api/key-value-view.ts';
import type { SharedMap } from '../../features/state/api/shared-map.ts';
import type { MemberState, OwnState } from '../../features/state/api/state.ts';
import type { WriteOptions } from '../../features/state/api/write-options.ts';
import type { Member } from '../../membership/api/member.ts';

/** `cluster.map` with the keys and values that the contract declares under `map`. */
export interface TypedMap<S> extends SharedMap {
  get: Reads<S, MapChange>['get'];
  has(key: NameIn<S>): boolean;
  keys: Reads<S, MapChange>['keys'];
  values: Reads<S, MapChange>['values'];
  entries: Reads<S, MapChange>['entries'];
  watch: Reads<S, MapChange>['watch'];
  /** @internal */
  set(this: never): never;
  set<K extends NameIn<S>>(key: K, content: Value<S, K>, options?: WriteOptions): Promise<void>;
  delete(key: NameIn<S>, options?: WriteOptions): Promise<void>;
}

/** `cluster.stateOf(member)` with the keys and values that the contract declares under `state`. */
export interface TypedMemberState<S> extends MemberState {
  get: Reads<S, StateChange>['get'];
  has(key: NameIn<S>): boolean;
  keys: Reads<S, StateChange>['keys'];
  values: Reads<S, StateChange>['values'];
  entries: Reads<S, StateChange>['entries'];
  watch: Reads<S, StateChange>['watch'];
}

/** `cluster.state` with the keys and values that the contract declares under `state`. */
export interface TypedOwnState<S> extends OwnState {
  get: Reads<S, StateChange>['get'];
  has(key: NameIn<S>): boolean;
  keys: Reads<S, StateChange>['keys'];
  values: Reads<S, StateChange>['values'];
  entries: Reads<S, StateChange>['entries'];
  watch: Reads<S, StateChange>['watch'];
  /** @internal */
  set(this: never): never;
  set<K extends NameIn<S>>(key: K, content: Value<S, K>): void;
  set<K extends NameIn<S>>(key: K, content: Value<S, K>, options: WriteOptions): Promise<void>;
  delete(key: NameIn<S>): boolean;
  delete(key: NameIn<S>, options: WriteOptions): Promise<boolean>;
}

/** `cluster.everywhere` with the keys and values that the contract declares under `state`. */
export interface TypedEverywhere<S> extends Everywhere {
  /** @internal */
  get(this: never): never;
  get<K extends NameIn<S>>(key: K): MemberValue<Value<S, K>>[];
  /** @internal */
  find(this: never): never;
  find<K extends NameIn<S>>(
    key: K,
    predicate: (value: Value<S, K>, member: Member) => unknown,
  ): MemberValue<Value<S, K>>[];
  sum(key: NumberKey<S>): number;
  min(key: NumberKey<S>): number | undefined;
  max(key: NumberKey<S>): number | undefined;
  mean(key: NumberKey<S>): number | undefined;
  count(key: NumberKey<S>): number;
  aggregate(key: NumberKey<S>): Aggregate;
  /** @internal */
  entries(this: never): never;
  entries<P extends string = ''>(prefix?: Prefix<S, P>): Generator<MemberEntry<Entry<S, P>>>;
  watch: Reads<S, EverywhereChange>['watch'];
}

interface Reads<S, C> {
  get(this: never): never;
  get<K extends NameIn<S>>(key: K): Value<S, K> | undefined;
  keys(this: never): never;
  keys<P extends string = ''>(prefix?: Prefix<S, P>): Generator<Entry<S, P>[0]>;
  values(this: never): never;
  values<P extends string = ''>(prefix?: Prefix<S, P>): Generator<Entry<S, P>[1]>;
  entries(this: never): never;
  entries<P extends string = ''>(prefix?: Prefix<S, P>): Generator<Entry<S, P>>;
  watch(this: never): never;
  watch<P extends string = ''>(
    prefix?: Prefix<S, P>,
    options?: WatchOptions,
  ): EventStream<Change<C, Entry<S, P>>>;
}

/** Not imported, for the reason given in `typed-cluster.ts`. */
type NameIn<S> = S extends unknown ? keyof S & string : never;

type Value<S, K extends keyof S> = Exclude<S[K], undefined>;

type NumberKey<S> = NameIn<{
  [K in keyof S as [S[K] & number] extends [never] ? never : S[K] extends object ? never : K]: K;
}>;

/** `P` if a key can start with it. Otherwise the keys, for the error. */
type Prefix<S, P extends string> = [Entry<S, P>] extends [never] ? NameIn<S> : P;

/** Key and value of all that can start with `P`. Services and adapters have keys, too. */
type Entry<S, P extends string> = Under<S, P> | Under<Record<`hearsay${string}`, Content>, P>;

type Under<S, P extends string, K extends keyof S = keyof S> = K extends string
  ? true extends MayStartWith<K, P>
    ? [K, Value<S, K>]
    : never
  : never;

/** Compares letter by letter. From a placeholder such as `${string}` on, anything may follow. */
type MayStartWith<K extends string, P extends string> = P extends `${infer A}${infer PRest}`
  ? K extends `${infer B}${infer KRest}`
    ? true extends IsPlaceholder<A> | IsPlaceholder<B>
      ? true
      : A extends B
        ? MayStartWith<KRest, PRest>
        : false
    : IsPlaceholder<A> | IsPlaceholder<K>
  : true;

type IsPlaceholder<T extends string> = {} extends Record<T, true> ? true : false;

type Change<C, E> = E extends [infer K, infer V]
  ? Omit<C, 'key' | 'value' | 'before'> &
      Readonly<{ key: K; value: V | undefined; before: V | undefined }>
  : never;

type MemberEntry<E> = E extends [infer K, infer V] ? MemberValue<V> & { readonly key: K } : never;
