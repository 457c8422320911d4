/** Sends messages to one member and runs the handlers for received ones. */
import { HearsayError, UsageError } from '../../core/index.ts';
import { DIRECT_BYTES_MAX, DIRECT_NAME_BYTES_MAX, type ReplyKind } from './messages.ts';
import type { DirectEvent } from './env.ts';
import { checkName, checkOptionNames, checkTimeout } from '../../core/arguments.ts';
import type { Content } from '../kit/content.ts';
import { describeError } from '../../core/logger.ts';
import type { Member } from '../../membership/api/member.ts';
import { decodePayload, encodePayload, OWN_PREFIX } from '../kit/payload.ts';
import { PendingCalls } from '../kit/pending-calls.ts';
import type { FeatureHandle } from '../kit/feature-handle.ts';
import { decodeError, encodeError, Handlers } from '../kit/handlers.ts';
import type { SendFeature } from './protocol.ts';

export interface SendOptions {
  /** Time until the reply must have arrived: 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
}

/** Message that a {@link MessageHandler} gets. */
export interface ReceivedMessage<T = Content | undefined> {
  readonly name: string;
  readonly payload: T;
  /** Name of the member that sent the message. */
  readonly from: string;
  /** Time that was left until the deadline when the message was sent, in ms. */
  readonly leftMs: number;
}

/** Returns the result for the sender: JSON, a Uint8Array or nothing, at most 1 MiB. */
export type MessageHandler<T = Content | undefined> = (message: ReceivedMessage<T>) => unknown;

/** Handlers of the library itself, by their reserved name. */
export type BuiltInHandlers = Readonly<Record<string, MessageHandler<unknown>>>;

type DirectReceived = Extract<DirectEvent, { type: 'direct-received' }>;
type DirectEnded = Extract<DirectEvent, { type: 'direct-ended' }>;

export class SendApi {
  readonly #handle: FeatureHandle<SendFeature>;
  readonly #calls: PendingCalls<SendFeature, DirectEnded>;
  readonly #handlers: Handlers<MessageHandler<unknown>>;

  constructor(handle: FeatureHandle<SendFeature>, builtIn: BuiltInHandlers = {}) {
    this.#handlers = new Handlers(Object.entries(builtIn));
    this.#handle = handle;
    this.#calls = new PendingCalls(handle, 'send');
    handle.events.on('direct-ended', (event) => this.#calls.resolve(event.id, event));
    handle.events.on('direct-received', (event) => void this.#handleMessage(event));
  }

  /** See `Cluster.send`. */
  async send(
    member: string | Pick<Member, 'name'> | undefined,
    name: string,
    content: unknown,
    options: SendOptions,
  ): Promise<unknown> {
    const to = typeof member === 'string' ? member : member?.name;
    if (typeof to !== 'string') {
      throw new UsageError('NO_SUCH_MEMBER', 'send: no receiver: give a member or its name');
    }
    checkName('send: name', name, DIRECT_NAME_BYTES_MAX);
    checkOptionNames('send', options, ['timeoutMs']);
    const { timeoutMs = TIMEOUT_MS } = options;
    checkTimeout('send', timeoutMs);
    const payload = encodePayload('send', content, LIMIT);
    const { outcome, value } = await this.#calls.start((feature, env, id) =>
      feature.send(env, { id, to, name, payload, timeoutMs }),
    );
    if (outcome === 'answered') return decodePayload(value);
    if (outcome === 'failed') {
      const { code, text } = decodeError(value);
      const cause = { message: text, ...(code !== undefined && { code }) };
      const message = `send "${name}" to ${to}: the handler failed: ${text}`;
      throw new HearsayError('HANDLER_FAILED', message, { cause });
    }
    const unknown = 'the handler may have run';
    const errors = {
      'too-large': ['MESSAGE_TOO_LARGE', 'the result of the handler exceeds 1 MiB'],
      'no-handler': ['NO_HANDLER', 'it has no handler: call receive() there'],
      busy: ['QUEUE_FULL', 'it has too many unanswered messages: try again later'],
      unreachable: ['MEMBER_UNREACHABLE', `it has failed, left or restarted: ${unknown}`],
      timeout: ['SEND_TIMEOUT', `no reply within ${timeoutMs} ms: ${unknown}`],
    } as const;
    const [code, text] = errors[outcome];
    throw new HearsayError(code, `send "${name}" to ${to}: ${text}`);
  }

  /** @throws UsageError HANDLER_TAKEN or BAD_OPTION */
  addHandler(name: string, handler: MessageHandler<unknown>): () => void {
    checkName('receive: name', name, DIRECT_NAME_BYTES_MAX);
    if (name.startsWith(OWN_PREFIX)) {
      const text = `receive: names that start with ${OWN_PREFIX} are reserved: choose another name`;
      this.#handle.node.warnOfUse(text);
    }
    return this.#handlers.add('receive', name, handler);
  }

  async #handleMessage(event: DirectReceived): Promise<void> {
    const complete = this.#handle.later({ whileLeaving: true });
    await Promise.resolve(); // A handler may call any method of the cluster.
    const [kind, value] = await this.#runHandler(event);
    complete((feature, env) => feature.reply(env, event.number, kind, value));
  }

  async #runHandler(event: DirectReceived): Promise<[ReplyKind, Uint8Array]> {
    const { name, payload, from, leftMs } = event;
    const handler = this.#handlers.get(name);
    if (handler === undefined) return ['no-handler', new Uint8Array()];
    let hasReturned = false;
    try {
      const result = await handler({ name, payload: decodePayload(payload), from, leftMs });
      hasReturned = true;
      return ['answered', encodePayload('result', result, LIMIT)];
    } catch (error) {
      this.#handle.node.logger.warn(
        `the handler of message "${name}" failed: ${describeError(error)}`,
      );
      const isTooLarge = hasReturned && error instanceof HearsayError && error.code === LIMIT.code;
      return [isTooLarge ? 'too-large' : 'failed', encodeError(error)];
    }
  }
}

const TIMEOUT_MS = 5000;
const LIMIT = { bytesMax: DIRECT_BYTES_MAX - 1, code: 'MESSAGE_TOO_LARGE', of: 'message' } as const;
