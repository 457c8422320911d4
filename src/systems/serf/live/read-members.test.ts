import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { withCode } from '../../../../test/support/with-code.ts';
import { nextEvent } from '../../../../test/systems/live/next-event.ts';
import { expect, test } from 'vitest';
import { fakeMemberlist } from '../../../../test/systems/live/fake-memberlist.ts';
import { silentAddress } from '../../../../test/support/silent-address.ts';
import { observeCluster } from '../../observe/observe-cluster.ts';

const observe = async (nodes: string[], more = {}) =>
  observeCluster({ system: 'serf', nodes, intervalMs: 100, ...more });

test('another node takes over, and what it has forgotten stays listed', async (context) => {
  const first = await fakeMemberlist({ a: 0, b: 2 });
  const states = { a: 0 };
  const second = await fakeMemberlist(states);
  const observer = await observe([first.address, second.address]);
  context.onTestFinished(() => observer.close());
  const events: string[] = [];
  observer.on('event', ({ type }) => events.push(type));
  first.server.close();
  Object.assign(states, { c: 0 });
  await nextEvent(observer, 'member-joined');
  Object.assign(states, { c: 1 });
  await nextEvent(observer, 'member-suspected');
  expect(events).toEqual(['member-joined', 'member-suspected']);
  expect(observer.members.map(({ name, status }) => `${name} ${status}`)).toEqual([
    'a alive',
    'b dead',
    'c suspect',
  ]);
});

test('a silent node is named', async () => {
  const node = await silentAddress();
  await expect(observe([node], { timeoutMs: 100 })).rejects.toMatchObject({ code: 'NO_ANSWER' });
});

test('the transport of Loki, Mimir and Tempo is found once', async (context) => {
  const states = { a: 0 };
  const { address, server } = await fakeMemberlist(states, 2);
  const firstBytes: number[] = [];
  server.on('connection', (socket) =>
    socket.once('data', (data: Buffer) => firstBytes.push(data[0]!)),
  );
  const observer = await observe([address]);
  context.onTestFinished(() => observer.close());
  Object.assign(states, { b: 0 });
  await nextEvent(observer, 'member-joined');
  expect(firstBytes.slice(0, 3)).toEqual([6, 2, 2]);
});

test.for([
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'does not speak memberlist'],
  ['SSH-2.0\r\n', 'does not speak memberlist'],
  ['\u0015\u0003\u0001\u0000\u0002\u0002\u0046', 'uses TLS'],
] as const)('the answer %j is no matter of keys', async ([answer, cause], context) => {
  const server = createServer((socket) =>
    socket
      .on('error', () => {})
      .resume()
      .end(answer),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => void server.close());
  // A node that is down does not hide the cause.
  const nodes = ['127.0.0.1:1', `127.0.0.1:${(server.address() as AddressInfo).port}`];
  for (const key of [[], ['MDEyMzQ1Njc4OWFiY2RlZg==']])
    await expect(observe(nodes, { key })).rejects.toThrow(withCode('BAD_ANSWER', cause));
});
