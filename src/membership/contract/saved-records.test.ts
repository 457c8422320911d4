import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  encodeAddress,
  encodeTime,
  encodeGeneration,
  loadSaved,
  SAVED_ADDRESSES_MAX,
  encodeSaved,
} from './saved-records.ts';

const start = fc.nat({ max: 2 ** 48 - 1 });
const address = fc.constantFrom('10.0.0.1:1', '10.0.0.2:65535', '[2001:db8::1]:7946', '[::1]:1');
const record = fc.oneof(
  start.map(encodeGeneration),
  address.map(encodeAddress),
  fc.nat({ max: 2 ** 48 - 1 }).map(encodeTime),
);

test('the latest saved generation is restored', async () => {
  expect(loadSaved([]).generation).toBe(undefined);
  expect(loadSaved([encodeGeneration(5), encodeGeneration(7)]).generation).toBe(7);
  expect(loadSaved([encodeGeneration(7), encodeGeneration(5)]).generation).toBe(7);
  await fc.assert(
    fc.property(start, (one) => {
      expect(loadSaved([encodeGeneration(one)]).generation).toBe(one);
    }),
  );
});

test('the latest 64 saved addresses are restored, without duplicates', () => {
  const log = ['10.0.0.1:1', '10.0.0.2:1', '10.0.0.1:1'].map(encodeAddress);
  expect(loadSaved(log).addresses).toEqual(['10.0.0.2:1', '10.0.0.1:1']);
  const many = Array.from({ length: 100 }, (_, i) => `10.0.0.${i}:1`);
  expect(loadSaved(many.map(encodeAddress)).addresses).toEqual(many.slice(-64));
});

test('every prefix of a log can be loaded', async () => {
  await fc.assert(
    fc.property(fc.array(record, { maxLength: 8 }), record, (whole, last) => {
      const expected = loadSaved(whole);
      for (let length = 0; length < last.length; length++) {
        expect(loadSaved([...whole, last.subarray(0, length)])).toEqual(expected);
      }
    }),
  );
});

test('damaged and unknown records are skipped', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 30 })), (garbage) => {
      expect(Array.isArray(loadSaved(garbage).addresses)).toBe(true);
    }),
  );
  const good = encodeGeneration(5);
  const log = [Uint8Array.of(99, 1, 2), good, Uint8Array.of(), Uint8Array.of(2, 4)];
  expect(loadSaved(log)).toEqual({
    generation: 5,
    addresses: [],
    wallMs: undefined,
  });
});

test('the last saved time counts, also after the clock was set back', () => {
  expect(loadSaved([]).wallMs).toBe(undefined);
  expect(loadSaved([encodeTime(9.5), encodeTime(7)]).wallMs).toBe(7);
  expect(loadSaved([encodeTime(-1)]).wallMs).toBe(0);
});

test('loaded records can be encoded again in fewer records', async () => {
  await fc.assert(
    fc.property(fc.array(record, { maxLength: 200 }), (log) => {
      const loaded = loadSaved(log);
      const anew = [...encodeSaved(loaded)];
      expect(loadSaved(anew)).toEqual(loaded);
      expect(anew.length).toBeLessThanOrEqual(Math.min(log.length, SAVED_ADDRESSES_MAX + 2));
      expect(loadSaved([...log, ...anew])).toEqual(loaded);
    }),
  );
});
