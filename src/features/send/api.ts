/** Sends messages to one member and runs the handlers for received ones. */
import { HearsayError, UsageError } from '../../core/index.ts';
import { DIRECT_BYTES_MAX, DIRECT_NAME_BYTES_MAX } from './messages.ts';
import type { ReplyKind } from './messages.ts';
import type { DirectEvent } from '../../membership/events.ts';
import { checkFunction, checkName, checkOptionNames, checkTimeout } from '../../core/arguments.ts';
import type { Content } from '../kit/content.ts';
import type { InstanceManager } from '../../cluster/instance-manager.ts';
import { describeError, type TextLogger } from '../../core/logger.ts';
import type { Member } from '../../membership/api/member.ts';
import type { NodeInstance } from '../../cluster/node-instance.ts';
import { decodeErrorText, decodePayload, encodeErrorText, encodePayload } from '../kit/payload.ts';
import { PendingCalls } from '../kit/pending-calls.ts';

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

type DirectReceived = Extract<DirectEvent, { type: 'direct-received' }>;
type DirectEnded = Extract<DirectEvent, { type: 'direct-ended' }>;

export class DirectMessages {
  readonly #logger: TextLogger;
  readonly #calls: PendingCalls<DirectEnded>;
  readonly #handlers = new Map<string, MessageHandler<unknown>>();

  constructor(node: InstanceManager, logger: TextLogger) {
    this.#logger = logger;
    this.#calls = new PendingCalls(node, 'send');
    node.onInstance((instance) =>
      instance.listen((event) => {
        if (event.type === 'direct-ended') this.#calls.resolve(event.id, event);
        if (event.type === 'direct-received') void this.#handleMessage(instance, event);
      }),
    );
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
    const { outcome, value } = await this.#calls.start(({ direct }, env, id) =>
      direct.send(env, { id, to, name, payload, timeoutMs }),
    );
    if (outcome === 'answered') return decodePayload(value);
    const unknown = 'the handler may have run';
    const errors = {
      failed: ['HANDLER_FAILED', `the handler failed: ${decodeErrorText(value)}`],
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
    checkFunction('receive: handler', handler);
    if (this.#handlers.has(name)) {
      const text = `receive: "${name}" already has a handler: remove it first`;
      throw new UsageError('HANDLER_TAKEN', text);
    }
    this.#handlers.set(name, handler);
    return () => {
      if (this.#handlers.get(name) === handler) this.#handlers.delete(name);
    };
  }

  async #handleMessage(instance: NodeInstance, event: DirectReceived): Promise<void> {
    await Promise.resolve(); // A handler may call any method of the cluster.
    const [kind, value] = await this.#runHandler(event);
    instance.commandUnlessStopped(({ direct }, env) =>
      direct.reply(env, event.number, kind, value),
    );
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
      this.#logger.warn(`the handler of message "${name}" failed: ${describeError(error)}`);
      const isTooLarge = hasReturned && error instanceof HearsayError && error.code === LIMIT.code;
      return [isTooLarge ? 'too-large' : 'failed', encodeErrorText(error)];
    }
  }
}

const TIMEOUT_MS = 5000;
const LIMIT = { bytesMax: DIRECT_BYTES_MAX - 1, code: 'MESSAGE_TOO_LARGE', of: 'message' } as const;
