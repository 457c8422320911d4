import type { WrapPromise } from '../../membership/api/node-handle.ts';

/** Takes the place of events that were dropped because the reader was too slow. */
export interface Overflow {
  readonly type: 'overflow';
  /** Number of dropped events. */
  readonly dropped: number;
}

export interface EventStreamOptions<T> {
  /** Maximum number of unread events. */
  readonly bufferMax: number;
  /** Memory that an event needs beyond a few hundred bytes. Default: 0. */
  readonly bytesOf?: (event: T) => number;
  readonly wrapPromise?: WrapPromise;
  /** Called once, when the reader stops or has read the last event. */
  readonly onEnd?: () => void;
}

/**
 * Buffered events for a `for await` loop. If there are more than `bufferMax`, or more than 64 MB,
 * the oldest event is dropped and the reader gets an `overflow`.
 */
export class EventStream<T> implements AsyncIterableIterator<T | Overflow> {
  readonly #options: EventStreamOptions<T>;
  #buffer: T[] = [];
  #bytes = 0;
  #dropped = 0;
  #isEnded = false;
  #hasNotifiedEnd = false;
  #readers: ((result: IteratorResult<T | Overflow, undefined>) => void)[] = [];

  constructor(options: EventStreamOptions<T>) {
    this.#options = options;
  }

  push(event: T): void {
    if (this.#isEnded) return;
    this.#buffer.push(event);
    this.#bytes += this.#bytesOf(event);
    while (this.#isFull()) {
      this.#shift();
      this.#dropped++;
    }
    this.#serveReaders();
  }

  /** Ends the stream after the buffered events. */
  end(): void {
    this.#isEnded = true;
    this.#serveReaders();
  }

  next(): Promise<IteratorResult<T | Overflow, undefined>> {
    const next = new Promise<IteratorResult<T | Overflow, undefined>>((resolve) => {
      this.#readers.push(resolve);
      this.#serveReaders();
    });
    return this.#options.wrapPromise?.(next) ?? next;
  }

  /** Ends the stream at once and drops the buffered events. */
  async return(): Promise<IteratorResult<T | Overflow, undefined>> {
    this.#buffer = [];
    this.#bytes = 0;
    this.#dropped = 0;
    this.end();
    this.#notifyEnd();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #serveReaders(): void {
    while (this.#readers.length > 0) {
      const value = this.#takeNext();
      if (value === undefined && !this.#isEnded) return;
      if (value === undefined) this.#notifyEnd();
      const resolve = this.#readers.shift();
      resolve?.(value === undefined ? { done: true, value: undefined } : { done: false, value });
    }
  }

  #notifyEnd(): void {
    if (this.#hasNotifiedEnd) return;
    this.#hasNotifiedEnd = true;
    this.#options.onEnd?.();
  }

  #takeNext(): T | Overflow | undefined {
    if (this.#dropped > 0) {
      const dropped = this.#dropped;
      this.#dropped = 0;
      return { type: 'overflow', dropped };
    }
    return this.#shift();
  }

  /** The newest event stays, however large it is. */
  #isFull(): boolean {
    const { length } = this.#buffer;
    return length > this.#options.bufferMax || (length > 1 && this.#bytes > BYTES_MAX);
  }

  #shift(): T | undefined {
    const event = this.#buffer.shift();
    if (event !== undefined) this.#bytes -= this.#bytesOf(event);
    return event;
  }

  #bytesOf(event: T): number {
    return this.#options.bytesOf?.(event) ?? 0;
  }
}

/** Four times the largest value. */
const BYTES_MAX = 64 * 1024 * 1024;
