import { expect, test } from 'vitest';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { EventStream } from '../../features/kit/event-stream.ts';
import { EventLog, type EventLogOptions, type TakeSnapshot } from './event-log.ts';

const takeSnapshot = ((missed) => ({ type: 'snapshot', missed })) as TakeSnapshot;

function startLog(options: Omit<EventLogOptions, 'cluster' | 'hasData'> = {}) {
  const source = new EventStream<ClusterEvent>({ bufferMax: 100 });
  const log = new EventLog({ cluster: { events: () => source }, hasData: true, ...options });
  /** Adds events with these numbers. */
  const add = async (...numbers: number[]): Promise<void> => {
    for (const forgotten of numbers) source.push({ type: 'slept', forMs: 0, forgotten });
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { log, source, add };
}

/** Reads from a log as a client does: a number for an event, the missed ones for a snapshot. */
function readLog(log: EventLog, lastId?: string) {
  const stop = new AbortController();
  const frames = log.read(lastId, takeSnapshot, stop.signal);
  const client = { stop, lastId: '', next };
  const unread: string[] = [];
  async function next(): Promise<number | string | undefined> {
    if (unread.length === 0)
      unread.push(...((await frames.next()).value?.split(/(?<=\n\n)/) ?? []));
    const value = unread.shift();
    if (value === undefined) return undefined;
    client.lastId = /^id: (.*)$/m.exec(value)?.[1] ?? '';
    const event = JSON.parse(/^data: (.*)$/m.exec(value)?.[1] ?? '') as Record<string, unknown>;
    return event['type'] === 'snapshot'
      ? `missed ${String(event['missed'])}`
      : Number(event['forgotten']);
  }
  return client;
}

test('a stream that resumes misses nothing', async () => {
  const { log, add } = startLog();
  const first = readLog(log);
  expect(await first.next()).toBe('missed 0');
  await add(1, 2, 3);
  expect([await first.next(), await first.next()]).toEqual([1, 2]);
  first.stop.abort();
  await add(4);
  const second = readLog(log, first.lastId);
  expect([await second.next(), await second.next()]).toEqual([3, 4]);
  const next = second.next();
  await add(5);
  expect(await next).toBe(5);
});

test('a stream that needs dropped events gets their number in a new snapshot', async () => {
  const { log, add } = startLog({ eventsMax: 2 });
  const reader = readLog(log);
  await reader.next();
  await add(1, 2, 3);
  expect(await reader.next()).toBe('missed 3');
  await add(4);
  expect(await reader.next()).toBe(4);
});

test('ids of other agents and invalid ones start with a snapshot', async () => {
  const { log, add } = startLog();
  const reader = readLog(log);
  await reader.next();
  await add(1);
  await reader.next();
  const [id] = reader.lastId.split('.');
  for (const lastId of ['other.1', `${id}.2`, `${id}.-1`, `${id}.`, 'x', '']) {
    expect(await readLog(log, lastId).next()).toBe('missed null');
  }
});

test('large events are dropped earlier, and the end of the node ends the streams', async () => {
  const { log, source, add } = startLog({ bytesMax: 250 });
  const reader = readLog(log);
  await reader.next();
  await add(1, 2, 3, 4);
  expect(await reader.next()).toBe('missed 4');
  const next = reader.next();
  source.end();
  expect(await next).toBeUndefined();
  expect(log.isEnded).toBe(true);
});
