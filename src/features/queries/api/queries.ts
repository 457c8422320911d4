/** Sends queries and runs the handlers for received ones. */
import { HearsayError, UsageError, type HostEvent } from '../../../core/index.ts';
import { checkQueryName } from '../sent-queries.ts';
import { OWN_PREFIX } from '../protocol.ts';
import type { HearsayEvent, QueryCounts, QueryEvent } from '../../../membership/events.ts';
import type { QueryId, Refusal } from '../messages.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { Answers, type QuerySummary } from './answers.ts';
import type { Content } from '../../kit/content.ts';
import type { InstanceManager } from '../../../cluster/instance-manager.ts';
import type { NodeInstance } from '../../../cluster/node-instance.ts';
import { describeError, type TextLogger } from '../../../core/logger.ts';
import type { AbortSignalLike, BuiltInAnswers } from '../../../cluster/platform.ts';
import {
  decodeErrorText,
  decodePayload,
  encodeErrorText,
  encodePayload,
} from '../../kit/payload.ts';

export interface QueryOptions {
  /** Only members with all of these tags. At most 512 bytes. */
  readonly where?: { readonly tags: Tags } | undefined;
  /** Only the live members with these names. */
  readonly names?: readonly string[] | undefined;
  /** 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Ends the query after this number of answers. Default: no limit. */
  readonly limit?: number | undefined;
  /** Cancels the query. */
  readonly signal?: AbortSignalLike | undefined;
}

/** Query that a {@link QueryHandler} answers. */
export interface ReceivedQuery<T = Content> {
  readonly name: string;
  /** Undefined if the query has no payload. */
  readonly payload: T | undefined;
  /** Name of the member that sent the query. */
  readonly from: string;
  /** Time until the timeout of the query when it arrived, in ms. */
  readonly leftMs: number;
}

/**
 * Returns the answer: JSON or a Uint8Array, at most 1,023 bytes. If it throws, the sender gets the
 * message of the error.
 */
export type QueryHandler<T = Content> = (query: ReceivedQuery<T>) => unknown;

type ReceivedEvent = Extract<QueryEvent, { type: 'query-received' }>;

export class Queries {
  readonly #node: InstanceManager;
  readonly #logger: TextLogger;
  readonly #openQueries = new Map<QueryId, OpenQuery>();
  readonly #handlers: Map<string, QueryHandler<unknown>>;

  constructor(node: InstanceManager, logger: TextLogger, builtInAnswers: BuiltInAnswers = {}) {
    this.#handlers = new Map(Object.entries(builtInAnswers));
    this.#node = node;
    this.#logger = logger;
    node.onInstance((instance) => this.#handleInstance(instance));
  }

  /** @throws HearsayError; see `Cluster.query` */
  sendQuery(name: string, payload: unknown, options: QueryOptions): Answers {
    const instance = this.#node.runningInstance('query');
    const { where, names, timeoutMs = TIMEOUT_MS, limit, signal } = options;
    const spec = {
      name,
      payload: encodePayload('query', payload),
      deadlineMs: timeoutMs,
      ...(where !== undefined && { where: where.tags }),
      ...(names !== undefined && { names }),
      ...(limit !== undefined && { answersMax: limit }),
    };
    const { id, counts } = instance.command('query', ({ queries }, env) => {
      const queryId = queries.ask(env, spec);
      return { id: queryId, counts: queries.countsOf(queryId) };
    });
    const cancel = (): void => {
      signal?.removeEventListener('abort', cancel);
      if (!this.#openQueries.has(id) || instance.phase !== 'running') return;
      instance.command('query', ({ queries }, env) => queries.cancel(env, id));
    };
    const answers = new Answers(cancel, this.#node.wrapPromise);
    this.#openQueries.set(id, { answers, counts });
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted === true) cancel();
    return answers;
  }

  /** @throws UsageError HANDLER_TAKEN or BAD_OPTION */
  addHandler(name: string, handler: QueryHandler<unknown>): () => void {
    checkQueryName(name);
    if (typeof handler !== 'function') {
      throw new UsageError('BAD_OPTION', `answer: give a function as the handler of "${name}"`);
    }
    if (name.startsWith(OWN_PREFIX)) {
      const text = `answer: names that start with ${OWN_PREFIX} are reserved: choose another name`;
      throw new UsageError('BAD_OPTION', text);
    }
    if (this.#handlers.has(name)) {
      const text = `answer: "${name}" already has a handler: remove it first`;
      throw new UsageError('HANDLER_TAKEN', text);
    }
    this.#handlers.set(name, handler);
    return () => {
      if (this.#handlers.get(name) === handler) this.#handlers.delete(name);
    };
  }

  #handleInstance(instance: NodeInstance): void {
    instance.listen((event) => {
      if (isQueryEvent(event)) this.#handleEvent(instance, event);
      if (event.type !== 'stopped' && event.type !== 'failed') return;
      for (const id of this.#openQueries.keys()) this.#endQuery(id, 'closed');
    });
  }

  #handleEvent(instance: NodeInstance, event: QueryEvent): void {
    switch (event.type) {
      case 'query-received':
        // In a microtask, because a handler may call any method of the cluster.
        void Promise.resolve().then(() => this.#answerQuery(instance, event));
        return;
      case 'query-acknowledged':
        this.#openQueries.get(event.id)?.answers.acknowledge(event.by);
        return;
      case 'query-answered':
        this.#openQueries
          .get(event.id)
          ?.answers.push({ from: event.by, value: decodePayload(event.value) });
        return;
      case 'query-refused': {
        const { id, by: from, why, value } = event;
        const answers = this.#openQueries.get(id)?.answers;
        if (why === 'no-handler') answers?.acknowledge(from);
        else answers?.push({ from, error: { why, text: decodeErrorText(value) } });
        return;
      }
      case 'query-ended':
        return this.#endQuery(event.id, event.why);
    }
  }

  #endQuery(id: QueryId, why: QuerySummary['why']): void {
    const open = this.#openQueries.get(id);
    this.#openQueries.delete(id);
    open?.answers.end({ ...open.counts(), why });
  }

  async #answerQuery(instance: NodeInstance, event: ReceivedEvent): Promise<void> {
    const { id, name, from, leftMs } = event;
    const handler = this.#handlers.get(name);
    if (handler === undefined) return sendRefusal(instance, id, 'no-handler', '');
    try {
      const value = await handler({ name, payload: decodePayload(event.payload), from, leftMs });
      const answer = encodePayload('answer', value);
      if (instance.phase !== 'running') return;
      instance.command('answer', ({ queries }, env) => queries.respond(env, id, answer));
    } catch (error) {
      const isTooLarge = error instanceof HearsayError && error.code === 'QUERY_TOO_LARGE';
      this.#logger.warn(`the handler of query "${name}" threw: ${describeError(error)}`);
      sendRefusal(instance, id, isTooLarge ? 'too-large' : 'failed', error);
    }
  }
}

function isQueryEvent(event: HearsayEvent | HostEvent): event is QueryEvent {
  return event.type.startsWith('query-');
}

interface OpenQuery {
  readonly answers: Answers;
  readonly counts: () => QueryCounts;
}

function sendRefusal(instance: NodeInstance, id: QueryId, why: Refusal, error: unknown): void {
  if (instance.phase !== 'running') return;
  const text = encodeErrorText(error);
  instance.command('answer', ({ queries }, env) => queries.refuse(env, id, why, text));
}

const TIMEOUT_MS = 5000;
