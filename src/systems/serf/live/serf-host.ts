import type { RemoteInfo, Socket as UdpSocket } from 'node:dgram';
import { setMaxListeners } from 'node:events';
import type { Server, Socket } from 'node:net';
import { RouteBook } from '../../../core/transport/route-book.ts';
import {
  ANYONE,
  HearsayError,
  UsageError,
  formatAddress,
  parseHostPort,
} from '../../../core/index.ts';
import type { Address, HostEvent } from '../../../core/index.ts';
import { randomSample } from '../../random-sample.ts';
import { SerfProtocol } from '../protocol.ts';
import type { PushedMember, SerfEvent, SerfMessage, SerfQuery, SerfUpdate } from '../messages.ts';
import type { SerfConfig } from '../config.ts';
import type { SerfEnv } from '../env.ts';
import { Counters } from '../../../live/net/counters.ts';
import { sourceIp } from '../../../live/net/interface-address.ts';
import type { PacketSend, ReliableSend } from '../../../live/net/message-sender.ts';
import { HostEventQueue, ProtocolRunner } from '../../../live/net/protocol-runner.ts';
import { Rejections } from '../../../live/net/rejections.ts';
import { RetainedRoutes } from '../../../live/net/retained-routes.ts';
import { closeSockets, isTransientError, sendDatagram } from '../../../live/net/sockets.ts';
import { SystemRandom } from '../../../live/net/system-random.ts';
import { Timers } from '../../../live/net/timers.ts';
import { askMember } from './ask-member.ts';
import type { ObservedMember } from '../../observe/observed-member.ts';
import type { SerfKeyring } from './keyring.ts';
import { SerfDecoder } from './serf-decoder.ts';
import { SerfEncoder } from './serf-encoder.ts';
import { decodePacket, encodePacket } from './packets.ts';
import { struct } from './msgpack.ts';
import { decodeRelay, encodeRelay, isRelay } from './relay.ts';
import { addressFields, SerfType, splitMeta, type OwnMember } from './serf-messages.ts';
import { encodeStream, StreamDecoder } from './stream-decoder.ts';
import { decodeTags } from './tags.ts';

export interface SerfHostOptions {
  readonly config: SerfConfig;
  readonly secrets: SerfKeyring;
  readonly udp: UdpSocket;
  readonly tcp: Server;
  /** Address of the sockets. */
  readonly place: Address;
  /** Address that other members use. */
  readonly address: Address;
}

/** Longest time for an exchange over TCP, the same as in memberlist. */
const STREAM_MS_MAX = 10_000;
/** Connections from other members at the same time. */
const STREAMS_MAX = 128;
/** Bytes for the length of each message in a packet. */
const LENGTH_BYTES = 2;
/** First version of memberlist whose members relay answers. */
const RELAY_VERSION = 5;
/** An agent asks all members for the address of its name, and stops if most name another one. */
const CONFLICT_QUERY = '_serf_conflict';

/** Runs the protocol of Serf, the one of the simulations, among real members. */
export class SerfHost {
  readonly #decoder: SerfDecoder;
  readonly #encoder: SerfEncoder;
  readonly #options: SerfHostOptions;
  readonly #book = new RouteBook();
  readonly #counters = new Counters();
  readonly #events = new HostEventQueue<SerfEvent | HostEvent>();
  readonly #protocol: SerfProtocol;
  readonly #rejections: Rejections;
  readonly #retainedRoutes = new RetainedRoutes(this.#book);
  readonly #runner: ProtocolRunner<SerfProtocol, SerfMessage, SerfEvent>;
  readonly #timers = new Timers({ now, counters: this.#counters });
  readonly #random = new SystemRandom();
  readonly #stopped = new AbortController();
  readonly #streams = new Set<Socket>();
  /** Connection of the request that the protocol handles now. Its reply belongs there. */
  #requester: Socket | undefined;

  constructor(options: SerfHostOptions) {
    const { address, config, tcp, udp } = options;
    this.#options = options;
    setMaxListeners(0, this.#stopped.signal); // One for each exchange.
    this.#rejections = new Rejections(this.#counters, (reason, source, count) => {
      this.#tell({ type: 'rejected', reason, source, count });
    });
    this.#book.startHandler();
    const self = this.#book.peer(address, ANYONE);
    this.#book.pin(self);
    this.#book.endHandler();
    const protocol = new SerfProtocol(config, this.#book, [], (update) => {
      return this.#encoder.encodeUpdate(update).length + LENGTH_BYTES;
    });
    const own: OwnMember = {
      name: config.name,
      address,
      get tags() {
        return decodeTags(splitMeta(protocol.ownMember.meta).meta);
      },
    };
    const originals = new WeakMap<SerfUpdate, Uint8Array>();
    this.#decoder = new SerfDecoder(this.#book, own, originals);
    this.#encoder = new SerfEncoder(this.#book, own, originals);
    this.#protocol = protocol;
    this.#runner = new ProtocolRunner(
      {
        book: this.#book,
        counters: this.#counters,
        now,
        rejections: this.#rejections,
        timers: this.#timers,
      },
      {
        protocol,
        // This host decodes by itself, because a packet has several messages.
        codec: { sizeOf: () => 0, encode: () => {}, decode: () => undefined },
        self,
        random: this.#random,
        retainedRoutes: this.#retainedRoutes,
        events: this.#events,
        log: undefined,
        sender: () => this.#sender,
        onStop: () => void this.stop(),
        onFailed: (error) => void this.stop(error),
      },
    );
    udp.on('message', (data, from) => this.#handlePacket(data, from));
    for (const socket of [udp, tcp]) {
      socket.on('error', (error) => {
        if (!isTransientError(error)) void this.stop(error);
      });
    }
    tcp.on('connection', (socket) => this.#handleConnection(socket));
  }

  answerOwnQuery(name: string, payload: Uint8Array): Uint8Array | undefined {
    if (name !== CONFLICT_QUERY) return this.#options.secrets.answer(name, payload);
    const Name = Buffer.from(payload).toString();
    if (Name === this.#options.config.name) return undefined;
    const member = this.member(Name);
    const fields = member === undefined ? null : { Name, ...addressFields(member.address) };
    return struct(SerfType.ConflictAnswer, fields);
  }

  /** @throws UsageError NOT_RUNNING */
  answer(query: SerfQuery, payload: Uint8Array): void {
    const address = this.#decoder.originOf(query) ?? this.#options.address;
    this.call((protocol, env) => {
      const origin = this.#book.peer(address, ANYONE);
      protocol.messages.answer(env, { ...query, origin }, Buffer.from(payload).toString('latin1'));
    });
  }

  /** True if this node may answer the query. */
  isForThis(query: SerfQuery): boolean {
    return this.#decoder.isForThis(query);
  }

  get isStopped(): boolean {
    return this.#runner.isStopped;
  }

  start(): void {
    this.#runner.start();
  }

  get members(): readonly ObservedMember[] {
    return this.#protocol.records.map((record) => this.#observed(record));
  }

  member(name: string): ObservedMember | undefined {
    const record = this.#protocol.record(name);
    return record && this.#observed(record);
  }

  #observed({ meta, name, peer, state }: PushedMember): ObservedMember {
    const tags = decodeTags(splitMeta(meta).meta);
    return { name, address: this.#book.addressOf(peer), status: state, tags };
  }

  /** @throws UsageError NOT_RUNNING */
  call<R>(command: (protocol: SerfProtocol, env: SerfEnv) => R): R {
    if (this.isStopped) throw new UsageError('NOT_RUNNING', 'this node has left the Serf cluster');
    return this.#runner.command(command);
  }

  on(listener: (event: SerfEvent | HostEvent) => void): void {
    this.#events.listen(listener);
  }

  /** Stops without a word to the cluster, which then detects a failure. */
  async stop(error?: unknown): Promise<void> {
    if (this.#runner.isStopped) return;
    this.#runner.isStopped = true;
    this.#timers.clear();
    this.#stopped.abort();
    for (const socket of this.#streams) socket.destroy();
    const { tcp, udp } = this.#options;
    await closeSockets({ udp: [udp], tcp: [tcp] });
    this.#tell(
      error === undefined ? { type: 'stopped', reason: 'left' } : { type: 'failed', error },
    );
  }

  #tell(event: HostEvent): void {
    this.#events.push(event);
    this.#events.deliver();
  }

  readonly #sender = {
    sendPackets: (sends: readonly PacketSend<SerfMessage>[]): void => {
      for (const { to: peer, message } of sends) {
        const to = this.#book.addressOf(peer);
        const parts = this.#encoder.encode(message);
        this.#sendPacket(to, parts);
        if (message.type === 'answer') this.#sendThroughRelays(to, message.id, parts[0]!);
      }
    },
    sendReliably: (send: ReliableSend<SerfMessage>): void => {
      const { message } = send;
      const isReply =
        message.type === 'stream-ack' || ('step' in message && message.step === 'reply');
      if (isReply) {
        const reply = this.#encoder.encodeStream(message);
        this.#requester?.end(encodeStream(reply, this.#options.secrets, false));
      } else void this.#exchange(send);
    },
    afterSent: (): void => {},
  };

  #sendPacket(to: Address, parts: readonly Uint8Array[]): void {
    sendDatagram(this.#options.udp, encodePacket(parts, this.#options.secrets), to);
  }

  #sendThroughRelays(to: Address, queryId: number, answer: Uint8Array): void {
    const count = this.#decoder.relayFactorOf(queryId);
    if (count === 0) return;
    const relays = this.#protocol.records.filter(({ meta, name, state }) => {
      const [, versionMax = 0] = splitMeta(meta).versions;
      return state === 'alive' && name !== this.#options.config.name && versionMax >= RELAY_VERSION;
    });
    const part = encodeRelay({ to, answer }, this.#memberAt(to)?.name ?? '');
    for (const { peer } of randomSample(relays, count, this.#random))
      this.#sendPacket(this.#book.addressOf(peer), [part]);
  }

  /** Passes the answer of another member on, but only to a member. */
  #relay(part: Uint8Array, source: Address): void {
    const relayed = decodeRelay(part);
    if (relayed !== undefined && this.#memberAt(relayed.to) !== undefined)
      this.#sendPacket(relayed.to, [relayed.answer]);
    else this.#rejections.count('relay', source, now());
  }

  #memberAt(address: Address): PushedMember | undefined {
    return this.#protocol.records.find(({ peer }) => this.#book.addressOf(peer) === address);
  }

  #handlePacket(data: Buffer, { address, port }: RemoteInfo): void {
    this.#counters.inputs++;
    this.#counters.datagrams++;
    const source = formatAddress(address, port);
    if (source === undefined || this.#runner.isStopped) return;
    const parts = decodePacket(data, this.#options.secrets);
    if (typeof parts === 'string') return this.#rejections.count(parts, source, now());
    for (const part of parts.filter(isRelay)) this.#relay(part, source);
    this.#book.startHandler();
    const messages = this.#decoder.decode(parts.filter((part) => !isRelay(part)));
    if (messages === undefined) this.#rejections.count('message', source, now());
    const from = this.#book.peer(source, ANYONE);
    for (const { message, source: origin = from } of messages ?? [])
      this.#runner.receive(origin, message);
    this.#book.endHandler();
  }

  /** Another member asks: for a push-pull, or by a ping over TCP. */
  #handleConnection(socket: Socket): void {
    const source = formatAddress(socket.remoteAddress ?? '', socket.remotePort ?? 0);
    socket.on('error', () => {});
    if (source === undefined || this.#streams.size >= STREAMS_MAX) {
      socket.destroy();
      return;
    }
    this.#streams.add(socket);
    const deadline = setTimeout(() => socket.destroy(), STREAM_MS_MAX);
    socket.once('close', () => {
      clearTimeout(deadline);
      this.#streams.delete(socket);
    });
    const decoder = new StreamDecoder(this.#options.secrets, true);
    socket.on('data', (data: Buffer) => {
      this.#counters.inputs++;
      try {
        const request = decoder.push(data);
        if (request === undefined) return;
        socket.removeAllListeners('data').resume();
        this.#book.startHandler();
        const message = this.#decoder.decodeStream(request, false);
        if (message === undefined) socket.destroy();
        else this.#answer(socket, source, message);
        this.#book.endHandler();
      } catch (error) {
        socket.destroy();
        const reason = error instanceof HearsayError ? error.code.toLowerCase() : 'message';
        this.#rejections.count(reason, source, now());
      }
    });
  }

  #answer(socket: Socket, source: Address, message: SerfMessage): void {
    this.#requester = socket;
    this.#runner.receive(this.#book.peer(source, ANYONE), message);
    this.#requester = undefined;
  }

  /** Sends a request over a new connection, and takes the reply. */
  async #exchange({ message, to, token }: ReliableSend<SerfMessage>): Promise<void> {
    const address = this.#book.addressOf(to);
    const question = this.#encoder.encodeStream(message);
    try {
      const reply = await askMember(parseHostPort(address)!, question, {
        secrets: this.#options.secrets,
        timeoutMs: STREAM_MS_MAX,
        signal: this.#stopped.signal,
        from: sourceIp([this.#options.place], address),
      });
      this.#counters.inputs++;
      this.#book.startHandler();
      const answer = this.#decoder.decodeStream(reply, true);
      if (answer !== undefined) this.#runner.receive(this.#book.peer(address, ANYONE), answer);
      this.#book.endHandler();
    } catch {
      this.#book.startHandler();
      this.#runner.handleSendFailure(this.#book.peer(address, ANYONE), token, 'lost');
      this.#book.endHandler();
    }
  }
}

function now(): number {
  return performance.now();
}
