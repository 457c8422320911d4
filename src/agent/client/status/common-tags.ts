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

/** Keys that divide members into groups, unlike IDs. Fewest values first, but constants last. */
export function groupingKeys(members: readonly Tagged[]): string[] {
  const holders = new Map<string, Tagged[]>();
  for (const member of members) {
    for (const key of Object.keys(member.tags)) {
      (holders.get(key) ?? holders.set(key, []).get(key)!).push(member);
    }
  }
  return Array.from(holders, ([key, some]) => ({ key, some, values: tally(some, key).size }))
    .filter(({ some, values }) => values === 1 || values <= UNIQUE_SHARE * some.length)
    .map(({ key, values }) => ({ key, rank: values === 1 ? members.length : values }))
    .sort((a, b) => a.rank - b.rank || (a.key < b.key ? -1 : 1))
    .map(({ key }) => key);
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
  const tallies = keys.map((key) => {
    const inGroup = tally(group, key);
    return { key, inGroup, overall: tally(others, key, new Map(inGroup)) };
  });
  const tests = tallies.reduce((sum, { overall }) => sum + overall.size, 0);
  const logChance = hypergeometricTail(size, group.length);
  let [best, least] = [undefined as ReturnType<typeof strongestTag>, Math.log(CHANCE_MAX / tests)];
  for (const { key, inGroup, overall } of tallies) {
    for (const [value, count] of inGroup) {
      const total = overall.get(value)!;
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

/** Adds the number of members with each value to `counts`. */
function tally(
  members: readonly Tagged[],
  key: string,
  counts = new Map<string, number>(),
): Map<string, number> {
  for (const { tags } of members) {
    const value = tags[key];
    // A key such as `constructor` also finds inherited properties.
    if (typeof value === 'string') counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  return counts;
}

/** Values per member above which a tag is an ID. A `host` tag shared by two processes is not. */
const UNIQUE_SHARE = 0.8;
/** Upper bound on the probability of blaming any tag for random failures. */
const CHANCE_MAX = 0.005;
/** Among thousands of members, even a difference too small to matter is significant. */
const RISK_RATIO_MIN = 2;
/** As many as fit in a sentence. */
const COMMON_MAX = 3;
