/**
 * Locks that an agent takes for its clients.
 *
 * A client that renews its lease learns how long it may work. The agent keeps the lock for that
 * time, also without a connection, unless the client releases it. So the client stops first.
 */
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import type { Lease } from '../../features/locks/api/lock-queue.ts';
import type { LockNotice, LockRequest } from '../client/messages.ts';

export class ClientLocks {
  readonly #cluster: Pick<Cluster, 'lock'>;
  /** Calls that wait or hold, by the id of their lease. */
  readonly #calls = new Map<string, ClientLock>();

  constructor(cluster: Pick<Cluster, 'lock'>) {
    this.#cluster = cluster;
  }

  /**
   * Begins to wait for a lock.
   *
   * @throws HearsayError TOO_MANY_REQUESTS, or the error with which `lock` refuses a call at once
   */
  async open(name: string, request: LockRequest): Promise<ClientLock> {
    if (this.#calls.size >= CALLS_MAX) {
      const text = `${CALLS_MAX} clients are already holding or waiting for locks: try again later`;
      throw new HearsayError('TOO_MANY_REQUESTS', text);
    }
    const call = new ClientLock(this.#cluster, name, request);
    const forget = (): void => void this.#calls.delete(call.id);
    this.#calls.set(call.id, call);
    call.ended.then(forget, forget);
    await Promise.race([call.ended, nextTurn()]);
    return call;
  }

  /**
   * Returns the time for which the client may work.
   *
   * @throws HearsayError LOCK_LOST
   */
  renew(id: string): number {
    const validForMs = this.#calls.get(id)?.renew();
    if (validForMs !== undefined) return validForMs;
    throw new HearsayError(
      'LOCK_LOST',
      'this lease has ended: stop the work, then reacquire the lock',
    );
  }

  /** Resolves to false if the lease had ended already. */
  async release(id: string): Promise<boolean> {
    const call = this.#calls.get(id);
    call?.release();
    await call?.ended.catch(() => {}); // The stream of the call reports its error.
    return call !== undefined;
  }
}

/** One call of `lock` for one client. */
export class ClientLock {
  /** Secret of the client. The token would not do, because each reader can list it. */
  readonly id = randomUUID();
  /** Settles when the node neither waits for the lock nor holds it. */
  readonly ended: Promise<unknown>;
  readonly #renews: boolean;
  readonly #granted = Promise.withResolvers<Lease>();
  readonly #lost = Promise.withResolvers<unknown>();
  readonly #released = Promise.withResolvers<void>();
  /** Aborted when the stream of the client has ended. */
  readonly #closed = new AbortController();
  #lease: Lease | undefined;
  /** True if the client was told a time until which it may work. */
  #isPromised = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(cluster: Pick<Cluster, 'lock'>, name: string, request: LockRequest) {
    const { ifAvailable = false, renews = false, timeoutMs } = request;
    this.#renews = renews;
    // A client has no other way to run a singleton, so a long hold is no sign of a fault.
    const options = { ifAvailable, timeoutMs, holdMsMax: Infinity, signal: this.#closed.signal };
    this.ended = cluster.lock(name, options, async (lease) => this.#hold(lease));
  }

  /** `busy`, `failed`, or `granted` and perhaps `lost`. Ends when the lock is released. */
  async *notices(): AsyncGenerator<LockNotice> {
    try {
      const lease = await Promise.race([this.#granted.promise, this.ended.then(() => undefined)]);
      if (lease === undefined) return yield { type: 'busy' };
      yield { type: 'granted', token: lease.token, lease: this.id };
    } catch (error) {
      return yield { type: 'failed', ...reasonOf(error) };
    }
    const reason = await Promise.race([this.#lost.promise, this.#released.promise]);
    if (reason !== undefined) yield { type: 'lost', ...reasonOf(reason) };
    await this.#released.promise;
  }

  /** Returns the time for which the client may work; undefined if the lease has ended. */
  renew(): number | undefined {
    const lease = this.#lease;
    if (lease === undefined || lease.signal.aborted || this.#closed.signal.aborted)
      return undefined;
    const validForMs = Math.floor(lease.remainingMs);
    this.#isPromised = true;
    this.#expireAfter(validForMs);
    return validForMs;
  }

  release(): void {
    clearTimeout(this.#timer);
    this.#lease = undefined;
    this.#released.resolve();
  }

  /** Handles the end of the stream. A client that still works may not have noticed it. */
  close(): void {
    this.#closed.abort();
    if (!this.#isPromised) this.release();
  }

  async #hold(lease: Lease): Promise<void> {
    if (this.#closed.signal.aborted) return;
    this.#lease = lease;
    this.#granted.resolve(lease);
    if (this.#renews) this.#expireAfter(lease.remainingMs);
    const lose = (): void => {
      this.#lost.resolve(lease.signal.reason);
      if (!this.#isPromised) this.#expireAfter(0);
    };
    if (lease.signal.aborted) lose();
    else lease.signal.addEventListener('abort', lose);
    await this.#released.promise;
    lease.signal.removeEventListener('abort', lose);
  }

  #expireAfter(validForMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const text = 'the lease was not renewed in time: renew it every second';
      this.#lost.resolve(new HearsayError('LOCK_LOST', text));
      this.release();
    }, validForMs + STOP_MS).unref();
  }
}

function reasonOf(error: unknown): Pick<HearsayError, 'code' | 'message'> {
  if (error instanceof HearsayError) return { code: error.code, message: error.message };
  throw error;
}

/** Each has a connection, and a renewal per second. */
const CALLS_MAX = 256;
/** Time for a client to stop after its lease has ended. A function of `lock` has as much. */
const STOP_MS = 1000;
