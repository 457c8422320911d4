import { expect, test } from 'vitest';
import { pureCrypto } from '../../../sim/sha256.ts';
import { contentOf, type Content } from '../entries/content.ts';
import { ContentStore } from './content-store.ts';

const content = (fill: number, length = 1000): Content =>
  contentOf(new Uint8Array(length).fill(fill), pureCrypto);

function storeWith(bytesMax: number, ...values: Content[]): ContentStore {
  const store = new ContentStore(bytesMax);
  for (const value of values) store.put(value, 0);
  return store;
}

test('deletes a value some time after its last reference was removed', () => {
  const value = content(1);
  const store = storeWith(10_000, value);
  store.addReference(value.reference);
  store.addReference(value.reference);
  store.removeReference(value.reference, 1000);
  store.deleteExpired(1_000_000);
  expect(store.get(value.reference)).toBe(value);
  store.removeReference(value.reference, 1_000_000);
  store.deleteExpired(1_059_999);
  expect(store.bytes).toBe(1000);
  store.deleteExpired(1_060_000);
  expect([store.get(value.reference), store.bytes]).toEqual([undefined, 0]);
});

test('a busy key leaves behind its last value, and those that members are fetching', () => {
  const store = new ContentStore(2 ** 28);
  const references = [0, 1, 2, 3, 4].map((i) => ({ hash: String(i), length: 10_000_000 }));
  for (const [i, reference] of references.entries()) {
    store.put({ ...content(i), reference }, i);
    store.addReference(reference);
    store.use(references[0]!, i);
    if (i > 0) store.removeReference(references[i - 1]!, i);
  }
  expect(references.filter((one) => store.get(one)).map(({ hash }) => hash)).toEqual([
    '0',
    '3',
    '4',
  ]);
});

test('only referenced values take room from others', () => {
  const [first, second, third] = [content(1), content(2), content(3)];
  const store = storeWith(2500, first, second);
  store.addReference(second.reference);
  expect(store.fits(third.reference)).toBe(true);
  store.put(third, 1);
  store.addReference(third.reference);
  store.trim();
  expect([store.get(first.reference), store.bytes]).toEqual([undefined, 2000]);
  const fits = [500, 501].map((length) => store.fits(content(4, length).reference));
  expect([...fits, store.fits(third.reference)]).toEqual([true, false, true]);
});

test('a value that a member is fetching is deleted last', () => {
  const values = [content(1), content(2), content(3)];
  const store = storeWith(2500, ...values);
  store.use(values[0]!.reference, 1);
  store.trim();
  expect(values.map(({ reference }) => store.get(reference))).toEqual([
    values[0],
    undefined,
    values[2],
  ]);
});

test('a reference with another length is another value', () => {
  const value = content(1);
  expect(storeWith(2500, value).get({ ...value.reference, length: 999 })).toBeUndefined();
});
