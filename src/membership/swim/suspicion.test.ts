import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { log10 } from '../../core/logarithm.ts';
import type { Accusation, ProbeFailure } from '../members/accusation.ts';
import { suspicionTimeoutMinMs, suspicionTimeoutMs, type SuspicionOptions } from './suspicion.ts';

const LAN: SuspicionOptions = {
  intervalMs: 1000,
  alpha: 4,
  beta: 6,
  confirmations: 3,
  refusal: true,
};

function by(...met: ProbeFailure[]): Accusation[] {
  return met.map((one, i) => ({ by: `n${i}`, met: one }));
}

function silent(count: number): Accusation[] {
  return by(...Array.from({ length: count }, () => 'silence' as const));
}

// 4 · max(1, log10 N) · 1 s.
test.each([
  [1, 4000],
  [2, 4000],
  [3, 4000],
  [10, 4000],
  [100, 8000],
  [1000, 12_000],
])('Min for %d live members is %d ms', (live, minMs) => {
  expect(suspicionTimeoutMinMs(LAN, live)).toBeCloseTo(minMs, 6);
});

// With fewer than K = 3 members that could confirm, the timeout is Min. Otherwise Max = 6 · Min.
test.each([
  [1, 4000],
  [2, 4000],
  [3, 4000],
  [4, 4000],
  [5, 24_000],
  [10, 24_000],
  [100, 48_000],
  [1000, 72_000],
])('one accuser without a reply, %d live members: %d ms', (live, ms) => {
  expect(suspicionTimeoutMs(LAN, live, silent(1))).toBeCloseTo(ms, 6);
});

// Max − (Max − Min) · log(C + 1) / log(K + 1), N = 100, K = 3:
// C = 1: 48 − 40 · 1/2; C = 2: 48 − 40 · ln 3 / ln 4; C = 3: Min.
test.each([
  [1, 48_000],
  [2, 28_000],
  [3, 16_300.7499],
  [4, 8000],
  [5, 8000],
])('%d accusers without a reply, 100 live members: %d ms', (accusers, ms) => {
  expect(suspicionTimeoutMs(LAN, 100, silent(accusers))).toBeCloseTo(ms, 3);
});

test('three conclusive accusers reduce the timeout to Min / 8, two do not', () => {
  expect(suspicionTimeoutMs(LAN, 100, by('refused', 'gone', 'refused'))).toBeCloseTo(1000, 6);
  expect(suspicionTimeoutMs(LAN, 100, by('refused', 'gone', 'silence'))).toBeCloseTo(
    16_300.7499,
    3,
  );
  expect(suspicionTimeoutMs(LAN, 100, by('refused', 'refused'))).toBeCloseTo(28_000, 6);
});

test('in a small cluster, fewer than three conclusive accusers are enough', () => {
  expect(suspicionTimeoutMs(LAN, 2, by('refused'))).toBeCloseTo(500, 6);
  expect(suspicionTimeoutMs(LAN, 3, by('refused'))).toBeCloseTo(4000, 6);
  expect(suspicionTimeoutMs(LAN, 3, by('refused', 'gone'))).toBeCloseTo(500, 6);
  expect(suspicionTimeoutMs(LAN, 4, by('refused', 'gone'))).toBeCloseTo(4000, 6);
});

test('without a conclusive accuser the timeout is never below Min', () => {
  for (const live of [0, 1, 2]) {
    expect(suspicionTimeoutMs(LAN, live, silent(1))).toBeCloseTo(4000, 6);
    expect(suspicionTimeoutMs(LAN, live, [])).toBeCloseTo(4000, 6);
  }
});

test('refused connections can be ignored, and β = 1 or K = 0 gives a fixed timeout', () => {
  const refused = by('refused', 'refused', 'refused', 'refused');
  expect(suspicionTimeoutMs({ ...LAN, refusal: false }, 100, refused)).toBeCloseTo(8000, 6);
  expect(suspicionTimeoutMs({ ...LAN, beta: 1 }, 100, silent(1))).toBeCloseTo(8000, 6);
  expect(suspicionTimeoutMs({ ...LAN, confirmations: 0 }, 100, silent(1))).toBeCloseTo(8000, 6);
});

test('the timeout stays within its limits, and another accuser never makes it longer', async () => {
  const met = fc.constantFrom<ProbeFailure>('silence', 'refused', 'gone');
  const options = fc.record({
    intervalMs: fc.integer({ min: 10, max: 10_000 }),
    alpha: fc.double({ min: 0.1, max: 10, noNaN: true }),
    beta: fc.double({ min: 1, max: 10, noNaN: true }),
    confirmations: fc.nat(16),
    refusal: fc.boolean(),
  });
  await fc.assert(
    fc.property(
      options,
      fc.integer({ min: 1, max: 2000 }),
      fc.array(met, { maxLength: 20 }),
      (given, live, mets) => {
        const minMs = suspicionTimeoutMinMs(given, live);
        let beforeMs = given.beta * minMs;
        for (let count = 0; count <= mets.length; count++) {
          const ms = suspicionTimeoutMs(given, live, by(...mets.slice(0, count)));
          expect(ms).toBeLessThanOrEqual(beforeMs);
          expect(ms).toBeGreaterThanOrEqual(given.refusal ? minMs / 8 : minMs);
          beforeMs = ms;
        }
      },
    ),
  );
});

test('sizes that share a place in the cache get their own timeouts', () => {
  const options = { intervalMs: 1, alpha: 1, beta: 1, confirmations: 0, refusal: false };
  for (const live of [100, 116, 100, 100, 10_004, 116])
    expect(suspicionTimeoutMs(options, live, [])).toBe(log10(live));
});
