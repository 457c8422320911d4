/**
 * Bytes of the messages in version 1. They never change, because nodes of different releases
 * exchange them. Other messages need another version, in the first byte.
 */
import { expect, test } from 'vitest';
import { makeMemberInfo } from '../../membership/members/member-info.ts';
import type { MemberInfo, MemberUpdate } from '../../membership/members/member-info.ts';
import { RouteBook } from '../../core/transport/route-book.ts';
import { pureCrypto } from '../../sim/sha256.ts';
import { ByteReader, ByteWriter } from '../../core/index.ts';
import { memberInfoBytes } from '../../membership/wire/member-codec.ts';
import { hearsayCodec } from './codec.ts';
import type { HearsayMessage } from './features.ts';
import { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';

const book = new RouteBook({ permanent: true });
const codec = hearsayCodec(new ProcessSharedData(book, pureCrypto));

const plain = factOf({
  name: 'api-1',
  peer: book.peer('10.0.0.4:7946', '0123456789abcdef'),
  generation: 1_700_000_000_000,
  firstGeneration: 1_700_000_000_000,
  incarnation: 1,
  streams: 'yes',
  tags: {},
});
const full = factOf({
  name: 'größe',
  peer: book.peer('[2001:db8::1]:443', 'fedcba9876543210'),
  generation: 1_700_000_000_300,
  firstGeneration: 1_700_000_000_000,
  incarnation: 300,
  streams: 'no',
  tags: { role: 'worker', zone: 'b' },
});
const alive: MemberUpdate = { info: plain, status: 'alive', accusers: [], ageMs: 0 };
const suspect: MemberUpdate = {
  info: full,
  status: 'suspect',
  accusers: [
    { by: 'a', met: 'gone' },
    { by: 'b', met: 'refused' },
    { by: 'c', met: 'silence' },
  ],
  ageMs: 0,
};
const dead: MemberUpdate = { info: plain, status: 'dead', accusers: [], ageMs: 90_000 };
const left: MemberUpdate = { info: plain, status: 'left', accusers: [], ageMs: 1 };
const evicted: MemberUpdate = { info: plain, status: 'evicted', accusers: [], ageMs: 0 };

const SYNCING = { level: 4, phase: 'syncing', hasData: false } as const;
const READY = { level: 4, phase: 'ready', hasData: true } as const;
const WELCOME = {
  type: 'admit',
  outcome: 'welcome',
  generation: 0,
  streams: 'unknown',
  wallMs: 0,
} as const;

function factOf(of: Omit<MemberInfo, 'nodeId' | 'slot' | 'bytes' | 'hash'>): MemberInfo {
  const whole = { ...of, nodeId: book.nodeIdOf(of.peer), slot: -1 };
  return makeMemberInfo({ ...whole, bytes: memberInfoBytes(whole, book.addressOf(of.peer)) });
}

// Spaces separate the fields.
const PLAIN = '056170692d31 040a0000041f0a 0123456789abcdef 018bcfe56800 00 01';
const FULL =
  '076772c3b6c39f65 0620010db800000000000000000000000101bb fedcba9876543210 018bcfe5692c ac02 ' +
  'ac02 02 04726f6c6506776f726b6572 047a6f6e650162';

test.each<[HearsayMessage, string]>([
  [{ type: 'ping', seq: 1, updates: [] }, '20 00000001 00'],
  [{ type: 'ack', seq: 0xffffffff, updates: [alive] }, `21 ffffffff 01 08 ${PLAIN}`],
  [
    { type: 'ping-request', seq: 2, target: plain.peer, updates: [] },
    '22 00000002 040a0000041f0a0123456789abcdef 00',
  ],
  [{ type: 'nack', seq: 3, failure: 'refused', updates: [] }, '23 00000003 01 00'],
  [
    { type: 'gossip', updates: [suspect, dead] },
    `24 02 71 ${FULL} 03016102016201016300 8a ${PLAIN} 90bf05`,
  ],
  [
    { type: 'probe', seq: 4, updates: [left, evicted] },
    `25 00000004 02 8b ${PLAIN} 01 0c ${PLAIN}`,
  ],
  [{ type: 'join', info: full, announcement: SYNCING }, `26 b0 ${FULL} 20`],
  [
    { ...WELCOME, generation: 1_700_000_000_000, streams: 'no', wallMs: 1, announcement: READY },
    '27 04 018bcfe56800 000000000001 23',
  ],
  [
    { ...WELCOME, outcome: 'name-taken', announcement: SYNCING },
    '27 01 000000000000 000000000000 20',
  ],
  [{ type: 'sync', checksum: 0xdeadbeef }, '28 deadbeef'],
  [{ type: 'page', updates: [alive], last: true, wantsReply: true }, `29 03 01 08 ${PLAIN}`],
  [{ type: 'page', updates: [], last: false, wantsReply: false }, '29 00 00'],
  [{ type: 'digest', hashes: [1, 0xdeadbeef] }, '38 01 02 00000001 deadbeef'],
  [{ type: 'digest-want', hashes: [] }, '38 02 00'],
  [{ type: 'bucket-checksums', byPacket: true, checksums: [7] }, '38 48 01 01 00000007'],
  [
    { type: 'bucket-digest', bucketCount: 3, buckets: [2], hashes: [5] },
    '38 49 0003 01 00000002 01 00000005',
  ],
  [
    { type: 'referral', address: '10.0.0.2:7946', nodeId: '00000000000000bb' },
    '38 4a 04 0a000002 1f0a 00000000000000bb',
  ],
  [{ type: 'join-digest', hashes: [1] }, '38 4b 01 00000001'],
  [{ type: 'wave-invite', contacts: ['10.0.0.2:7946'] }, '38 4c 01 04 0a000002 1f0a'],
  [{ type: 'wave-offer' }, '38 4d'],
  [
    {
      type: 'wave',
      seed: '00000000000000aa',
      relays: [{ address: '10.0.0.2:7946', nodeId: '00000000000000bb' }],
      leaves: [],
    },
    '38 4e 00000000000000aa 01 04 0a000002 1f0a 00000000000000bb 00',
  ],
  [{ type: 'wave-done' }, '38 4f'],
])('version 1, message %#: $type', (message, hex) => {
  const to = new ByteWriter();
  codec.encode(message, to, book);
  expect(Buffer.from(to.view()).toString('hex')).toBe(hex.replaceAll(' ', ''));
  expect(codec.decode(new ByteReader(to.copy()), book)).toEqual(message);
});

const decode = (hex: string) =>
  codec.decode(new ByteReader(Uint8Array.fromHex(hex.replaceAll(' ', ''))), book);

test('a join or a reply without an announcement has level 0', () => {
  const announcement = { level: 0 };
  expect(decode(`26 30 ${FULL}`)).toMatchObject({ type: 'join', info: full, announcement });
  expect(decode('27 00 000000000000 000000000000')).toMatchObject({ ...WELCOME, announcement });
});

/** Numbers of 6 and of 8 bytes. */
const [N, LONG] = ['000000000001', '4000000000000000'];
/** A batch with two messages, of which the second was dropped. */
const inBatch = (hex: string): string => `3810 00 03 04 04 02 400000000005 ${hex} 00`;

test.for([
  ['the time in a batch', '3810 02 03 04 04 00 400000000005', '3810 02 03 04 04 00 000000000005'],
  [
    'lock-sync',
    inBatch(`44 ${N} ${N} ${N} 0b ${LONG} ${N} 0000`),
    inBatch(`44 ${N} ${N} ${N} 03 ${LONG} ${N}`),
  ],
  ['lock-grant', inBatch(`45 ${N} ${N} 05 0000`), inBatch(`45 ${N} ${N} 0d`)],
  ['lock-request', `3829 ${N} 02 ${N} 00 00 00 03 01 03`, `3829 ${N} 02 ${N} 00 00 00 01 01 03`],
  [
    'lock-reply',
    `382a ${N} 01 02 ${N} ${N} 04 00 01 02 01 00 04 ${LONG} ${N} ${N}`,
    `382a ${N} 01 02 ${N} ${N} 04 00 01 00 01 00 04 ${LONG} ${N} ${N}`,
  ],
  [
    'a cache sync',
    `3830 01 00 00 00 01 ${LONG} 87808080808018 00`,
    `3830 01 00 00 00 01 ${LONG} 87808080808010 00`,
  ],
] as const)('%s means the same without the mark that 0.9 writes', ([, marked, plain]) => {
  expect(decode(marked)).toBeDefined();
  expect(decode(plain)).toEqual(decode(marked));
});

test('a grant without a position in the map is invalid, and not taken for a current one', () => {
  expect(decode(`382a ${N} 01 02 ${N} ${N} 04 00 01 00 01 00 04 ${LONG} ${N}`)).toBeUndefined();
});
