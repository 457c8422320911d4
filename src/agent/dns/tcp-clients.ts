/** DNS over TCP (RFC 7766), where each message follows its length in two bytes. */
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { QUERY_BYTES_MAX } from './dns-messages.ts';

/** Returns the response, or undefined to close the connection. */
type Respond = (message: Buffer, ip: string) => Buffer | undefined;

export class TcpClients {
  readonly #respond: Respond;
  /** The client that has been idle for longest comes first. */
  readonly #sockets = new Set<Socket>();

  constructor(respond: Respond) {
    this.#respond = respond;
  }

  /** Makes room by closing another connection, so that idle clients can't lock out new ones. */
  accept(socket: Socket): void {
    const [idlest] = this.#sockets;
    if (this.#sockets.size >= CONNECTIONS_MAX) this.#close(idlest!);
    this.#sockets.add(socket);
    // A client may close its side before it has read the response.
    socket.allowHalfOpen = true;
    const deadline = setTimeout(() => socket.destroy(), EXCHANGE_MS_MAX);
    void this.#serve(socket, deadline)
      .catch(() => {}) // A broken connection concerns only its client.
      .finally(() => {
        clearTimeout(deadline);
        this.#close(socket);
      });
  }

  closeAll(): void {
    for (const socket of this.#sockets) this.#close(socket);
  }

  /** One response at a time, so that a client that doesn't read takes little memory. */
  async #serve(socket: Socket, deadline: NodeJS.Timeout): Promise<void> {
    for await (const message of messagesOf(socket)) {
      const response = this.#respond(message, socket.remoteAddress ?? '');
      if (response === undefined || socket.destroyed) return;
      const length = Buffer.of(response.length >> 8, response.length & 0xff);
      await new Promise((resolve) => socket.write(Buffer.concat([length, response]), resolve));
      if (this.#sockets.delete(socket)) this.#sockets.add(socket);
      deadline.refresh();
      await nextTurn(); // Pipelined queries must not delay the failure detector.
    }
  }

  #close(socket: Socket): void {
    this.#sockets.delete(socket);
    socket.destroy();
  }
}

/** An oversized message is the last one, and is yielded as empty without being read. */
async function* messagesOf(socket: Socket): AsyncGenerator<Buffer> {
  let unread = Buffer.alloc(0);
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= LENGTH_BYTES) {
      const length = unread.readUInt16BE();
      if (length > QUERY_BYTES_MAX) return yield Buffer.alloc(0);
      if (unread.length < LENGTH_BYTES + length) break;
      yield unread.subarray(LENGTH_BYTES, LENGTH_BYTES + length);
      unread = unread.subarray(LENGTH_BYTES + length);
    }
  }
}

/** The most that two bytes can express. */
export const TCP_BYTES_MAX = 65_535;
const LENGTH_BYTES = 2;
/** Leaves most file descriptors to the cluster, even with the common limit of 1,024. */
const CONNECTIONS_MAX = 256;
/** Time to send a whole query and read its response. Single bytes don't extend it. */
const EXCHANGE_MS_MAX = 10_000;
