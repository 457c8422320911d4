import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Keyring, KEYS_MAX } from './keyring.ts';

const key = (id: number) => ({ id, fingerprint: `f${id}` });
const refused = withCode('BAD_KEY');

function codeOf(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    return error;
  }
}

test('a key must be added before it is used, and replaced before it is removed', () => {
  const ring = new Keyring([key(1)]);
  expect(codeOf(() => ring.use('f2'))).toEqual(refused);
  expect(codeOf(() => ring.remove('f1'))).toEqual(refused);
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
  expect(codeOf(() => ring.remove('f1'))).toEqual(refused);
});

test('a keyring refuses two keys with one id, and more than eight keys', () => {
  const ring = new Keyring([key(1), key(2)]);
  expect(ring.current.id).toBe(1);
  expect(codeOf(() => ring.add({ id: 2, fingerprint: 'other' }))).toEqual(refused);
  for (let id = 3; id <= KEYS_MAX; id++) ring.add(key(id));
  expect(codeOf(() => ring.add(key(100)))).toEqual(refused);
});

test('all keys can be replaced at once, and known ones stay the same objects', () => {
  const [one, two] = [key(1), key(2)];
  const ring = new Keyring([one, two]);
  expect(codeOf(() => ring.replaceAll([key(3), { id: 3, fingerprint: 'other' }]))).toEqual(refused);
  expect(ring.fingerprints()).toEqual(['f1', 'f2']);
  expect(ring.replaceAll([key(3), key(2)])).toEqual([one]);
  expect(ring.fingerprints()).toEqual(['f3', 'f2']);
  expect(ring.find(2)).toBe(two);
});
