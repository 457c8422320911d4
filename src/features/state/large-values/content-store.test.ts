import { expect, test } from 'vitest';
import { pureCrypto } from '../../../sim/sha256.ts';
import { contentOf, type Content } from '../entries/content.ts';
import { ContentStore } from './content-store.ts';

const content = (fill: number, length = 1000): Content =>
  contentOf(new Uint8Array(length).fill(fill), pureCrypto);

test('deletes a value some time after its last reference was removed', () => {
  const store = new ContentStore(10_000, 60_000);
  const value = content(1);
  store.put(value, 0);
  store.addReference(value.reference);
  store.addReference(value.reference);
  store.removeReference(value.reference, 1000);
  store.deleteExpired(1_000_000);
  expect(store.get(value.reference)).toBe(value);
  store.removeReference(value.reference, 1_000_000);
  store.deleteExpired(1_059_999);
  expect(store.bytes).toBe(1000);
  store.deleteExpired(1_060_000);
  expect(store.has(value.reference)).toBe(false);
  expect(store.bytes).toBe(0);
});

test('keeps a value that gets a reference in time', () => {
  const store = new ContentStore(10_000, 60_000);
  const value = content(1);
  store.put(value, 0);
  store.addReference(value.reference);
  store.deleteExpired(100_000);
  expect(store.has(value.reference)).toBe(true);
});

test('a missing value needs no room; removing its reference too often has no effect', () => {
  const store = new ContentStore(1000, 60_000);
  const [stored, missing] = [content(1), content(2)];
  store.addReference(missing.reference);
  expect(store.isReferenced(missing.reference)).toBe(true);
  expect(store.put(stored, 0)).toBe(true);
  store.removeReference(missing.reference, 0);
  store.removeReference(missing.reference, 0);
  expect(store.isReferenced(missing.reference)).toBe(false);
  expect([store.has(stored.reference), store.has(missing.reference)]).toEqual([true, false]);
});

test('replaces unreferenced values if there is no room, then rejects new ones', () => {
  const store = new ContentStore(2500, 60_000);
  const [first, second, third] = [content(1), content(2), content(3)];
  store.put(first, 0);
  store.put(second, 0);
  store.addReference(second.reference);
  expect(store.put(third, 1)).toBe(true);
  expect(store.has(first.reference)).toBe(false);
  store.addReference(third.reference);
  expect(store.fits(501)).toBe(false);
  expect(store.fits(300, 300)).toBe(false);
  expect(store.put(content(4), 2)).toBe(false);
  expect(store.bytes).toBe(2000);
});

test('a reference with another length is another value', () => {
  const store = new ContentStore(2500, 60_000);
  const value = content(1);
  store.put(value, 0);
  expect(store.has({ ...value.reference, length: 999 })).toBe(false);
});

test('a value is unshared until another member has it, and again when that one has left', () => {
  const store = new ContentStore(2500, 60_000);
  const value = content(1);
  store.put(value, 0);
  store.addReference(value.reference);
  expect([...store.unshared()]).toEqual([value.reference]);
  store.addHolder(value.reference, 7);
  expect([...store.unshared()]).toEqual([]);
  store.removeHolder(7);
  expect([...store.unshared()]).toEqual([value.reference]);
});
