/**
 * Formulas for a rumor among n nodes in synchronous rounds with uniform random contacts.
 *
 * Rounds until all nodes know: Pittel (1987) for push, the corresponding formula for pull, Karp et
 * al. (2000) for push-pull; all up to a constant. Residue: infect-and-die leaves s = e^(−k(1−s)),
 * because that is the chance to be missed by all k(1−s)·n messages. By the same argument, any push
 * leaves s = e^(−m) for m messages per node (Demers et al. 1987, section 1.4).
 *
 * With loss only the messages that arrive count. Rounds: by the method of Doerr and Kostrygin,
 * "Randomized Rumor Spreading Revisited" (ICALP 2017).
 */
import { exp, ln, log2 } from '../../../core/index.ts';
import type { StopRuleName } from '../../../systems/rumor/stop-rule.ts';
import type { RumorMode } from '../../../systems/rumor/config.ts';

export interface Prediction {
  readonly value: number;
  readonly formula: string;
  /** True if the formula lacks an unknown additive constant, so it predicts only the slope in n. */
  readonly isUpToConstant?: boolean;
}

/**
 * Rounds until all nodes have the rumor, up to a constant that grows with the loss; undefined if
 * there is no formula.
 *
 * @param loss probability that a message is lost; a pull needs two messages
 */
export function roundsInTheory(
  mode: RumorMode,
  fanout: number,
  nodes: number,
  loss = 0,
): Prediction | undefined {
  if (nodes < 3) return undefined; // ln ln n is not defined.
  if (mode !== 'push' && fanout !== 1) return undefined;
  if (loss > 0) return roundsWithLoss(mode, fanout, nodes, 1 - loss);
  if (mode === 'push') {
    const value = ln(nodes) / ln(fanout + 1) + ln(nodes) / fanout;
    const share = fanout === 1 ? '' : ` / ${fanout}`;
    return slope(value, `log${fanout + 1} n + ln n${share}`);
  }
  if (mode === 'pull') return slope(log2(nodes) + log2(ln(nodes)), 'log2 n + log2 ln n');
  return slope(ln(nodes) / ln(3) + log2(ln(nodes)), 'log3 n + log2 ln n');
}

function slope(value: number, formula: string): Prediction {
  return { value, formula, isUpToConstant: true };
}

/**
 * Few nodes know: their number grows by a factor each round. Few do not: their number shrinks by
 * one. With loss, both take logarithmic time in every mode.
 */
function roundsWithLoss(mode: RumorMode, fanout: number, nodes: number, q: number): Prediction {
  const pushes = mode === 'pull' ? 0 : fanout * q;
  const pulls = mode === 'push' ? 0 : q * q;
  const growth = 1 + pushes + pulls;
  const decay = pushes - ln(1 - pulls);
  const value = ln(nodes) / ln(growth) + ln(nodes) / decay;
  return slope(value, `log${short(growth)} n + ln n / ${short(decay)}`);
}

/**
 * Fraction of nodes that a push never reaches; undefined if there is no formula.
 *
 * @param messagesPerNode as measured
 */
export function residueInTheory(
  mode: RumorMode,
  fanout: number,
  stop: StopRuleName,
  messagesPerNode: number,
  loss = 0,
): Prediction | undefined {
  if (mode !== 'push' || stop === 'none') return undefined;
  const factor = loss === 0 ? '' : `${short(1 - loss)}·`;
  if (stop !== 'infect-and-die') {
    const value = exp(-messagesPerNode * (1 - loss));
    return { value, formula: `e^(−${factor}messages/node)` };
  }
  const residue = fixedPoint(fanout * (1 - loss));
  const formula = `s = e^(−${short(fanout * (1 - loss))}(1−s))`;
  if (loss === 0) return { value: residue, formula };
  const lost = extinction(fanout, loss);
  return {
    value: lost + (1 - lost) * residue,
    formula: `d + (1−d)s, ${formula}, d = (${short(loss)} + ${factor}d)^${fanout}`,
  };
}

/** A number with at most three decimals. */
function short(value: number): string {
  return String(Math.round(value * 1000) / 1000);
}

/** Messages per node under infect-and-die: each node that learns the rumor sends it k times. */
export function infectAndDieMessages(fanout: number): number {
  return fanout * (1 - fixedPoint(fanout));
}

/** The smallest s with s = e^(−factor·(1−s)). */
export function fixedPoint(factor: number): number {
  if (factor <= 1) return 1;
  return smallestFixedPoint((s) => {
    const value = exp(-factor * (1 - s));
    return [value, factor * value];
  });
}

/** Probability that a rumor ends in its first rounds, because all its messages were lost. */
function extinction(fanout: number, loss: number): number {
  const arriving = 1 - loss;
  if (fanout * arriving <= 1) return 1;
  return smallestFixedPoint((d) => {
    const missed = loss + arriving * d;
    const value = exp(fanout * ln(missed));
    return [value, (fanout * arriving * value) / missed];
  });
}

/** Newton's method from 0 upwards, for a convex function that is given with its slope. */
function smallestFixedPoint(f: (x: number) => readonly [value: number, slope: number]): number {
  let x = 0;
  for (;;) {
    const [value, slope] = f(x);
    const next = x + (value - x) / (1 - slope);
    if (!(next > x)) return x;
    x = next;
  }
}
