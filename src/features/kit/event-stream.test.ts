import { expect, test } from 'vitest';
import { EventStream } from './event-stream.ts';

test('unread events are limited by number and by size, and the newest stays', async () => {
  const stream = new EventStream<{ readonly bytes: number }>({
    bufferMax: 3,
    bytesOf: ({ bytes }) => bytes,
  });
  for (const bytes of [1, 2, 3, 4]) stream.push({ bytes });
  await expect(stream.next()).resolves.toMatchObject({ value: { type: 'overflow', dropped: 1 } });
  await expect(stream.next()).resolves.toMatchObject({ value: { bytes: 2 } });
  stream.push({ bytes: 80_000_000 });
  await expect(stream.next()).resolves.toMatchObject({ value: { type: 'overflow', dropped: 2 } });
  await expect(stream.next()).resolves.toMatchObject({ value: { bytes: 80_000_000 } });
});
