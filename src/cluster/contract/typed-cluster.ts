/**
 * The signatures of a `Cluster` with a contract.
 *
 * Nobody can call the overloads with `this: never`. They match any signature, so a typed cluster
 * stays assignable to `Cluster`, and each adapter takes it.
 */
import type { Cache } from '../../features/cache/api/cache.ts';
import type { CacheOptions } from '../../features/cache/api/options.ts';
import type { Answers } from '../../features/queries/api/answers.ts';
import type { QueryOptions } from '../../features/queries/api/queries.ts';
import type { Ring, RingOptions } from '../../features/ring/api/ring.ts';
import type { ReceivedMessage, ServiceMessage } from '../../features/kit/received-message.ts';
import type { Receiver, SendOptions } from '../../features/send/api/send.ts';
import type {
  ServiceSendOptions,
  ServiceStreamOptions,
} from '../../features/services/api/callers.ts';
import type { ServeOptions } from '../../features/services/api/servers.ts';
import type { Offer } from '../../features/services/api/offers.ts';
import type { Services } from '../../features/services/api/services.ts';
import type { TopicListener } from '../../features/topics/api/topic-notice.ts';
import type { ListenOptions, Topic } from '../../features/topics/api/topic.ts';
import type { SubscribeOptions, Unsubscribe } from '../../membership/api/subscription.ts';
import type { Cluster } from '../cluster.ts';
import type { Contract } from './contract.ts';
import type { TypedEverywhere, TypedMap, TypedMemberState, TypedOwnState } from './typed-keys.ts';

/** A {@link Cluster} that accepts only the names and types declared in the contract `C`. */
export interface TypedCluster<C extends Contract<C>> extends Cluster {
  /**
   * Never set. It keeps clusters with different contracts apart.
   *
   * @internal
   */
  readonly [CONTRACT]?: C;
  readonly state: TypedOwnState<Section<C, 'state'>>;
  readonly map: TypedMap<Section<C, 'map'>>;
  readonly everywhere: TypedEverywhere<Section<C, 'state'>>;
  readonly services: TypedServices<Messages<C>>;
  stateOf(member: Receiver): TypedMemberState<Section<C, 'state'>>;

  /** @internal */
  topic(this: never): never;
  topic<N extends NameIn<Topics<C>>>(name: N): TypedTopic<Exclude<Topics<C>[N], undefined>>;

  /** @internal */
  cache(this: never): never;
  cache<N extends NameIn<Caches<C>>>(
    name: N,
    options?: CacheOptions<Caches<C>[N]>,
  ): Cache<Caches<C>[N]>;

  /** @internal */
  send(this: never): never;
  send<N extends NameIn<Messages<C>>>(
    member: Receiver | undefined,
    name: N,
    ...rest: SendRest<Messages<C>[N], SendOptions>
  ): Promise<ResultOf<Messages<C>[N]>>;

  ring(name: string, options?: RingOptions): TypedRing<Messages<C>>;

  /** @internal */
  notify(this: never): never;
  notify<N extends NameIn<Messages<C>>>(
    members: Receiver | Iterable<Receiver>,
    name: N,
    ...rest: Rest<Messages<C>[N], Omit<SendOptions, 'signal'>>
  ): string[];

  /** @internal */
  receive(this: never): never;
  receive<N extends NameIn<Messages<C>>>(
    name: N,
    handler: Handlers<Messages<C>>[N],
    options?: SubscribeOptions,
  ): Unsubscribe;

  /** @internal */
  query(this: never): never;
  query<N extends NameIn<Queries<C>>>(
    name: N,
    ...rest: Rest<Queries<C>[N], QueryOptions>
  ): Answers<ResultOf<Queries<C>[N]>>;

  /** @internal */
  answer(this: never): never;
  answer<N extends NameIn<Queries<C>>>(
    name: N,
    handler: Handlers<Queries<C>>[N],
    options?: SubscribeOptions,
  ): Unsubscribe;
}

/** A topic whose events have the type that the contract declares. */
export interface TypedTopic<T> extends Topic<T> {
  on(listener: TopicListener<T>, options?: ListenOptions): Unsubscribe;
}

/** A {@link Ring} whose `send` accepts only what the contract declares under `messages`. */
export interface TypedRing<S> extends Ring {
  /** @internal */
  send(this: never, key: never, name: never): Promise<unknown>;
  send<N extends NameIn<S>>(
    key: string,
    name: N,
    ...rest: SendRest<S[N], SendOptions>
  ): Promise<ResultOf<S[N]>>;
}

/** {@link Services} whose `serve`, `send` and `stream` accept only the contract's `messages`. */
export interface TypedServices<S> extends Services {
  /** @internal */
  serve(this: never): never;
  serve<N extends NameIn<S>>(
    name: N,
    handler: ServiceHandlers<S>[N],
    options?: ServeOptions,
  ): Offer & Disposable;

  /** @internal */
  send(this: never): never;
  send<N extends NameIn<S>>(
    name: N,
    ...rest: SendRest<S[N], ServiceSendOptions>
  ): Promise<ResultOf<S[N]>>;

  /** @internal */
  stream(this: never): never;
  stream<N extends NameIn<S>>(
    name: N,
    ...rest: Rest<S[N], ServiceStreamOptions>
  ): AsyncIterableIterator<ItemOf<ResultOf<S[N]>>>;
}

/**
 * Result of `joinCluster<C>()`: a {@link TypedCluster}, or a plain `Cluster` without a contract.
 * `any` counts as no contract, because the compiler inserts it when it checks a wrapper or a mock.
 */
export type ClusterOf<C extends Contract<C>> = PropertyKey extends keyof C
  ? Cluster
  : TypedCluster<C>;

declare const CONTRACT: unique symbol;

// The aliases below aren't exported, so the compiler can inline them in a program's declarations.
// That's why `contract.ts` and `typed-keys.ts` have their own copies of some.

/** Types by name. A section that is left out has no names. */
type Section<C, S extends string> = S extends keyof C
  ? Required<NonNullable<C[S]>>
  : Record<`(the contract has no ${S})`, (payload?: unknown) => void>;

/** The condition makes the compiler list the names in its errors. */
type NameIn<S> = S extends unknown ? keyof S & string : never;

type PayloadOf<F> = F extends (...args: infer A) => unknown ? A[0] : never;
type ResultOf<F> = F extends (...args: never) => infer R ? Awaited<R> : never;

type ItemOf<R> = R extends AsyncIterable<infer Item> ? Item : Exclude<R, void>;

type Caches<C> = Section<C, 'caches'>;
type Topics<C> = Section<C, 'topics'>;
type Messages<C> = Section<C, 'messages'>;
type Queries<C> = Section<C, 'queries'>;

/** The payload can be left out if it may be undefined. */
type Rest<F, Options> =
  undefined extends PayloadOf<F>
    ? [payload?: PayloadOf<F>, options?: Options]
    : [payload: PayloadOf<F>, options?: Options];

/** A result of `any` or `never` doesn't count as a stream. */
type SendRest<F, Options> = [ItemOf<ResultOf<F>>] extends [ResultOf<F>]
  ? Rest<F, Options>
  : [payload: { readonly refused: 'this message returns a stream: use `services.stream`' }];

/** A table, because the compiler would otherwise widen a result such as `'on'` to `string`. */
type Handlers<S> = {
  [N in keyof S]: (message: ReceivedMessage<PayloadOf<S[N]>>) => Returned<ResultOf<S[N]>>;
};

type ServiceHandlers<S> = {
  [N in keyof S]: (message: ServiceMessage<PayloadOf<S[N]>>) => Returned<ResultOf<S[N]>>;
};

/** As for any callback, `void` allows every result. */
type Returned<R> = void extends R ? unknown : R | PromiseLike<R>;
