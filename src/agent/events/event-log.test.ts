import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { EventStream } from '../../features/kit/event-stream.ts';
import { MemoryBudget } from '../transfers/memory-budget.ts';
import type { Chunks } from '../transfers/body-writer.ts';
import { EventLogs } from './event-logs.ts';
import type { EventSource } from './event-source.ts';

const snapshot = { bytes: () => 0, take: (missed: unknown) => [{ type: 'snapshot', missed }] };
const turn = async () => new Promise((resolve) => setImmediate(resolve));

function startSource(more: Partial<EventSource> = { snapshot }, logs = newLogs()) {
  const stream = new EventStream<{ type: string; n: number; text: string }>({ bufferMax: 10_000 });
  const source = { key: crypto.randomUUID(), open: () => stream, ...more };
  /** Adds events with these numbers. */
  const add = async (numbers: number[], bytes = 0): Promise<void> => {
    for (const n of numbers) stream.push({ type: 'event', n, text: 'x'.repeat(bytes) });
    await turn();
    await turn();
  };
  return { stream, add, read: async (lastId?: string) => readLog(logs, source, lastId) };
}

function newLogs(): EventLogs {
  return new EventLogs(new MemoryBudget(5 * 2 ** 20));
}

/** Reads as a client does: a number for an event, and the missed ones for any other notice. */
async function readLog(logs: EventLogs, source: EventSource, lastId?: string) {
  const reader = logs.open(source, {
    lastId,
    wantsReady: false,
    response: new EventEmitter() as ServerResponse,
  });
  if (lastId === undefined) await reader.start();
  const client = { close: () => reader.close(), lastId: '', next };
  let unread = '';
  async function next(): Promise<number | string | undefined> {
    while (!unread.includes('\n\n')) {
      const piece = reader.take();
      if (piece === undefined) return undefined;
      if (piece instanceof Promise) await piece;
      else if (typeof piece === 'string') unread += piece;
      else for (const chunk of (piece as Chunks).chunks) unread += String(chunk);
    }
    const [frame = ''] = unread.split('\n\n', 1);
    unread = unread.slice(frame.length + 2);
    client.lastId = /^id: (.*)$/m.exec(frame)![1]!;
    const data = /^data: (.*)$/m.exec(frame)?.[1] ?? '{}';
    const { dropped, missed = dropped, n, type } = JSON.parse(data) as Record<string, number>;
    return type === undefined ? 'only an id' : (n ?? `missed ${missed}`);
  }
  return client;
}

const range = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

test.for([0, 100_000])('a stream that resumes misses nothing of %i bytes', async (bytes) => {
  const { add, read } = startSource();
  const first = await read();
  expect(await first.next()).toBe('missed 0');
  await add([1, 2, 3], bytes);
  expect([await first.next(), await first.next()]).toEqual([1, 2]);
  first.close();
  await add([4], bytes);
  const second = await read(first.lastId);
  expect([await second.next(), await second.next()]).toEqual([3, 4]);
  const next = second.next();
  await add([5], bytes);
  expect(await next).toBe(5);
});

test('a stream that needs dropped events gets their number in a new snapshot', async () => {
  const { add, read } = startSource();
  const first = await read();
  await first.next();
  first.close();
  await add(range(5000));
  const second = await read(first.lastId);
  expect(await second.next()).toBe('missed 5000');
  await add([4]);
  expect(await second.next()).toBe(4);
});

test('without a snapshot, it goes on with the oldest event, even if it had none', async () => {
  const { add, read } = startSource({});
  const [first, connected] = [await read(), await read()];
  expect([await first.next(), await connected.next()]).toEqual(['only an id', 'only an id']);
  await add(range(5000));
  expect(await connected.next()).toBe(1);
  first.close();
  connected.close();
  await add([5001]);
  const second = await read(first.lastId);
  expect([await second.next(), await second.next()]).toEqual(['missed 905', 906]);
});

test.for([{ snapshot }, {}])('ids of other agents and invalid ones mean a loss', async (more) => {
  const { add, read } = startSource(more);
  const reader = await read();
  await reader.next();
  await add([1]);
  await reader.next();
  const [id] = reader.lastId.split('.');
  for (const lastId of ['other.1', `${id}.2`, `${id}.-1`, `${id}.`, 'x'])
    expect(await (await read(lastId)).next()).toBe('missed null');
});

test('a client that is cut off in a snapshot gets another one', async () => {
  const take = (missed: unknown) => [...snapshot.take(missed), { type: 'key', n: 1 }];
  const { read } = startSource({ snapshot: { ...snapshot, take } });
  const first = await read();
  await first.next();
  expect(await (await read(first.lastId)).next()).toBe('missed null');
});

test('logs of the same events share their memory', async () => {
  const logs = newLogs();
  const all = range(20).map(() => startSource({}, logs));
  const readers = await Promise.all(all.map(async ({ read }) => read()));
  const event = { type: 'event', n: 1, text: 'x'.repeat(2 ** 20) };
  for (const { stream } of all) stream.push(event);
  await turn();
  for (const { next } of readers) expect([await next(), await next()]).toEqual(['only an id', 1]);
});

test('large events are dropped earlier, and the end of the node ends the streams', async () => {
  const logs = newLogs();
  const [busy, quiet] = [startSource({ snapshot }, logs), startSource({ snapshot }, logs)];
  const [reader, other] = [await busy.read(), await quiet.read()];
  await Promise.all([reader.next(), other.next(), quiet.add([1])]);
  await busy.add([1, 2, 3, 4], 2 * 2 ** 20);
  expect([await reader.next(), await other.next()]).toEqual(['missed 4', 1]);
  const next = reader.next();
  busy.stream.end();
  expect(await next).toBeUndefined();
});
