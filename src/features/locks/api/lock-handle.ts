/// <reference lib="esnext.disposable" preserve="true" />
import { UsageError } from '../../../core/index.ts';
import type { Lease } from './lock-queue.ts';

/** A lock from `cluster.acquire`. Its lease is renewed until `release()`. */
export interface LockHandle extends Lease, AsyncDisposable {
  /**
   * Releases the lock. Rejects with LOCK_LOST if it was held longer than `holdMsMax` or its lease
   * has expired, and with LOCK_RELEASED if called twice. `await using` releases the lock only
   * if you haven't already.
   */
  release(): Promise<void>;
}

/** Holds a lock with a function that waits for `release()`. Undefined if it is not granted. */
export async function acquireHandle(
  lock: (run: (lease: Lease) => Promise<void>) => Promise<unknown>,
): Promise<LockHandle | undefined> {
  return new Promise((resolve, reject) => {
    const ended: Promise<unknown> = lock(
      (lease) => new Promise((end) => resolve(handleOf(lease, end, ended))),
    );
    ended.then(() => resolve(undefined), reject);
  });
}

function handleOf(lease: Lease, end: () => void, ended: Promise<unknown>): LockHandle {
  let isReleased = false;
  const release = async (): Promise<void> => {
    if (isReleased)
      throw new UsageError(
        'LOCK_RELEASED',
        'release: this lock was already released: call it only once',
      );
    isReleased = true;
    end();
    await ended;
  };
  return {
    token: lease.token,
    signal: lease.signal,
    get remainingMs() {
      return lease.remainingMs;
    },
    release,
    [Symbol.asyncDispose]: async () => (isReleased ? undefined : release()),
  };
}
