import { expect, test, vi } from 'vitest';
import { EventStream } from './event-stream.ts';

test('unread events are limited by number and by size, and the newest stays', async () => {
  const onOverflow = vi.fn<() => void>();
  const stream = new EventStream<number>({ bufferMax: 3, onOverflow });
  for (const bytes of [1, 2, 3, 4]) stream.push(bytes, bytes);
  await expect(stream.next()).resolves.toMatchObject({ value: { type: 'overflow', dropped: 1 } });
  await expect(stream.next()).resolves.toMatchObject({ value: 2 });
  stream.push(5, 80_000_000);
  await expect(stream.next()).resolves.toMatchObject({ value: { type: 'overflow', dropped: 2 } });
  await expect(stream.next()).resolves.toMatchObject({ value: 5 });
  expect(onOverflow).toHaveBeenCalledTimes(1);
});

test('empty events count too, whatever their number may be', async () => {
  const stream = new EventStream<number>({ bufferMax: Infinity });
  for (let i = 0; i < 2 ** 18 + 7; i++) stream.push(i);
  await expect(stream.next()).resolves.toMatchObject({ value: { type: 'overflow', dropped: 7 } });
});

test.each([
  ['keeps a burst for a waiting reader', 1024, 0, 1],
  ['drops if more comes than the reader takes', 1024, 2000, { type: 'overflow', dropped: 976 }],
  ['keeps only the latest in a small buffer', 2, 0, { type: 'overflow', dropped: 4997 }],
])('a stream %s', async (_, bufferMax, later, second) => {
  const stream = new EventStream<number>({ bufferMax });
  const first = stream.next();
  for (let i = 0; i < 5000; i++) stream.push(i);
  await first;
  for (let i = 0; i < later; i++) stream.push(i);
  expect((await stream.next()).value).toEqual(second);
});
