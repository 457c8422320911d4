import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Keyring, KEYS_MAX } from './keyring.ts';

const key = (id: number) => ({ id, fingerprint: `f${id}` });
const refused = withCode('BAD_KEY');

test('a key must be added before it is used, and replaced before it is removed', () => {
  const ring = new Keyring([key(1)]);
  expect(() => ring.use('f2')).toThrow(refused);
  expect(() => ring.remove('f1')).toThrow(refused);
  expect([ring.add(key(2)), ring.add(key(2))]).toEqual([true, false]);
  expect(ring.current.id).toBe(1);
  ring.use('f2');
  expect(ring.list()).toEqual([
    { fingerprint: 'f1', used: false },
    { fingerprint: 'f2', used: true },
  ]);
  expect(ring.find(1)).toEqual(key(1));
  expect(ring.remove('f1')).toEqual(key(1));
  expect(ring.find(1)).toBeUndefined();
  expect(() => ring.remove('f1')).toThrow(refused);
});

test('a keyring refuses two keys with one id, and more than eight keys', () => {
  const ring = new Keyring([key(1), key(2)]);
  expect(ring.current.id).toBe(1);
  expect(() => ring.add({ id: 2, fingerprint: 'other' })).toThrow(refused);
  for (let id = 3; id <= KEYS_MAX; id++) ring.add(key(id));
  expect(() => ring.add(key(100))).toThrow(refused);
});

test('all keys can be replaced at once, and known ones stay the same objects', () => {
  const [one, two] = [key(1), key(2)];
  const ring = new Keyring([one, two]);
  expect(() => ring.replaceAll([key(3), { id: 3, fingerprint: 'other' }])).toThrow(refused);
  expect(ring.fingerprints()).toEqual(['f1', 'f2']);
  expect(ring.replaceAll([key(3), key(2)])).toEqual([one]);
  expect(ring.fingerprints()).toEqual(['f3', 'f2']);
  expect(ring.find(2)).toBe(two);
});
