/// <reference lib="esnext.temporal" />
import * as v8 from 'node:v8';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { caches } from '../../../../test/support/world-caches.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import { Entry } from '../store.ts';
import { decode, encode, HotValues } from './value.ts';

const encoded = (value: unknown) => encode('x', value, 2 ** 20)!;

test('values beyond JSON come back as they were, also from a hit', async () => {
  const values = [
    fc.string(),
    fc.integer(),
    fc.constantFrom(null, NaN, Infinity, -Infinity),
    fc.uint8Array(),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  ];
  await fc.assert(
    fc.property(
      fc.anything({ values, withBigInt: true, withDate: true, withMap: true, withSet: true }),
      (value) => {
        const row = { id: 1n, value };
        const [hot, entry] = [new HotValues(2 ** 30), new Entry(encoded(row), [], 0, 0)];
        expect([hot.read(entry), hot.read(entry)]).toEqual([row, row]);
      },
    ),
  );
});

test('a caller cannot change what a Map, a Set or bytes hold for the next one', () => {
  const row = () => ({ map: new Map([[1, [1]]]), set: new Set([1]), bytes: Uint8Array.of(1) });
  const [hot, entry] = [new HotValues(2 ** 30), new Entry(encoded(row()), [], 0, 0)];
  const { bytes, map, set } = hot.read(entry) as ReturnType<typeof row>;
  map.get(1)!.pop();
  set.clear();
  bytes.fill(0);
  expect(hot.read(entry)).toEqual(row());
});

test('JSON with dates keeps its released form', () => {
  expect(encoded({ id: 'a', at: new Date(0) })).toBe(
    'D[{"id":"a","at":"1970-01-01T00:00:00.000Z"},[1]]',
  );
});

test('each caller gets its own Buffer', () => {
  const row = () => ({ hash: Buffer.from('ab') });
  expect(encoded(row())).toBe('R{"hash":["B","YWI=","Buffer"]}');
  const [hot, entry] = [new HotValues(2 ** 30), new Entry(encoded(row()), [], 0, 0)];
  (hot.read(entry) as ReturnType<typeof row>).hash.fill(0);
  expect(hot.read(entry)).toStrictEqual(row());
  expect(decode(encoded(row().hash))).toStrictEqual(row().hash);
});

test('a refusal names the part', () => {
  class Order {
    readonly id = 1;
  }
  expect(() => encoded({ orders: [new Order()] })).toThrow(
    'value.orders[0] is an instance of Order',
  );
  const cyclic = { id: 1n, friends: new Set<unknown>() };
  cyclic.friends.add(cyclic);
  expect(() => encoded(cyclic)).toThrow('value.friends[0] contains itself: use');
  expect(() => encoded({ v: new Float32Array(1) })).toThrow(
    'value.v is an instance of Float32Array',
  );
});

test.for<[string, object]>([
  ['Instant', Temporal.Instant.fromEpochMilliseconds(0)],
  ['PlainDate', Temporal.PlainDate.from('2026-03-01')],
  ['Duration', Temporal.Duration.from({ hours: 1 })],
  ['URL', new URL('https://example.com/')],
])('%s is refused, because it would come back as a string', ([name, at]) => {
  const refusal = withCode('VALUE_UNUSABLE', `is an instance of ${name}`);
  for (const value of [at, { at }, [new Date(0), at], { id: 1n, at }, new Map([[1, at]])])
    expect(() => encoded(value)).toThrow(refusal);
});

test.for(['R', 'R["I","x"]', 'R["M",1]', 'R["B","*"]'])('the malformed %s stays text', (text) => {
  expect(decode(text)).toBe(text);
});

test('a serializer keeps a class, and shares nothing with a cache that has none', async () => {
  const { a, b, nodes, settle, warnings } = await caches({
    serializer: { serialize: String, deserialize: (text: string) => new URL(text) },
  });
  const url = new URL('https://example.com/');
  await settle(a.set('k', url), a.set('none', null), a.set('bad', '?'));
  expect(
    await settle(
      a.get('k'),
      b.getOrLoad('k', () => 1),
      b.get('none'),
    ),
  ).toStrictEqual([url, url, null]);
  await expect(a.get('bad')).rejects.toThrow('Invalid URL');
  expect(await settle(nodes.d.cache('x').get('k'))).toEqual([undefined]);
  expect(warnings).toEqual([]);
});

test('node:v8 is a serializer', async () => {
  const { a, b, settle, warnings } = await caches({ serializer: v8 });
  await settle(a.set('k', { avatar: Buffer.of(1) }));
  expect(await settle(b.get('k'))).toStrictEqual([{ avatar: Buffer.of(1) }]);
  expect(warnings).toEqual([]);
});

test.for<[string, () => unknown]>([
  ['a string', () => 'x'.repeat(2 ** 21)],
  ['bytes in a Map', () => new Map([[1, new Uint8Array(2 ** 21)]])],
  ['a Buffer', () => Object.assign(Buffer.alloc(2 ** 21), { toJSON: expect.unreachable })],
  ['the result of toJSON', () => ({ toJSON: () => 'x'.repeat(2 ** 21) })],
  ['a sparse array', () => Object.assign([], { length: 2 ** 31 })],
  ['shared references', () => Array.from({ length: 50 }).reduce((part) => [part, part], 1)],
])('encoding stops at %s beyond the limit', ([, create]) => {
  const toJSON = vi.fn<() => void>();
  expect(encoded([create(), { toJSON }])).toBeUndefined();
  expect(toJSON).not.toHaveBeenCalled();
});

test('values just below the limit are encoded', () => {
  const bytes = new Uint8Array(700_001).map((_, i) => i % 251);
  expect(decode(encoded({ bytes }))).toEqual({ bytes });
  expect(encoded(Array.from({ length: 2 ** 19 - 1 }, () => 0))).toHaveLength(2 ** 20 - 1);
});
