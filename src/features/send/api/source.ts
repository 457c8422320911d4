/** The results of handlers that are streams. */
import { isObject } from '../../../core/arguments.ts';

export interface Source {
  readonly items: AsyncIterable<unknown> | Iterable<unknown>;
  /** Ends it, if possible even while it waits for its next item. A generator can't do that. */
  close(): void;
}

interface Stream extends Partial<AsyncIterable<unknown>> {
  /** A Node.js stream has these two. */
  destroy?(): unknown;
  on?(type: 'error', listener: () => void): unknown;
  /** A web stream has this one. */
  getReader?(): { read(): Promise<IteratorResult<unknown>>; cancel(): Promise<void> };
}

/** True for async iterables and generators. An array is a plain result. */
export function isStream(value: unknown): value is Stream {
  if (!isObject(value)) return false;
  return Symbol.asyncIterator in value || (Symbol.iterator in value && 'next' in value);
}

export function openSource(stream: Stream): Source {
  const reader = stream.getReader?.();
  // The iterators of Node.js and web streams only end after the item that they're waiting for.
  const iterator: AsyncIterator<unknown> | undefined = reader
    ? {
        next: () => reader.read(),
        return: async () => ({ done: true, value: await reader.cancel() }),
      }
    : stream[Symbol.asyncIterator]?.();
  const end = (): unknown => {
    stream.on?.('error', () => {});
    stream.destroy?.();
    return iterator?.return?.();
  };
  return {
    items: iterator ? { [Symbol.asyncIterator]: () => iterator } : (stream as Iterable<unknown>),
    // In a microtask, because a generator's `finally` may call any method of the cluster.
    close: () =>
      void Promise.resolve()
        .then(end)
        .catch(() => {}),
  };
}
