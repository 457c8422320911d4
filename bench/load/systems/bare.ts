/**
 * What the transport alone costs: JSON in encrypted frames, over one TCP connection for each pair.
 * It has no membership, acknowledgement, log, repair or timeout.
 */
import { createHash, createSecretKey } from 'node:crypto';
import { once } from 'node:events';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FrameDecoder, FrameKind, STREAM_BYTES_MAX } from '../../../src/core/index.ts';
import { FrameCipher } from '../../../src/live/net/frame-cipher.ts';
import { freeBytes } from '../../../src/live/net/free-bytes.ts';
import { headOf, JOINED_BYTES_MAX } from '../../../src/live/net/stream-frames.ts';
import { until } from '../../../test/systems/live/program-process.ts';
import { CALLED } from '../works.ts';
import type { Client, ClientOptions, Message, Send } from './client.ts';

/** With one more event of 16 kB, a batch still fits a frame. */
const BATCH_BYTES = 48_000;
const COMMA = 0x2c;

export async function connect(options: ClientOptions): Promise<Client> {
  const { address, index, processes, secret } = options;
  const links = new Map<number, Link>();
  let listener: (message: Message) => void;
  const keyOf = (from: number, to: number) =>
    createSecretKey(createHash('sha256').update(`${secret} ${from} ${to}`).digest());
  const addLink = (socket: Socket): void => {
    const other = Number(socket.remoteAddress!.split('.')[3]) - 1;
    const cipher = new FrameCipher(keyOf(index, other), keyOf(other, index));
    links.set(other, new Link(socket, cipher, (message) => listener(message)));
  };
  // All use one port, each on its own address of loopback.
  const server = createServer(addLink).listen(Number(address ?? 0), ipOf(index));
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;

  async function open(receive: (message: Message) => void): Promise<void> {
    listener = receive;
    for (let other = 0; other < index; other++) {
      await until('the other process listens', async () => {
        const socket = createConnection({ host: ipOf(other), port, localAddress: ipOf(index) });
        await once(socket, 'connect').then(
          () => addLink(socket),
          () => {},
        );
        return links.has(other);
      });
    }
    await until('all are connected', () => links.size === processes - 1);
  }

  return {
    address: String(port),
    async events({ receive }) {
      await open(receive);
      return batched([...links.values()], (json) => deliver(json, receive));
    },
    async calls({ receive }) {
      const waiting: ((reply: Message) => void)[] = [];
      await open((message) => {
        if (index !== CALLED) return waiting.shift()!(message);
        receive(message);
        void send(message);
      });
      const send = batched([links.get(index === CALLED ? 0 : CALLED)!]);
      return (message) =>
        new Promise((resolve) => {
          waiting.push(resolve);
          void send(message);
        });
    },
  };
}

/** Returns a function that sends. Messages of one tick share a frame. */
function batched(links: readonly Link[], onSent?: (json: Buffer) => void): Send {
  const batch = Buffer.alloc(STREAM_BYTES_MAX);
  let length = 0;
  function flush(): void {
    if (length === 0) return;
    batch.write('[');
    const body = batch.subarray(0, length + batch.write(']', length));
    length = 0;
    for (const link of links) link.write(body);
    onSent?.(body);
  }
  return (message) => {
    if (length === 0) process.nextTick(flush);
    batch[length++] = COMMA;
    length += batch.write(JSON.stringify(message), length);
    if (length < BATCH_BYTES) return undefined;
    flush();
    return Promise.all([nextTurn(), ...links.map((link) => link.drained())]);
  };
}

class Link {
  readonly #socket: Socket;
  readonly #cipher: FrameCipher;

  constructor(socket: Socket, cipher: FrameCipher, receive: (message: Message) => void) {
    this.#socket = socket.setNoDelay(true);
    this.#cipher = cipher;
    const decoder = new FrameDecoder(() => 0);
    decoder.unseal = cipher.unseal;
    decoder.bodyMax = STREAM_BYTES_MAX;
    socket.on('data', (chunk: Buffer) => {
      decoder.push(chunk);
      for (let frame = decoder.next(); frame !== undefined; frame = decoder.next()) {
        deliver(frame.body as Buffer, receive);
        freeBytes(frame.body);
      }
    });
  }

  write(body: Uint8Array): void {
    const parts = this.#cipher.seal(headOf(FrameKind.Message, body.length), body);
    this.#socket.cork();
    for (const part of body.length < JOINED_BYTES_MAX ? [Buffer.concat(parts)] : parts) {
      this.#socket.write(part, () => this.#cipher.prepare());
    }
    this.#socket.uncork();
  }

  async drained(): Promise<void> {
    if (this.#socket.writableNeedDrain) await once(this.#socket, 'drain');
  }
}

function deliver(json: Buffer, receive: (message: Message) => void): void {
  for (const message of JSON.parse(json.toString()) as Message[]) receive(message);
}

function ipOf(index: number): string {
  return `127.0.0.${index + 1}`;
}
