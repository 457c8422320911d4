import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { HookQueue, Lane, STALLED_MS, SUBJECT_EVENTS_MAX } from './hook-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp(countMax = 65_536) {
  const queue = new HookQueue();
  const started: string[] = [];
  const drops: string[] = [];
  const running = { now: 0, most: 0 };
  /** Returns a function that queues an event, whose command takes `ms`. */
  const hook = (name: string) => {
    const lane = new Lane({ countMax, bytesMax: Infinity }, (limit, isFirst) => {
      if (isFirst) drops.push(limit);
    });
    return (member: string, ms: number, note = '') => {
      const run = async (): Promise<void> => {
        started.push(`${name} ${member}${note}`);
        running.most = Math.max(running.most, ++running.now);
        await new Promise((resolve) => setTimeout(resolve, ms));
        running.now--;
      };
      queue.push(member, { lane, bytes: 0, run });
    };
  };
  return { queue, started, drops, running, add: hook('add'), remove: hook('remove') };
}

const members = (count: number): string[] => Array.from({ length: count }, (_, i) => `m${i}`);

test("a member's events run in order, and overtake another hook's backlog", async () => {
  const { started, add, remove } = setUp();
  for (const name of members(20)) add(name, 300);
  remove('m19', 10);
  add('m19', 300);
  await vi.runAllTimersAsync();
  expect(started.slice(0, 3)).toEqual(['add m0', 'add m19', 'remove m19']);
  expect(started.filter((line) => line.endsWith('m19'))).toEqual([
    'add m19',
    'remove m19',
    'add m19',
  ]);
});

test('a hook runs for each of 10,000 members, one at a time even if it is slow', async () => {
  const { started, drops, running, add } = setUp();
  for (const [i, name] of members(10_000).entries()) add(name, i < 3 ? 4 * STALLED_MS : 1);
  while (vi.getTimerCount() > 0) await vi.advanceTimersByTimeAsync(1000);
  expect(started).toEqual(members(10_000).map((name) => `add ${name}`));
  expect([drops, running.most]).toEqual([[], 1]);
});

test("a hanging command holds up its own member, but not other members' failures", async () => {
  const { started, add, remove } = setUp();
  add('stuck', 60_000);
  for (const name of ['healthy', 'new']) add(name, 1);
  for (const name of ['stuck', 'new', 'old']) remove(name, 1);
  expect(started).toEqual(['add stuck', 'remove old']);
  await vi.advanceTimersByTimeAsync(STALLED_MS + 10);
  expect(started.slice(2)).toEqual(['add new', 'remove new']);
  await vi.runAllTimersAsync();
  expect(started.slice(4)).toEqual(['remove stuck', 'add healthy']);
});

test('a hook that always hangs has a bounded queue and a bounded number of commands', async () => {
  const { started, drops, running, add, remove } = setUp(100);
  for (const name of members(200)) add(name, 60_000);
  for (const name of members(100)) remove(name, 0);
  await vi.runAllTimersAsync();
  expect(started.filter((line) => line.startsWith('add'))).toHaveLength(101);
  expect(drops).toEqual(['hook']);
  expect(running.most).toBeLessThanOrEqual(60_000 / STALLED_MS + 2); // Including `remove`.
});

test('a flapping member loses its oldest events, and keeps the last', async () => {
  const { started, drops, add, remove } = setUp();
  for (let i = 0; i < 1000; i++) for (const hook of [add, remove]) hook('a', 1, ` ${i}`);
  await vi.runAllTimersAsync();
  expect(started).toHaveLength(2 * SUBJECT_EVENTS_MAX + 1);
  expect(started.slice(-2)).toEqual(['add a 999', 'remove a 999']);
  expect(drops).toEqual(['subject', 'subject']);
});

test('nothing starts after stop', async () => {
  const { queue, started, add } = setUp();
  for (const name of members(3)) add(name, 1);
  queue.stop();
  await vi.runAllTimersAsync();
  expect(started).toEqual(['add m0']);
});
