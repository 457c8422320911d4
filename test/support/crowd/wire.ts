/** The crowd's sockets. Each member has its own loopback IP, and nothing is encrypted. */
import { createHash, randomInt } from 'node:crypto';
import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { hearsayCodec } from '../../../src/cluster/protocol/codec.ts';
import type { HearsayMessage } from '../../../src/cluster/protocol/features.ts';
import * as core from '../../../src/core/index.ts';
import { RouteBook } from '../../../src/core/transport/route-book.ts';
import { ProcessSharedData } from '../../../src/membership/contract/process-shared-data.ts';
import { ListPages } from '../../../src/membership/wire/pages.ts';
import { pureCrypto } from '../../../src/sim/sha256.ts';
import type { CrowdMember } from './member.ts';

export interface RealNode {
  readonly nodeId: string;
  readonly address: string;
}

type Send = (message: HearsayMessage) => void;

/** The two ends of a received message, and the ways to answer it. */
export interface Exchange {
  readonly member: CrowdMember;
  readonly from: RealNode;
  readonly reply: Send;
  readonly stream: Send;
}

type Handler = (message: HearsayMessage, exchange: Exchange) => void;

export class Wire {
  readonly book = new RouteBook({ permanent: true });
  readonly #codec = hearsayCodec(new ProcessSharedData(this.book, pureCrypto));
  readonly #writer = new core.ByteWriter();
  /** Random, so that several crowds can run at once. The port is below the ephemeral range. */
  readonly #subnet = `127.${randomInt(100, 250)}`;
  readonly #port = randomInt(20_000, 30_000);
  readonly #udp = new Map<CrowdMember, UdpSocket>();
  readonly #servers: Server[] = [];
  readonly #connections = new Set<Socket>();
  readonly #clusterHash: string;
  readonly #handle: Handler;

  constructor(cluster: string, handle: Handler) {
    this.#clusterHash = createHash('sha256').update(cluster).digest('hex').slice(0, 16);
    this.#handle = handle;
  }

  endpoint(index: number): Pick<CrowdMember, 'address' | 'streams'> {
    const address = `${this.#subnet}.${Math.floor(index / 250)}.${(index % 250) + 1}:${this.#port}`;
    return { address, streams: index < LISTENERS_MAX ? 'yes' : 'unknown' };
  }

  async listen(member: CrowdMember): Promise<void> {
    const { host, port } = hostAndPort(member);
    const udp = createSocket('udp4', (data, source) => this.#handlePacket(member, data, source));
    this.#udp.set(member, udp);
    await once(udp.bind(port, host), 'listening');
    if (member.streams !== 'yes') return;
    const server = createServer((socket) => this.#attach(member, socket));
    this.#servers.push(server);
    await once(server.listen(port, host), 'listening');
  }

  send(member: CrowdMember, to: RealNode, message: HearsayMessage): void {
    this.#sendPacket(member, to, core.PacketKind.Message, () =>
      this.#codec.encode(message, this.#writer, this.book),
    );
  }

  close(): void {
    for (const socket of [...this.#udp.values(), ...this.#servers.splice(0)]) socket.close();
    for (const connection of this.#connections) connection.destroy();
    this.#udp.clear();
  }

  #sendPacket(member: CrowdMember, to: RealNode, kind: core.PacketKind, write: () => void): void {
    const head = { kind, sender: member.nodeId, receiver: to.nodeId, claimed: undefined };
    core.startPacket(this.#writer, head);
    write();
    core.endPacket(this.#writer);
    const { host, port } = hostAndPort(to);
    this.#udp.get(member)?.send(this.#writer.copy(), port, host);
  }

  #handlePacket(member: CrowdMember, data: Buffer, source: RemoteInfo): void {
    const reader = new core.ByteReader(data);
    const head = core.decodePacket(data, reader);
    if (!member.isUp || typeof head === 'string') return;
    const from = { nodeId: head.sender, address: `${source.address}:${source.port}` };
    if (head.kind === core.PacketKind.Hello) {
      this.#sendPacket(member, from, core.PacketKind.Welcome, () =>
        core.writeGreeting(this.#writer, core.readGreeting(reader)!),
      );
    } else if (head.kind === core.PacketKind.Message && head.receiver === member.nodeId) {
      this.#deliver(member, from, reader);
    }
  }

  #deliver(member: CrowdMember, from: RealNode, body: core.ByteReader, connection?: Send): void {
    const message = this.#codec.decode(body, this.book);
    if (message === undefined) return;
    const dial = (): Socket =>
      connect({ ...hostAndPort(from), localAddress: hostAndPort(member).host });
    this.#handle(message, {
      member,
      from,
      reply: (answer) => this.send(member, from, answer),
      stream: (answer) => (connection ??= this.#attach(member, dial()))(answer),
    });
  }

  /** Speaks the stream protocol on an accepted or dialled connection. */
  #attach(member: CrowdMember, socket: Socket): Send {
    this.#connections.add(socket.setNoDelay());
    socket.on('error', () => {}).on('close', () => this.#connections.delete(socket));
    const open = (lane: core.StreamLane, receiver: string): void => {
      const own = { sender: member.nodeId, address: member.address };
      const body = core.encodeOpen({ ...own, lane, receiver, clusterHash: this.#clusterHash });
      socket.write(core.encodeFrame(core.FrameKind.Open, body));
    };
    const send: Send = (message) => {
      this.#writer.clear();
      this.#codec.encode(message, this.#writer, this.book);
      socket.write(core.encodeFrame(core.FrameKind.Message, this.#writer.view()));
    };
    const isDialled = socket.connecting;
    if (isDialled) open('bulk', core.ANYONE);
    const frames = Object.assign(new core.FrameDecoder(), { bodyMax: core.FRAME_BYTES_MAX });
    let from: RealNode | undefined;
    socket.on('data', (chunk: Buffer) => {
      if (!member.isUp) return;
      frames.push(chunk);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        if (frame.kind === core.FrameKind.Open) {
          const opened = core.decodeOpen(frame.body);
          if (typeof opened === 'string') return void socket.destroy();
          from = { nodeId: opened.sender, address: opened.address };
          if (!isDialled) open(opened.lane, opened.sender);
        } else if (frame.kind === core.FrameKind.Message && from !== undefined) {
          this.#deliver(member, from, new core.ByteReader(frame.body), send);
        }
      }
    });
    return send;
  }
}

/** Splits items into messages. An empty list gives one message. */
export function paginate<T>(
  items: readonly T[],
  bytesOf: (item: T) => number,
  carrier: keyof typeof ROOM_BYTES,
  toMessage: (items: readonly T[], last: boolean) => HearsayMessage,
): HearsayMessage[] {
  const bytesMax = ROOM_BYTES[carrier];
  const pages = new ListPages(items, { bytesMax, bytesOf, toMessage, read: (item) => item });
  const messages = [];
  while (!pages.isDone) messages.push(pages.next(0));
  return messages;
}

function hostAndPort({ address }: RealNode): { host: string; port: number } {
  return core.parseHostPort(address, 0)!;
}

/** Leaves room for the envelope and the message's other fields. */
const ROOM_BYTES = { packet: 1160, stream: 65_000 };
/** Further members accept no connections, so that 10,000 of them need only 12,000 open files. */
const LISTENERS_MAX = 2000;
