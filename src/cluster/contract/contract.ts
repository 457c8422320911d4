/** The names and values that the members of an application agree on. Only the compiler reads it. */
import type { AsJson, DateLike, Refused, Sendable } from '../../features/kit/sendable.ts';

/**
 * A contract is an interface that declares the names and types of your `topics`, `messages`,
 * `queries`, `state`, `map` and `caches`. Pass it as `joinCluster<App>()`. It's only checked at
 * compile time. In generic code, write `C extends Contract<C>`.
 *
 * @example
 * interface App {
 *   topics: { deploys: { sha: string } };
 *   messages: {
 *     visit: (tenant: string) => number;
 *     write: (prompt: string) => AsyncIterable<string>; // for `services.stream`
 *   };
 * }
 */
export type Contract<C> = {
  [S in keyof C]: S extends ValueSection
    ? Values<C[S], S extends 'caches' ? Cacheable : never>
    : S extends CallSection
      ? Calls<C[S], S extends 'messages' ? AsyncIterable<unknown> : never>
      : Refused<'a contract may only have topics, messages, queries, state, map and caches'>;
};

/** Non-JSON types that a cache preserves. */
type Cacheable =
  | DateLike
  | bigint
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | Uint8Array;
type Values<S, Kept> = { [N in keyof S]: Sendable<S[N], Kept> };
type Calls<S, Stream> = { [N in keyof S]: Call<S[N], Stream> };

type ValueSection = 'topics' | 'state' | 'map' | 'caches';
type CallSection = 'messages' | 'queries';

type PayloadOf<F> = F extends (...args: infer A) => unknown ? A[0] : never;
type ResultOf<F> = F extends (...args: never) => infer R ? Awaited<R> : never;

/** What travels as one value: each item of a stream, or else the result. */
type Sent<R, Stream> = R extends Stream ? (R extends AsyncIterable<infer Item> ? Item : R) : R;

type Call<F, Stream> = F extends (payload: never) => unknown
  ? [PayloadOf<F>] extends [Sendable<PayloadOf<F>>]
    ? [Sent<ResultOf<F>, Stream>] extends [Sendable<Sent<ResultOf<F>, Stream>>]
      ? F
      : Refused<{ result: Faults<Sent<ResultOf<F>, Stream>> }>
    : Refused<{ payload: Faults<PayloadOf<F>> }>
  : Refused<'write it as a function with at most one parameter: (payload: P) => Result'>;

/** Leaves out the sound fields, because the compiler shortens a long type in its error. */
type Faults<T> =
  T extends AsJson<T>
    ? never
    : AsJson<T> extends Refused<infer Why>
      ? Why
      : T extends readonly (infer Item)[]
        ? Faults<Item>[]
        : { [K in keyof T as T[K] extends AsJson<T[K]> ? never : K]: Faults<T[K]> };
