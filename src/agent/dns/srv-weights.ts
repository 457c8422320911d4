/**
 * Returns the smallest SRV weights that keep these ratios for every proxy.
 *
 * HAProxy reads only the upper byte, so they are multiples of 256 if possible. nginx's consistent
 * hashing takes 2.5 kB for each unit of weight, so they are no larger than necessary.
 */
export function srvWeights(weights: readonly number[]): number[] {
  const distinct = [...new Set(weights)];
  const heaviest = distinct.reduce((most, weight) => Math.max(most, weight), 0);
  for (let steps = 1; steps * STEP <= WEIGHT_MAX; steps++) {
    const scale = steps / heaviest;
    if (distinct.every((weight) => isNearlyWhole(weight * scale)))
      return weights.map((weight) => STEP * Math.round(weight * scale));
  }
  return weights.map((weight) => Math.ceil((weight / heaviest) * WEIGHT_MAX));
}

function isNearlyWhole(value: number): boolean {
  return Math.abs(Math.round(value) - value) <= TOLERANCE * value;
}

const STEP = 256;
const WEIGHT_MAX = 65_535;
/** Largest relative error of a weight. */
const TOLERANCE = 0.02;
