import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Xoshiro128 } from '../../core/index.ts';
import {
  COOLED,
  STOP_RULES,
  stopRule,
  type StopRuleName,
  type RoundFeedback,
} from './stop-rule.ts';

const random = new Xoshiro128(1);
const useful: RoundFeedback = { sent: 1, useful: 1, useless: 0 };
const useless: RoundFeedback = { sent: 1, useful: 0, useless: 1 };
const unanswered: RoundFeedback = { sent: 1, useful: 0, useless: 0 };

/** Number of rounds in which a node sends; Infinity if it does not stop. */
function roundsUntilStop(
  name: StopRuleName,
  k: number | undefined,
  rounds: readonly RoundFeedback[],
): number {
  const rule = stopRule(name, k);
  let counter = 0;
  for (const [i, feedback] of rounds.entries()) {
    counter = rule.afterRound(counter, feedback, random);
    if (counter === COOLED) return i + 1;
  }
  return Infinity;
}

const long = (feedback: RoundFeedback): RoundFeedback[] =>
  Array.from({ length: 50 }, () => feedback);

test.each<[StopRuleName, number | undefined, RoundFeedback[], number]>([
  ['none', undefined, long(useless), Infinity],
  ['infect-and-die', undefined, long(useful), 1],
  ['blind-counter', 3, long(useful), 3],
  ['blind-coin', 1, long(useful), 1],
  ['feedback-counter', 3, long(useful), Infinity],
  ['feedback-counter', 3, long(useless), 3],
  ['feedback-counter', 2, [useless, useful, useless, useful, useless, useless], 6],
  ['feedback-counter', 2, [useless, { sent: 3, useful: 1, useless: 2 }, useless, useless], 4],
  ['feedback-counter', 2, [{ sent: 3, useful: 0, useless: 3 }, useless], 2],
  ['feedback-counter', 1, long(unanswered), Infinity],
  ['feedback-coin', 1, long(useful), Infinity],
  ['feedback-coin', 1, [useful, useless], 2],
  ['transmit-limited', 7, long({ sent: 3, useful: 0, useless: 0 }), 3],
])('%s, k = %s: %j ends after %s', (name, k, rounds, ends) => {
  expect(roundsUntilStop(name, k, rounds)).toBe(ends);
});

test.each(['blind-coin', 'feedback-coin'] as const)(
  '%s stops after k rounds on average',
  (name) => {
    const runs = 3000;
    let sum = 0;
    for (let i = 0; i < runs; i++) sum += roundsUntilStop(name, 4, long(useless));
    expect(sum / runs).toBeGreaterThan(4 - 0.2);
    expect(sum / runs).toBeLessThan(4 + 0.2);
  },
);

test('a rule with a parameter needs a valid k', () => {
  for (const name of STOP_RULES) {
    if (name === 'none' || name === 'infect-and-die') {
      expect(stopRule(name).k).toBeNull();
      continue;
    }
    expect(stopRule(name, 2).k).toBe(2);
    for (const k of [undefined, 0, 1.5, 1001])
      expect(() => stopRule(name, k)).toThrow(withCode('BAD_OPTION', /^k: /));
  }
});
