import { describe, expect, test } from 'vitest';
import { copiesModel } from './copies-model.ts';
import { ALL_DISKS, EXEMPTIONS, PAIR_WITH_DISKS, SMALLEST } from './copies-rules.ts';
import type { Exemption, Rule, Setup } from './copies-rules.ts';
import { deployModel } from './deploy-model.ts';
import { explore, stepsOf, withCheckedKeys, type Result } from './explorer.ts';

type Bounds = Partial<Setup>;

const TWO_LEADERS: Bounds = { leaders: 2 };
const PAIR: Bounds = { disks: PAIR_WITH_DISKS, ends: 2, restarts: 1 };
const DURABLE_PAIR: Bounds = { ...PAIR, isDurable: true };
const LATE_FAULTS: Bounds = { startsCalm: true, ends: 2, restarts: 1 };
const THREE_DISKS: Bounds = { ...LATE_FAULTS, disks: ALL_DISKS, ends: 3 };
const LAST_HAS_DISK: Bounds = { ...LATE_FAULTS, disks: [false, false, true], isDurable: true };

function search(bounds: Bounds): Result {
  return explore(copiesModel({ ...SMALLEST, ...bounds }));
}

describe('with all rules, no holder misses a confirmed write', () => {
  const LATER = 'a read in a later term';
  const ENDED = 'a read after all copies ended';
  const RIVALS = 'a write at two leaders';

  test.for<[string, Bounds, number, string[]]>([
    ['two leaders', TWO_LEADERS, 53_119, [LATER, RIVALS]],
    ['one end, and no exemption', { ends: 1, exemptions: [] }, 5547, [LATER]],
    ['three ends', { ends: 3 }, 8921, [LATER, ENDED, 'all copies lost', 'heir lost']],
    ['a pair', { ...PAIR, ...TWO_LEADERS }, 59_995, [ENDED, RIVALS, 'not durable']],
    [
      'a durable pair, and no exemption',
      { ...DURABLE_PAIR, ...TWO_LEADERS, exemptions: [] },
      37_097,
      [ENDED, RIVALS],
    ],
    ['three disks', THREE_DISKS, 63_740, ['disk of a crashed copy']],
    [
      'three disks, and a durable write',
      { ...THREE_DISKS, isDurable: true },
      32_184,
      [ENDED, 'heir not reached'],
    ],
  ])('%s', ([, bounds, states, milestones]) => {
    const result = search(bounds);
    expect(result.counterexample).toEqual([]);
    expect(result.milestones).toEqual(expect.arrayContaining(milestones));
    expect(result.states).toBe(states);
  });
});

/** Another rule already does their job, as far as this invariant goes. */
const REDUNDANT = ['no confirmation before recovery', 'a joining member adopts the term'] as const;
type RepairRule = 'a departed copy is repaired' | 'a single copy is repaired';
type NeededRule = Exclude<Rule, (typeof REDUNDANT)[number] | RepairRule>;

/** Bounds that show the need for each rule, and the steps of the shortest counterexample. */
const NEEDED: Record<NeededRule, [Bounds, number]> = {
  'recorded copies acknowledge': [{}, 9],
  'wanted copies acknowledge': [{}, 11],
  'joining members acknowledge': [{}, 11],
  'no confirmation with an empty list': [{}, 2],
  'no acknowledgement in an old term': [TWO_LEADERS, 9],
  'no write in an old term': [TWO_LEADERS, 9],
  'a higher term deposes a leader': [TWO_LEADERS, 9],
  'the writer flushes a durable write': [DURABLE_PAIR, 10],
  'the leader flushes a durable write': [DURABLE_PAIR, 12],
  'a member flushes a durable write': [DURABLE_PAIR, 12],
  'one change at a time': [{}, 12],
  'no invitation before recovery': [LATE_FAULTS, 15],
  'no change before recovery': [{}, 11],
  'a joining member pulls': [{}, 11],
  'a joining member flushes': [LAST_HAS_DISK, 15],
  'the leader flushes before it records itself': [LAST_HAS_DISK, 16],
  'the last member stays unless the leader is alone': [{ ends: 1, exemptions: [] }, 8],
  'the source adopts the term': [TWO_LEADERS, 9],
  'the leader pulls from the source': [{}, 9],
  'the source is a recorded copy': [LATE_FAULTS, 11],
  'copies are gone for certain': [{}, 9],
  'the leader pulls from live members': [LATE_FAULTS, 13],
  'the pulls start again when a member leaves': [{ ...LATE_FAULTS, ends: 3, restarts: 2 }, 15],
  'the leader waits for a disk': [DURABLE_PAIR, 10],
  'only the leaving of every copy excuses the disks': [DURABLE_PAIR, 12],
  'a leaving process hands over': [{ ends: 2 }, 11],
  'a leaving process flushes': [PAIR, 10],
  'no acknowledgement after the hand-over': [{ ends: 2 }, 12],
  'no grant in an old term': [TWO_LEADERS, 7],
  'no read before recovery': [{}, 8],
  'a holder pulls': [{}, 7],
  'a holder uses no list from before its grant': [{}, 11],
};

test.for(Object.keys(NEEDED) as NeededRule[])('a write is lost without "%s"', (without) => {
  const [bounds, steps] = NEEDED[without];
  const result = search({ ...bounds, without });
  expect(stepsOf(result)).toHaveLength(steps);
});

test.for(REDUNDANT)('no write is lost without "%s"', (without) => {
  expect(search({ ...TWO_LEADERS, without }).counterexample).toEqual([]);
});

test.for<[Exemption, Bounds, number]>([
  ['all copies lost', LATE_FAULTS, 11],
  ['not durable', { ...LATE_FAULTS, ...PAIR }, 12],
  ['disk of a crashed copy', { ...LATE_FAULTS, ...PAIR }, 12],
  ['heir lost', LATE_FAULTS, 11],
  ['heir not reached', LATE_FAULTS, 12],
])('the guarantee needs the exemption "%s"', ([exemption, bounds, steps]) => {
  const result = search({ ...bounds, exemptions: EXEMPTIONS.filter((each) => each !== exemption) });
  expect(stepsOf(result)).toHaveLength(steps);
});

test('a durable write is lost if one leaving copy excuses the disks of all', () => {
  const without = 'only the leaving of every copy excuses the disks';
  expect(search({ ...LATE_FAULTS, ...DURABLE_PAIR, without }).counterexample).toEqual([
    'A leads term 1',
    'B joins A',
    'A wants {A, B}',
    'the record becomes {A, B}',
    'A learns that {A, B} is recorded',
    'A writes, and sends the write to the leader of term 1',
    'B acknowledges the write in term 1',
    'A confirms the write in term 1',
    'A hands over to B, and leaves',
    'B crashes',
    'C starts without a disk',
    'C takes the record in term 2, and finds {A, B}',
    'C recovers without a copy, having reached {}',
    'a holder in term 2 reads the map of C, without the write',
  ]);
});

describe('a deploy while locks are idle', () => {
  test.for([
    [2, 357],
    [3, 8269],
  ] as const)('of %i processes always leaves a recorded copy running', ([processes, states]) => {
    const expected = { states, milestones: ['a complete deploy'], counterexample: [] };
    expect(explore(deployModel(processes))).toEqual(expected);
  });

  test.for<[RepairRule, number, number]>([
    ['a departed copy is repaired', 3, 11],
    ['a single copy is repaired', 2, 16],
  ])('ends all copies without "%s"', ([without, processes, steps]) => {
    const result = explore(deployModel(processes, without));
    expect(stepsOf(result)).toHaveLength(steps);
  });
});

test('states with equal keys behave alike', () => {
  const model = copiesModel({ ...SMALLEST, ...LATE_FAULTS, ...PAIR, ...TWO_LEADERS });
  expect(explore(withCheckedKeys(model)).counterexample).toEqual([]);
});
