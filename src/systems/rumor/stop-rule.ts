/**
 * Rules for when a node stops spreading a rumor: rumor mongering of Demers et al., "Epidemic
 * Algorithms for Replicated Database Maintenance" (PODC 1987, section 1.4), infect-and-die, and the
 * transmit limit of SWIM.
 *
 * A node applies its rule after each round in which it sent the rumor. Feedback rules need a reply
 * from each receiver: did it know the rumor at the start of the round? Blind rules need none.
 *
 * With one contact per round the rules are those of the paper. With more contacts:
 * - a blind rule decides once per round, so k counts rounds;
 * - `feedback-coin` tosses a coin for each useless contact;
 * - `feedback-counter` rises once in a round without a useful contact, and a useful one resets it
 *   (the paper's footnote on pulls);
 * - `transmit-limited` can exceed its limit in the last round.
 */
import { UsageError, type Random } from '../../core/index.ts';

export const STOP_RULES = [
  'none',
  'infect-and-die',
  'blind-coin',
  'blind-counter',
  'feedback-coin',
  'feedback-counter',
  'transmit-limited',
] as const;
export type StopRuleName = (typeof STOP_RULES)[number];

export interface StopRule {
  readonly name: StopRuleName;
  /** Null for rules without a parameter. */
  readonly k: number | null;
  readonly needsFeedback: boolean;
  /**
   * Returns the new counter after a round in which the node sent the rumor, or {@link COOLED} if it
   * stops.
   *
   * @param counter of the previous round; 0 at first, at most {@link K_MAX}
   */
  afterRound(counter: number, feedback: RoundFeedback, random: Random): number;
}

/** Result of one round of one node for one rumor. */
export interface RoundFeedback {
  /** Number of contacts, at least 1. */
  readonly sent: number;
  /** Contacts that did not know the rumor. */
  readonly useful: number;
  /** Contacts that knew it. Replies can be lost, so `useful + useless` may be below `sent`. */
  readonly useless: number;
}

/** Counter of a node that has stopped. */
export const COOLED = -1;

/** Far above useful values: k = 5 already reaches 99.9 % of the nodes (Demers et al., table 1). */
export const K_MAX = 1000;

/**
 * @param k the limit of a counter, or 1 / probability of a coin; 1 … 1000
 * @throws UsageError BAD_OPTION
 */
export function stopRule(name: StopRuleName, k?: number): StopRule {
  const needsFeedback = name === 'feedback-coin' || name === 'feedback-counter';
  if (name === 'none') return { name, k: null, needsFeedback, afterRound: () => 0 };
  if (name === 'infect-and-die') {
    return { name, k: null, needsFeedback, afterRound: () => COOLED };
  }
  if (k === undefined || !Number.isInteger(k) || k < 1 || k > K_MAX) {
    throw new UsageError('BAD_OPTION', `k: ${name} needs a whole number from 1 to ${K_MAX}`);
  }
  return { name, k, needsFeedback, afterRound: AFTER_ROUND[name](k) };
}

type AfterRound = StopRule['afterRound'];

const AFTER_ROUND: Readonly<
  Record<Exclude<StopRuleName, 'none' | 'infect-and-die'>, (k: number) => AfterRound>
> = {
  'blind-coin': (k) => (counter, _feedback, random) => (random.below(k) === 0 ? COOLED : counter),

  'blind-counter': (k) => (counter) => coolAt(k, counter + 1),

  'feedback-coin':
    (k) =>
    (counter, { useless }, random) => {
      for (let i = 0; i < useless; i++) if (random.below(k) === 0) return COOLED;
      return counter;
    },

  'feedback-counter':
    (k) =>
    (counter, { useful, useless }) => {
      if (useful > 0) return 0;
      return useless > 0 ? coolAt(k, counter + 1) : counter;
    },

  'transmit-limited':
    (k) =>
    (counter, { sent }) =>
      coolAt(k, counter + sent),
};

function coolAt(k: number, count: number): number {
  return count >= k ? COOLED : count;
}
