import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../core/index.ts';
import { ReconciliationSet } from './reconciliation-set.ts';
import { COUNT_WORD, SYMBOL_WORDS } from './symbol-positions.ts';
import { randomSaltKey, Salt } from './salt.ts';
import { SymbolDecoder } from './symbol-decoder.ts';
import { SymbolEncoder } from './symbol-encoder.ts';
import type { Symbols } from './symbols.ts';

interface Sides {
  readonly here: ReconciliationSet;
  readonly there: ReconciliationSet;
  /** Slots of digests that the other set does not have. */
  readonly onlyHere: readonly number[];
  readonly onlyThere: readonly number[];
  readonly random: Xoshiro128;
}

function sidesOf(seed: number, both: number, here: number, there: number): Sides {
  const random = new Xoshiro128(seed, 'sides');
  const digests = (count: number): Uint8Array[] =>
    Array.from({ length: count }, () => Uint8Array.from({ length: 16 }, () => random.below(256)));
  const common = digests(both);
  const sets = [new ReconciliationSet(), new ReconciliationSet()] as const;
  const [onlyHere, onlyThere] = [here, there].map((count, i) => {
    for (const digest of common) sets[i]!.add(digest, true);
    return digests(count).map((digest) => sets[i]!.add(digest, true));
  });
  return { here: sets[0], there: sets[1], onlyHere: onlyHere!, onlyThere: onlyThere!, random };
}

function sessionOf({ here, there, random }: Sides, symbolsMax?: number) {
  const saltKey = randomSaltKey(random);
  const decoder = new SymbolDecoder(here, saltKey, symbolsMax);
  return { decoder, encoder: new SymbolEncoder(there, saltKey) };
}

/** Decodes until the state is final. Returns the number of symbols and of steps. */
function run(
  { decoder, encoder }: ReturnType<typeof sessionOf>,
  wanted = (_taken: number): number => decoder.symbolsWanted,
): { readonly symbols: number; readonly steps: number } {
  let steps = 0;
  while (decoder.state === 'more') {
    decoder.addSymbols(encoder.symbols(decoder.taken, wanted(decoder.taken)));
    steps++;
  }
  return { symbols: decoder.taken, steps };
}

const oneByOne = (taken: number): number => taken + 1;

test('finds all differences of two sets, and nothing else', async () => {
  const numbers = fc.tuple(fc.nat(), fc.nat(80), fc.nat(40), fc.nat(40));
  await fc.assert(
    fc.property(numbers, fc.integer({ min: 1, max: 50 }), ([seed, both, left, right], step) => {
      const sides = sidesOf(seed, both, left, right);
      const session = sessionOf(sides);
      run(session, (taken) => taken + step);
      const { decoder, encoder } = session;
      expect(decoder.state).toBe('done');
      const { onlyHere, onlyThereIds } = decoder.difference!;
      expect(sorted(onlyHere)).toEqual(sides.onlyHere);
      expect(sorted(encoder.slotsOf(onlyThereIds))).toEqual(sides.onlyThere);
    }),
    { numRuns: 300 },
  );
});

test('needs as many symbols for each difference as the paper says', () => {
  for (const [differences, reference, runs] of [
    [1, 1, 50],
    [10, 1.72, 800],
    [100, 1.46, 150],
    [1000, 1.38, 10],
  ] as const) {
    const taken = Array.from({ length: runs }, (_, seed) => {
      const left = Math.floor(differences / 2);
      const session = sessionOf(sidesOf(seed, 5, left, differences - left));
      return run(session, oneByOne).symbols / differences;
    });
    const mean = taken.reduce((sum, one) => sum + one, 0) / runs;
    const variance = taken.reduce((sum, one) => sum + (one - mean) ** 2, 0) / (runs - 1);
    // Three standard errors, and half of the last digit of the reference.
    const error = 3 * Math.sqrt(variance / runs) + 0.005;
    expect(Math.abs(mean - reference), `${differences}: ${mean}`).toBeLessThanOrEqual(error);
  }
}, 30_000);

test('requests at most 2.2 symbols for each of 1,000 differences, in six steps', () => {
  for (let seed = 0; seed < 30; seed++) {
    const { symbols, steps } = run(sessionOf(sidesOf(seed, 100, 500, 500)));
    expect(symbols).toBeLessThanOrEqual(2200);
    expect(steps).toBeLessThanOrEqual(6);
  }
});

test('estimates the number of differences from 400 symbols within a third', () => {
  for (const [left, right] of [
    [1000, 1000],
    [2000, 0],
    [100, 700],
  ] as const) {
    const { decoder, encoder } = sessionOf(sidesOf(left, 50, left, right));
    expect(decoder.estimate).toBeUndefined();
    decoder.addSymbols(encoder.symbols(0, 400));
    expect(decoder.state).toBe('more');
    expect(decoder.estimate! / (left + right)).toBeGreaterThan(2 / 3);
    expect(decoder.estimate! / (left + right)).toBeLessThan(4 / 3);
  }
});

test('skips repeated symbols and symbols after a gap', () => {
  const { decoder, encoder } = sessionOf(sidesOf(5, 30, 20, 20));
  decoder.addSymbols(encoder.symbols(0, 16));
  decoder.addSymbols(encoder.symbols(0, 16));
  decoder.addSymbols(encoder.symbols(20, 40));
  expect(decoder.taken).toBe(16);
  decoder.addSymbols(encoder.symbols(8, 200));
  expect(decoder.state).toBe('done');
  expect(decoder.difference!.onlyHere).toHaveLength(20);
});

test('gives up after the maximum number of symbols', () => {
  const session = sessionOf(sidesOf(5, 30, 100, 100), 64);
  expect(run(session).symbols).toBe(64);
  expect([session.decoder.state, session.decoder.difference]).toEqual(['exhausted', undefined]);
});

test('different salts end the session within the maximum number of symbols', () => {
  const { here, there, random } = sidesOf(5, 200, 0, 0);
  const decoder = new SymbolDecoder(here, randomSaltKey(random), 300);
  run({ decoder, encoder: new SymbolEncoder(there, randomSaltKey(random)) }, oneByOne);
  expect(decoder.state).not.toBe('more');
  expect(decoder.state).not.toBe('done');
});

test('random symbols end the session within the maximum number of symbols', async () => {
  const word = fc.oneof(fc.constantFrom(0, 1, -1, 2 ** 31 - 1, -(2 ** 31)), fc.integer());
  const symbol = fc.array(word, { minLength: SYMBOL_WORDS, maxLength: SYMBOL_WORDS });
  await fc.assert(
    fc.property(fc.array(symbol, { minLength: 1, maxLength: 60 }), fc.nat(20), (rows, facts) => {
      const { decoder } = sessionOf(sidesOf(facts, facts, 0, 0), 128);
      const words = Int32Array.from(rows.flat());
      while (decoder.state === 'more') decoder.addSymbols({ from: decoder.taken, words });
      expect(decoder.taken).toBeLessThanOrEqual(128);
      if (decoder.state === 'done') expect(decoder.difference!.onlyThereIds).toHaveLength(0);
    }),
  );
});

test('huge counts request no more than the maximum number of symbols', () => {
  const { decoder } = sessionOf(sidesOf(1, 5, 0, 0), 1000);
  const words = new Int32Array(16 * SYMBOL_WORDS).fill(2 ** 31 - 1);
  words[COUNT_WORD] = 1000; // The number of entries. A higher one would end the session.
  expect(decoder.addSymbols({ from: 0, words })).toBe('more');
  expect(decoder.symbolsWanted).toBe(1000);
});

test('if one set has far more entries, the first symbols end the session', () => {
  const { decoder, encoder } = sessionOf(sidesOf(1, 5, 0, 1200), 1000);
  expect(decoder.addSymbols(encoder.symbols(0, 16))).toBe('exhausted');
});

test('an encoder creates at most 16,384 symbols', () => {
  const { encoder } = sessionOf(sidesOf(1, 1, 0, 0));
  expect(encoder.symbols(16_380, 1e12).words).toHaveLength(4 * SYMBOL_WORDS);
  expect([encoder.made, encoder.symbols(20_000, 1e12).words.length]).toEqual([16_384, 0]);
});

/** Changes some words of correct symbols. */
function mangled(symbols: Symbols, changes: readonly (readonly [number, number])[]): Symbols {
  const words = symbols.words.slice();
  for (const [at, bits] of changes) words[at % words.length]! ^= bits;
  return { ...symbols, words };
}

test('changed symbols never give a wrong difference', async () => {
  const change = fc.tuple(fc.nat(), fc.integer({ min: 1 }));
  await fc.assert(
    fc.property(fc.nat(1000), fc.array(change, { minLength: 1, maxLength: 4 }), (seed, changes) => {
      const sides = sidesOf(seed, 30, 5, 5);
      const { decoder, encoder } = sessionOf(sides, 200);
      decoder.addSymbols(mangled(encoder.symbols(0, 60), changes));
      while (decoder.state === 'more') decoder.addSymbols(encoder.symbols(decoder.taken, 200));
      if (decoder.state !== 'done') return;
      const { onlyThereIds } = decoder.difference!;
      expect(onlyThereIds).toHaveLength(5);
      expect(sorted(encoder.slotsOf(onlyThereIds))).toEqual(sides.onlyThere);
    }),
    { numRuns: 300 },
  );
});

/** A symbol that has only this digest, `count` times. */
function symbolOf(salt: Salt, digest: readonly number[], count: number): number[] {
  const row = new Int32Array(8);
  row.set(digest);
  salt.salt(row, 0);
  return [...row.subarray(0, COUNT_WORD), count];
}

test('symbols are invalid if decoding them would never end', () => {
  const random = new Xoshiro128(3);
  const salt = new Salt(randomSaltKey(random));
  // The same digest in each symbol, also where it does not belong.
  const words = Int32Array.from(
    Array.from({ length: 64 }, (_, i) => symbolOf(salt, [1, 2, 3, 4], i % 2 === 0 ? 1 : -1)).flat(),
  );
  const decoder = new SymbolDecoder(new ReconciliationSet(), salt.key);
  expect(decoder.addSymbols({ from: 0, words })).toBe('invalid');
  // Another digest in each symbol: more than that many symbols can have.
  const many = Int32Array.from(
    Array.from({ length: 64 }, (_, i) => symbolOf(salt, [1, 2, 3, i], 1)).flat(),
  );
  const other = new SymbolDecoder(new ReconciliationSet(), salt.key);
  expect(other.addSymbols({ from: 0, words: many })).toBe('invalid');
});

function sorted(slots: readonly number[]): number[] {
  return slots.toSorted((a, b) => a - b);
}
