import { EventStream } from '../../../features/kit/event-stream.ts';
import { HearsayError, UsageError, type Address, type HostEvent } from '../../../core/index.ts';
import type { SerfEnv } from '../env.ts';
import type { SerfEvent, SerfQuery, SerfQueryAnswer } from '../messages.ts';
import type { SerfProtocol } from '../protocol.ts';
import type { ObservedMember } from '../../observe/observed-member.ts';
import { TypedEvents } from '../../observe/typed-events.ts';
import { encodeTags } from './tags.ts';
import {
  onAbort,
  onlySignalOf,
  type SubscribeOptions,
} from '../../../membership/api/subscription.ts';

/** An event published by a cluster member. */
export interface SerfUserEvent {
  /** Name of the event or the query. */
  readonly name: string;
  /** The bytes that were sent with it. */
  readonly payload: Uint8Array;
}

/** Options for {@link SerfNode.publish}. */
export interface SerfPublishOptions {
  /**
   * Lets agents skip the event if a later one with the same name follows within seconds, as
   * `serf event` does. Default: false.
   */
  readonly coalesce?: boolean;
}

/** Handler for {@link SerfNode.answer}. Returns the answer, or nothing. */
export type SerfQueryHandler = (query: SerfUserEvent) => SerfReply | Promise<SerfReply>;
type SerfReply = string | Uint8Array | undefined | void;

/** One member's answer to {@link SerfNode.query}. */
export interface SerfAnswer {
  /** Name of the member. */
  readonly from: string;
  /** The bytes of the answer. */
  readonly payload: Uint8Array;
}

type SerfMemberEvent = {
  readonly member: ObservedMember;
};

/** The events of a {@link SerfNode}, by type. */
export interface SerfNodeEvents {
  /** A new member has joined. */
  'member-joined': SerfMemberEvent;
  /** A member that had failed or left is back. */
  'member-rejoined': SerfMemberEvent;
  /** A member is unresponsive. */
  'member-suspected': SerfMemberEvent;
  /** A suspected member has refuted the suspicion, so it's alive. */
  'member-refuted': SerfMemberEvent;
  /** A member was declared dead. */
  'member-failed': SerfMemberEvent;
  /** A member has left. */
  'member-left': SerfMemberEvent;
  /** A member's tags have changed. */
  'member-updated': SerfMemberEvent;
  /** A member has published an event. */
  'user-event': SerfUserEvent;
  /** Invalid input was dropped. `count` is the number of drops since the last such event. */
  rejected: { readonly reason: string; readonly source: string; readonly count: number };
  /** A query handler threw, or its answer was too large or too late. No answer is sent. */
  'answer-failed': { readonly name: string; readonly error: unknown };
  /** Another node at this address uses the same name. Rename one of them. */
  'name-conflict': { readonly address: Address };
  /** The node has left or stopped. `error` is set if it didn't leave voluntarily. */
  closed: { readonly error?: unknown };
}

/**
 * Runs the protocol.
 *
 * @internal
 */
export interface SerfNodeHost {
  readonly isStopped: boolean;
  readonly members: readonly ObservedMember[];
  member(name: string): ObservedMember | undefined;
  /** @throws UsageError NOT_RUNNING */
  call<R>(command: (protocol: SerfProtocol, env: SerfEnv) => R): R;
  on(listener: (event: SerfEvent | HostEvent) => void): void;
  /** True if this node may answer the query. */
  isForThis(query: SerfQuery): boolean;
  /** Sends an answer. @throws UsageError NOT_RUNNING */
  answer(query: SerfQuery, payload: Uint8Array): void;
  /** Answers a query of Serf itself. Returns undefined for others. */
  answerOwnQuery(name: string, payload: Uint8Array): Uint8Array | undefined;
}

/** Limits of Serf, in bytes. */
const EVENT_BYTES_MAX = 512;
const QUERY_BYTES_MAX = 1024;
const TAGS_BYTES_MAX = 512;
const QUERY_MS = 15_000;
/** Longest time of a timer. */
const QUERY_MS_MAX = 2 ** 31 - 1;
const OWN_PREFIX = '_serf_';

interface OpenQuery {
  readonly answers: EventStream<SerfAnswer>;
  /** Members that have answered. The network can repeat a packet. */
  readonly names: Set<string>;
}

/** This process's handle to a Serf cluster, returned by `joinSerf`. */
export class SerfNode extends TypedEvents<SerfNodeEvents> {
  /** Name of this node. */
  readonly name: string;
  /** IP address and port at which the other members reach this node. */
  readonly address: Address;
  readonly #host: SerfNodeHost;
  readonly #traits: Uint8Array;
  readonly #handlers = new Map<string, SerfQueryHandler>();
  readonly #queries = new Map<number, OpenQuery>();
  #isLeaving = false;

  /** @internal */
  constructor(host: SerfNodeHost, name: string, address: Address, traits: Uint8Array) {
    super();
    this.name = name;
    this.address = address;
    this.#host = host;
    this.#traits = traits;
    host.on((event) => this.#handleEvent(event));
  }

  /** All known members, including this node. */
  get members(): readonly ObservedMember[] {
    return this.#host.members;
  }

  /**
   * Publishes an event to all members.
   *
   * @throws UsageError EVENT_TOO_LARGE or NOT_RUNNING
   */
  publish(name: string, payload: string | Uint8Array = '', options: SerfPublishOptions = {}): void {
    const bytes = Buffer.from(payload);
    if (Buffer.byteLength(name) + bytes.length > EVENT_BYTES_MAX)
      throw new UsageError('EVENT_TOO_LARGE', 'Serf limits the name and payload to 512 bytes');
    const coalesce = options.coalesce === true;
    this.#host.call((protocol, env) =>
      protocol.messages.publish(env, name, bytes.toString('latin1'), { coalesce }),
    );
  }

  /**
   * Queries all members. Answers are collected until the timeout, which defaults to 15 s.
   *
   * @throws UsageError QUERY_TOO_LARGE or NOT_RUNNING
   */
  query(
    name: string,
    payload: string | Uint8Array = '',
    timeoutMs = QUERY_MS,
    options?: SubscribeOptions,
  ): AsyncIterable<SerfAnswer> {
    const signal = onlySignalOf('query', options);
    const bytes = Buffer.from(payload);
    if (Buffer.byteLength(name) + bytes.length > QUERY_BYTES_MAX)
      throw new UsageError('QUERY_TOO_LARGE', 'Serf limits the name and payload to 1024 bytes');
    const text = bytes.toString('latin1');
    const waitMs = timeoutMs > 0 ? Math.min(timeoutMs, QUERY_MS_MAX) : 0;
    const id = this.#host.call((protocol, env) =>
      protocol.messages.ask(env, name, text, { wantsAck: false, timeoutMs: waitMs }),
    );
    const answers = new EventStream<SerfAnswer>({ bufferMax: Infinity, signal });
    this.#queries.set(id, { answers, names: new Set() });
    setTimeout(() => this.#endQuery(id), waitMs).unref();
    return answers as AsyncIterable<SerfAnswer>;
  }

  /** Registers a handler for queries with this name. */
  answer(name: string, handler: SerfQueryHandler, options?: SubscribeOptions): void {
    const signal = onlySignalOf('answer', options);
    if (name.startsWith(OWN_PREFIX))
      throw new UsageError(
        'BAD_OPTION',
        `${name}: names that start with ${OWN_PREFIX} are reserved by Serf`,
      );
    if (this.#handlers.has(name))
      throw new UsageError('HANDLER_TAKEN', `query ${name} already has a handler`);
    this.#handlers.set(name, handler);
    onAbort(signal, () => this.#handlers.delete(name));
  }

  /** Replaces all of this node's tags. */
  setTags(tags: Readonly<Record<string, string>>): void {
    // The update would announce this node as alive again, and it would end as failed.
    if (this.#isLeaving) throw new UsageError('NOT_RUNNING', 'setTags: this node is leaving');
    const meta = metaOf(tags, this.#traits);
    this.#host.call((protocol) => protocol.setMeta(meta));
  }

  /** Leaves the cluster. Resolves once this node has stopped, which takes 2 s. */
  async leave(): Promise<void> {
    if (this.#host.isStopped) return;
    this.#isLeaving = true;
    const closed = new Promise((resolve) => {
      this.once('closed', resolve);
    });
    this.#host.call((protocol, env) => protocol.leave(env));
    await closed;
  }

  /** Calls `leave()` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.leave();
  }

  #handleEvent(event: SerfEvent | HostEvent): void {
    switch (event.type) {
      case 'user-event': {
        const { name, payload } = event.event;
        this.emit('user-event', { name, payload: Buffer.from(payload, 'latin1') });
        return;
      }
      case 'query':
        this.#answerQuery(event.query).catch((error: unknown) => {
          this.emit('answer-failed', { name: event.query.name, error });
        });
        return;
      case 'query-answer':
        return this.#handleAnswer(event);
      case 'member-updated':
        return this.#tell(event.type, event.name);
      case 'name-conflict':
        this.emit(event.type, { address: event.address });
        return;
      case 'rejected': {
        const { reason, source, count } = event;
        this.emit('rejected', { reason, source, count });
        return;
      }
      case 'stopped':
      case 'failed':
        for (const id of this.#queries.keys()) this.#endQuery(id);
        this.emit('closed', event.type === 'failed' ? { error: event.error } : {});
        return;
      default:
        if ('member' in event) this.#tell(event.type, event.member.name);
    }
  }

  #tell(type: `member-${string}` & keyof SerfNodeEvents, name: string): void {
    const member = this.#host.member(name);
    if (member !== undefined) this.emit(type, { member });
  }

  #handleAnswer({ id, isAck, name, payload }: SerfQueryAnswer): void {
    const query = this.#queries.get(id);
    if (isAck || query === undefined || query.names.has(name)) return;
    query.names.add(name);
    query.answers.push({ from: name, payload: Buffer.from(payload, 'latin1') });
  }

  #endQuery(id: number): void {
    this.#queries.get(id)?.answers.end();
    this.#queries.delete(id);
  }

  async #answerQuery(query: SerfQuery): Promise<void> {
    if (!this.#host.isForThis(query)) return;
    const { name, timeoutMs = QUERY_MS } = query;
    const deadline = performance.now() + timeoutMs;
    const payload = Buffer.from(query.payload, 'latin1');
    const handler = this.#handlers.get(name);
    const result = this.#host.answerOwnQuery(name, payload) ?? (await handler?.({ name, payload }));
    if (typeof result === 'undefined' || this.#host.isStopped) return;
    const bytes = Buffer.from(result);
    if (bytes.length > QUERY_BYTES_MAX)
      throw new UsageError('QUERY_TOO_LARGE', 'Serf limits an answer to 1024 bytes');
    if (performance.now() > deadline)
      throw new HearsayError(
        'NO_ANSWER',
        `the handler exceeded the query's ${timeoutMs} ms timeout`,
      );
    this.#host.answer(query, bytes);
  }
}

/**
 * Encodes tags as the metadata of a Serf member.
 *
 * @internal
 *
 * @throws UsageError TAGS_TOO_LARGE
 */
export function metaOf(tags: Readonly<Record<string, string>>, traits: Uint8Array): Uint8Array {
  const encoded = encodeTags(tags);
  if (encoded.length > TAGS_BYTES_MAX)
    throw new UsageError('TAGS_TOO_LARGE', "Serf limits a member's tags to 512 bytes in total");
  // Not `joinMeta`, because each import of the library would then load the codec of Serf.
  return Uint8Array.of(traits.length, ...traits, ...encoded);
}
