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
 *   messages: { visit: (tenant: string) => number };
 * }
 */
export type Contract<C> = {
  [S in keyof C]: S extends ValueSection
    ? Values<C[S], S extends 'caches' ? Cacheable : never>
    : S extends CallSection
      ? Calls<C[S]>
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
type Calls<S> = { [N in keyof S]: Call<S[N]> };

type ValueSection = 'topics' | 'state' | 'map' | 'caches';
type CallSection = 'messages' | 'queries';

type PayloadOf<F> = F extends (...args: infer A) => unknown ? A[0] : never;
type ResultOf<F> = F extends (...args: never) => infer R ? Awaited<R> : never;

type Call<F> = F extends (payload: never) => unknown
  ? [PayloadOf<F>] extends [Sendable<PayloadOf<F>>]
    ? [ResultOf<F>] extends [Sendable<ResultOf<F>>]
      ? F
      : Refused<{ result: Faults<ResultOf<F>> }>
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
