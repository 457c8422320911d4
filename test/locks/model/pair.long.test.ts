import { expect, test } from 'vitest';
import { explore, stepsOf, withCheckedKeys } from './explorer.ts';
import { pairModel, type PairRule } from './pair-model.ts';

const BOUNDS = { terms: 3, writes: 3, replacements: 1 };

test('with all rules, the committed records form one line', () => {
  expect(explore(pairModel(BOUNDS))).toEqual({
    states: 193_646,
    milestones: ['a marked pair changes', 'a survivor commits', 'an elected leader commits'],
    counterexample: [],
  });
});

/** The steps of the shortest counterexample. */
const NEEDED: Record<PairRule, number> = {
  'a change is announced': 3,
  'the survivor needs the mark': 3,
  'the survivor needs a new process': 2,
  'a first write changes no voter': 3,
  'a first write has no mark': 6,
  'a write that changes voters has no mark': 5,
  'a write changes at most one voter': 3,
  'a write needs a majority': 3,
};

test.for(Object.keys(NEEDED) as PairRule[])('they fork without "%s"', (without) => {
  const result = explore(pairModel({ ...BOUNDS, writes: 4, without }));
  expect(stepsOf(result)).toHaveLength(NEEDED[without]);
});

test('states with equal keys behave alike', () => {
  const model = pairModel({ ...BOUNDS, writes: 2 });
  expect(explore(withCheckedKeys(model)).counterexample).toEqual([]);
});
