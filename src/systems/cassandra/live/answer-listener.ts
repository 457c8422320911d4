import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { HearsayError, type Address, formatAddress, portOf } from '../../../core/index.ts';
import { nodeTls } from '../../../live/net/secure-context.ts';
import { closeSockets, openSockets, type Bind, type Sockets } from '../../../live/net/sockets.ts';
import { AnswerStream } from './answer-stream.ts';
import type { InternodeMessage } from './messages.ts';

/**
 * Accepts the connections over which a node answers: one for gossip, and one for messages of more
 * than 64 kB.
 *
 * Invalid data only closes its connection, because any program can connect here.
 */
export class AnswerListener extends EventEmitter<{
  message: [message: InternodeMessage, from: Address];
}> {
  /** Real address, with the port. */
  readonly address: Address;
  readonly #sockets: Sockets;
  readonly #tls: ConnectionOptions | undefined;
  /** The oldest one is first. */
  readonly #connections = new Set<Socket>();
  #flaw: HearsayError | undefined;

  private constructor(sockets: Sockets, ip: string, tls: ConnectionOptions | undefined) {
    super();
    const [place = ''] = sockets.places;
    this.address = formatAddress(ip, portOf(place)) ?? place;
    this.#sockets = sockets;
    this.#tls = tls;
    for (const server of sockets.tcp) server.on('connection', (socket) => this.#accept(socket));
  }

  /**
   * @param ip address at which the node reaches this process
   * @param port 0: any free port
   * @throws HearsayError PORT_IN_USE
   */
  static async open(
    { ip, port }: Bind,
    tls: ConnectionOptions | undefined,
  ): Promise<AnswerListener> {
    try {
      return new AnswerListener(await openSockets([{ ip, port }], 'tcp'), ip, tls);
    } catch (error) {
      if ((error as HearsayError).code !== 'ADDRESS_UNAVAILABLE') throw error;
      // Behind address translation, no interface of this machine has the address.
      const all = ip.includes(':') ? '::' : '0.0.0.0';
      return new AnswerListener(await openSockets([{ ip: all, port }], 'tcp'), ip, tls);
    }
  }

  /** Describes the last connection that was closed because of invalid data. */
  get flaw(): HearsayError | undefined {
    return this.#flaw;
  }

  close(): void {
    void closeSockets(this.#sockets);
    for (const socket of this.#connections) socket.destroy();
  }

  #accept(plain: Socket): void {
    const { secureContext } = this.#tls ?? {};
    const socket = secureContext
      ? new (nodeTls().TLSSocket)(plain, { isServer: true, secureContext })
      : plain;
    const [oldest] = this.#connections;
    if (this.#connections.size === CONNECTIONS_MAX) oldest?.destroy();
    this.#connections.add(socket);
    socket.on('close', () => this.#connections.delete(socket));
    socket.on('error', (cause) => {
      // Without TLS, the node simply connects again for its next answer.
      if (secureContext !== undefined) this.#flaw = certificateError(cause);
    });
    const stream = new AnswerStream((bytes) => socket.write(bytes));
    socket.on('data', (chunk: Buffer) => {
      const messages = stream.push(chunk);
      for (const message of messages ?? []) this.emit('message', message, stream.from);
      if (messages !== undefined) return;
      const text = `${socket.remoteAddress} connected back, but sent invalid data`;
      this.#flaw = new HearsayError('BAD_ANSWER', text);
      socket.destroy();
    });
  }
}

const CONNECTIONS_MAX = 8;

function certificateError(cause: Error): HearsayError {
  const advice = 'pass a certificate that the nodes trust as `tls.cert`, and its key as `tls.key`';
  return new HearsayError('WRONG_KEY', `the node could not connect back over TLS: ${advice}`, {
    cause,
  });
}
