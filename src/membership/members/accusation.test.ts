import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  isConclusive,
  mergeAccusations,
  type Accusation,
  type ProbeFailure,
} from './accusation.ts';

const METS: readonly ProbeFailure[] = ['silence', 'refused', 'gone'];
const MAX = 4;
const accusation = fc.record({
  by: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g'),
  met: fc.constantFrom(...METS),
});
/** In the order that merging produces. Received accusations can have another order. */
const set = fc.array(accusation, { maxLength: 9 }).map((all) => unite([], all));

function unite(a: readonly Accusation[], b: readonly Accusation[]): readonly Accusation[] {
  return mergeAccusations(a, b, MAX);
}

/** The strongest accusation of each accuser. Of these, the strongest first, then by name. */
function expected(all: readonly Accusation[]): Accusation[] {
  const strongest = new Map<string, Accusation>();
  for (const one of all) {
    const known = strongest.get(one.by);
    if (known === undefined || METS.indexOf(one.met) > METS.indexOf(known.met)) {
      strongest.set(one.by, one);
    }
  }
  const order = (one: Accusation): string => `${2 - METS.indexOf(one.met)} ${one.by}`;
  return [...strongest.values()].toSorted((a, b) => (order(a) < order(b) ? -1 : 1)).slice(0, MAX);
}

test('`refused` and `gone` are conclusive', () => {
  expect(METS.map(isConclusive)).toEqual([false, true, true]);
});

test('a union has the strongest accusation of each accuser, up to the limit', async () => {
  const list = fc.array(accusation, { maxLength: 9 });
  await fc.assert(
    fc.property(set, list, (a, b) => {
      expect(unite(a, b)).toEqual(expected([...a, ...b]));
    }),
  );
});

test('merging is commutative, associative and idempotent', async () => {
  await fc.assert(
    fc.property(set, set, set, (a, b, c) => {
      expect(unite(a, b)).toEqual(unite(b, a));
      expect(unite(unite(a, b), c)).toEqual(unite(a, unite(b, c)));
      expect(unite(a, a)).toBe(a);
    }),
  );
});

test('merging returns the same object if nothing is new', async () => {
  await fc.assert(
    fc.property(set, set, (a, b) => {
      const both = unite(a, b);
      expect(unite(both, a)).toBe(both);
      expect(unite(both, b)).toBe(both);
      expect(unite(a, [])).toBe(a);
    }),
  );
});

test('merging does not change its arguments', () => {
  const a: Accusation[] = [{ by: 'x', met: 'silence' }];
  const b: Accusation[] = [
    { by: 'x', met: 'gone' },
    { by: 'a', met: 'silence' },
  ];
  expect(unite(Object.freeze(a), Object.freeze(b))).toEqual([
    { by: 'x', met: 'gone' },
    { by: 'a', met: 'silence' },
  ]);
});

test('the limit drops the weakest accusations, and the last names if they are equal', () => {
  const silent = ['a', 'b', 'c', 'd'].map((by): Accusation => ({ by, met: 'silence' }));
  expect(unite(silent, [{ by: 'e', met: 'silence' }])).toBe(silent);
  expect(unite(silent, [{ by: 'e', met: 'refused' }]).map(({ by }) => by)).toEqual([
    'e',
    'a',
    'b',
    'c',
  ]);
});
