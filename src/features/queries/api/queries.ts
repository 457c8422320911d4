/** Sends queries and runs the handlers for received ones. */
import { checkOptionNames, isObject } from '../../../core/arguments.ts';
import { HearsayError, UsageError } from '../../../core/index.ts';
import { checkQueryName } from '../sent-queries.ts';
import type { QueryEvent } from '../env.ts';
import { PAYLOAD_BYTES_MAX, type QueryId, type Refusal } from '../messages.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { Answers, type QuerySummary } from './answers.ts';
import type { Content } from '../../kit/content.ts';
import { describeError } from '../../../core/logger.ts';
import type { AbortSignalLike } from '../../../membership/api/node-handle.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { decodeError, encodeError, Handlers } from '../../kit/handlers.ts';
import { decodePayload, encodePayload, OWN_PREFIX } from '../../kit/payload.ts';
import type { QueryStatus } from '../query-progress.ts';
import type { QueryFeature } from '../protocol.ts';
import { onAbort, signalOf, type SubscribeOptions } from '../../../membership/api/subscription.ts';

/** Options for `cluster.query`. */
export interface QueryOptions {
  /**
   * Queries only members that have all these tags (at most 512 bytes), such as `{ role: 'db' }` or
   * `{ tags: { role: 'db' } }`. Default: all members.
   */
  readonly where?: Tags | { readonly tags: Tags } | undefined;
  /** Queries only the live members with these names. Default: all members. */
  readonly names?: readonly string[] | undefined;
  /**
   * How long to wait for answers: 1 to 600,000 ms. A member that hasn't answered by then yields a
   * `no-answer` error. Default: 5,000.
   */
  readonly timeoutMs?: number | undefined;
  /** Ends the query after this many answers. Default: no limit. */
  readonly limit?: number | undefined;
  /** Cancels the query. */
  readonly signal?: AbortSignalLike | undefined;
}

/** The query passed to a {@link QueryHandler}. */
export interface ReceivedQuery<T = Content> {
  /** Name of the query. */
  readonly name: string;
  /** The value that was passed to `query`; undefined if there was none. */
  readonly payload: T | undefined;
  /** Name of the member that sent the query. */
  readonly from: string;
  /** Time remaining until the query's timeout when it arrived, in ms. */
  readonly leftMs: number;
}

/**
 * Handler for `cluster.answer`. Returns JSON or a Uint8Array of up to 64 kB, or nothing, and may be
 * async. If it throws, the sender receives the error message.
 */
export type QueryHandler<T = Content> = (query: ReceivedQuery<T>) => unknown;

/** Answers by the name of the query. */
export type BuiltInAnswers = Readonly<
  Record<string, (query: { readonly payload: unknown }) => unknown>
>;

type ReceivedEvent = Extract<QueryEvent, { type: 'query-received' }>;

export class QueriesApi {
  readonly #handle: FeatureHandle<QueryFeature>;
  readonly #openQueries = new Map<QueryId, OpenQuery>();
  readonly #handlers: Handlers<QueryHandler<unknown>>;

  constructor(handle: FeatureHandle<QueryFeature>, builtInAnswers: BuiltInAnswers = {}) {
    this.#handlers = new Handlers(Object.entries(builtInAnswers));
    this.#handle = handle;
    const { events } = handle;
    const answersOf = (id: QueryId): Answers | undefined => this.#openQueries.get(id)?.answers;
    events.on('query-received', (event) => void this.#answerQuery(event));
    events.on('query-acknowledged', ({ by, id }) => answersOf(id)?.acknowledge(by));
    events.on('query-answered', ({ by, id, value }) => {
      answersOf(id)?.push({ from: by, value: decodePayload(value) });
    });
    events.on('query-refused', ({ by, id, value, why }) => {
      if (why === 'no-handler') answersOf(id)?.acknowledge(by);
      else answersOf(id)?.push({ from: by, error: { why, ...decodeError(value) } });
    });
    events.on('query-ended', ({ id, why }) => this.#endQuery(id, why));
    events.on('instance-ended', () => {
      for (const id of this.#openQueries.keys()) this.#endQuery(id, 'closed');
    });
  }

  /** @throws HearsayError; see `Cluster.query` */
  sendQuery(name: string, payload: unknown, options: QueryOptions): Answers {
    const { node } = this.#handle;
    const { where, names, timeoutMs = TIMEOUT_MS, limit } = options;
    const signal = signalOf('query', options);
    checkOptionNames('query', options, ['where', 'names', 'timeoutMs', 'limit', 'signal']);
    const spec = {
      name,
      payload: encodePayload('query', payload, LIMIT),
      deadlineMs: timeoutMs,
      ...(where !== undefined && { where: tagsOf(where) }),
      ...(names !== undefined && { names }),
      ...(limit !== undefined && { answersMax: limit }),
    };
    const { id, status } = this.#handle.command('query', (queries, env) => {
      const queryId = queries.ask(env, spec);
      return { id: queryId, status: queries.statusOf(queryId) };
    });
    const complete = this.#handle.later();
    const cancel = (): void => {
      open.isCancelled = true;
      if (this.#openQueries.has(id)) complete((queries, env) => queries.cancel(env, id));
    };
    const answers = new Answers(cancel, node.wrapPromise);
    const open: OpenQuery = { answers, status, isCancelled: false };
    this.#openQueries.set(id, open);
    open.release = onAbort(signal, cancel);
    return answers;
  }

  /** @throws UsageError HANDLER_TAKEN or BAD_OPTION */
  addHandler(name: string, handler: QueryHandler<unknown>, options?: SubscribeOptions): () => void {
    checkQueryName(name);
    if (name.startsWith(OWN_PREFIX)) {
      const text = `answer: names that start with ${OWN_PREFIX} are reserved: choose another name`;
      throw new UsageError('BAD_OPTION', text);
    }
    return this.#handlers.add('answer', name, handler, options);
  }

  #endQuery(id: QueryId, why: QuerySummary['why']): void {
    const open = this.#openQueries.get(id);
    if (open === undefined) return;
    const { answers, isCancelled, status } = open;
    this.#openQueries.delete(id);
    open.release?.();
    const silent = isCancelled || why === 'enough' ? [] : status.unanswered;
    for (const { name, isLost } of silent) answers.pushSilence(name, silenceText(why, isLost));
    answers.end({ ...status.counts, why });
  }

  async #answerQuery({ id, name, from, leftMs, payload }: ReceivedEvent): Promise<void> {
    const complete = this.#handle.later();
    const refuse = (why: Refusal, error: unknown): void =>
      complete((queries, env) => queries.refuse(env, id, why, encodeError(error)));
    await Promise.resolve(); // A handler may call any method of the cluster.
    const handler = this.#handlers.get(name);
    if (handler === undefined) return refuse('no-handler', '');
    try {
      const value = await handler({ name, payload: decodePayload(payload), from, leftMs });
      const answer = encodePayload('answer', value, LIMIT);
      complete((queries, env) => queries.respond(env, id, answer));
    } catch (error) {
      const isTooLarge = error instanceof HearsayError && error.code === LIMIT.code;
      this.#handle.node.logger.warn(
        `the handler for query "${name}" threw: ${describeError(error)}`,
      );
      if (isTooLarge) refuse('too-large', error.message);
      else refuse('failed', error);
    }
  }
}

interface OpenQuery {
  readonly answers: Answers;
  readonly status: QueryStatus;
  /** True once the caller wants no more answers. */
  isCancelled: boolean;
  /** Leaves the signal, which may outlast many queries whose answers nobody reads. */
  release?: () => void;
}

const TIMEOUT_MS = 5000;
const LIMIT = { bytesMax: PAYLOAD_BYTES_MAX, code: 'QUERY_TOO_LARGE', of: 'query' } as const;

function silenceText(why: QuerySummary['why'], isLost: boolean): string {
  if (isLost) return 'it left or failed before it answered';
  return why === 'deadline' ? 'it did not answer in time' : 'this node stopped before it answered';
}

/** A tag's value is a string, so the two forms can't be confused. */
function tagsOf(where: Tags | { readonly tags: Tags }): Tags {
  const isNested = isObject(where) && isObject(where.tags) && Object.keys(where).length === 1;
  return (isNested ? where.tags : where) as Tags;
}
