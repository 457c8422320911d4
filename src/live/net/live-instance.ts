import type { Socket as UdpSocket } from 'node:dgram';
import { ByteReader } from '../../core/index.ts';
import type {
  Address,
  Codec,
  HostEvent,
  LogRecord,
  NodeId,
  Peer,
  Protocol,
  Random,
  StreamOpen,
} from '../../core/index.ts';
import type { Connection } from './connection.ts';
import { watchDescriptors } from './descriptors.ts';
import type { HostContext, InstanceContext } from './instance-context.ts';
import { isExternal } from './interface-address.ts';
import { RetainedRoutes } from './retained-routes.ts';
import { MessageSender } from './message-sender.ts';
import type { DatagramPacer } from './datagram-pacer.ts';
import { PacketTransport } from './packet-transport.ts';
import { ProtocolRunner, type HostEventQueue } from './protocol-runner.ts';
import { StreamTransport } from './stream-transport.ts';
import { TcpBlockDetector } from './tcp-block-detector.ts';
import { Timers } from './timers.ts';

export interface LiveNodeOptions<P, M, E> extends HostContext {
  readonly codec: Codec<M>;
  readonly create: () => P;
  readonly address: Address;
  /**
   * True if packets contain the advertised address, because it is not the address of the socket.
   */
  readonly claims: boolean;
  /** Without UDP sockets all packets go by TCP. */
  readonly udp: readonly UdpSocket[];
  readonly pacer: DatagramPacer;
  /** Events of the protocol and of the host. */
  readonly events: HostEventQueue<E | HostEvent>;
  readonly log: ((record: LogRecord, durable: boolean) => void) | undefined;
  readonly onHostEvent: (event: HostEvent) => void;
  readonly onStop: (reason: string) => void;
  readonly onFailed: (error: unknown) => void;
}

/** Randomness of one instance. */
export interface InstanceRandomness {
  readonly nodeId: NodeId;
  readonly firstCounter: number;
  /** The protocol's own stream. */
  readonly random: Random;
  readonly nonces: Random;
}

/** One instance of a node: its protocol object with timers, packets and streams of its own. */
export class LiveInstance<P extends Protocol<M, E>, M, E> {
  readonly nodeId: NodeId;
  readonly protocol: P;
  readonly runner: ProtocolRunner<P, M, E>;
  readonly packets: PacketTransport;
  readonly streams: StreamTransport;
  /** Connections that members have opened to the advertised address. */
  acceptedCount = 0;
  /** IP of this machine in the last connection with a node of another machine. */
  connectedIp: string | undefined;
  readonly #context: InstanceContext;
  /** The routes to this instance, one for each address it has had. */
  readonly #ownRoutes = new Set<Peer>();
  readonly #retainedRoutes: RetainedRoutes;
  readonly #timers: Timers;

  /** Creates the protocol object. Call `runner.start()` next. */
  constructor(options: LiveNodeOptions<P, M, E>, randomness: InstanceRandomness) {
    const { address, book, codec, counters, events, onHostEvent, udp } = options;
    const { nodeId, random } = randomness;
    this.nodeId = nodeId;
    this.protocol = options.create();
    this.#timers = new Timers({ now, counters, onBlocked: onHostEvent, unref: options.unref });
    this.#retainedRoutes = new RetainedRoutes(book);
    this.#context = {
      ...options,
      nodeId,
      random: randomness.nonces,
      timers: this.#timers,
      tcpBlockDetector: new TcpBlockDetector(now, (blocked) => {
        onHostEvent({ type: 'streams-blocked', blocked, direction: 'out' });
      }),
      onIntroduced: (place, receiver) => {
        onHostEvent({ type: 'introduced', address: place, nodeId: receiver });
      },
      onUnanswered: (place) => onHostEvent({ type: 'stream-unanswered', address: place }),
      now,
    };
    const runner = new ProtocolRunner<P, M, E>(this.#context, {
      protocol: this.protocol,
      codec,
      self: this.#pinOwnRoute(address),
      random,
      retainedRoutes: this.#retainedRoutes,
      events,
      log: options.log,
      sender: () => sender,
      watches: () => this.streams,
      onStop: options.onStop,
      onFailed: options.onFailed,
    });
    this.runner = runner;
    this.packets = new PacketTransport(this.#context, {
      udp,
      pacer: options.pacer,
      claims: options.claims,
      firstCounter: randomness.firstCounter,
      keepsRouteTo: (receiver) => this.#retainedRoutes.includes(receiver),
      listener: runner,
    });
    this.streams = new StreamTransport(this.#context, {
      hedgeAfterMs: this.protocol.hedgeAfterMs,
      onOpened: (connection, open) => this.#handleStreamOpened(connection, open),
      onMessage: (from, body) => runner.handleMessage(from, new ByteReader(body), true),
      onFailed: (send, why) => runner.handleSendFailure(send.peer, send.token, why),
      onDisconnected: (peer, how) => runner.handleDisconnection(peer, how),
      onTrouble: (reason, place, count) => {
        onHostEvent({ type: 'stream-trouble', reason, address: place, count });
      },
    });
    const { packets, protocol, streams } = this;
    const isTcpOnly = udp.length === 0;
    const sender = new MessageSender<M>({
      book,
      codec,
      counters,
      packets,
      protocol,
      streams,
      isTcpOnly,
    });
    watchDescriptors(this.#timers, () => streams.onTrouble(this.#context.address, 'descriptors'));
  }

  /** Changes the advertised address. The protocol must still announce it. */
  changeAddress(address: Address): void {
    this.#context.address = address;
    this.runner.self = this.#pinOwnRoute(address);
  }

  /** Closes the streams under a key that was removed. */
  forgetKey(fingerprint: string): void {
    this.packets.forgetKey(fingerprint);
    this.streams.forgetKey(fingerprint);
  }

  /** Ends this instance. Resolves when its streams are flushed and closed. */
  async stop(): Promise<void> {
    if (this.runner.isStopped) return;
    this.runner.isStopped = true;
    this.#timers.clear();
    this.packets.close();
    this.#retainedRoutes.release();
    for (const route of this.#ownRoutes) this.#context.book.forget(route);
    await this.streams.close();
  }

  #handleStreamOpened({ isDialled, localIp }: Connection, { receiver, sender }: StreamOpen): void {
    this.packets.handleStreamOpened(sender);
    if (sender === this.nodeId) return;
    if (localIp !== undefined && isExternal(localIp)) this.connectedIp = localIp;
    // A dialler that does not know the nodeId uses the address of a seed, which can be another one.
    if (isDialled || receiver !== this.nodeId) return;
    this.acceptedCount++;
    this.runner.handleAccepted();
  }

  #pinOwnRoute(address: Address): Peer {
    const { book } = this.#context;
    book.startHandler();
    const route = book.peer(address, this.nodeId);
    if (!this.#ownRoutes.has(route)) book.pin(route);
    this.#ownRoutes.add(route);
    book.endHandler();
    return route;
  }
}

function now(): number {
  return performance.now();
}
