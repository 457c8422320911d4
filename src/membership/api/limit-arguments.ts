/** Refuses surplus arguments, which JavaScript would ignore, as in `topic(name, listener)`. */
import { badArgument, isObject } from '../../core/arguments.ts';

/**
 * The parameter names of the methods of `T`, grouped by how a method fails. The compiler checks the
 * group and the number of names against the method's last overload.
 */
export interface Signatures<T> {
  readonly throws?: { readonly [K in keyof T]?: NamesOf<T[K], false> };
  readonly rejects?: { readonly [K in keyof T]?: NamesOf<T[K], true> };
}

type NamesOf<Method, IsAsync> = Method extends (...given: infer Given) => infer Result
  ? ([Result] extends [Promise<unknown>] ? true : false) extends IsAsync
    ? { readonly [I in keyof Given]-?: string }
    : never
  : never;

type Method = (this: unknown, ...given: unknown[]) => unknown;

/**
 * Makes the listed methods fail with BAD_OPTION if they get more arguments than they take. A method
 * can still be the callback of `forEach` or `map`, or a listener for a process signal.
 */
export function limitArguments<T extends object>(target: T, signatures: Signatures<T>): void {
  const methods = target as Record<string, Method>;
  for (const [group, table] of Object.entries(signatures)) {
    for (const [name, parameters] of Object.entries(table as Record<string, string[]>))
      methods[name] = limited(methods[name]!, name, parameters, group === 'rejects');
  }
}

/** For a plain function. @throws UsageError BAD_OPTION */
export function checkSurplus(name: string, parameters: string[], given: Iterable<unknown>): void {
  if (hasSurplus([...given], parameters.length)) throw surplusError(name, parameters);
}

function limited(method: Method, name: string, parameters: string[], isAsync: boolean): Method {
  const count = parameters.length;
  function callWithSurplus(this: unknown, ...given: unknown[]): unknown {
    if (!hasSurplus(given, count)) return method.apply(this, given);
    if (count === 0 ? isFromSignal(given) : isFromForEach(given))
      return method.call(this, given[0]);
    const error = surplusError(name, parameters);
    if (isAsync) return Promise.reject(error);
    throw error;
  }
  // V8 allocates no array for arguments that are only counted and passed on.
  function call(this: unknown, ...given: unknown[]): unknown {
    return given.length <= count ? method.apply(this, given) : callWithSurplus.apply(this, given);
  }
  return Object.defineProperty(call, 'name', { value: name });
}

function hasSurplus(given: readonly unknown[], count: number): boolean {
  return given.slice(count).some((one) => one !== undefined);
}

/** True for an item, its index or key, and the array, Map or Set that has it. */
function isFromForEach(given: readonly unknown[]): boolean {
  const [, key, collection] = given;
  if (given.length !== 3 || !isObject(collection)) return false;
  const { has } = collection as Partial<ReadonlySet<unknown>>;
  if (typeof has === 'function') return has.call(collection, key);
  return typeof key === 'number' && key in collection;
}

/** True for the name and number of a signal, as in `process.once('SIGTERM', leave)`. */
function isFromSignal([name]: readonly unknown[]): boolean {
  return typeof name === 'string' && /^SIG[A-Z\d]+$/.test(name);
}

function surplusError(name: string, parameters: readonly string[]): Error {
  return badArgument(name, `too many arguments: call it as ${name}(${parameters.join(', ')})`);
}
