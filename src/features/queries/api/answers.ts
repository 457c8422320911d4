import type { QueryCounts, QueryEnd } from '../env.ts';
import type { Refusal } from '../messages.ts';
import type { Content } from '../../kit/content.ts';
import { EventStream } from '../../kit/event-stream.ts';
import type { WrapPromise } from '../../../membership/api/node-handle.ts';

/** Answer of one member to a query. */
export type Answer<T = Content> =
  /** `value` is undefined if the handler returned nothing. */
  | { readonly from: string; readonly value: T | undefined }
  /** This member cannot answer. */
  | { readonly from: string; readonly value?: undefined; readonly error: AnswerError };

export interface AnswerError {
  /**
   * `failed`: the handler threw · `busy`: the member has too many open queries · `too-large`: the
   * answer exceeds 64 kB, or a payload or answer above 1,023 bytes has no way.
   */
  readonly why: Exclude<Refusal, 'no-handler'>;
  /** Error message of the handler; empty if `busy`. */
  readonly text: string;
  /** The `code` of that error, if it has one. */
  readonly code?: string | number;
}

/** Result of a finished query. */
export interface QuerySummary extends QueryCounts {
  /**
   * `complete`: all members have replied · `enough`: `limit` answers have arrived · `deadline`: the
   * timeout has expired · `cancelled` · `closed`: this node has left or stopped.
   */
  readonly why: QueryEnd | 'closed';
}

/**
 * Answers to one query, in the order of arrival. Leaving the loop early cancels the query.
 *
 * @example
 * for await (const answer of cluster.query('uptime')) console.log(answer);
 */
export class Answers<T = Content> implements AsyncIterableIterator<Answer<T>> {
  readonly #stream: EventStream<Answer<T>>;
  readonly #result: Promise<QuerySummary>;
  readonly #wrapPromise: WrapPromise;
  readonly #acks = new Set<string>();
  #resolve: (summary: QuerySummary) => void = () => {};

  /** @param cancel called when the reader stops or has read all answers */
  constructor(cancel: () => void, wrapPromise: WrapPromise) {
    // Each member answers once, so the number of members limits the buffer.
    this.#stream = new EventStream({ bufferMax: Infinity, wrapPromise, onEnd: cancel });
    this.#wrapPromise = wrapPromise;
    this.#result = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  /** Names of the members that have confirmed the query or answered it. */
  get acks(): ReadonlySet<string> {
    return this.#acks;
  }

  /** Resolves when the query ends, even if its answers are not read. Never rejects. */
  get result(): Promise<QuerySummary> {
    return this.#wrapPromise(this.#result);
  }

  next(): Promise<IteratorResult<Answer<T>, undefined>> {
    // No cluster has enough members for an overflow.
    return this.#stream.next() as Promise<IteratorResult<Answer<T>, undefined>>;
  }

  /** Cancels the query. */
  async return(): Promise<IteratorResult<Answer<T>, undefined>> {
    await this.#stream.return();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.dispose](): void {
    void this.return();
  }

  /** @internal */
  acknowledge(from: string): void {
    this.#acks.add(from);
  }

  /** @internal */
  push(answer: Answer<T>): void {
    this.#acks.add(answer.from);
    this.#stream.push(answer);
  }

  /** @internal */
  end(summary: QuerySummary): void {
    this.#resolve(summary);
    this.#stream.end();
  }
}
