/** Reads the frames of other servers. It drops repeated ones, and those that follow a gap. */
import { isObject } from '../../core/arguments.ts';
import { describeError } from '../../core/logger.ts';
import { HearsayError } from '../../core/index.ts';
import { messagesOf } from './batches.ts';
import { decodeBinaryJson } from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { isCall, isServerMessage, type ServerMessage } from './server-message.ts';
import { restoreExactValues } from './exact-values.ts';

export interface InboxListener {
  /** True if a broadcast to this room would change nothing. */
  readonly ignores: (namespace: string, room: string) => boolean;
  handleMessage(server: string, message: ServerMessage): void;
  /** The server has given up frames that did not arrive here. */
  missed(server: string): void;
  report(error: HearsayError): void;
}

export class Inbox {
  readonly #listener: InboxListener;
  readonly #chunks = new MessageChunks();
  /** By server: the id of its transport, and the number of the last frame that has arrived. */
  readonly #positions = new Map<string, { readonly id: string; last: number }>();

  constructor(listener: InboxListener) {
    this.#listener = listener;
  }

  /** Returns the number of the last frame that has arrived from the server. */
  receive(server: string, payload: unknown): number {
    const bytes = this.#chunks.join(server, payload);
    const value = bytes && decodeBinaryJson(bytes);
    if (isObject(value)) {
      if ('check' in value) this.#handleCheck(server, value.check);
      else if (!('seq' in value)) this.#handleMessage(server, value);
      else if (this.#advance(server, value.seq)) this.#handleFrame(server, value);
    }
    return this.#positions.get(server)?.last ?? 0;
  }

  dropIncomplete(server: string): void {
    this.#chunks.forget(server);
  }

  forget(isGone: (server: string) => boolean): void {
    for (const server of this.#positions.keys()) {
      if (!isGone(server)) continue;
      this.#positions.delete(server);
      this.#chunks.forget(server);
    }
  }

  #handleCheck(server: string, check: unknown): void {
    const [id, start]: unknown[] = Array.isArray(check) ? check : [];
    if (typeof id !== 'string' || id.length > ID_LENGTH_MAX || typeof start !== 'number') return;
    const position = this.#positions.get(server);
    if (position?.id !== id) {
      this.#positions.set(server, { id, last: start });
      return;
    }
    if (start <= position.last) return;
    position.last = start;
    this.#listener.missed(server);
  }

  /** Returns true if the frame is the next one. */
  #advance(server: string, seq: unknown): boolean {
    const [id, number, after]: unknown[] = Array.isArray(seq) ? seq : [];
    const position = this.#positions.get(server);
    if (position === undefined || position.id !== id) return false;
    if (typeof number !== 'number' || typeof after !== 'number') return false;
    if (number <= position.last || after > position.last) return false;
    position.last = number;
    return true;
  }

  #handleFrame(server: string, frame: object): void {
    if (!('batch' in frame)) return this.#handleMessage(server, frame);
    for (const message of messagesOf(frame.batch, this.#listener.ignores)) {
      this.#handleMessage(server, message);
    }
  }

  #handleMessage(server: string, message: unknown): void {
    if (!isServerMessage(message)) return;
    try {
      restoreExactValues(message);
      this.#listener.handleMessage(server, message);
    } catch (error) {
      if (isCall(message)) throw error; // The reply tells the sender.
      const text = `failed to handle a message from server "${server}": ${describeError(error)}`;
      this.#listener.report(new HearsayError('HANDLER_FAILED', text, { cause: error }));
    }
  }
}

/** Characters. Our own ids have 8. */
const ID_LENGTH_MAX = 64;
