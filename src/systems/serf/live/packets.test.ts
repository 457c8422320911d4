import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseKeys } from './encryption.ts';
import { decodePacket, encodePacket } from './packets.ts';

const [key, other] = parseKeys(['MDEyMzQ1Njc4OWFiY2RlZg==', 'MDEyMzQ1Njc4OWFiY2RlZA==']);
const messages = [Uint8Array.of(0, 1), Uint8Array.of(8, 3, 4)];
const plain = { keys: [], label: '' };

test('the messages of a packet survive, with any key of the ring', () => {
  for (const secrets of [plain, { keys: [key!], label: 'prod' }]) {
    const reader = { ...secrets, keys: secrets.keys.length === 0 ? [] : [other!, key!] };
    const packet = encodePacket(messages, secrets);
    expect((decodePacket(packet, reader) as Uint8Array[]).map((one) => [...one])).toEqual([
      [0, 1],
      [8, 3, 4],
    ]);
  }
});

test('the reason of a rejection is named', () => {
  const packet = encodePacket(messages, { keys: [key!], label: '' });
  expect(decodePacket(packet, { keys: [other!], label: '' })).toBe('key');
  expect(decodePacket(packet, { keys: [key!], label: 'prod' })).toBe('label');
  expect(decodePacket(Buffer.of(12, 0, 0, 0, 0, 1), plain)).toBe('checksum');
  expect(decodePacket(Buffer.of(7, 9), plain)).toBe('packet');
  expect(decodePacket(Buffer.alloc(0), plain)).toBe('packet');
});

test('random packets never throw', async () => {
  const types = fc.constantFrom(0, 7, 9, 12, 244);
  await fc.assert(
    fc.property(types, fc.uint8Array(), (type, rest) => {
      decodePacket(Buffer.of(type, ...rest), plain);
    }),
    { numRuns: 2000 },
  );
});
