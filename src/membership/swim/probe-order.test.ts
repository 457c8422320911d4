import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../core/index.ts';
import { ProbeOrder } from './probe-order.ts';
import { anyone, pass } from '../../../test/membership/probe-pass.ts';

test('each pass visits each slot exactly once, for every capacity from 1 to 300', () => {
  for (let capacity = 1; capacity <= 300; capacity++) {
    const order = new ProbeOrder();
    const random = new Xoshiro128(capacity);
    for (let i = 0; i < 3; i++) {
      const visited = pass(order, capacity, random);
      expect(visited.toSorted((a, b) => a - b)).toEqual(visited.map((_, slot) => slot));
    }
  }
});

test('slots without a member are skipped', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.boolean(), { minLength: 1, maxLength: 300 }),
      fc.nat(),
      (wanted, seed) => {
        const slots = wanted.flatMap((one, slot) => (one ? [slot] : []));
        const order = new ProbeOrder();
        const random = new Xoshiro128(seed);
        for (let i = 0; i < 3; i++) {
          const visited = slots.map(() =>
            order.next(wanted.length, random, (slot) => wanted[slot] === true),
          );
          expect(visited.toSorted((a, b) => a - b)).toEqual(slots);
        }
      },
    ),
  );
});

test('next returns −1 if no slot is accepted, or if there is none', () => {
  const order = new ProbeOrder();
  const random = new Xoshiro128(1);
  expect(order.next(0, random, anyone)).toBe(-1);
  expect(order.next(50, random, () => false)).toBe(-1);
  expect(order.next(50, random, (slot) => slot === 17)).toBe(17);
});

test('passes differ', () => {
  const order = new ProbeOrder();
  const random = new Xoshiro128(2);
  const passes = Array.from({ length: 20 }, () => pass(order, 100, random).join());
  expect(new Set(passes).size).toBe(20);
});

test('no member waits longer than 2n − 1 probes', () => {
  for (const n of [1, 2, 3, 7, 50]) {
    const order = new ProbeOrder();
    const random = new Xoshiro128(n, 'wait');
    const last = Array.from({ length: n }, () => -1);
    let longest = 0;
    for (let probe = 0; probe < 200 * n; probe++) {
      const slot = order.next(n, random, anyone);
      longest = Math.max(longest, probe - last[slot]!);
      last[slot] = probe;
    }
    expect(longest).toBeLessThanOrEqual(2 * n - 1);
    expect(Math.min(...last)).toBeGreaterThanOrEqual(0);
  }
});

test('a larger capacity takes effect with the next pass', () => {
  const order = new ProbeOrder();
  const random = new Xoshiro128(3);
  const first = Array.from({ length: 4 }, () => order.next(10, random, anyone));
  const rest = Array.from({ length: 6 }, () => order.next(64, random, anyone));
  expect([...first, ...rest].toSorted((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  const visited = pass(order, 64, random);
  expect(visited.toSorted((a, b) => a - b)).toEqual(visited.map((_, slot) => slot));
});

test('each slot follows each other one equally often', () => {
  const capacity = 10;
  const keys = 9000;
  const order = new ProbeOrder();
  const random = new Xoshiro128(4, 'pairs');
  const counts = new Map<string, number>();
  for (let key = 0; key < keys; key++) {
    const visited = pass(order, capacity, random);
    for (let i = 1; i < capacity; i++) {
      const pair = `${visited[i - 1]} ${visited[i]}`;
      counts.set(pair, (counts.get(pair) ?? 0) + 1);
    }
  }
  expect(counts.size).toBe(90);
  // Expected: 900 times for each of the 90 pairs, standard deviation 30.
  for (const count of counts.values()) expect(Math.abs(count - 900)).toBeLessThan(160);
});

test('a pass that tries no slot leaves the same order as one that accepts none', () => {
  const [tried, skipped] = [() => false, undefined].map((accepts) => {
    const [order, random] = [new ProbeOrder(), new Xoshiro128(1)];
    order.next(50, random, anyone);
    return [order.next(60, random, accepts), order.passes, ...pass(order, 60, random)];
  });
  expect(skipped).toEqual(tried);
});
