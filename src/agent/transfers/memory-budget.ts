/**
 * One limit for the request bodies and unsent responses of all clients of a daemon.
 *
 * An exchange may take two thirds of the free room. So any number of large ones leaves room for
 * smaller ones, as with the dynamic queue thresholds of a switch (Choudhury and Hahne 1998). When
 * room is short, clients that have stopped sending or reading are cut off.
 */
import type { ServerResponse } from 'node:http';
import { HearsayError } from '../../core/index.ts';

/** What one request, and then its response, holds. */
interface Share {
  bytes: number;
  /** Bytes in both directions, as of its last progress. */
  movedBytes: number;
  /** Ticks since then, in which the daemon has waited for the client. */
  stalledTicks: number;
}

interface Waiter extends PromiseWithResolvers<void> {
  readonly bytes: number;
  ticks: number;
}

export class MemoryBudget {
  /** Called when the room has shrunk. */
  onShrink = (): void => {};
  readonly #bytesMax: number;
  readonly #shares = new Map<ServerResponse, Share>();
  readonly #waiters = new Map<ServerResponse, Waiter>();
  #usedBytes = 0;
  #ticks: NodeJS.Timeout | undefined;

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  get freeBytes(): number {
    return this.#bytesMax - this.#usedBytes;
  }

  hasShare(response: ServerResponse): boolean {
    return this.#shares.has(response);
  }

  /**
   * Waits for room for data that doesn't exist yet. Each method replaces the share of `response`,
   * which ends when that closes.
   *
   * Rejects with TOO_MANY_REQUESTS after 10 s, unless the response has begun, and at once if many
   * bodies are waiting.
   */
  async reserve(response: ServerResponse, bytes: number): Promise<void> {
    if (this.#tryToTake(response, bytes)) return;
    if (!response.req.complete && this.#waitingBodies >= WAITING_BODIES_MAX)
      throw this.#fullError();
    // Two bodies that grow would otherwise wait for each other.
    this.release(response);
    const waiter = { ...Promise.withResolvers<void>(), bytes, ticks: 0 };
    this.#waiters.set(response, waiter);
    await waiter.promise;
  }

  /** @throws HearsayError TOO_MANY_REQUESTS */
  take(response: ServerResponse, bytes: number): void {
    if (!this.#tryToTake(response, bytes)) throw this.#fullError();
  }

  /** For data that can't be refused. Beyond the limit, the slowest other clients are cut off. */
  force(response: ServerResponse, bytes: number): void {
    this.#set(response, bytes);
    if (this.freeBytes >= 0) return;
    const slowest = [...this.#shares].sort(([, a], [, b]) => b.stalledTicks - a.stalledTicks);
    for (const [other] of slowest)
      if (this.freeBytes < 0 && other !== response && awaitsClient(other)) this.#cut(other);
  }

  release(response: ServerResponse): void {
    if (!this.#shares.has(response)) return;
    this.#set(response, 0);
    this.#serveWaiters();
  }

  get #waitingBodies(): number {
    return this.#waiters.keys().reduce((sum, { req }) => sum + Number(!req.complete), 0);
  }

  #tryToTake(response: ServerResponse, wanted: number): boolean {
    // The largest request must not need all the others to end.
    const bytes = Math.min(wanted, this.#bytesMax / 2);
    const fits = (): boolean =>
      bytes <= (this.freeBytes + (this.#shares.get(response)?.bytes ?? 0)) * SHARE_MAX;
    if (bytes > SMALL_BYTES) {
      for (const [other, { stalledTicks }] of this.#shares)
        if (stalledTicks >= (other.req.complete ? READER_TICKS : SENDER_TICKS) && !fits())
          this.#cut(other);
      if (!fits()) return false;
    }
    this.#set(response, bytes);
    return true;
  }

  #set(response: ServerResponse, given: number): void {
    const bytes = given <= SMALL_BYTES || response.destroyed ? 0 : given;
    let share = this.#shares.get(response);
    if (share === undefined) {
      if (bytes === 0) return;
      this.#shares.set(response, (share = { bytes: 0, movedBytes: 0, stalledTicks: 0 }));
      response.once('close', () => {
        this.release(response);
        this.#shares.delete(response);
      });
      this.#ticks ??= setInterval(() => this.#tick(), TICK_MS).unref();
    }
    this.#usedBytes += bytes - share.bytes;
    Object.assign(share, { bytes, stalledTicks: 0 });
    if (bytes > 0) this.onShrink();
  }

  #cut(response: ServerResponse): void {
    if (this.#shares.get(response)!.bytes === 0) return;
    response.destroy();
    this.#set(response, 0);
  }

  /** Counting ticks instead of time blames no client for a pause of the daemon. */
  #tick(): void {
    for (const [response, share] of this.#shares) {
      const { bytesRead, bytesWritten } = response.req.socket;
      const movedBytes = bytesRead + bytesWritten;
      if (awaitsClient(response) && movedBytes - share.movedBytes < PROGRESS_BYTES)
        share.stalledTicks++;
      else Object.assign(share, { movedBytes, stalledTicks: 0 });
    }
    for (const waiter of this.#waiters.values()) waiter.ticks++;
    this.#serveWaiters();
    if (this.#usedBytes > 0) return;
    clearInterval(this.#ticks);
    this.#ticks = undefined;
  }

  #serveWaiters(): void {
    for (const [response, { bytes, reject, resolve, ticks }] of this.#waiters) {
      if (response.destroyed || (ticks >= WAIT_TICKS && !response.headersSent))
        reject(this.#fullError());
      else if (this.#tryToTake(response, bytes)) resolve();
      else continue;
      this.#waiters.delete(response);
    }
  }

  #fullError(): HearsayError {
    const limit = `${Math.round(this.#bytesMax / 2 ** 20)} MiB`;
    const text = `other requests are using the daemon's ${limit} for bodies and responses`;
    return new HearsayError('TOO_MANY_REQUESTS', `${text}: try again`);
  }
}

function awaitsClient(response: ServerResponse): boolean {
  return !response.req.complete || response.writableLength > 0;
}

/** Smaller bodies and responses aren't counted, because the number of connections bounds them. */
export const SMALL_BYTES = 16 * 1024;
const BYTES_MAX = 48 * 2 ** 20;
const SHARE_MAX = 2 / 3;
/** Node.js has already read up to 128 KiB of each. */
const WAITING_BODIES_MAX = 64;
const TICK_MS = 500;
const WAIT_TICKS = 20;
/** A client has stalled if it has sent less than this in 2 s, or read less in 8 s. */
const PROGRESS_BYTES = 64 * 1024;
const SENDER_TICKS = 4;
/** Longer, because the kernel takes a response in steps of over a megabyte. */
const READER_TICKS = 16;
