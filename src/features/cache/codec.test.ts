import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader, ByteWriter } from '../../core/index.ts';
import { MESSAGE_BYTES_MAX } from '../channel/messages.ts';
import { cacheCodec } from './codec.ts';
import * as limits from './messages.ts';

const copy = { value: '"é"', bytes: 4, tags: ['t'], ageMs: 1, leftMs: 2 };
const synced = { kind: 'synced', askedMs: 0, known: 5, caches: [], lease: true };
const ID = '0123456789abcdef';
const HEAD = '640102010000000000070304';

function messageOf(body: object, origins = [{ id: 7, seq: 3, ageMs: 4 }]) {
  const progress = { since: 1, version: 2, origins };
  return { type: 'cache-message', remainingMs: 100, progress, body } as limits.CacheMessage;
}

function encoded(message: limits.CacheMessage): Uint8Array {
  const writer = new ByteWriter();
  cacheCodec.write(message, writer);
  expect(writer.length + 2).toBeLessThanOrEqual(cacheCodec.sizeOf(message));
  expect(cacheCodec.read('cache-message', new ByteReader(writer.copy()))).toEqual(message);
  return writer.copy();
}

test.each([
  [
    '0000000000000000000501016306',
    { kind: 'sync', askedMs: 0, known: 5, caches: [{ name: 'c', movedMs: 6 }] },
  ],
  [
    '0200000000000703016301017400',
    { kind: 'invalidate', origin: 7, seq: 3, cache: 'c', scope: 'tag', name: 't' },
  ],
  [
    '0100000000000000008580808080802000',
    { kind: 'synced', askedMs: 0, known: 5, caches: [], lease: false },
  ],
  [
    '0100000000000000008580808080801000',
    { kind: 'synced', askedMs: 0, known: 5, caches: [], lease: true },
  ],
  [`0a00000000000000000500${ID}`, { kind: 'sync', askedMs: 0, known: 5, caches: [], digest: ID }],
  [
    `0b000000000000000085808080808010000203ff00${ID}`,
    { ...synced, ages: { members: ID, steps: Uint8Array.of(3, 255) } },
  ],
  [
    `0b00000000000000008580808080801000010301${ID}`,
    { ...synced, ages: { members: [ID], steps: Uint8Array.of(3) } },
  ],
  [
    '0200000000000703016303016b00',
    { kind: 'invalidate', origin: 7, seq: 3, cache: 'c', scope: 'key', name: 'k', isSet: true },
  ],
  ['07090163016b00', { kind: 'failed', id: 9, cache: 'c', key: 'k' }],
  [
    '090163016b01020300',
    { kind: 'stale', cache: 'c', key: 'k', expiredMs: 1, patienceMs: 2, backOffMs: 3 },
  ],
  ['0303', { kind: 'ack', foundSeq: 3 }],
  ['0383808080808010', { kind: 'ack', foundSeq: 0, matchedSeq: 3 }],
  ['04090163016b05', { kind: 'ask', id: 9, cache: 'c', key: 'k', loadMs: 5 }],
  ['05090101020101740422c3a922', { kind: 'answer', id: 9, copy }],
  [
    '06090163016b02010201017401ff',
    {
      kind: 'done',
      id: 9,
      cache: 'c',
      key: 'k',
      copy: { ...copy, value: Uint8Array.of(255), bytes: 1 },
    },
  ],
])('the bytes %s never change', (hex, body) => {
  expect(Buffer.from(encoded(messageOf(body))).toString('hex')).toBe(HEAD + hex);
});

test('a message at all limits fits a channel', () => {
  const [most, bytes] = [Number.MAX_SAFE_INTEGER, limits.VALUE_BYTES_MAX];
  const tags = Array.from({ length: limits.TAGS_MAX }, () => 't'.repeat(limits.TAG_BYTES_MAX));
  const message = messageOf(
    {
      kind: 'invalidate',
      origin: 1,
      seq: most,
      scope: 'key',
      cache: 'c'.repeat(limits.CACHE_NAME_BYTES_MAX),
      name: 'k'.repeat(limits.KEY_BYTES_MAX),
      copy: {
        value: 'v'.repeat(bytes),
        bytes,
        tags,
        ageMs: limits.TTL_MS_MAX,
        leftMs: limits.TTL_MS_MAX,
      },
    },
    Array.from({ length: limits.ORIGINS_MAX }, (_, id) => ({ id, seq: most, ageMs: most })),
  );
  expect(encoded(message).length + 2048).toBeLessThan(MESSAGE_BYTES_MAX);
});

test('a list of ages above the limit is refused', () => {
  const isRead = (count: number): boolean => {
    const writer = new ByteWriter();
    const ages = { members: ID, steps: new Uint8Array(count) };
    cacheCodec.write(messageOf({ ...synced, ages }), writer);
    const reader = new ByteReader(writer.copy());
    cacheCodec.read('cache-message', reader);
    return reader.ok;
  };
  expect([limits.AGES_MAX, limits.AGES_MAX + 1].map(isRead)).toEqual([true, false]);
});

test('any bytes are refused, or give a message that can be sent on', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ max: 11, minLength: 30 }), (bytes) => {
      const reader = new ByteReader(bytes);
      const message = cacheCodec.read('cache-message', reader)!;
      if (reader.ok) expect(encoded(message).length).toBe(bytes.length - reader.left);
    }),
    { numRuns: 2000 },
  );
});

test('a reply that says nothing about the lease is refused', () => {
  const writer = new ByteWriter();
  cacheCodec.write(messageOf({ ...synced, lease: undefined }), writer);
  const reader = new ByteReader(writer.copy());
  cacheCodec.read('cache-message', reader);
  expect(reader.ok).toBe(false);
});
