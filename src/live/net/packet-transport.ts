import type { RemoteInfo, Socket as UdpSocket } from 'node:dgram';
import { crc32 } from 'node:zlib';
import { NO_ENCRYPTION } from '../../core/transport/keyring.ts';
import type { ReleasedSends } from '../../core/transport/node-id-discovery.ts';
import { RecentDestinations } from '../../core/transport/recent-destinations.ts';
import { ReplayGuard } from '../../core/transport/replay-guard.ts';
import {
  ANYONE,
  NOBODY,
  NODE_ID_BYTES,
  startPacket,
  ByteReader,
  ByteWriter,
  endPacket,
  decodePacket,
  decodeSealedHead,
  formatAddress,
  PacketKind,
  readGone,
  writeNodeId,
} from '../../core/index.ts';
import type {
  Address,
  NodeId,
  Peer,
  SendFailure,
  PacketFlaw,
  PacketHeader,
  SealedHeader,
} from '../../core/index.ts';
import { HelloTransport, type SendPacket, type UnverifiedMessage } from './hello-transport.ts';
import type { InstanceContext } from './instance-context.ts';
import type { DatagramPacer } from './datagram-pacer.ts';
import { PacketCipher, type PacketCipherFlaw } from './packet-cipher.ts';
import { acceptsPlain } from './secret.ts';

export interface PacketListener {
  /** Takes a message. It must decode the body before it returns, because the reader is reused. */
  handlePacket(from: Address, sender: NodeId, body: ByteReader): void;
  /** Called with `gone` if another instance runs at the address. */
  handleSendFailure(peer: Peer, token: number, why: SendFailure): void;
}

export interface PacketTransportOptions {
  readonly udp: readonly UdpSocket[];
  readonly pacer: DatagramPacer;
  /**
   * True if packets contain the advertised address, because it is not the address of the socket.
   */
  readonly claims: boolean;
  /** Counter of the first encrypted packet. */
  readonly firstCounter: number;
  readonly keepsRouteTo: (nodeId: NodeId) => boolean;
  readonly listener: PacketListener;
}

/** Sends and receives the packets of one instance: messages, hellos and `gone` answers. */
export class PacketTransport {
  readonly #context: InstanceContext;
  readonly #options: PacketTransportOptions;
  readonly #udp: UdpSocket[] = [];
  readonly #hellos: HelloTransport;
  readonly #cipher: PacketCipher;
  /** For encrypted packets. */
  readonly #replayGuard: ReplayGuard;
  readonly #recentDestinations = new RecentDestinations();
  readonly #writer = new ByteWriter();
  readonly #reader = new ByteReader();

  constructor(context: InstanceContext, options: PacketTransportOptions) {
    this.#context = context;
    this.#options = options;
    this.#hellos = new HelloTransport(context, this.#sendPacket);
    this.#cipher = new PacketCipher({ ...context, keepsRouteTo: options.keepsRouteTo });
    this.#replayGuard = new ReplayGuard(options.keepsRouteTo);
    this.#replayGuard.startCounterAt(options.firstCounter);
    this.listenTo(options.udp);
  }

  listenTo(udp: readonly UdpSocket[]): void {
    this.#udp.push(...udp);
    for (const socket of udp) socket.on('message', this.#handleSocketMessage);
  }

  /** The caller may reuse the body afterwards. */
  send(to: Peer, body: Uint8Array): void {
    const { book, now } = this.#context;
    const address = book.addressOf(to);
    const nodeId = book.nodeIdOf(to);
    if (nodeId === ANYONE) {
      this.#hellos.holdPacket(address, body.slice());
      return;
    }
    this.#recentDestinations.record(to, now());
    this.#sendPacket(PacketKind.Message, nodeId, address, body);
  }

  /** Stops receiving, and drops held messages. */
  close(): void {
    for (const socket of this.#udp) socket.off('message', this.#handleSocketMessage);
    this.#hellos.close();
  }

  /** Accepts packets of a sender that has opened a stream. */
  handleStreamOpened(sender: NodeId): void {
    this.#replayGuard.acceptSender(sender);
  }

  /** Call after a key was removed from the keyring. */
  forgetKey(fingerprint: string): void {
    this.#cipher.forgetKey(fingerprint);
  }

  readonly #handleSocketMessage = (data: Uint8Array, remote: RemoteInfo): void => {
    const { counters, impairments, timers } = this.#context;
    const source = sourceAddress(remote);
    const delayMs = impairments.isOn ? impairments.packetMs('in', source) : 0;
    if (delayMs < 0) counters.packetsImpaired++;
    else if (delayMs === 0) this.#handleDatagram(data, source, remote.port);
    else timers.after(delayMs, () => this.#handleDatagram(data, source, remote.port));
  };

  #handleDatagram(data: Uint8Array, source: Address, port: number): void {
    const { counters, nodeId } = this.#context;
    counters.inputs++;
    counters.datagrams++;
    counters.packetBytesIn += data.length;
    if (port === 0) {
      this.#countRejection('source', source); // No reply can reach port 0.
      return;
    }
    const header = this.#decode(data, source);
    if (typeof header === 'string') {
      const isExpected = header === 'reflected' && this.#handleOwnPacket(data, source);
      if (!isExpected) this.#countRejection(header, source);
      return;
    }
    switch (header.kind) {
      case PacketKind.Message:
        if (header.receiver === nodeId) this.#handleMessage(header, source);
        else this.#handleMisdirected(header, source);
        return;
      case PacketKind.Hello:
        this.#hellos.handleHello(header, source, this.#reader);
        return;
      case PacketKind.Welcome:
        this.#handleWelcome(header, source);
        return;
      case PacketKind.Gone:
        this.#handleGone(header, source);
        return;
    }
  }

  /** Sets the reader to the body. */
  #decode(
    data: Uint8Array,
    source: Address,
  ): PacketHeader | SealedHeader | PacketFlaw | PacketCipherFlaw {
    const { keyring } = this.#context;
    const isSealed = keyring.find(data[1] ?? 0)?.material !== undefined;
    return acceptsPlain(keyring) && !isSealed
      ? decodePacket(data, this.#reader, crc32)
      : this.#cipher.decrypt(data, source, this.#reader);
  }

  /**
   * Handles an encrypted packet that this node has sent to itself: a hello to a seed that leads
   * here, or a message to the instance that had its address before. Returns false for any other.
   */
  #handleOwnPacket(data: Uint8Array, source: Address): boolean {
    const { address, book, nodeId } = this.#context;
    const header = decodeSealedHead(data, this.#reader);
    if (typeof header === 'string' || header.receiver === nodeId) return false;
    if (header.kind === PacketKind.Hello) return true;
    const peer = book.find(address, header.receiver);
    // The earlier instance may have been forgotten while the packet was on its way.
    if (source !== address && !this.#isRecentDestination(peer)) return false;
    this.#reportGone(peer);
    return true;
  }

  #handleMessage(header: PacketHeader | SealedHeader, source: Address): void {
    const from = header.claimed ?? source;
    if ('counter' in header) {
      const decision = this.#replayGuard.checkPacket(header.sender, header.counter);
      if (decision === 'hold' || decision === 'challenge') {
        const { counter, sender } = header;
        const body =
          decision === 'hold' ? this.#reader.bytes(this.#reader.left).slice() : undefined;
        this.#hellos.holdMessage({ from, sender, counter, body }, source);
        return;
      }
      if (decision !== 'fresh') {
        this.#countRejection(decision, source);
        return;
      }
    }
    this.#context.counters.packetsIn.message++;
    if (header.claimed !== undefined) this.#context.observedAddresses.learn(from, source);
    this.#context.tcpBlockDetector.handlePacketFrom(from);
    this.#options.listener.handlePacket(from, header.sender, this.#reader);
  }

  #handleMisdirected(header: PacketHeader, source: Address): void {
    if (header.receiver === ANYONE) {
      this.#countRejection('header', source);
      return;
    }
    this.#context.counters.misdirected++;
    if (!this.#hellos.allowGone(source)) return;
    const body = new ByteWriter(NODE_ID_BYTES);
    writeNodeId(body, header.receiver);
    this.#sendPacket(PacketKind.Gone, header.sender, source, body.view());
  }

  #handleWelcome(header: PacketHeader | SealedHeader, source: Address): void {
    const released = this.#hellos.handleWelcome(header, source, this.#reader);
    if (released === undefined) return;
    const { sender } = header;
    if ('counter' in header) this.#replayGuard.acceptSender(sender, header.counter);
    for (const message of released.messages) this.#deliverHeldMessage(message, sender);
    if (released.packets !== undefined) this.#sendHeldPackets(released.packets, sender);
  }

  /** Delivers a message after its sender has answered a hello. */
  #deliverHeldMessage(message: UnverifiedMessage, verifiedSender: NodeId): void {
    const { body, counter, from, sender } = message;
    const { counters } = this.#context;
    const isAccepted =
      sender === verifiedSender &&
      body !== undefined &&
      this.#replayGuard.checkPacket(sender, counter) === 'fresh';
    if (!isAccepted) {
      counters.heldDropped++;
      return;
    }
    counters.packetsIn.message++;
    this.#options.listener.handlePacket(from, sender, new ByteReader(body));
  }

  /** Sends the packets that waited for the nodeId at an address. */
  #sendHeldPackets({ place, items }: ReleasedSends<Address, Uint8Array>, receiver: NodeId): void {
    const { book, now, onIntroduced } = this.#context;
    onIntroduced(place, receiver);
    const peer = book.find(place, receiver);
    if (peer !== NOBODY) this.#recentDestinations.record(peer, now());
    for (const body of items) this.#sendPacket(PacketKind.Message, receiver, place, body);
  }

  #handleGone(header: PacketHeader | SealedHeader, source: Address): void {
    const { book, counters, nodeId } = this.#context;
    const goneNodeId = readGone(this.#reader);
    if (goneNodeId === undefined || header.receiver !== nodeId || goneNodeId === header.sender) {
      this.#countRejection('gone-answer', source);
      return;
    }
    // An unknown sender needs no challenge, because an old `gone` is still true.
    const freshness =
      'counter' in header && this.#replayGuard.checkWithoutChallenge(header.sender, header.counter);
    if (freshness === 'replay' || freshness === 'late') {
      this.#countRejection(freshness, source);
      return;
    }
    counters.packetsIn.gone++;
    this.#reportGone(book.find(header.claimed ?? source, goneNodeId));
  }

  #reportGone(peer: Peer): void {
    const { counters } = this.#context;
    if (!this.#isRecentDestination(peer)) {
      counters.goneIgnored++;
      return;
    }
    counters.failures.gone++;
    this.#options.listener.handleSendFailure(peer, 0, 'gone');
  }

  #isRecentDestination(peer: Peer): boolean {
    return peer !== NOBODY && this.#recentDestinations.has(peer, this.#context.now());
  }

  readonly #sendPacket: SendPacket = (kind, receiver, to, body) => {
    // A welcome comes from the address that was asked.
    const includesAddress = this.#options.claims && kind !== PacketKind.Welcome;
    const claimed = includesAddress ? this.#context.address : undefined;
    const header = { kind, sender: this.#context.nodeId, receiver, claimed };
    this.#options.pacer.send(this.#encodePacket(header, body), to);
    this.#context.counters.packetsOut[KIND_NAMES[kind]]++;
  };

  #encodePacket(header: PacketHeader, body: Uint8Array): Uint8Array {
    const writer = this.#writer;
    if (this.#context.keyring.current !== NO_ENCRYPTION) {
      const counter = this.#replayGuard.nextCounter(Date.now() - this.#context.now());
      return this.#cipher.encrypt(header, counter, body, writer);
    }
    startPacket(writer, header);
    writer.bytes(body);
    endPacket(writer, crc32);
    return writer.copy();
  }

  #countRejection(reason: string, source: string): void {
    this.#context.rejections.count(reason, source, this.#context.now());
  }
}

/** Names of the counters, by packet kind. */
const KIND_NAMES = ['message', 'hello', 'welcome', 'gone'] as const;

/** IPv6 addresses of sockets can end with a zone, such as `%eth0`. */
function sourceAddress({ address: ip, port }: RemoteInfo): Address {
  if (!ip.includes(':')) return `${ip}:${port}`;
  const percent = ip.indexOf('%');
  const withoutZone = percent < 0 ? ip : ip.slice(0, percent);
  return formatAddress(withoutZone, port) ?? `[${withoutZone}]:${port}`;
}
