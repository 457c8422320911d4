import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../index.ts';
import {
  HELD_MS,
  HELD_PER_PLACE_MAX,
  HELD_PLACES_MAX,
  NodeIdDiscovery,
  RECENT_SEND_MS,
} from './node-id-discovery.ts';
import { RecentDestinations } from './recent-destinations.ts';

const random = new Xoshiro128(1);
const create = (): NodeIdDiscovery<string, number> => new NodeIdDiscovery('ours');

test('several packets to an unknown node need one hello, and the welcome releases them', () => {
  const exchange = create();
  const hello = exchange.hold('a', 1, 0, random)!;
  expect(exchange.hold('a', 2, 10, random)).toBeUndefined();
  const other = exchange.hold('b', 3, 10, random)!;
  expect(other.nonce).not.toBe(hello.nonce);
  expect(exchange.handleWelcome(hello.nonce, 'ours', 20)).toEqual({
    place: 'a',
    items: [1, 2],
  });
  expect(exchange.handleWelcome(hello.nonce, 'ours', 20)).toBeUndefined();
  expect(exchange.handleWelcome(other.nonce + 1, 'ours', 20)).toBeUndefined();
  expect(exchange.dropped).toBe(0);
});

test('a welcome from another cluster drops the held packets', () => {
  const exchange = create();
  const { nonce } = exchange.hold('a', 1, 0, random)!;
  expect(exchange.handleWelcome(nonce, 'theirs', 1)).toBe('wrong-cluster');
  expect(exchange.dropped).toBe(1);
  expect(exchange.hold('a', 2, 2, random)).toBeDefined();
});

test('hellos are repeated after 0.5, 1, 2, 4, 4 … seconds while packets are held', () => {
  const exchange = create();
  const { nonce, repeatMs } = exchange.hold('a', 1, 0, random)!;
  const times: number[] = [];
  let now = repeatMs;
  for (;;) {
    if (now === 7500) exchange.hold('a', 2, now, random);
    const again = exchange.handleRepeatTimer('a', now);
    if (again === undefined) break;
    expect(again.nonce).toBe(nonce);
    times.push(now);
    now += again.repeatMs;
  }
  expect(times).toEqual([500, 1500, 3500, 7500, 11_500, 15_500]);
  expect(exchange.dropped).toBe(2);
});

test('an outdated repeat timer does nothing', () => {
  const exchange = create();
  const { nonce } = exchange.hold('a', 1, 0, random)!;
  exchange.handleWelcome(nonce, 'ours', 100);
  exchange.hold('a', 2, 400, random);
  expect(exchange.handleRepeatTimer('a', 500)).toBeUndefined();
  expect(exchange.handleRepeatTimer('a', 900)).toBeDefined();
  expect(exchange.handleRepeatTimer('b', 900)).toBeUndefined();
});

test('a welcome does not release packets that are too old', () => {
  const exchange = create();
  const { nonce } = exchange.hold('a', 1, 0, random)!;
  exchange.hold('a', 2, 5, random);
  expect(exchange.handleWelcome(nonce, 'ours', HELD_MS)).toEqual({ place: 'a', items: [2] });
});

test('held packets are limited, and each is released or counted as dropped', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat({ max: 2 * HELD_PLACES_MAX }), { maxLength: 4000 }), (places) => {
      const exchange = new NodeIdDiscovery<number, number>('ours');
      const nonces: number[] = [];
      for (const [i, place] of places.entries()) {
        const hello = exchange.hold(place, i, 0, random);
        if (hello) nonces.push(hello.nonce);
      }
      expect(exchange.held + exchange.dropped).toBe(places.length);
      let released = 0;
      for (const nonce of nonces) {
        const result = exchange.handleWelcome(nonce, 'ours', 1);
        if (typeof result !== 'object') throw new Error('not released');
        const own = [...places.keys()].filter((i) => places[i] === result.place);
        expect(result.items).toEqual(own.slice(-HELD_PER_PLACE_MAX));
        released += result.items.length;
      }
      expect(nonces.length).toBe(Math.min(HELD_PLACES_MAX, new Set(places).size));
      expect(released + exchange.dropped).toBe(places.length);
      expect(exchange.held).toBe(0);
    }),
    { numRuns: 30 },
  );
});

test('at most ten `gone` answers per second go to one source, and a hundred in total', () => {
  const exchange = create();
  const answers = (source: string, count: number, now: number): number => {
    let answered = 0;
    for (let i = 0; i < count; i++) if (exchange.allowGone(source, now)) answered++;
    return answered;
  };
  expect(answers('a', 50, 0)).toBe(10);
  let total = 10;
  for (let i = 0; i < 30; i++) total += answers(`s${i}`, 5, 500);
  expect(total).toBe(100);
  expect(answers('a', 50, 1000)).toBe(10);
});

test('recent sends are known for ten seconds, for the exact route', () => {
  const sends = new RecentDestinations();
  const later = 5 + 2 ** 24;
  sends.record(5, 0);
  sends.record(70_000, 1);
  expect(sends.has(5, RECENT_SEND_MS)).toBe(true);
  expect(sends.has(5, RECENT_SEND_MS + 1)).toBe(false);
  expect([sends.has(later, 1), sends.has(6, 1), sends.has(1_000_000, 1)]).toEqual([
    false,
    false,
    false,
  ]);
  expect(sends.has(70_000, 2)).toBe(true);
  sends.record(5, 2);
  for (let peer = 100_000; peer < 104_095; peer++) sends.record(peer, 3);
  expect([sends.has(5, 3), sends.has(70_000, 3)]).toEqual([true, false]);
});
