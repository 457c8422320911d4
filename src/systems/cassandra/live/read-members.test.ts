import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { nextEvent } from '../../../../test/systems/live/next-event.ts';
import { expect, onTestFinished, test } from 'vitest';
import { ByteWriter, parseHostPort } from '../../../core/index.ts';
import { observeCluster } from '../../observe/observe-cluster.ts';
import { writeEndpoint, writeJavaText } from './fields.ts';
import { checksum, encodeFrame, InternodeDecoder, Framing } from './frames.ts';
import { encodeEmptySyn, type NodeGossip } from './gossip-states.ts';
import { decodeInitiate, encodeAccept, encodeInitiate } from './handshake.ts';
import { encodeMessage, MessageAssembler, Verb } from './messages.ts';

/** Plays a node of Cassandra. Each question is a heartbeat of all nodes. */
class FakeNode {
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

async function observe({ address: nodes }: { address: string }, timeoutMs = 5000) {
  const observer = await observeCluster({ system: 'cassandra', nodes, intervalMs: 100, timeoutMs });
  onTestFinished(() => observer.close());
  return observer;
}

/** Nothing listens there. */
const B = '127.0.0.1:1';

test('members are listed, and their changes followed', async () => {
  const node = await FakeNode.start();
  const observer = await observe(node);
  expect(observer.members).toMatchObject([{ name: node.address, status: 'alive' }]);

  node.others = { [B]: { hostId: 'b', dc: 'dc1', rack: 'r1', statusWithPort: 'NORMAL,-12' } };
  const joined = await nextEvent(observer, 'member-joined');
  const tags = { dc: 'dc1', rack: 'r1', state: 'NORMAL' };
  const member = { name: 'b', address: B, status: 'alive', tags };
  expect(joined).toEqual({ type: 'member-joined', member });

  node.others = { [B]: { hostId: 'b', statusWithPort: 'shutdown,true' } };
  await nextEvent(observer, 'member-left');
  node.others = { [B]: { hostId: 'b', statusWithPort: 'removed,b,1800000000' } };
  await nextEvent(observer, 'member-removed');
});

test.each(['removing,b', 'hibernate,true'])('a node in the state %s is dead', async (state) => {
  const node = await FakeNode.start();
  node.others = { [B]: { hostId: 'b', statusWithPort: state } };
  const { members } = await observe(node);
  expect(members.find(({ name }) => name === 'b')?.status).toBe('dead');
});

test('a node that has moved is listed at its new address', async () => {
  const node = await FakeNode.start();
  const old = '127.0.0.1:2';
  node.others = { [B]: { hostId: 'b' }, [old]: { hostId: 'b', statusWithPort: 'shutdown,true' } };
  node.generations = { [old]: 1_700_000_000 };
  const { members } = await observe(node);
  expect(members.filter(({ name }) => name === 'b')).toMatchObject([
    { address: B, status: 'alive' },
  ]);
});

test('data from other programs at the port for answers does not disturb', async () => {
  const node = await FakeNode.start();
  const observer = await observe(node);
  const events: string[] = [];
  observer.on('event', ({ type }) => events.push(type));
  for (let i = 0; i < 20; i++) {
    const stranger = connect(parseHostPort(node.observer)!).on('error', () => {});
    stranger.write(i % 2 === 0 ? 'GET / HTTP/1.1\r\n\r\n' : '');
    onTestFinished(() => void stranger.destroy());
  }
  node.others = { [B]: { hostId: 'b' } };
  await nextEvent(observer, 'member-joined');
  expect(events).toEqual(['member-joined']);
});

test('another member replaces a node that fails', async () => {
  const [a, b] = [await FakeNode.start(), await FakeNode.start()];
  a.others = { [b.address]: { hostId: b.address } };
  b.others = { [a.address]: { hostId: a.address }, [B]: { hostId: 'b' } };
  const observer = await observe(a);
  const events: string[] = [];
  observer.on('event', ({ type }) => events.push(type));
  a.stop();
  await nextEvent(observer, 'member-joined');
  expect(events).toEqual(['member-joined']);
});

test('clusters with an old partitioner are listed', async () => {
  const observer = await observe(await FakeNode.start('RandomPartitioner'));
  expect(observer.members).toHaveLength(1);
});

test('a node of another cluster, or with unreadable answers, is named as such', async () => {
  const other = await FakeNode.start('OtherPartitioner');
  await expect(observe(other, 300)).rejects.toMatchObject({
    code: 'WRONG_CLUSTER',
    message: expect.stringContaining('"Test Cluster": pass its `cluster_name`'),
  });
  const broken = await FakeNode.start();
  broken.change = (frame) => frame.fill(0, 8);
  await expect(observe(broken, 300)).rejects.toMatchObject({ code: 'BAD_ANSWER' });
});

const newer = Buffer.from(encodeAccept());
newer.writeUInt32BE(14, 4);
newer.writeUInt32BE(checksum(newer.subarray(0, 8)), 8);

test.each([
  ['is silent', 'NO_ANSWER', 'did not answer within', () => {}],
  ['closes', 'NO_ANSWER', 'TLS', (socket: Socket) => socket.end()],
  ['is older', 'BAD_ANSWER', 'Cassandra 4', (socket: Socket) => socket.write('\0\0\0\v')],
  ['is newer', 'BAD_ANSWER', 'newer', (socket: Socket) => socket.write(newer)],
  ['is a web server', 'BAD_ANSWER', 'storage_port', (socket: Socket) => socket.end('HTTP/1.1')],
  ['never answers', 'NO_ANSWER', 'advertise', (socket: Socket) => socket.write(encodeAccept())],
])('a node that %s: %s', async (_what, code, text, behave) => {
  const server = createServer((socket) => {
    socket.on('error', () => {}).resume();
    behave(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const message = expect.stringContaining(text);
  await expect(observe({ address }, 300)).rejects.toMatchObject({ code, message });
});
