import { Fifo } from '../../core/limits/fifo.ts';
import type { NodeHandle, WrapPromise } from '../../membership/api/node-handle.ts';
import { onAbort, type SubscribeOptions } from '../../membership/api/subscription.ts';

/** Emitted in place of events that were dropped because the consumer was too slow. */
export interface Overflow {
  /** Distinguishes this notice from regular events. */
  readonly type: 'overflow';
  /** Number of dropped events. */
  readonly dropped: number;
}

export interface EventStreamOptions extends SubscribeOptions {
  /** Maximum number of unread events. */
  readonly bufferMax: number;
  /** Called once, when the first event is dropped. */
  readonly onOverflow?: () => void;
  readonly wrapPromise?: WrapPromise;
  /** Called once, when the reader stops or is done; by the constructor if `signal` is aborted. */
  readonly onEnd?: () => void;
}

/** Options for a stream that the method `what` gives to the program. */
export function streamOptions(
  what: string,
  node: Pick<NodeHandle, 'warnOfUse' | 'wrapPromise'>,
): Pick<EventStreamOptions, 'onOverflow' | 'wrapPromise'> {
  const advice = 'consume it faster, raise `bufferMax`, or close it';
  const text = `${what}: an iterator is dropping its oldest unread items: ${advice}`;
  return { onOverflow: () => node.warnOfUse(text), wrapPromise: node.wrapPromise };
}

/**
 * An async iterator over events. If the consumer falls behind by more than `bufferMax` events or 64
 * MiB, the oldest are dropped and it receives an {@link Overflow}. A burst that arrives while the
 * consumer is waiting doesn't count as falling behind.
 */
export class EventStream<T> implements AsyncIterableIterator<T | Overflow> {
  readonly #options: EventStreamOptions;
  readonly #buffer = new Fifo<Unread<T>>();
  readonly #releaseSignal: (() => void) | undefined;
  #bytes = 0;
  #dropped = 0;
  /** Size of the last burst that found the reader waiting. */
  #burst = 0;
  #isInBurst = false;
  #hasOverflowed = false;
  #isEnded = false;
  #hasNotifiedEnd = false;
  #readers: ((result: IteratorResult<T | Overflow, undefined>) => void)[] = [];

  /** @internal */
  constructor(options: EventStreamOptions) {
    this.#options = options;
    this.#releaseSignal = onAbort(options.signal, () => void this.return());
  }

  /**
   * Reads the buffered events without promises, for the audits of the simulator.
   *
   * @internal
   */
  static *takeUnread<T>(stream: EventStream<T>): Generator<T | Overflow> {
    for (let next = stream.#takeNext(); next !== undefined; next = stream.#takeNext()) yield next;
  }

  /**
   * @param bytes size of the texts and values of the event
   * @internal
   */
  push(event: T, bytes = 0): void {
    this.#add({ event, create: undefined, bytes: bytes + EVENT_BYTES });
  }

  /**
   * Adds an event about data that the node holds anyway. It is created when it is read.
   *
   * @internal
   */
  pushLazily(create: () => T): void {
    this.#add({ event: undefined, create, bytes: 0 });
  }

  /**
   * Ends the stream after the buffered events.
   *
   * @internal
   */
  end(): void {
    this.#isEnded = true;
    this.#releaseSignal?.();
    this.#serveReaders();
  }

  /** Waits for the next event. */
  next(): Promise<IteratorResult<T | Overflow, undefined>> {
    const next = new Promise<IteratorResult<T | Overflow, undefined>>((resolve) => {
      this.#readers.push(resolve);
      this.#serveReaders();
    });
    return this.#options.wrapPromise?.(next) ?? next;
  }

  /** Ends the stream immediately and discards buffered events. */
  async return(): Promise<IteratorResult<T | Overflow, undefined>> {
    this.#buffer.clear();
    this.#bytes = 0;
    this.#dropped = 0;
    this.end();
    this.#notifyEnd();
    return { done: true, value: undefined };
  }

  /** Lets you iterate over the events with `for await`. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Ends the stream at the end of a `using` block. */
  [Symbol.dispose](): void {
    void this.return();
  }

  #add(unread: Unread<T>): void {
    if (this.#isEnded) return;
    if (this.#isInBurst) this.#burst++;
    else if (this.#readers.length > 0) this.#startBurst();
    this.#buffer.push(unread);
    this.#bytes += unread.bytes;
    while (this.#isFull()) {
      this.#shift();
      this.#dropped++;
    }
    if (this.#dropped > 0 && !this.#hasOverflowed) {
      this.#hasOverflowed = true;
      this.#options.onOverflow?.();
    }
    this.#serveReaders();
  }

  #startBurst(): void {
    if (this.#options.bufferMax < BURST_BUFFER_MIN) return;
    this.#burst = 0;
    this.#isInBurst = true;
    void Promise.resolve().then(() => (this.#isInBurst = false));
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
    const unread = this.#shift();
    return unread?.event ?? unread?.create?.();
  }

  /** The newest event stays, however large it is. */
  #isFull(): boolean {
    const { length } = this.#buffer;
    return (
      length > this.#options.bufferMax + this.#burst || (length > 1 && this.#bytes > BYTES_MAX)
    );
  }

  #shift(): Unread<T> | undefined {
    const unread = this.#buffer.shift();
    this.#bytes -= unread?.bytes ?? 0;
    return unread;
  }
}

interface Unread<T> {
  readonly event: T | undefined;
  readonly create: (() => T) | undefined;
  readonly bytes: number;
}

/** The lowest default. A program that asks for less wants only the latest events. */
const BURST_BUFFER_MIN = 1024;
/** Memory of an event without its texts and values. */
const EVENT_BYTES = 256;
/** Four times the largest value. */
const BYTES_MAX = 64 * 1024 * 1024;
