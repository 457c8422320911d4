import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RouteBook } from '../../core/transport/route-book.ts';
import { ByteReader, ByteWriter } from '../../core/index.ts';
import { heartbeatCodec, splitIntoMessages, entryBytes, splitBySizes } from './codec.ts';
import { STATUSES, type MemberEntry, type HeartbeatMessage } from './messages.ts';

const book = new RouteBook({ permanent: true });
const route = fc.record({
  address: fc.constantFrom('10.0.0.1:1', '[2001:db8::1]:65535'),
  nodeId: fc.constantFrom('0000000000000001', 'ffffffffffffffff'),
});
const fact: fc.Arbitrary<MemberEntry> = fc.record({
  name: fc.oneof(fc.string({ minLength: 1, maxLength: 30 }), fc.constant('ä€𝄞')),
  peer: route.map(({ address, nodeId }) => book.peer(address, nodeId)),
  incarnation: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
  heartbeat: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
  status: fc.constantFrom(...STATUSES),
});

function encode(message: HeartbeatMessage): Uint8Array {
  const to = new ByteWriter();
  heartbeatCodec.encode(message, to, book);
  return to.copy();
}

test('a table is split into messages in order, and only the last wants a reply', async () => {
  const views = fc.array(fact, { minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(views, fc.integer({ min: 256, max: 1360 }), fc.boolean(), (facts, max, answer) => {
      const parts = splitIntoMessages(facts, max, answer);
      expect(parts.flatMap((part) => part.entries)).toEqual(facts);
      const sized = splitBySizes(facts, facts.map(entryBytes), max, answer);
      expect(sized.map((part) => heartbeatCodec.sizeOf(part))).toEqual(
        parts.map((part) => heartbeatCodec.sizeOf(part)),
      );
      expect(parts.map((part) => part.wantsReply)).toEqual(
        parts.map((_, i) => answer && i === parts.length - 1),
      );
      for (const part of parts) {
        expect(heartbeatCodec.sizeOf(part)).toBeLessThanOrEqual(max);
        const bytes = encode(part);
        expect(bytes.length).toBeLessThanOrEqual(heartbeatCodec.sizeOf(part));
        expect(heartbeatCodec.decode(new ByteReader(bytes), book)).toEqual(part);
      }
    }),
  );
});

test('a hundred members need as few messages as possible', () => {
  const facts = Array.from({ length: 100 }, (_, i): MemberEntry => {
    const peer = book.peer('10.0.0.1:1', '0000000000000001');
    return { name: `node-${i}`, peer, incarnation: 1e12, heartbeat: 100, status: 'alive' };
  });
  expect(splitIntoMessages(facts, 1360, true).map((part) => part.entries.length)).toEqual([
    31, 31, 31, 7,
  ]);
});

const peer = book.peer('10.0.0.1:1', '0000000000000001');
const good = encode({
  type: 'gossip',
  entries: [{ name: 'a', peer, incarnation: 1, heartbeat: 1, status: 'alive' }],
  wantsReply: true,
});

test.each<[string, (bytes: number[]) => number[]]>([
  ['another version', ([, ...rest]) => [2, ...rest]],
  ['an unknown flag', ([version, , ...rest]) => [version!, 2, ...rest]],
  ['a count that is too large', ([version, flags, , ...rest]) => [version!, flags!, 2, ...rest]],
  ['an additional byte', (bytes) => [...bytes, 0]],
  ['one byte less', (bytes) => bytes.slice(0, -1)],
  ['an unknown status', (bytes) => [...bytes.slice(0, -1), 4]],
  ['no name', (bytes) => [...bytes.slice(0, 3), 0, ...bytes.slice(5)]],
  ['no nodeId', (bytes) => bytes.map((byte, i) => (i >= 12 && i < 20 ? 0 : byte))],
])('a message is rejected: %s', (_name, change) => {
  const read = (bytes: Iterable<number>): unknown =>
    heartbeatCodec.decode(new ByteReader(Uint8Array.from(bytes)), book);
  expect(read(good)).toBeDefined();
  expect(read(change([...good]))).toBeUndefined();
});
