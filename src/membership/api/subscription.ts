/// <reference lib="esnext.disposable" preserve="true" />
/** Ends listeners, handlers and iterators by a call, by a signal or by `using`. */
import { badArgument, checkOptionNames, isObject } from '../../core/arguments.ts';
import { createAbortController, type AbortSignalLike } from './node-handle.ts';

/** Options for methods that add a listener or handler, or return an event stream. */
export interface SubscribeOptions {
  /**
   * Unsubscribes when aborted. A `for await` loop exits without an error, discarding unread events.
   */
  readonly signal?: AbortSignalLike | undefined;
}

/** Removes a listener or a handler. */
export type Unsubscribe = (() => void) & Disposable;

/** Inside the function of `shareCluster`, `signal` returns what ends all that the function adds. */
export const runningSetup: {
  signal?: () => AbortSignalLike | undefined;
  /** In development, returns a signal that observes a subscription outside that function. */
  outside?: (what: string) => AbortSignalLike | undefined;
} = {};

/**
 * Returns the signal of the options. Call it before subscribing, so that an error leaves nothing.
 *
 * @throws UsageError BAD_OPTION
 */
export function signalOf(what: string, options: SubscribeOptions): AbortSignalLike | undefined {
  return (
    firstOf(givenSignal(what, options), runningSetup.signal?.()) ?? runningSetup.outside?.(what)
  );
}

/** Like `signalOf`, for a call that subscribes to nothing. */
export function givenSignal(what: string, options: SubscribeOptions): AbortSignalLike | undefined {
  if (isSignal(options)) throw badArgument(what, 'pass the signal as an option: { signal }');
  const signal = options.signal ?? undefined;
  if (signal === undefined || isSignal(signal)) return signal;
  throw badArgument(`${what}: signal`, 'pass an AbortSignal, such as `controller.signal`');
}

/** Like `signalOf`, for a method that has no other option. */
export function onlySignalOf(
  what: string,
  options: SubscribeOptions = {},
): AbortSignalLike | undefined {
  if (!isSignal(options)) checkOptionNames(what, options, ['signal']);
  return signalOf(what, options);
}

/** Calls `remove` when the result is called or disposed, or when the signal is aborted. */
export function untilAborted(signal: AbortSignalLike | undefined, remove: () => void): Unsubscribe {
  const release = onAbort(signal, () => remove());
  const unsubscribe = (): void => {
    release();
    remove();
  };
  return Object.assign(unsubscribe, { [Symbol.dispose]: unsubscribe });
}

/** Calls `callback` at the abort, or now if that has happened. Returns a function that cancels. */
export function onAbort(signal: AbortSignalLike | undefined, callback: () => void): () => void {
  if (signal === undefined || signal.aborted) {
    if (signal !== undefined) callback();
    return () => {};
  }
  const { callbacks, listener } = watches.get(signal) ?? createWatch(signal);
  if (callbacks.add(callback).size === 1) signal.addEventListener('abort', listener);
  return () => {
    callbacks.delete(callback);
    if (callbacks.size === 0) signal.removeEventListener('abort', listener);
  };
}

/** True for an error that says no more than that a signal has aborted or the node has stopped. */
export function isAbortError(error: unknown, reason: unknown): boolean {
  const { name, code, cause } = (error ?? {}) as Record<string, unknown>;
  const isReason = error === reason || cause === reason;
  return isReason || name === 'AbortError' || code === 'NOT_RUNNING' || code === 'ABORTED';
}

/** All subscriptions of a signal share one listener, because Node.js warns of more than ten. */
interface Watch {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const watches = new WeakMap<AbortSignalLike, Watch>();

function createWatch(signal: AbortSignalLike): Watch {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    signal.removeEventListener('abort', listener);
    for (const callback of callbacks) callback();
    callbacks.clear();
  };
  const watch = { callbacks, listener };
  watches.set(signal, watch);
  return watch;
}

function firstOf(a?: AbortSignalLike, b?: AbortSignalLike): AbortSignalLike | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const either = createAbortController();
  for (const signal of [a, b])
    onAbort(
      either.signal,
      onAbort(signal, () => either.abort(signal.reason)),
    );
  return either.signal;
}

function isSignal(value: unknown): boolean {
  return isObject(value) && 'aborted' in value && 'addEventListener' in value;
}
