import { isObject } from '../../core/arguments.ts';
import type { HearsayError } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';

/**
 * Returns the default of `onError`. It warns at the end of a burst of errors, and then at most once
 * a minute for each code, with the number of messages that servers have missed.
 */
export function throttledWarning(): (error: HearsayError) => void {
  const byCode = new Map<string, { count: number; message: string }>();
  const warn = (code: string): void => {
    const { count, message } = byCode.get(code)!;
    if (count === 0) {
      byCode.delete(code);
      return;
    }
    byCode.set(code, { count: 0, message });
    const text = count === 1 ? message : `${count} messages affected; the latest: ${message}`;
    process.emitWarning(`hearsay/socket.io: ${printable(text)}`, { code });
    setTimeout(warn, WARNING_INTERVAL_MS, code).unref();
  };
  return ({ cause, code, message }) => {
    const before = byCode.get(code);
    const isCounted = code === 'QUEUE_FULL' && isObject(cause) && 'dropped' in cause;
    const count = isCounted ? Number(cause.dropped) : 1;
    byCode.set(code, { count: (before?.count ?? 0) + count, message });
    if (before === undefined) process.nextTick(warn, code);
  };
}

/** A full queue rejects thousands of messages each second. */
const WARNING_INTERVAL_MS = 60_000;
