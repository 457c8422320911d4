import { badArgument, checkName } from '../../../core/arguments.ts';
import { checkOptionNames, isObject } from '../../../core/arguments.ts';
import type { AbortSignalLike } from '../../../membership/api/node-handle.ts';
import { LEASE_MS_MAX, LEASE_MS_MIN, LOCK_NAME_BYTES_MAX, NAMES_MAX } from '../contract/limits.ts';

/** Options for `cluster.lock` and `cluster.acquire`. */
export interface LockOptions {
  /**
   * If true and the lock is already held, resolves to undefined without calling the function. The
   * call still waits while the cluster has no lock leader. Default: false.
   */
  readonly ifAvailable?: boolean | undefined;
  /**
   * How long the lock stays valid without renewal: 1,000 ms to one day. Default: 10,000.
   *
   * Raise it only for work that blocks the event loop for more than 7 s, or that must survive a
   * referee outage. If the holder crashes, the lock can stay held for this long.
   *
   * If the lease expires while the function is running, the call rejects with LOCK_LOST.
   */
  readonly leaseMs?: number | undefined;
  /**
   * How long the function may hold the lock, in ms. After that, its signal is aborted, the call
   * rejects with LOCK_LOST, and the lock is released even if the function is still running.
   * Default: no limit, with a warning once others have been blocked for five lease periods. Pass
   * Infinity to disable the warning.
   */
  readonly holdMsMax?: number | undefined;
  /**
   * Cancels the wait, so the call rejects with ABORTED. If the function is already running, aborts
   * the lease's signal instead.
   */
  readonly signal?: AbortSignalLike | undefined;
  /**
   * How long to wait for the lock before rejecting with LOCK_TIMEOUT, in ms. Default: no limit.
   * With `ifAvailable`, the default is 30,000 plus the time a new cluster needs to grant its first
   * lock.
   */
  readonly timeoutMs?: number | undefined;
}

export type Names = string | readonly string[];

export function sortedNames(given: Names): readonly string[] {
  const names: readonly string[] = Array.isArray(given) ? given : [given];
  for (const name of names) checkName('lock: name', name, LOCK_NAME_BYTES_MAX);
  const sorted = names.length === 1 ? [names[0]!] : [...new Set(names)].sort();
  if (sorted.length > 0 && sorted.length <= NAMES_MAX) return sorted;
  throw badArgument('lock: names', `expected 1 to ${NAMES_MAX} names`);
}

export function checkOptions(options: LockOptions): void {
  if (typeof options === 'function')
    throw badArgument('lock', 'pass the options before the function');
  checkOptionNames('lock', options, ['holdMsMax', 'ifAvailable', 'leaseMs', 'signal', 'timeoutMs']);
  const { ifAvailable = false, signal, timeoutMs, leaseMs, holdMsMax } = options;
  checkLease('lock', leaseMs);
  if (typeof ifAvailable !== 'boolean')
    throw badArgument('lock: ifAvailable', 'expected true or false');
  if (signal !== undefined && !(isObject(signal) && 'addEventListener' in signal)) {
    throw badArgument('lock: signal', 'expected an AbortSignal');
  }
  if (!isDelay(timeoutMs))
    throw badArgument(
      'lock: timeoutMs',
      `pass a value from 1 to ${TIMER_MS_MAX}, or use \`ifAvailable\``,
    );
  if (!isDelay(holdMsMax)) throw badArgument('lock: holdMsMax', `expected 1 to ${TIMER_MS_MAX}`);
}

export function checkLease(caller: string, ms: unknown = LEASE_MS_MIN): void {
  if (typeof ms === 'number' && ms >= LEASE_MS_MIN && ms <= LEASE_MS_MAX) return;
  throw badArgument(
    `${caller}: leaseMs`,
    `expected a number from ${LEASE_MS_MIN} to ${LEASE_MS_MAX} ms`,
  );
}

function isDelay(ms: unknown = Infinity): boolean {
  return ms === Infinity || (typeof ms === 'number' && ms >= 1 && ms <= TIMER_MS_MAX);
}

/** The longest delay of a timer in JavaScript: 24 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;
