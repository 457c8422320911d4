/**
 * Carries the messages of all namespaces of one socket.io server, in one order.
 *
 * Broadcasts, commands for sockets and responses get no reply. Heartbeats get one, so the next
 * heartbeat fails if a server has missed them.
 */
import { MessageType } from 'socket.io-adapter';
import { beforeLeave } from '../../cluster/before-leave.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { describeError } from '../../core/logger.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { PeerGroup } from '../peer-group.ts';
import { BatchWriter, messagesOf } from './batches.ts';
import {
  decodeBinaryJson,
  encodeBinaryJson,
  toBinaryJson,
  type BinaryJson,
} from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { isServerMessage, type ServerMessage } from './server-message.ts';

/** A server has the name of its member. */
export interface NamespaceListener {
  greetServer(server: string): void;
  removeServer(server: string): void;
  /** True if a broadcast of the server to these rooms would change nothing. */
  ignores(server: string, rooms: readonly string[]): boolean;
  handleMessage(server: string, message: ServerMessage): void;
}

export class ServerTransport {
  readonly #cluster: Cluster;
  readonly #group: PeerGroup;
  readonly #onError: (error: HearsayError) => void;
  readonly #chunks = new MessageChunks();
  readonly #namespaces = new Map<string, NamespaceListener>();
  /** Servers of the group that have announced that they read batches. */
  readonly #batchReaders = new Set<string>();
  readonly #batches = new BatchWriter((batch, count) =>
    this.#transmit(toBinaryJson(batch), [...this.#batchReaders], false, count),
  );

  constructor(cluster: Cluster, name: string, onError: (error: HearsayError) => void) {
    this.#cluster = cluster;
    this.#onError = onError;
    this.#group = new PeerGroup(cluster, 'socket.io', name, {
      added: (server) => this.#namespaces.forEach((listener) => listener.greetServer(server)),
      removed: (server) => {
        this.#batchReaders.delete(server);
        this.#removeServer(server);
      },
      received: (server, payload) => this.#receive(server, payload),
    });
  }

  /** @throws UsageError HANDLER_TAKEN */
  attach<T extends NamespaceListener>(namespace: string, create: () => T): T {
    if (this.#namespaces.has(namespace)) {
      const advice = 'call createAdapter for each server, with its own option "name"';
      throw new UsageError('HANDLER_TAKEN', `socket.io: this adapter is in use: ${advice}`);
    }
    if (this.#namespaces.size === 0) this.#group.open();
    beforeLeave(this.#cluster).add(this.#batches.flush);
    const listener = create();
    this.#namespaces.set(namespace, listener);
    for (const server of this.#group) listener.greetServer(server);
    return listener;
  }

  detach(namespace: string): void {
    this.#namespaces.delete(namespace);
    if (this.#namespaces.size > 0) return;
    beforeLeave(this.#cluster).delete(this.#batches.flush);
    this.#group.close();
  }

  /**
   * Sends to one server or to all. Does not wait for them, so a slow server delays no other.
   * Returns false if there is no server, or if the message is refused.
   */
  send(message: ServerMessage, server?: string): boolean {
    if (server === undefined && this.#group.size === 0) return false;
    try {
      const isCall = CALLS.has(message.type);
      const value = toBinaryJson(isCall ? { ...message, readsBatches: true } : message);
      const isForReaders = server === undefined && this.#batchReaders.size === this.#group.size;
      const fitsBatch = isForReaders && !isCall && value.binaries.length === 0;
      if (fitsBatch && this.#batches.add(message, value.json)) return true;
      this.#batches.flush();
      this.#transmit(value, server === undefined ? [...this.#group] : [server], isCall);
      return true;
    } catch (error) {
      const text = `${describeError(error)}: send only JSON and binary values`;
      this.#onError(error instanceof HearsayError ? error : new UsageError('VALUE_UNUSABLE', text));
      return false;
    }
  }

  /**
   * @param count number of messages in the value
   * @throws HearsayError MESSAGE_TOO_LARGE
   */
  #transmit(value: BinaryJson, servers: readonly string[], isCall: boolean, count = 1): void {
    const chunks = this.#chunks.split(encodeBinaryJson(value));
    if (isCall) for (const chunk of chunks) this.#call(servers, chunk);
    else this.#notify(servers, chunks, count);
  }

  #call(servers: readonly string[], chunk: Buffer): void {
    for (const server of servers) {
      this.#group.send(server, chunk).catch((error) => this.#handleFailure(server, error));
    }
  }

  /** Reports failures later, because a listener could send between two chunks of a message. */
  #notify(servers: readonly string[], chunks: readonly Buffer[], dropped: number): void {
    const fail = (server: string, error: HearsayError): void =>
      void Promise.resolve().then(() => this.#handleFailure(server, error));
    try {
      for (const server of new Set(chunks.flatMap((chunk) => this.#group.notify(servers, chunk)))) {
        const text = `too many messages wait for the server "${server}": emit less`;
        fail(server, new HearsayError('QUEUE_FULL', text, { cause: { dropped } }));
      }
    } catch (error) {
      if (!(error instanceof HearsayError)) throw error;
      for (const server of servers) fail(server, error);
    }
  }

  #receive(server: string, payload: unknown): void {
    const bytes = this.#chunks.join(server, payload);
    const value = bytes && decodeBinaryJson(bytes);
    const ignores = (namespace: string, room: string): boolean =>
      this.#namespaces.get(namespace)?.ignores(server, [room]) ?? true;
    for (const message of messagesOf(value, ignores)) {
      if (isServerMessage(message)) this.#handleMessage(server, message);
    }
    if (!this.#group.has(server)) this.#removeServer(server);
  }

  #handleMessage(server: string, message: ServerMessage): void {
    if (message.readsBatches === true && this.#group.has(server)) this.#batchReaders.add(server);
    try {
      this.#namespaces.get(message.nsp)?.handleMessage(server, message);
    } catch (error) {
      if (CALLS.has(message.type)) throw error; // The reply tells the sender.
      const text = `a message of the server "${server}" failed here: ${describeError(error)}`;
      this.#onError(new HearsayError('HANDLER_FAILED', text, { cause: error }));
    }
  }

  #handleFailure(server: string, error: HearsayError): void {
    const isClosed = CLOSED_CODES.has(error.code);
    // A member stays alive if only this node cannot reach it.
    if (isClosed || error.code === 'SEND_TIMEOUT') this.#removeServer(server);
    if (!isClosed) this.#onError(error);
  }

  #removeServer(server: string): void {
    this.#chunks.forget(server);
    for (const listener of this.#namespaces.values()) listener.removeServer(server);
  }
}

/** Messages that get a reply, which shows a closed server or a listener that has thrown. */
const CALLS: ReadonlySet<MessageType> = new Set([
  MessageType.INITIAL_HEARTBEAT,
  MessageType.HEARTBEAT,
  MessageType.ADAPTER_CLOSE,
  MessageType.FETCH_SOCKETS,
  MessageType.SERVER_SIDE_EMIT,
]);
/** After a crash of a process, `send` fails before its member is declared dead. */
const CLOSED_CODES = new Set([
  'MEMBER_UNREACHABLE',
  'MEMBER_LEAVING',
  'NO_SUCH_MEMBER',
  'NO_HANDLER',
  'NOT_RUNNING',
]);
