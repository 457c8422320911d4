/**
 * Random numbers of hits. Small ones come from single draws. Large ones come from a normal
 * distribution with the exact mean and variance, because its error is far below their own spread.
 */
import { exp, ln, type Random } from '../../../core/index.ts';

/** From here on, the standard deviation is above 100 and the distribution almost symmetric. */
const LARGE = 10_000;
/** Below this chance of a hit, two logarithms cost less than the misses before the next hit. */
const RARE = 1 / 12;

/** Number of successes in `trials`, each with the probability `p`. */
export function binomial(trials: number, p: number, random: Random): number {
  if (p > 0.5) return trials - binomial(trials, 1 - p, random);
  const mean = trials * p;
  if (mean > LARGE) return rounded(mean, mean * (1 - p), trials, random);
  let successes = 0;
  for (let left = trials - failures(p, random); left > 0; left -= 1 + failures(p, random)) {
    successes++;
  }
  return successes;
}

/**
 * Number of different cells that are hit. Each throw hits a cell with the probability 1 / `limit`.
 */
export function cellsHit(cells: number, limit: number, throws: number, random: Random): number {
  const missChance = exp(throws * ln(1 - 1 / limit));
  const missed = cells * missChance;
  if (cells - missed < LARGE || cells < 10 * LARGE)
    return hitOneByOne(cells, limit, throws, random);
  if (missed < LARGE) return cells - binomial(cells, missChance, random);
  // A hit of one cell is a miss of the others, so the variance is below that of `binomial`.
  const variance = missed * (1 - missChance - (missed * throws) / limit ** 2);
  return cells - rounded(missed, variance, cells, random);
}

function hitOneByOne(cells: number, limit: number, throws: number, random: Random): number {
  let missed = cells;
  let left = throws;
  for (; left > 0 && missed > limit * RARE; left--) {
    if (random.float() * limit < missed) missed--;
  }
  while (missed > 0) {
    left -= 1 + failures(missed / limit, random);
    if (left < 0) break;
    missed--;
  }
  return cells - missed;
}

/** Number of failures before the next success: a geometric distribution. */
function failures(p: number, random: Random): number {
  const perFailure = ln(1 - p);
  return perFailure === 0 ? Infinity : Math.floor(ln(1 - random.float()) / perFailure);
}

/** A whole number from 0 to `max`, normally distributed: the polar method of Marsaglia. */
function rounded(mean: number, variance: number, max: number, random: Random): number {
  for (;;) {
    const x = 2 * random.float() - 1;
    const y = 2 * random.float() - 1;
    const square = x * x + y * y;
    if (square >= 1 || square === 0) continue;
    const value = mean + x * Math.sqrt((-2 * ln(square) * variance) / square);
    return Math.max(0, Math.min(max, Math.round(value)));
  }
}
