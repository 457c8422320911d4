/** Sends messages to one member and runs the handlers for received ones. */
import { hasLeft, noteUnconfirmedWrite } from '../../membership/api/node-handle.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { DIRECT_BYTES_MAX, DIRECT_NAME_BYTES_MAX, FINAL_REFUSAL, NO_REPLY_ID } from './messages.ts';
import type { ReplyKind } from './messages.ts';
import { callError } from './call-error.ts';
import type { DirectEvent } from './env.ts';
import { checkName, checkOptionNames, checkTimeout, isObject } from '../../core/arguments.ts';
import type { Content } from '../kit/content.ts';
import { describeError } from '../../core/logger.ts';
import { isTraced } from '../../membership/api/diagnostics.ts';
import type { Member } from '../../membership/api/member.ts';
import {
  ADAPTER_PREFIX,
  decodePayload,
  encodePayload,
  NO_VALUE,
  OWN_PREFIX,
} from '../kit/payload.ts';
import { PendingCalls } from '../kit/pending-calls.ts';
import type { FeatureHandle } from '../kit/feature-handle.ts';
import { encodeError, Handlers } from '../kit/handlers.ts';
import type { SendFeature } from './protocol.ts';
import type { SubscribeOptions } from '../../membership/api/subscription.ts';

/** Options for `cluster.send` and `cluster.notify`. */
export interface SendOptions {
  /**
   * How long to wait for the reply, or for delivery with `notify`: 1 to 600,000 ms. After that,
   * `send` rejects with SEND_TIMEOUT, although the handler may have run. Default: 5,000.
   */
  readonly timeoutMs?: number | undefined;
}

/** The message passed to a {@link MessageHandler}. */
export interface ReceivedMessage<T = Content | undefined> {
  /** Name of the message. */
  readonly name: string;
  /** The value that was passed to `send` or `notify`; undefined if there was none. */
  readonly payload: T;
  /** Name of the member that sent the message. */
  readonly from: string;
  /** How long the message had left before its deadline, in ms, measured on arrival. */
  readonly leftMs: number;
}

/**
 * Handler for `cluster.receive`. Its return value goes back to the sender: JSON or a Uint8Array of
 * up to 1 MiB, or nothing. It may be async, in which case the next message doesn't wait for it. If
 * it throws, `send` rejects with HANDLER_FAILED.
 */
export type MessageHandler<T = Content | undefined> = (message: ReceivedMessage<T>) => unknown;

/** Handlers of the library itself, by their reserved name. */
export type BuiltInHandlers = Readonly<Record<string, MessageHandler<unknown>>>;

/** A member, or its name. */
export type Receiver = string | Pick<Member, 'name'>;

/** Names the member to call instead of one that is leaving, or rejects within `waitMs`. */
export type NextReceiver = (waitMs: number) => Promise<string>;

type DirectReceived = Extract<DirectEvent, { type: 'direct-received' }>;
type DirectEnded = Extract<DirectEvent, { type: 'direct-ended' }>;

export class SendApi {
  readonly #handle: FeatureHandle<SendFeature>;
  readonly #calls: PendingCalls<SendFeature, DirectEnded>;
  readonly #handlers: Handlers<MessageHandler<unknown>>;
  /** Names of `notify` that have arrived without a handler. */
  readonly #unhandled = new Set<string>();
  /** Number of the application's handlers that still owe a result, by name. */
  #running = new Map<string, number>();
  #queue: DirectReceived[] = [];

  constructor(handle: FeatureHandle<SendFeature>, builtIn: BuiltInHandlers = {}) {
    this.#handlers = new Handlers(Object.entries(builtIn));
    this.#handle = handle;
    this.#calls = new PendingCalls(handle, 'send');
    handle.events.on('direct-ended', (event) => this.#calls.resolve(event.id, event));
    handle.events.on('direct-received', (event) => this.#queueMessage(event));
    handle.events.on('departed', () => this.#warnOfRunning());
    handle.events.on('instance-opened', () => (this.#running = new Map()));
  }

  get openCalls(): number {
    return this.#calls.size;
  }

  /** See `Cluster.send`. */
  send(
    member: Receiver | undefined,
    name: string,
    content: unknown,
    options: SendOptions,
    nextReceiver?: NextReceiver,
  ): Promise<unknown> {
    const { node } = this.#handle;
    const tracer = node.platform.tracing?.send;
    if (!tracer?.hasSubscribers || !isTraced(name))
      return this.#send(member, name, content, options, nextReceiver);
    const to = typeof member === 'string' ? member : (member?.name ?? '');
    return tracer.trace({ node: node.name, name, to, payload: content }, ({ payload }) =>
      this.#send(member, name, payload, options, nextReceiver),
    );
  }

  async #send(
    member: Receiver | undefined,
    name: string,
    content: unknown,
    options: SendOptions,
    nextReceiver?: NextReceiver,
  ): Promise<unknown> {
    let to = receiverOf('send', member);
    const timeoutMs = checkedTimeout('send', name, options);
    const payload = encodePayload('send', content, LIMIT);
    const { platform } = this.#handle.node;
    const deadlineMs = nextReceiver === undefined ? 0 : platform.now() + timeoutMs;
    for (let leftMs = timeoutMs; ; leftMs = Math.max(1, deadlineMs - platform.now())) {
      const { outcome, value } = await this.#calls.start((feature, env, id) =>
        feature.send(env, { id, to, name, payload, timeoutMs: leftMs }),
      );
      if (outcome === 'answered') return decodePayload(value);
      const error = callError({ name, timeoutMs, to }, outcome, value);
      if (error.code !== 'MEMBER_LEAVING' || nextReceiver === undefined) throw error;
      to = await nextReceiver(deadlineMs - platform.now());
    }
  }

  /** See `Cluster.notify`. */
  notify(
    members: Receiver | Iterable<Receiver>,
    name: string,
    content: unknown,
    options: SendOptions,
  ): string[] {
    const isList = isObject(members) && Symbol.iterator in members;
    const names = (isList ? [...members] : [members]).map((each) => receiverOf('notify', each));
    const timeoutMs = checkedTimeout('notify', name, options);
    const payload = encodePayload('notify', content, LIMIT);
    if (isTraced(name)) noteUnconfirmedWrite(this.#handle.node);
    return this.#handle.command('notify', (feature, env) =>
      names.filter((to) => {
        try {
          feature.send(env, { id: NO_REPLY_ID, to, name, payload, timeoutMs });
          return false;
        } catch (error) {
          if (error instanceof HearsayError && error.code !== 'NOT_PERMITTED') return true;
          throw error;
        }
      }),
    );
  }

  /** @throws UsageError HANDLER_TAKEN or BAD_OPTION */
  addHandler(
    name: string,
    handler: MessageHandler<unknown>,
    options?: SubscribeOptions,
  ): () => void {
    checkName('receive: name', name, DIRECT_NAME_BYTES_MAX);
    if (name.startsWith(OWN_PREFIX)) {
      const text = `receive: names that start with ${OWN_PREFIX} are reserved: choose another name`;
      this.#handle.node.warnOfUse(text);
    }
    return this.#handlers.add('receive', name, handler, options);
  }

  /** Starts handlers in a microtask, because they may call any method of the cluster. */
  #queueMessage(event: DirectReceived): void {
    if (this.#queue.push(event) > 1) return;
    const complete = this.#handle.later({ whileLeaving: true });
    const runHandlers = (): void => {
      const queue = this.#queue;
      this.#queue = [];
      for (const message of queue) {
        const { number } = message;
        this.#runHandler(message, (kind, value) => {
          if (number !== NO_REPLY_ID) complete((send, env) => send.reply(env, number, kind, value));
        });
      }
    };
    void Promise.resolve().then(runHandlers);
  }

  #runHandler(event: DirectReceived, reply: (kind: ReplyKind, value: Uint8Array) => void): void {
    const { name, number, payload, from, leftMs } = event;
    const { node } = this.#handle;
    const handler = this.#handlers.get(name);
    if (handler === undefined) {
      return number === NO_REPLY_ID ? this.#warnOfUnhandled(event) : reply('no-handler', NO_VALUE);
    }
    // This node may stop before a new handler has its result.
    if (node.phase === 'leaving' && number !== NO_REPLY_ID) return reply('busy', FINAL_REFUSAL);
    const fail = (error: unknown, kind: ReplyKind = 'failed'): void => {
      if (number === NO_REPLY_ID)
        return node.listeners.errors.add(`notify "${name}"`, handler, error);
      node.logger.warn(`the handler for message "${name}" failed: ${describeError(error)}`);
      reply(kind, encodeError(error));
    };
    const answer = (result: unknown): void => {
      let value = NO_VALUE;
      try {
        if (number !== NO_REPLY_ID) value = encodePayload('result', result, LIMIT);
      } catch (error) {
        const isTooLarge = error instanceof HearsayError && error.code === LIMIT.code;
        return fail(error, isTooLarge ? 'too-large' : 'failed');
      }
      reply('answered', value);
    };
    let result: unknown;
    try {
      result = this.#call(handler, { name, payload: decodePayload(payload), from, leftMs });
    } catch (error) {
      return fail(error);
    }
    if (!isObject(result) || !('then' in result)) return answer(result);
    const promise = Promise.resolve(result);
    if (number !== NO_REPLY_ID && isTraced(name)) this.#countUntilSettled(name, promise);
    promise.then(answer, fail);
  }

  #countUntilSettled(name: string, promise: Promise<unknown>): void {
    const running = this.#running;
    const end = (): void => {
      if (hasLeft(this.#handle.node)) return; // Too late: its keys have moved.
      const count = running.get(name)! - 1;
      if (count === 0) running.delete(name);
      else running.set(name, count);
    };
    running.set(name, (running.get(name) ?? 0) + 1);
    promise.then(end, end);
  }

  #warnOfRunning(): void {
    const [name] = this.#running.keys();
    if (name === undefined) return;
    this.#handle.node.warn(
      `this node left while a handler for ${JSON.stringify(name)} was still running: ` +
        "`leaveTimeoutMs` and the caller's `timeoutMs` must both cover your slowest handler",
    );
  }

  #call(handler: MessageHandler<unknown>, message: ReceivedMessage<unknown>): unknown {
    const { node } = this.#handle;
    const tracer = node.platform.tracing?.receive;
    if (!tracer?.hasSubscribers || !isTraced(message.name)) return handler(message);
    const { name, from, payload } = message;
    return tracer.trace({ node: node.name, name, from, payload }, (context) =>
      handler({ ...message, payload: context.payload }),
    );
  }

  #warnOfUnhandled({ from, name }: DirectReceived): void {
    // Adapters close at any time, and their messages may be on the way.
    if (name.startsWith(ADAPTER_PREFIX) || this.#unhandled.has(name)) return;
    if (this.#unhandled.size === UNHANDLED_MAX) return;
    const isLast = this.#unhandled.add(name).size === UNHANDLED_MAX;
    const text = `notify "${name}" from ${from} has no handler: call receive(), or check the name`;
    this.#handle.node.warnOfUse(
      isLast ? `${text}; further unhandled names will not be reported` : text,
    );
  }
}

function receiverOf(what: string, member: Receiver | undefined): string {
  const name = typeof member === 'string' ? member : member?.name;
  if (typeof name === 'string') return name;
  const advice =
    isObject(member) && 'member' in member
      ? 'to call a service instance, pass `instance.member`'
      : 'pass a member or its name; `ownerOf` and `pick` return undefined if there is none';
  throw new UsageError('NO_SUCH_MEMBER', `${what}: no receiver: ${advice}`);
}

/** Checks the name and the options of a message. */
function checkedTimeout(what: string, name: string, options: SendOptions): number {
  checkName(`${what}: name`, name, DIRECT_NAME_BYTES_MAX);
  checkOptionNames(what, options, OPTIONS);
  const { timeoutMs = TIMEOUT_MS } = options;
  checkTimeout(what, timeoutMs);
  return timeoutMs;
}

const OPTIONS = ['timeoutMs'];
/** A program has few wrong names, but other members can make them up. */
const UNHANDLED_MAX = 32;
const TIMEOUT_MS = 5000;
const LIMIT = { bytesMax: DIRECT_BYTES_MAX - 1, code: 'MESSAGE_TOO_LARGE', of: 'message' } as const;
