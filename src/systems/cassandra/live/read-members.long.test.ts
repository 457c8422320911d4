import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { nextEvent } from '../../../../test/systems/live/next-event.ts';
import { expect, onTestFinished, test } from 'vitest';
import { parseHostPort } from '../../../core/index.ts';
import { checksum } from './frames.ts';
import { encodeAccept } from './handshake.ts';
import { FakeNode, observe, B } from '../../../../test/systems/live/cassandra-mock.ts';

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
