/** Tells the compiler which values arrive as they were sent. */

/**
 * A type that `T` is assignable to, unless a part of it would arrive changed.
 *
 * @typeParam Kept what the feature keeps besides JSON
 */
export type Sendable<T, Kept = never> = T extends Kept
  ? T
  : T extends Uint8Array
    ? T extends HasToJson
      ? Refused<'a Buffer arrives as a Uint8Array: use that type instead'>
      : T
    : AsJson<T, Kept>;

/**
 * Accepts JSON values typed with an `interface`, which TypeScript won't assign to `Json`. When `V`
 * is just `object`, as in mocks or `Parameters<…>`, it accepts only `Json`.
 */
export type JsonLike<V> = V extends unknown
  ? keyof V extends never
    ? null
    : V & NoInfer<AsJson<V>>
  : never;

/** No value has this type. The compiler prints `Why` in its error. */
export interface Refused<Why> {
  readonly refused: Why;
}

/** Like `Sendable`, for a part of a value. */
export type AsJson<T, Kept = never> = unknown extends T
  ? T
  : T extends string | number | boolean | null | undefined | void | Kept
    ? T
    : [Loss<T>] extends [never]
      ? T extends readonly unknown[]
        ? readonly AsJson<T[number], Kept>[]
        : { [K in keyof T]: AsJson<T[K], Kept> }
      : Refused<Loss<T>>;

type Loss<T> = T extends DateLike
  ? 'a Date arrives as a string: use a number or a string'
  : T extends ReadonlyMap<unknown, unknown>
    ? 'JSON has no Map: use a Record or an array'
    : T extends ReadonlySet<unknown>
      ? 'JSON has no Set: use an array'
      : T extends ArrayBufferLike | ArrayBufferView
        ? 'binary data is only supported as a top-level Uint8Array'
        : T extends bigint | symbol
          ? 'JSON has no bigint or symbol: use a string'
          : T extends Function
            ? 'functions and methods cannot be sent: use plain data'
            : T extends HasToJson
              ? 'only the result of toJSON is sent: use its type instead'
              : never;

export interface DateLike {
  getTime(): number;
  toISOString(): string;
}

interface HasToJson {
  toJSON(...args: never): unknown;
}
