/**
 * Holds a lock through a daemon.
 *
 * The client renews its lease each second, and counts the answer from sending the request. So it
 * stops in time even if the daemon is frozen, or if answers are late.
 */
import { HearsayError } from '../../core/index.ts';
import type { Lease } from '../../features/locks/api/lock-queue.ts';
import type { LockOptions as NodeLockOptions } from '../../features/locks/api/lock-options.ts';
import { onAbort } from '../../membership/api/subscription.ts';
import { SILENCE_MS_MAX, type AgentConnection } from './agent-connection.ts';
import type { LockNotice } from './messages.ts';

/**
 * Options for `client.lock`. There's no `leaseMs`: the daemon renews the lease as long as the
 * client does.
 */
export type LockOptions = Omit<NodeLockOptions, 'holdMsMax' | 'leaseMs'>;

/** One call of `HearsayClient.lock`. */
export class RemoteLock {
  readonly #connection: AgentConnection;
  /** Names the lock in messages. */
  readonly #what: string;
  /** Aborted if the wait has failed or the lease is lost. */
  readonly #failure = new AbortController();
  readonly #failed = new Promise<never>((_, reject) => {
    const { signal } = this.#failure;
    signal.addEventListener('abort', () => reject(signal.reason));
  });
  /** Closes the stream. */
  readonly #closing = new AbortController();
  #isOver = false;
  #endMs = 0;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  #renewal: ReturnType<typeof setTimeout> | undefined;

  constructor(connection: AgentConnection, name: string) {
    this.#connection = connection;
    this.#what = `lock ${JSON.stringify(name)}`;
    this.#failed.catch(() => {}); // While `fn` runs, its signal reports the failure.
  }

  /** Resolves to undefined if the lock is taken and `ifAvailable` is set. */
  async run<T>(route: string, options: LockOptions, fn: (lease: Lease) => T) {
    const { signal, timeoutMs: waitMs, ...others } = options;
    const timeoutMs = waitMs === Infinity ? undefined : waitMs; // JSON has no Infinity.
    const abort = (): void => {
      const text = `${this.#what}: the call was cancelled by its signal`;
      this.#fail(new HearsayError('ABORTED', text, { cause: signal?.reason }));
    };
    const leaveSignal = onAbort(signal, abort);
    if (this.#failure.signal.aborted) return this.#failed;
    const notices = this.#connection.events<LockNotice>('POST', route, {
      body: { ...others, timeoutMs, renews: true },
      signal: this.#closing.signal,
      silenceMsMax: SILENCE_MS_MAX,
    });
    try {
      // The daemon reports a timeout with its cause, unless it is frozen.
      if (timeoutMs !== undefined) this.#expectAnswer(timeoutMs + ANSWER_MS_MAX);
      const { value: first } = await Promise.race([notices.next(), this.#failed]);
      if (first === undefined) throw this.#silentAgentError();
      if (first.type === 'busy') return undefined;
      if (first.type !== 'granted') throw new HearsayError(first.code, first.message);
      void this.#watch(notices);
      return await this.#hold(`/v1/leases/${first.lease}`, first.token, fn);
    } finally {
      this.#stopTimers();
      this.#closing.abort();
      leaveSignal();
    }
  }

  async #hold<T>(route: string, token: number, fn: (lease: Lease) => T): Promise<Awaited<T>> {
    const remainingMs = (): number =>
      this.#failure.signal.aborted ? 0 : Math.max(0, this.#endMs - performance.now());
    try {
      this.#expectAnswer(ANSWER_MS_MAX);
      await Promise.race([this.#failed, this.#renew(route)]);
      return await fn({
        signal: this.#failure.signal,
        token,
        get remainingMs() {
          return remainingMs();
        },
      });
    } finally {
      this.#stopTimers();
      await this.#release(route);
    }
  }

  /** Renews now, and then each second until `fn` ends. Rejects if this first renewal fails. */
  async #renew(route: string): Promise<void> {
    const sentMs = performance.now();
    this.#renewal = setTimeout(() => {
      // The deadline decides, because the next renewal may succeed.
      this.#renew(route).catch(() => {});
    }, RENEW_MS);
    const { validForMs } = await this.#connection.request<{ validForMs: number }>('PUT', route);
    if (this.#isOver) return;
    this.#endMs = Math.max(this.#endMs, sentMs + validForMs);
    const lose = (): void => this.#lose('did not renew the lease in time');
    const leftMs = this.#endMs - performance.now();
    clearTimeout(this.#deadline);
    if (leftMs > 0) this.#deadline = setTimeout(lose, leftMs);
    else lose();
  }

  async #watch(notices: AsyncGenerator<LockNotice, void>): Promise<void> {
    const notice = await notices.next().then(
      ({ value }) => value,
      () => undefined,
    );
    if (notice?.type === 'lost') this.#fail(new HearsayError(notice.code, notice.message));
    else this.#lose('closed the connection');
  }

  /** Never fails, because the daemon also releases the lock when the lease has ended. */
  async #release(route: string): Promise<void> {
    await new Promise((resolve) => {
      this.#deadline = setTimeout(resolve, ANSWER_MS_MAX);
      this.#connection.request('DELETE', route).then(resolve, resolve);
    });
  }

  #expectAnswer(withinMs: number): void {
    clearTimeout(this.#deadline);
    const fail = (): void => this.#fail(this.#silentAgentError());
    this.#deadline = setTimeout(fail, Math.min(withinMs, TIMER_MS_MAX));
  }

  #silentAgentError(): HearsayError {
    const text = `${this.#what}: the daemon at ${this.#connection.url} has stopped responding`;
    return new HearsayError('NO_AGENT', text);
  }

  #lose(why: string): void {
    const text = `${this.#what} was lost: the daemon at ${this.#connection.url} ${why}`;
    this.#fail(new HearsayError('LOCK_LOST', text));
  }

  #fail(reason: HearsayError): void {
    if (!this.#isOver) this.#failure.abort(reason);
  }

  #stopTimers(): void {
    this.#isOver = true;
    clearTimeout(this.#deadline);
    clearTimeout(this.#renewal);
  }
}

/** A tenth of a lease, so that some renewals can fail. */
const RENEW_MS = 1000;
/** Longest wait for an answer that a daemon gives at once. */
const ANSWER_MS_MAX = 5000;
/** A longer timer would fire at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
