/**
 * A minimal member with the wire format of the first release. It joins, accepts joins, answers
 * requests and gossips newer updates. It never suspects others.
 */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import {
  clusterHash,
  decode,
  encode,
  infoHash,
  frame,
  KIND,
  NOBODY,
  openBody,
  openFrame,
  openPacket,
  packet,
  readOpenBody,
  type Info,
  type Message,
  type Update,
} from './wire-1.ts';

/** Frame types that have the same number as packet types. */
const FRAME = { message: 0, open: 1 };
const RANKS = ['alive', 'suspect', 'dead', 'left', 'evicted'];

export class GoldenMember {
  readonly info: Info;
  /** Latest update for each member. */
  readonly view = new Map<string, Update>();
  /** Unknown requests, and the types of all received messages. */
  readonly unknownMessages: string[] = [];
  readonly receivedTypes = new Set<string>();
  readonly #cluster: string;
  readonly #udp: UdpSocket;
  readonly #tcp: Server;
  readonly #sockets = new Set<Socket>();
  #seq = 0;

  static async open(name: string, cluster: string): Promise<GoldenMember> {
    const udp = createSocket('udp4');
    udp.bind(0, '127.0.0.1');
    await once(udp, 'listening');
    const tcp = createServer();
    tcp.listen(udp.address().port, '127.0.0.1');
    try {
      await once(tcp, 'listening');
    } catch {
      udp.close();
      return GoldenMember.open(name, cluster); // Another connection uses the port.
    }
    return new GoldenMember(name, cluster, udp, tcp);
  }

  private constructor(name: string, cluster: string, udp: UdpSocket, tcp: Server) {
    this.#cluster = cluster;
    this.#udp = udp;
    this.#tcp = tcp;
    const start = Date.now();
    const nodeId = `${start.toString(16).padStart(14, '0')}01`;
    const address = `127.0.0.1:${udp.address().port}`;
    const life = { start, born: start, counter: 0 };
    this.info = { name, address, nodeId, ...life, streams: 'yes', tags: { release: '1' } };
    udp.on('message', (data, { port }) => {
      this.#understand(() => this.#packet(data, `127.0.0.1:${port}`));
    });
    tcp.on('connection', (socket) => this.#connection(socket, undefined));
  }

  /** Joins through a seed. Resolves when it has received the member list. */
  async join(seed: string): Promise<void> {
    const [host, port] = seed.split(':');
    const socket = connect(Number(port), host);
    await once(socket, 'connect');
    const told = new Promise<void>((resolve) => {
      this.#connection(socket, (message) => {
        if (message.type === 'page' && message.last) resolve();
      });
    });
    const open = openBody(1, this.info.nodeId, NOBODY, this.#cluster, this.info.address);
    socket.write(frame(FRAME.open, open));
    socket.write(frame(FRAME.message, encode({ type: 'join', info: this.info })));
    await told;
    for (const { info } of this.view.values())
      this.#send(info, { type: 'gossip', updates: this.updates });
  }

  /** Update about this member, sent with every message. */
  get updates(): Update[] {
    return [{ info: this.info, status: 'alive', accusers: [], ageMs: 0 }];
  }

  statusOf(name: string): string | undefined {
    return this.view.get(name)?.status;
  }

  /** Checksum over name, generation and incarnation of all live members. */
  get checksum(): number {
    let sum = infoHash(this.info);
    for (const { info, status } of this.view.values()) {
      if (RANKS.indexOf(status) < 2) sum += infoHash(info);
    }
    return sum % 2 ** 32;
  }

  ping(name: string): void {
    const { info } = this.view.get(name)!;
    this.#send(info, { type: 'ping', seq: ++this.#seq, updates: this.updates });
  }

  /** Compares member lists. A node with a different list replies with pages. */
  sync(name: string): void {
    this.#send(this.view.get(name)!.info, { type: 'sync', checksum: this.checksum });
  }

  /** Announces to all members that it leaves. */
  leave(): void {
    this.#spread([{ info: this.info, status: 'left', accusers: [], ageMs: 1 }]);
  }

  close(): void {
    this.#udp.close();
    this.#tcp.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #packet(data: Buffer, from: string): void {
    const { kind, sender, receiver, body } = openPacket(data);
    const own = this.info.nodeId;
    if (kind === KIND.hello) {
      const hash = Buffer.from(clusterHash(this.#cluster), 'hex');
      const welcome = Buffer.concat([hash, body.subarray(8)]);
      this.#packetTo(from, { kind: KIND.welcome, sender: own, receiver: sender, body: welcome });
      return;
    }
    if (kind !== KIND.message || receiver !== own) return;
    const message = decode(body);
    this.#hear(message);
    const reply = (answer: Message): void => this.#send({ address: from, nodeId: sender }, answer);
    const { updates } = this;
    if (message.type === 'ping') reply({ type: 'ack', seq: message.seq, updates });
    if (message.type === 'ping-request') {
      reply({ type: 'nack', seq: message.seq, met: 'silence', updates });
    }
  }

  #connection(socket: Socket, onMessage: ((message: Message) => void) | undefined): void {
    this.#sockets.add(socket);
    let rest: Buffer = Buffer.alloc(0);
    socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
    socket.on('data', (chunk: Buffer) => {
      rest = Buffer.concat([rest, chunk]);
      this.#understand(() => {
        for (let next = openFrame(rest); next !== undefined; next = openFrame(rest)) {
          rest = rest.subarray(next.bytes);
          if (next.kind === FRAME.message) {
            const message = decode(next.body);
            this.#streamed(socket, message);
            onMessage?.(message);
          } else if (next.kind === FRAME.open && onMessage === undefined) {
            const { lane, sender } = readOpenBody(next.body);
            const { nodeId, address } = this.info;
            const open = openBody(lane, nodeId, sender, this.#cluster, address);
            socket.write(frame(FRAME.open, open));
          }
        }
      });
    });
  }

  #streamed(socket: Socket, message: Message): void {
    this.#hear(message);
    const reply = (answer: Message): void => {
      socket.write(frame(FRAME.message, encode(answer)));
    };
    const all: Message = { type: 'page', updates: this.#everything(), last: true, want: false };
    if (message.type === 'probe') reply({ type: 'ack', seq: message.seq, updates: this.updates });
    if (message.type === 'page' && message.want) reply(all);
    if (message.type === 'join') {
      reply({ type: 'admit', verdict: 'welcome', start: 0, streams: 'yes', wallMs: Date.now() });
      reply(all);
    }
  }

  #hear(message: Message): void {
    this.receivedTypes.add(message.type);
    if (message.type === 'admit') this.info.streams = message.streams;
    if (!('updates' in message)) return;
    for (const update of message.updates) {
      if (update.info.name === this.info.name) {
        if (update.status === 'suspect' || update.status === 'dead')
          this.#refute(update.info.counter);
      } else if (isNewer(update, this.view.get(update.info.name))) {
        this.view.set(update.info.name, update);
        this.#spread([update]);
      }
    }
  }

  #refute(counter: number): void {
    this.info.counter = Math.max(this.info.counter, counter + 1);
    for (const { info } of this.view.values())
      this.#send(info, { type: 'gossip', updates: this.updates });
  }

  #spread(updates: Update[]): void {
    for (const { info } of this.view.values()) this.#send(info, { type: 'gossip', updates });
  }

  #everything(): Update[] {
    return [...this.view.values(), ...this.updates];
  }

  #send({ address, nodeId }: Pick<Info, 'address' | 'nodeId'>, message: Message): void {
    const body = encode(message);
    const header = { kind: KIND.message, sender: this.info.nodeId, receiver: nodeId };
    this.#packetTo(address, { ...header, body });
  }

  #packetTo(address: string, of: Parameters<typeof packet>[0]): void {
    const [host, port] = address.split(':');
    this.#udp.send(packet(of), Number(port), host);
  }

  #understand(read: () => void): void {
    try {
      read();
    } catch (error) {
      this.unknownMessages.push(String(error));
    }
  }
}

/** Merge order of version 1: instance, end of the instance, incarnation, status. */
function isNewer(update: Update, known: Update | undefined): boolean {
  if (known === undefined) return true;
  const rank = ({ info, status }: Update): (number | string)[] => {
    const place = RANKS.indexOf(status);
    return [info.start, info.nodeId, Math.max(place, 2), info.counter, place];
  };
  const [a, b] = [rank(update), rank(known)];
  const differs = a.findIndex((value, i) => value !== b[i]);
  return differs >= 0 && a[differs]! > b[differs]!;
}
