import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Keyring } from '../../core/transport/keyring.ts';
import { ENVELOPE_BYTES, ByteReader, ByteWriter, PacketKind } from '../../core/index.ts';
import type { Address, NodeId, PacketHeader } from '../../core/index.ts';
import { PacketCipher } from './packet-cipher.ts';
import { drawSecret, keyringOf, parseSecret } from './secret.ts';

const A: NodeId = '0123456789abcdef';
const B: NodeId = 'fedcba9876543210';
const AT: Address = '10.0.0.1:7946';
const SECRET = Buffer.alloc(32, 7).toString('base64');

const writer = new ByteWriter();
const reader = new ByteReader();

function sealOf(nodeId: NodeId, secret: string | string[] = SECRET, cluster = 'c1') {
  const clusterHash = cluster.padEnd(16, '0');
  const keyring = keyringOf(secret);
  return new PacketCipher({
    keyring,
    nodeId,
    clusterHash,
    address: AT,
    keepsRouteTo: () => true,
    now: () => 0,
  });
}

const header = (of: Partial<PacketHeader> = {}): PacketHeader => ({
  kind: PacketKind.Message,
  sender: A,
  receiver: B,
  claimed: undefined,
  ...of,
});

function open(seal: PacketCipher, data: Uint8Array, source = AT): string {
  const opened = seal.decrypt(data, source, reader);
  if (typeof opened === 'string') return opened;
  return Buffer.from(reader.bytes(reader.left)).toString();
}

const BODY = Buffer.from('some text');

test('an encrypted message has the documented bytes', () => {
  const data = sealOf(A).encrypt(header(), 0x0102030405, BODY, writer);
  expect(Buffer.from(data).toString('hex')).toBe(
    // Computed from the specification with other code: HKDF by HMAC, then AES-GCM.
    '10340123456789abcdeffedcba9876543210000102030405' +
      '91ea5127efb0120e37b4f6d14b31d079c94744399799059094',
  );
  expect(data.length).toBe(BODY.length + ENVELOPE_BYTES);
  expect(open(sealOf(B), data)).toBe('some text');
});

test('decrypts only some packets of unknown senders, and all of known ones', () => {
  let now = 0;
  const cipher = new PacketCipher({
    keyring: keyringOf(SECRET),
    nodeId: B,
    clusterHash: 'c1'.padEnd(16, '0'),
    address: AT,
    keepsRouteTo: () => false,
    now: () => now,
  });
  const valid = (counter: number) => sealOf(A).encrypt(header(), counter, BODY, writer);
  expect(open(cipher, valid(1))).toBe('some text');
  const forged = valid(2);
  const flaws = Array.from({ length: 1001 }, (_, i) => {
    forged.set([i >> 8, i & 255], 4);
    return open(cipher, forged);
  });
  expect([flaws[0], flaws.at(-1)]).toEqual(['auth', 'unknown']);
  expect(open(cipher, valid(3))).toBe('some text');
  now = 1000;
  expect(open(cipher, forged)).toBe('auth');
});

test('decryption returns the encrypted message, and rejects changed packets', async () => {
  const [from, to] = [sealOf(A), sealOf(B)];
  const claimed = fc.constantFrom(undefined, '10.9.9.9:1', '[2001:db8::1]:7');
  await fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 1360 }),
      fc.nat(),
      claimed,
      fc.nat(),
      fc.integer({ min: 1, max: 255 }),
      (body, counter, address, at, change) => {
        const of = header({ claimed: address });
        const data = from.encrypt(of, counter, body, writer);
        const opened = to.decrypt(data, AT, reader);
        expect(opened).toMatchObject({ ...of, counter });
        expect(Uint8Array.from(reader.bytes(reader.left))).toEqual(Uint8Array.from(body));
        data[at % data.length]! ^= change;
        expect(typeof to.decrypt(data, AT, reader)).toBe('string');
      },
    ),
    { numRuns: 300 },
  );
});

test('each kind of invalid packet has its own reason', () => {
  const data = sealOf(A).encrypt(header(), 1, BODY, writer);
  const other = drawSecret();
  expect(open(sealOf(A), data)).toBe('reflected');
  expect(open(sealOf(B), data, '10.0.0.2:7946')).toBe('auth');
  expect(open(sealOf(B, SECRET, 'c2'), data)).toBe('auth');
  const isSameId = parseSecret(other).id === parseSecret(SECRET).id;
  expect(open(sealOf(B, other), data)).toBe(isSameId ? 'auth' : 'key');
  const sameId = data.slice();
  sameId[1] = parseSecret(other).id;
  expect(open(sealOf(B, other), sameId)).toBe('auth');
  expect(open(sealOf(B), data.slice(0, 39))).toBe('length');
  const plain = data.slice();
  plain[1] = 0;
  expect(open(sealOf(B), plain)).toBe('plain');
});

test('a hello can be decrypted from any address and by another cluster', () => {
  for (const kind of [PacketKind.Hello, PacketKind.Welcome]) {
    const data = sealOf(A).encrypt(header({ kind }), 1, BODY, writer);
    expect(open(sealOf(B, SECRET, 'c2'), data, '10.0.0.2:7946')).toBe('some text');
  }
});

test('each ring key and each instance gives another packet key', () => {
  const to = sealOf(B);
  const data = sealOf(A).encrypt(header(), 1, BODY, writer);
  const forged = data.slice();
  forged[2]! ^= 1; // Another nodeId.
  expect(open(to, forged)).toBe('auth');
});

test('derived keys are cached only for senders with the ring key', () => {
  const to = sealOf(B);
  const forger = sealOf(A);
  for (let i = 0; i < 50; i++) {
    const data = forger.encrypt(header(), i, BODY, writer);
    data[data.length - 1]! ^= 1;
    expect(open(to, data)).toBe('auth');
  }
  expect(to.size).toBe(0);
  expect(open(to, forger.encrypt(header(), 50, BODY, writer))).toBe('some text');
  expect(to.size).toBe(1);
});

test('packets with the old key are accepted until it is removed', () => {
  const [first, second] = [parseSecret(SECRET), parseSecret(drawSecret())];
  const make = (nodeId: NodeId) => {
    const keyring = new Keyring([first]);
    const clusterHash = '0'.repeat(16);
    const isKept = (): boolean => true;
    return {
      keyring,
      seal: new PacketCipher({
        keyring,
        nodeId,
        clusterHash,
        address: AT,
        keepsRouteTo: isKept,
        now: () => 0,
      }),
    };
  };
  const [a, b] = [make(A), make(B)];
  const say = () => open(b.seal, a.seal.encrypt(header(), 1, BODY, writer));
  if (first.id === second.id) return;
  for (const { keyring } of [a, b]) keyring.add(second);
  expect(say()).toBe('some text');
  a.keyring.use(second.fingerprint);
  expect(say()).toBe('some text');
  b.keyring.use(second.fingerprint);
  a.keyring.use(first.fingerprint);
  expect(say()).toBe('some text');
  b.seal.forgetKey(b.keyring.remove(first.fingerprint).fingerprint);
  expect(b.seal.size).toBe(0);
  expect(say()).toBe('key');
});
