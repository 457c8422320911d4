/** Carries the messages of all namespaces of one socket.io server, in one order. */
import type { Cluster } from '../../cluster/cluster.ts';
import { describeError } from '../../core/logger.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { PeerGroup } from '../peer-group.ts';
import { decodeBinaryJson, encodeBinaryJson } from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { isServerMessage, type ServerMessage } from './server-message.ts';

/** A server has the name of its member. */
export interface NamespaceListener {
  greetServer(server: string): void;
  removeServer(server: string): void;
  handleMessage(server: string, message: ServerMessage): void;
}

export class ServerTransport {
  readonly #group: PeerGroup;
  readonly #onError: (error: HearsayError) => void;
  readonly #chunks = new MessageChunks();
  readonly #namespaces = new Map<string, NamespaceListener>();

  constructor(cluster: Cluster, name: string, onError: (error: HearsayError) => void) {
    this.#onError = onError;
    this.#group = new PeerGroup(cluster, 'socket.io', name, {
      added: (server) => this.#namespaces.forEach((listener) => listener.greetServer(server)),
      removed: (server) => this.#removeServer(server),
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
    const listener = create();
    this.#namespaces.set(namespace, listener);
    for (const server of this.#group) listener.greetServer(server);
    return listener;
  }

  detach(namespace: string): void {
    this.#namespaces.delete(namespace);
    if (this.#namespaces.size === 0) this.#group.close();
  }

  /** Does not wait for the receivers, so a slow server delays no other. */
  send(message: ServerMessage, servers = [...this.#group]): void {
    if (servers.length === 0) return;
    try {
      for (const chunk of this.#chunks.split(encodeBinaryJson(message))) {
        for (const server of servers) {
          this.#group.send(server, chunk).catch((error) => this.#handleFailure(server, error));
        }
      }
    } catch (error) {
      if (error instanceof HearsayError) return this.#onError(error);
      const text = `${describeError(error)}: send only JSON and binary values`;
      this.#onError(new UsageError('VALUE_UNUSABLE', text));
    }
  }

  #receive(server: string, payload: unknown): void {
    const bytes = this.#chunks.join(server, payload);
    const message = bytes && decodeBinaryJson(bytes);
    if (isServerMessage(message)) this.#namespaces.get(message.nsp)?.handleMessage(server, message);
    if (!this.#group.has(server)) this.#removeServer(server);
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

/** After a crash of a process, `send` fails before its member is declared dead. */
const CLOSED_CODES = new Set(['MEMBER_UNREACHABLE', 'NO_SUCH_MEMBER', 'NO_HANDLER', 'NOT_RUNNING']);
