import type { RouteBook } from '../../core/transport/route-book.ts';
import {
  PACKET_BYTES_MAX,
  STREAM_BYTES_MAX,
  UsageError,
  ByteWriter,
  isStreamed,
} from '../../core/index.ts';
import type { Carrier, Codec, Lane, Peer, Protocol } from '../../core/index.ts';
import { countMessage, type Counters } from './counters.ts';
import type { PacketTransport } from './packet-transport.ts';
import type { StreamTransport } from './stream-transport.ts';

export interface PacketSend<M> {
  readonly to: Peer;
  readonly message: M;
  readonly carrier: Carrier;
}

export interface ReliableSend<M> {
  readonly to: Peer;
  readonly message: M;
  readonly token: number;
  readonly lane: Lane;
}

export interface MessageSenderOptions<M> {
  readonly book: RouteBook;
  readonly codec: Codec<M>;
  readonly protocol: Pick<Protocol<M, unknown>, 'needsStream'>;
  readonly counters: Counters;
  readonly packets: PacketTransport;
  readonly streams: StreamTransport;
  /** True if this node has no UDP: all its packets go by TCP. */
  readonly isTcpOnly: boolean;
}

/** Encodes messages and sends them by packet or stream. Throws MESSAGE_TOO_LARGE. */
export class MessageSender<M> {
  readonly #options: MessageSenderOptions<M>;
  readonly #writer = new ByteWriter();

  constructor(options: MessageSenderOptions<M>) {
    this.#options = options;
  }

  /** A message that repeats is encoded once. */
  sendPackets(sends: readonly PacketSend<M>[]): void {
    const { counters, packets, streams } = this.#options;
    let encoded: M | undefined;
    let body: Uint8Array = new Uint8Array(0);
    for (const { to: peer, message, carrier } of sends) {
      if (message !== encoded) body = this.#encode(message);
      encoded = message;
      const usesStream = this.#usesStream(peer, body.length, carrier);
      countMessage(counters.messagesOut, message, body.length, usesStream);
      if (body.length > PACKET_BYTES_MAX) {
        throw new UsageError(
          'MESSAGE_TOO_LARGE',
          `a message of ${body.length} bytes does not fit in a packet: use sendReliably`,
        );
      }
      if (usesStream) streams.sendPacket(peer, body.slice());
      else packets.send(peer, body);
    }
  }

  sendReliably({ lane, message, to: peer, token }: ReliableSend<M>): void {
    const body = Buffer.from(this.#encode(message)); // A copy, from a pool if it is small.
    if (body.length > STREAM_BYTES_MAX) {
      throw new UsageError(
        'MESSAGE_TOO_LARGE',
        `a message of ${body.length} bytes exceeds 64 kB: split it`,
      );
    }
    countMessage(this.#options.counters.messagesOut, message, body.length, true);
    this.#options.streams.send({ peer, token, lane, body, isRetry: false });
  }

  afterSent(to: Peer, lane: Lane, onSent: () => void): void {
    this.#options.streams.afterSent(to, lane, onSent);
  }

  #usesStream(peer: Peer, bytes: number, carrier: Carrier): boolean {
    const { book, isTcpOnly, protocol } = this.#options;
    if (isTcpOnly || isStreamed(book.addressOf(peer))) return true;
    return carrier === 'any' && protocol.needsStream?.(peer, bytes) === true;
  }

  /** The result is valid until the next call. */
  #encode(message: M): Uint8Array {
    this.#writer.clear();
    this.#options.codec.encode(message, this.#writer, this.#options.book);
    return this.#writer.view();
  }
}
