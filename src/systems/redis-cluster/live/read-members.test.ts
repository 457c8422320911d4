import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import type { MemberReader } from '../../observe/member-reader.ts';
import { observeCluster } from '../../observe/observe-cluster.ts';
import { readRedisCluster } from './read-members.ts';

/** Starts a server. It passes each connection to `answer`, after the first command. */
async function startServer(answer: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => {}).once('data', () => answer(socket));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** Returns the reply of the first node, which lists all of them. */
function replyOf(...nodes: readonly (readonly [letter: string, port: number])[]): string {
  const lines = nodes.map(([letter, port], i) => {
    const flags = i === 0 ? 'myself,master' : 'master';
    return `${letter.repeat(40)} 127.0.0.1:${port}@1 ${flags} - 0 0 1 connected\n`;
  });
  const text = lines.join('');
  return `$${text.length}\r\n${text}\r\n`;
}

function readerAt(port: number): MemberReader {
  const none = { cluster: undefined, username: undefined, password: undefined };
  const others = { ...none, keys: [], tls: undefined, advertise: undefined, timeoutMs: 5000 };
  const reader = readRedisCluster({ nodes: [{ host: '127.0.0.1', port }], ...others });
  onTestFinished(() => reader.close());
  return reader;
}

/** Returns the first letters of the nodes that have answered. */
async function namesOfViews(reader: MemberReader): Promise<string> {
  const [member] = await reader.read();
  return Object.keys(member!.views!)
    .map((name) => name[0])
    .join('');
}

test.each([
  ['-ERR This instance has cluster support disabled\r\n', 'BAD_ANSWER', 'cluster-enabled yes'],
  ['-LOADING Redis is loading the dataset in memory\r\n', 'NO_ANSWER', 'try again later'],
  ['-DENIED Redis is running in protected mode\r\n', 'WRONG_KEY', 'set a password on each node'],
  ['-ERR max number of clients reached\r\n', 'NO_ANSWER', 'raise its `maxclients`'],
  ['-BUSY Redis is busy running a script\r\n', 'NO_ANSWER', 'busy with a script'],
  ["-ERR unknown command 'CLUSTER'\r\n", 'BAD_ANSWER', 'not a Sentinel'],
  ['-ERR unknown command\r\n', 'BAD_ANSWER', 'is this its client port, without TLS?'],
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'BAD_ANSWER', 'is this its client port'],
  ['$100\r\n07c37dfeb235213a872192d90877d0cd55635b91', 'NO_ANSWER', 'closed the connection'],
  ['', 'NO_ANSWER', 'closed the connection: is this its client port, without TLS?'],
])('the answer %j is explained', async (text, code, advice) => {
  const port = await startServer((socket) => socket.end(text));
  const message = expect.stringContaining(advice) as string;
  await expect(readerAt(port).read()).rejects.toMatchObject({ code, message });
});

test('no error contains the password, not even if the server repeats it', async () => {
  const port = await startServer((socket) => socket.end("-ERR 'secret-1'\r\n-ERR 'secret-1'\r\n"));
  const options = { system: 'redis-cluster', nodes: `127.0.0.1:${port}` } as const;
  const error = await observeCluster({ ...options, password: 'secret-1' }).catch(inspect);
  expect(error).toContain('BAD_ANSWER');
  expect(error).not.toContain('secret-1');
});

test('a silent node delays only one reading, until it answers again', async () => {
  const silent: Socket[] = [];
  let answerLate = (socket: Socket): void => void silent.push(socket);
  const late = await startServer((socket) => answerLate(socket));
  const port = await startServer((socket) => socket.end(replyOf(['a', port], ['b', late])));
  const reader = readerAt(port);
  expect(await namesOfViews(reader)).toBe('a');

  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  expect(await namesOfViews(reader)).toBe('a'); // Waits for no timer.
  vi.useRealTimers();

  const [socket] = silent as [Socket];
  socket.end(replyOf(['b', late], ['a', port]));
  await once(socket, 'close');
  answerLate = (next) => void sleep(50).then(() => next.end(replyOf(['b', late], ['a', port])));
  expect(await namesOfViews(reader)).toBe('ab');
});

test('many connections at the same time give no warning', async () => {
  const warnings: Error[] = [];
  const note = (warning: Error): void => void warnings.push(warning);
  process.on('warning', note);
  onTestFinished(() => void process.off('warning', note));
  const ports: number[] = [];
  const listFrom = (i: number): string => {
    const nodes = ports.map((port, j) => ['0123456789abcdef'[j]!, port] as const);
    return replyOf(nodes[i]!, ...nodes.filter((_, j) => j !== i));
  };
  for (let i = 0; i < 16; i++) ports.push(await startServer((socket) => socket.end(listFrom(i))));
  expect(await namesOfViews(readerAt(ports[0]!))).toHaveLength(16);
  await sleep(0); // Node.js reports warnings later.
  expect(warnings).toEqual([]);
});

test('a node of another cluster at the address of a member is ignored', async () => {
  const other = await startServer((socket) => socket.end(replyOf(['c', other], ['d', other])));
  const port = await startServer((socket) => socket.end(replyOf(['a', port], ['b', other])));
  const members = await readerAt(port).read();
  expect(members.map(({ name }) => name[0])).toEqual(['a', 'b']);
});

test('a reading ends when the reader is closed', async () => {
  const port = await startServer(() => reader.close());
  const reader = readerAt(port);
  await expect(reader.read()).rejects.toThrow(withCode('NO_ANSWER', '127.0.0.1'));
});
