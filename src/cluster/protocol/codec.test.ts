import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  AGE_MS_MAX,
  INCARNATION_MAX,
  makeMemberInfo,
  GENERATION_MAX,
} from '../../membership/members/member-info.ts';
import type { MemberInfo, MemberUpdate } from '../../membership/members/member-info.ts';
import { MemberTable } from '../../membership/members/member-table.ts';
import { mergeAccusations, type Accusation } from '../../membership/members/accusation.ts';
import { RouteBook } from '../../core/transport/route-book.ts';
import { type Peer, ByteReader, ByteWriter, textBytes } from '../../core/index.ts';
import { pureCrypto } from '../../sim/sha256.ts';
import { memberInfoBytes, updateBytes } from '../../membership/wire/member-codec.ts';
import { hearsayCodec, EXTENDED_TYPE, FEATURE_TYPES } from './codec.ts';
import type { HearsayMessage } from './features.ts';
import { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';

const book = new RouteBook({ permanent: true });
const shared = new ProcessSharedData(book, pureCrypto);
const codec = hearsayCodec(shared);

const address = fc.constantFrom('10.0.0.2:7946', '[2001:db8::1]:80');
const routes = fc.array(fc.record({ address, nodeId: fc.constant('00000000000000bb') }));

const peer: fc.Arbitrary<Peer> = fc
  .tuple(
    fc.constantFrom('10.0.0.1:1', '255.255.255.255:65535', '[2001:db8::1]:7946', '[::1]:65535'),
    fc.constantFrom('0000000000000001', '00000000deadbeef', 'ffffffffffffffff'),
  )
  .map(([address, nodeId]) => book.peer(address, nodeId));

function text(bytesMax: number, bytesMin = 0): fc.Arbitrary<string> {
  return fc.string({ unit: 'binary', maxLength: bytesMax }).filter((one) => {
    const bytes = textBytes(one);
    return bytes >= bytesMin && bytes <= bytesMax;
  });
}

const name = fc.oneof(text(30, 1), text(128, 1), fc.constant('n'.repeat(128)));
const tags = fc
  .dictionary(text(20), text(40), { maxKeys: 12 })
  .filter((all) => !Object.hasOwn(all, '__proto__'));

const fact: fc.Arbitrary<MemberInfo> = fc
  .record({
    name,
    peer,
    generation: fc.oneof(
      fc.nat(),
      fc.integer({ min: 1.6e12, max: 1.8e12 }),
      fc.constant(GENERATION_MAX),
    ),
    raisedBy: fc.oneof(fc.constant(0), fc.nat(1000), fc.constant(GENERATION_MAX)),
    incarnation: fc.oneof(fc.nat(5), fc.constant(INCARNATION_MAX)),
    streams: fc.constantFrom('unknown', 'yes', 'no'),
    tags: fc.oneof(fc.constant({}), tags),
  })
  .map(({ raisedBy, ...of }) =>
    factOf({ ...of, firstGeneration: Math.max(0, of.generation - raisedBy) }),
  );

const accuser: fc.Arbitrary<Accusation> = fc.record({
  by: name,
  met: fc.constantFrom('silence', 'refused', 'gone'),
});
const news: fc.Arbitrary<MemberUpdate> = fc.record({
  info: fact,
  status: fc.constantFrom('alive', 'suspect', 'dead', 'left', 'evicted'),
  accusers: fc.array(accuser, { maxLength: 5 }).map((all) => mergeAccusations([], all, 17)),
  ageMs: fc.oneof(fc.constant(0), fc.nat(), fc.constant(AGE_MS_MAX)),
});
const announcement = fc.record({
  level: fc.integer({ min: 1, max: 127 }),
  phase: fc.constantFrom('syncing', 'ready', 'leaving'),
  hasData: fc.boolean(),
});
const UNANNOUNCED_ADMIT_BYTES = 14;
const list = fc.array(news, { maxLength: 4 });
const seq = fc.oneof(fc.nat(), fc.constant(0xffffffff));

const message: fc.Arbitrary<HearsayMessage> = fc.oneof(
  fc.record({ type: fc.constantFrom('ping', 'ack', 'probe'), seq, updates: list }),
  fc.record({ type: fc.constant('ping-request'), seq, target: peer, updates: list }),
  fc.record({
    type: fc.constant('nack'),
    seq,
    failure: fc.constantFrom('silence', 'refused', 'gone'),
    updates: list,
  }),
  fc.record({ type: fc.constant('gossip'), updates: list }),
  fc.record({ type: fc.constant('join'), info: fact, announcement }),
  fc.record({
    type: fc.constant('admit'),
    outcome: fc.constantFrom('welcome', 'name-taken'),
    generation: fc.oneof(fc.nat(), fc.constant(GENERATION_MAX)),
    streams: fc.constantFrom('unknown', 'yes', 'no'),
    wallMs: fc.oneof(fc.nat(), fc.constant(GENERATION_MAX)),
    announcement,
  }),
  fc.record({ type: fc.constant('sync'), checksum: seq }),
  fc.record({
    type: fc.constantFrom('digest', 'digest-want', 'join-digest'),
    hashes: fc.array(seq),
  }),
  fc.record({
    type: fc.constant('bucket-checksums'),
    byPacket: fc.boolean(),
    checksums: fc.array(seq, { minLength: 1 }),
  }),
  fc.record({
    type: fc.constant('bucket-digest'),
    bucketCount: fc.integer({ min: 100, max: 0xffff }),
    buckets: fc.array(fc.nat(99)),
    hashes: fc.array(seq),
  }),
  fc.record({
    type: fc.constant('referral'),
    address,
    nodeId: fc.constant('00000000000000bb'),
  }),
  fc.record({ type: fc.constantFrom('wave-offer', 'wave-done') }),
  fc.record({ type: fc.constant('wave-invite'), contacts: fc.array(address, { maxLength: 4 }) }),
  fc.record({
    type: fc.constant('wave'),
    seed: fc.constant('00000000000000aa'),
    relays: routes,
    leaves: routes,
  }),
  fc.record({
    type: fc.constant('page'),
    updates: list,
    last: fc.boolean(),
    wantsReply: fc.boolean(),
  }),
) as fc.Arbitrary<HearsayMessage>;

function factOf(of: Omit<MemberInfo, 'nodeId' | 'slot' | 'bytes' | 'hash'>): MemberInfo {
  const whole = { ...of, nodeId: book.nodeIdOf(of.peer), slot: -1 };
  return makeMemberInfo({ ...whole, bytes: memberInfoBytes(whole, book.addressOf(of.peer)) });
}

function encode(one: HearsayMessage): Uint8Array {
  const to = new ByteWriter();
  codec.encode(one, to, book);
  return to.copy();
}

function decode(bytes: Uint8Array): HearsayMessage | undefined {
  return codec.decode(new ByteReader(bytes), book);
}

test('each message is decoded as it was encoded', async () => {
  await fc.assert(
    fc.property(message, (one) => {
      expect(decode(encode(one))).toEqual(one);
    }),
    { numRuns: 1000 },
  );
});

test('sizeOf is the encoded size', async () => {
  await fc.assert(
    fc.property(message, (one) => {
      expect(codec.sizeOf(one)).toBe(encode(one).length);
    }),
    { numRuns: 1000 },
  );
});

test('the size of a message is the sum of its parts', async () => {
  await fc.assert(
    fc.property(news, news, (a, b) => {
      const sizeOf = (...all: MemberUpdate[]): number =>
        codec.sizeOf({ type: 'gossip', updates: all });
      expect(sizeOf(a, b) - sizeOf()).toBe(updateBytes(a) + updateBytes(b));
    }),
  );
});

test('truncated messages and trailing bytes are rejected', async () => {
  await fc.assert(
    fc.property(message, (one) => {
      const bytes = encode(one);
      for (let length = 0; length < bytes.length; length++) {
        // The oldest releases end this reply before its announcement.
        if (one.type === 'admit' && length === UNANNOUNCED_ADMIT_BYTES) continue;
        expect(decode(bytes.subarray(0, length))).toBe(undefined);
      }
      expect(decode(Uint8Array.of(...bytes, 0))).toBe(undefined);
    }),
    { numRuns: 50 },
  );
});

const mutation = fc.record({
  at: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
  drop: fc.nat(4),
  put: fc.uint8Array({ maxLength: 4 }),
});

test('a changed message is rejected or valid, and never throws', async () => {
  let refused = 0;
  await fc.assert(
    fc.property(message, fc.array(mutation, { minLength: 1, maxLength: 4 }), (one, mutations) => {
      let bytes = [...encode(one)];
      for (const { at, drop, put } of mutations) {
        bytes = bytes.toSpliced(Math.floor(at * bytes.length), drop, ...put);
      }
      const read = decode(Uint8Array.from(bytes));
      if (read === undefined) refused++;
      else expect(decode(encode(read))).toEqual(read);
    }),
    { numRuns: 3000 },
  );
  expect(refused).toBeGreaterThan(1000);
});

test('random bytes are rejected', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (noise) => {
      const bytes = Uint8Array.of(32 + 4, ...noise);
      const read = decode(bytes);
      if (read !== undefined) expect(decode(encode(read))).toEqual(read);
    }),
    { numRuns: 2000 },
  );
});

test('rejected messages add no routes to the address book', async () => {
  const elsewhere = new RouteBook({ permanent: true });
  const reader = hearsayCodec(new ProcessSharedData(elsewhere, pureCrypto));
  let refused = 0;
  await fc.assert(
    fc.property(message, fc.nat(), fc.nat(255), fc.nat(3), (one, where, value, drop) => {
      const bytes = encode(one);
      bytes[where % bytes.length] = value;
      const before = elsewhere.stats.routes;
      const read = reader.decode(new ByteReader(bytes.slice(0, bytes.length - drop)), elsewhere);
      if (read !== undefined) return;
      refused++;
      expect(elsewhere.stats.routes).toBe(before);
    }),
    { numRuns: 1000 },
  );
  expect(refused).toBeGreaterThan(500);
});

test('a count above the message size allocates little', () => {
  const bytes = new ByteWriter();
  bytes.u8(32 + 4);
  bytes.varint(Number.MAX_SAFE_INTEGER);
  expect(decode(bytes.copy())).toBe(undefined);
});

test('other versions and unknown types are rejected', () => {
  const [, ...body] = encode({ type: 'sync', checksum: 7 });
  const readAs = (head: number): unknown => decode(Uint8Array.of(head, ...body));
  expect(readAs(32 + 8)).toEqual({ type: 'sync', checksum: 7 });
  for (let version = 0; version < 8; version++) {
    if (version !== 1) expect(readAs(version * 32 + 8)).toBe(undefined);
  }
  for (let type = 11; type < 32; type++) expect(decode(Uint8Array.of(32 + type))).toBe(undefined);
});

test('every type number is used, except the reserved one and one of release 0.1', () => {
  const numbers = Array.from({ length: 22 }, (_, i) => 10 + i);
  expect(numbers.filter((number) => FEATURE_TYPES[number] === undefined)).toEqual([
    EXTENDED_TYPE,
    28,
  ]);
});

test('messages of later releases are rejected without side effects', async () => {
  const elsewhere = new RouteBook({ permanent: true });
  const reader = hearsayCodec(new ProcessSharedData(elsewhere, pureCrypto));
  const later = fc
    .tuple(fc.nat(), fc.oneof(fc.uint8Array({ maxLength: 1400 }), message.map(encode)))
    .map(([number, body]) => {
      const bytes = new ByteWriter();
      bytes.u8(32 + EXTENDED_TYPE);
      bytes.varint(number);
      return Uint8Array.of(...bytes.copy(), ...body);
    });
  const before = elsewhere.stats.routes;
  await fc.assert(
    fc.property(later, (bytes) => {
      expect(reader.decode(new ByteReader(bytes), elsewhere)).toBe(undefined);
    }),
  );
  expect(elsewhere.stats.routes).toBe(before);
});

const plain = factOf({
  name: 'a',
  peer: book.peer('10.0.0.1:1', '0000000000000001'),
  generation: 5,
  firstGeneration: 5,
  incarnation: 0,
  streams: 'yes',
  tags: { k: 'v' },
});

test.each<[string, (bytes: number[]) => void]>([
  ['an unknown status', (bytes) => (bytes[2]! |= 7)],
  ['an unknown value of streams', (bytes) => (bytes[2]! |= 24)],
  ['no name', (bytes) => bytes.splice(3, 2, 0)],
  ['a nodeId of 0', (bytes) => (bytes[19] = 0)],
  ['a port of 0', (bytes) => (bytes[11] = 0)],
  ['a first generation after the generation', (bytes) => (bytes[26] = 0x7f)],
  ['a negative first generation', (bytes) => (bytes[26] = 6)],
  ['an incarnation of 2^32', (bytes) => bytes.splice(27, 1, 0x80, 0x80, 0x80, 0x80, 0x10)],
  ['an announced tag list without tags', (bytes) => bytes.splice(28, 5, 0)],
  ['a repeated tag', (bytes) => bytes.splice(28, 5, 2, 1, 107, 1, 118, 1, 107, 1, 118)],
])('rejected: %s', (_what, change) => {
  const bytes = [...encode({ type: 'gossip', updates: [newsOf(plain, [])] })];
  expect(decode(Uint8Array.from(bytes))).toBeDefined();
  change(bytes);
  expect(decode(Uint8Array.from(bytes))).toBe(undefined);
});

function newsOf(of: MemberInfo, accusers: readonly Accusation[]): MemberUpdate {
  return { info: of, status: accusers.length > 0 ? 'suspect' : 'alive', accusers, ageMs: 0 };
}

test('rejected: a repeated accuser, one without a name, too many accusers', () => {
  const by = (...names: string[]): HearsayMessage => {
    const accusers = names.map((one): Accusation => ({ by: one, met: 'refused' }));
    return { type: 'gossip', updates: [newsOf(plain, accusers)] };
  };
  expect(decode(encode(by('x', 'y')))).toBeDefined();
  expect(decode(encode(by('x', 'x')))).toBe(undefined);
  expect(decode(encode(by('x', '')))).toBe(undefined);
  const many = Array.from({ length: 18 }, (_, i) => `n${i}`);
  expect(decode(encode(by(...many.slice(0, 17))))).toBeDefined();
  expect(decode(encode(by(...many)))).toBe(undefined);
});

test('rejected: an age above its limit', () => {
  const aged = (ageMs: number): HearsayMessage => {
    return { type: 'gossip', updates: [{ ...newsOf(plain, []), status: 'dead', ageMs }] };
  };
  expect(decode(encode(aged(AGE_MS_MAX)))).toBeDefined();
  expect(decode(encode(aged(AGE_MS_MAX + 1)))).toBe(undefined);
  expect(decode(encode(aged(Number.MAX_SAFE_INTEGER)))).toBe(undefined);
});

test('rejected: tags above 512 bytes and names above 128 bytes', () => {
  const tagged = (length: number): MemberInfo =>
    factOf({ ...plain, tags: { k: 'v'.repeat(length) } });
  expect(decode(encodeJoin(tagged(509)))).toBeDefined();
  expect(decode(encodeJoin(tagged(510)))).toBe(undefined);
  const named = (length: number): MemberInfo => factOf({ ...plain, name: 'n'.repeat(length) });
  expect(decode(encodeJoin(named(128)))).toBeDefined();
  expect(decode(encodeJoin(named(129)))).toBe(undefined);
});

test('rejected: the tag __proto__', () => {
  const bytes = [...encodeJoin(factOf({ ...plain, tags: { __prot__: 'v' } }))];
  const at = bytes.indexOf(8, 20);
  bytes.splice(at, 9, 9, ...new Uint8Array([...'__proto__'].map((one) => one.charCodeAt(0))));
  expect(decode(Uint8Array.from(bytes))).toBe(undefined);
});

test('a known member info is decoded as the same object', () => {
  const roster = new MemberTable(shared.interner);
  const held = roster.info(roster.set(plain, 'alive'));
  const read = decode(encode({ type: 'gossip', updates: [newsOf(plain, [])] }));
  expect(read?.type === 'gossip' && read.updates[0]?.info).toBe(held);
  roster.delete(roster.slot('a'));
});

function encodeJoin(info: MemberInfo): Uint8Array {
  const ready = { level: 4, phase: 'ready', hasData: true } as const;
  return encode({ type: 'join', info, announcement: ready });
}
