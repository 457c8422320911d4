/** A mock of a Cassandra node's gossip port. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { ByteWriter, parseHostPort } from '../../../src/core/index.ts';
import { observeCluster } from '../../../src/systems/observe/observe-cluster.ts';
import { writeEndpoint, writeJavaText } from '../../../src/systems/cassandra/live/fields.ts';
import {
  encodeFrame,
  InternodeDecoder,
  Framing,
} from '../../../src/systems/cassandra/live/frames.ts';
import {
  encodeEmptySyn,
  type NodeGossip,
} from '../../../src/systems/cassandra/live/gossip-states.ts';
import {
  decodeInitiate,
  encodeAccept,
  encodeInitiate,
} from '../../../src/systems/cassandra/live/handshake.ts';
import {
  encodeMessage,
  MessageAssembler,
  Verb,
} from '../../../src/systems/cassandra/live/messages.ts';

/** Plays a node of Cassandra. Each question is a heartbeat of all nodes. */
export class FakeNode {
  readonly #server: Server = createServer((socket) => void this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  #syn = encodeEmptySyn('Test Cluster', 'Murmur3Partitioner');
  #beats = 0;
  #answers: Promise<Socket> | undefined;
  #handled = Promise.resolve();
  /** Facts of the other nodes by address. */
  others: Record<string, Record<string, string>> = {};
  generations: Record<string, number> = {};
  /** Changes the frames of its answers. */
  change = (frame: Uint8Array): Uint8Array => frame;
  /** Address at which the observer waits for answers. */
  observer = '';

  static async start(partitioner = 'Murmur3Partitioner'): Promise<FakeNode> {
    const node = new FakeNode();
    node.#syn = encodeEmptySyn('Test Cluster', partitioner);
    await once(node.#server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => node.stop());
    return node;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #accept(socket: Socket): Promise<void> {
    this.#sockets.add(socket.on('error', () => {}));
    const [opening] = (await once(socket, 'data')) as [Buffer];
    const initiate = decodeInitiate(opening);
    if (typeof initiate === 'object') this.observer = initiate.from;
    const frames = new InternodeDecoder(Framing.Crc);
    socket.on('data', (chunk: Buffer) => {
      frames.push(chunk);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next())
        for (const message of new MessageAssembler().add(frame) ?? [])
          this.#handled = this.#handled.then(async () => this.#handle(message));
    });
    socket.write(encodeAccept());
  }

  async #handle({ verb, payload }: { verb: number; payload: Uint8Array }): Promise<void> {
    if (verb === Verb.EchoRequest) await this.#answer(Verb.EchoReply, new Uint8Array(0));
    else if (Buffer.compare(payload, this.#syn) === 0) {
      this.#beats++;
      const facts = { [this.address]: { hostId: this.address }, ...this.others };
      const states = Object.entries(facts).map(([address, texts]) => ({
        address,
        generation: this.generations[address] ?? 1_800_000_000,
        heartbeat: this.#beats,
        facts: texts,
      }));
      await this.#answer(Verb.GossipAck, encodeAck(states));
    }
  }

  async #answer(verb: number, payload: Uint8Array): Promise<void> {
    const isOpen = (await this.#answers)?.writable === true;
    if (!isOpen) this.#answers = this.#connect();
    const socket = await this.#answers;
    const message = encodeMessage({ verb, payload }, 1, 0);
    socket?.write(this.change(encodeFrame({ isSelfContained: true, payload: message })));
  }

  async #connect(): Promise<Socket> {
    const socket = connect(parseHostPort(this.observer)!).on('error', () => {});
    this.#sockets.add(socket);
    socket.write(encodeInitiate(this.address));
    await once(socket, 'data');
    return socket;
  }
}

function encodeAck(states: readonly NodeGossip[]): Uint8Array {
  const numbers: Record<string, number> = { dc: 3, rack: 4, hostId: 12, statusWithPort: 17 };
  const to = new ByteWriter();
  to.u32(0);
  to.u32(states.length);
  for (const { address, generation, heartbeat, facts } of states) {
    writeEndpoint(to, address);
    to.u32(generation);
    to.u32(heartbeat);
    to.u32(Object.keys(facts).length);
    for (const [name, text] of Object.entries(facts)) {
      to.u32(numbers[name]!);
      writeJavaText(to, text);
      to.u32(1);
    }
  }
  return to.copy();
}

export async function observe({ address: nodes }: { address: string }, timeoutMs = 5000) {
  const observer = await observeCluster({ system: 'cassandra', nodes, intervalMs: 100, timeoutMs });
  onTestFinished(() => observer.close());
  return observer;
}

/** Nothing listens there. */
export const B = '127.0.0.1:1';
