import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { entryDigest, ReconciliationSet, isSameChecksum } from './reconciliation-set.ts';

const digests = fc.uniqueArray(fc.uint8Array({ minLength: 16, maxLength: 16 }), {
  maxLength: 60,
  selector: String,
});

test('equal sets have equal checksums, whatever the order of their changes', async () => {
  await fc.assert(
    fc.property(digests, digests, (kept, gone) => {
      const here = new ReconciliationSet();
      const passing = gone.filter((one) => !kept.some((other) => String(other) === String(one)));
      const slots = passing.map((digest) => here.add(digest, true));
      for (const digest of kept) here.add(digest, true);
      for (const slot of slots) here.remove(slot);
      const there = new ReconciliationSet();
      for (const digest of kept.toReversed()) there.add(digest, true);
      expect(here.checksum).toEqual(there.checksum);
      expect([here.size, there.size]).toEqual([kept.length, kept.length]);
    }),
  );
});

test('adding or removing a digest changes the checksum', () => {
  const set = new ReconciliationSet();
  const before = set.checksum;
  const slot = set.add(new Uint8Array(16).fill(255), true);
  const after = set.checksum;
  expect(isSameChecksum(before, after)).toBe(false);
  set.add(new Uint8Array(16).fill(128), true);
  expect(isSameChecksum(set.checksum, after)).toBe(false);
  set.remove(slot);
  expect(set.checksum).toEqual({ high: 0x80808080, low: 0x80808080 });
});

test('the checksum is the sum of the first halves modulo 2^64', async () => {
  await fc.assert(
    fc.property(digests, (all) => {
      const set = new ReconciliationSet();
      for (const digest of all) set.add(digest, true);
      const halves = all.map((digest) =>
        new DataView(digest.buffer).getBigUint64(digest.byteOffset),
      );
      const sum = BigInt.asUintN(
        64,
        halves.reduce((one, other) => one + other, 0n),
      );
      const { high, low } = set.checksum;
      expect(BigInt(high) * 2n ** 32n + BigInt(low)).toBe(sum);
    }),
  );
});

test('a slot is reused only after its digest was removed', () => {
  const set = new ReconciliationSet();
  const digest = (byte: number): Uint8Array => new Uint8Array(16).fill(byte);
  const slots = Array.from({ length: 40 }, (_, byte) => set.add(digest(byte), true));
  expect(new Set(slots).size).toBe(40);
  const words = new Int32Array(4);
  set.copyWords(slots[33]!, words, 0);
  expect([...words]).toEqual(Array.from({ length: 4 }, () => 0x21212121));
  set.remove(slots[7]!);
  expect([set.at(slots[7]!), set.at(slots[8]!), set.size]).toEqual([undefined, true, 39]);
  expect(set.add(digest(200), true)).toBe(slots[7]);
  expect(set.slotsEnd).toBe(40);
  expect(() => set.remove(40)).toThrow('no entry');
});

test('a digest is the first half of SHA-256', () => {
  const crypto = {
    sha256: (data: Uint8Array) => new Uint8Array(32).map((_, i) => i + data.length),
  };
  const expected = Uint8Array.from({ length: 16 }, (_, i) => i + 3);
  expect(entryDigest(new Uint8Array(3), crypto)).toEqual(expected);
});
