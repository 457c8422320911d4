/**
 * Finds the tags that a group of members has in common.
 *
 * Each tag value gets a one-sided Fisher's exact test, with a Bonferroni correction for the number
 * of values. The strongest one's members are then set aside, and the search repeats for the rest.
 * That finds two lost zones, but doesn't also blame each rack in them.
 */
import type { Tags } from '../../../membership/members/member-info.ts';
import type { CommonTag } from './cluster-status.ts';

interface Tagged {
  readonly tags: Tags;
}

/** Number of members by tag key and value. */
export type Tally = Map<string, Map<string, number>>;

export function tally(members: readonly Tagged[], keys?: readonly string[]): Tally {
  const counts: Tally = new Map();
  for (const { tags } of members) {
    for (const key of keys ?? Object.keys(tags)) {
      if (!Object.hasOwn(tags, key)) continue;
      const values = counts.get(key) ?? counts.set(key, new Map()).get(key)!;
      values.set(tags[key]!, (values.get(tags[key]!) ?? 0) + 1);
    }
  }
  return counts;
}

/** Keys that divide members into groups, unlike IDs. Those with the fewest values come first. */
export function groupingKeys(members: readonly Tagged[]): string[] {
  return [...tally(members)]
    .filter(([, values]) => values.size <= Math.max(1, UNIQUE_SHARE * sum(values.values())))
    .sort(([a, x], [b, y]) => x.size - y.size || (a < b ? -1 : 1))
    .map(([key]) => key);
}

export function commonTags(
  group: readonly Tagged[],
  others: readonly Tagged[],
  keys: readonly string[],
): CommonTag[] {
  const found: CommonTag[] = [];
  let [unexplained, rest] = [group, others];
  while (found.length < COMMON_MAX) {
    const best = strongestTag(unexplained, rest, keys);
    if (best === undefined) break;
    const has = ({ tags }: Tagged): boolean => tags[best.key] === best.value;
    const count = group.filter(has).length;
    found.push({ ...best, count, total: count + others.filter(has).length });
    unexplained = unexplained.filter((member) => !has(member));
    rest = rest.filter((member) => !has(member));
  }
  return found;
}

function strongestTag(
  group: readonly Tagged[],
  others: readonly Tagged[],
  keys: readonly string[],
): Pick<CommonTag, 'key' | 'value'> | undefined {
  if (group.length < 2 || others.length === 0) return undefined;
  const size = group.length + others.length;
  const [inGroup, overall] = [tally(group, keys), tally([...group, ...others], keys)];
  const tests = sum(Array.from(overall.values(), (values) => values.size));
  const logChance = hypergeometricTail(size, group.length);
  let [best, least] = [undefined as ReturnType<typeof strongestTag>, Math.log(CHANCE_MAX / tests)];
  for (const key of keys) {
    for (const [value, count] of inGroup.get(key) ?? []) {
      const total = overall.get(key)!.get(value)!;
      if (count * (size - total) < RISK_RATIO_MIN * (group.length - count) * total) continue;
      const chance = logChance(total, count);
      if (chance < least) [best, least] = [{ key, value }, chance];
    }
  }
  return best;
}

/** The log of the probability that `drawn` of `size` members include `count` or more of `total`. */
function hypergeometricTail(size: number, drawn: number): (total: number, count: number) => number {
  const logFactorial = new Float64Array(size + 1);
  for (let n = 2; n <= size; n++) logFactorial[n] = logFactorial[n - 1]! + Math.log(n);
  const logChoose = (n: number, k: number): number =>
    logFactorial[n]! - logFactorial[k]! - logFactorial[n - k]!;
  return (total, count) => {
    const logWays = (k: number): number => logChoose(total, k) + logChoose(size - total, drawn - k);
    // Relative to the first term, because the terms themselves underflow.
    let relative = 0;
    for (let k = count; k <= Math.min(total, drawn); k++) {
      relative += Math.exp(logWays(k) - logWays(count));
    }
    return logWays(count) + Math.log(relative) - logChoose(size, drawn);
  };
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0);
}

/** Values per member above which a tag is an ID. A `host` tag shared by two processes is not. */
const UNIQUE_SHARE = 0.8;
/** Upper bound on the probability of blaming any tag for random failures. */
const CHANCE_MAX = 0.005;
/** Among thousands of members, even a difference too small to matter is significant. */
const RISK_RATIO_MIN = 2;
/** As many as fit in a sentence. */
const COMMON_MAX = 3;
