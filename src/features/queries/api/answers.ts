import type { QueryCounts, QueryEnd } from '../env.ts';
import type { Refusal } from '../messages.ts';
import type { Content } from '../../kit/content.ts';
import { EventStream } from '../../kit/event-stream.ts';
import type { WrapPromise } from '../../../membership/api/node-handle.ts';

/**
 * One member's answer to a query, with either a `value` or an `error`. `from` is the member's name.
 */
export type Answer<T = Content> =
  /** `value` is undefined if the handler returned nothing. */
  | { readonly from: string; readonly value: T | undefined }
  /** The member couldn't answer, or didn't before the query ended. */
  | { readonly from: string; readonly value?: undefined; readonly error: AnswerError };

/** Why a member's answer has no value. */
export interface AnswerError {
  /**
   * Kind of failure:
   *
   * - `failed`: the handler threw.
   * - `busy`: the member has too many open queries.
   * - `too-large`: the answer exceeds 64 kB. Without TCP, payloads and answers are limited
   *   to 1,023 bytes.
   * - `no-answer`: the timeout expired, the member left or failed, or this node stopped. The
   *   handler may have run.
   */
  readonly why: Exclude<Refusal, 'no-handler'> | 'no-answer';
  /** The handler's error message, or the cause; empty if `busy`. */
  readonly text: string;
  /** The `code` of that error, if it has one. */
  readonly code?: string | number;
}

/** Result of a finished query. */
export interface QuerySummary extends QueryCounts {
  /**
   * Why the query ended:
   *
   * - `complete`: every member replied, left or failed.
   * - `enough`: `limit` answers arrived.
   * - `deadline`: the timeout expired.
   * - `cancelled`: the caller exited the loop or aborted the signal.
   * - `closed`: this node left or stopped.
   */
  readonly why: QueryEnd | 'closed';
}

/**
 * The answers to a query, in order of arrival. Exiting the loop early cancels the query.
 *
 * @example
 * for await (const answer of cluster.query('uptime')) console.log(answer);
 */
export class Answers<T = Content> implements AsyncIterableIterator<Answer<T>> {
  readonly #stream: EventStream<Answer<T>>;
  readonly #result: Promise<QuerySummary>;
  readonly #wrapPromise: WrapPromise;
  readonly #acks = new Set<string>();
  readonly #resolve: (summary: QuerySummary) => void;

  /**
   * @param cancel called when the reader stops or has read all answers
   * @internal
   */
  constructor(cancel: () => void, wrapPromise: WrapPromise) {
    // Each member answers once, so the number of members limits the buffer.
    this.#stream = new EventStream({ bufferMax: Infinity, wrapPromise, onEnd: cancel });
    this.#wrapPromise = wrapPromise;
    ({ promise: this.#result, resolve: this.#resolve } = Promise.withResolvers<QuerySummary>());
  }

  /** Names of the members that have acknowledged or answered the query. */
  get acks(): ReadonlySet<string> {
    return this.#acks;
  }

  /** Resolves when the query ends, even if its answers are not read. Never rejects. */
  get result(): Promise<QuerySummary> {
    return this.#wrapPromise(this.#result);
  }

  /** Waits for the next answer. */
  next(): Promise<IteratorResult<Answer<T>, undefined>> {
    // No cluster has enough members for an overflow.
    return this.#stream.next() as Promise<IteratorResult<Answer<T>, undefined>>;
  }

  /** Cancels the query. */
  async return(): Promise<IteratorResult<Answer<T>, undefined>> {
    await this.#stream.return();
    return { done: true, value: undefined };
  }

  /** Lets you iterate over the answers with `for await`. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Cancels the query at the end of a `using` block. */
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
  pushSilence(from: string, text: string): void {
    this.#stream.push({ from, error: { why: 'no-answer', text } });
  }

  /** @internal */
  end(summary: QuerySummary): void {
    this.#resolve(summary);
    this.#stream.end();
  }
}
