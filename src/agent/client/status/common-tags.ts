/**
 * Finds the tags that a group of members has in common.
 *
 * Each tag value gets a one-sided Fisher's exact test, with a Bonferroni correction for the number
 * of values. The strongest one's members are then set aside, and the search repeats for the rest.
 * That finds two lost zones, but doesn't also blame each rack in them. A tag must also stand out
 * against the fleet as it was when its own members were affected.
 */
import type { Tags } from '../../../membership/members/member-info.ts';
import type { CommonTag } from './cluster-status.ts';
import type { Bystanders, Subject } from './past-fleet.ts';
import { isZone } from './tag-kinds.ts';

type Tag = Pick<CommonTag, 'key' | 'value'>;

export interface Tagged {
  readonly tags: Tags;
}

/** Keys that divide members into groups, unlike IDs. Fewest values first, but constants last. */
export function groupingKeys(members: readonly Tagged[]): string[] {
  const holders = new Map<string, Tagged[]>();
  for (const member of members) {
    for (const key of Object.keys(member.tags)) {
      holders.getOrInsertComputed(key, () => []).push(member);
    }
  }
  return Array.from(holders, ([key, some]) => ({ key, some, values: tally(some, key).size }))
    .filter(({ some, values }) => values === 1 || values <= UNIQUE_SHARE * some.length)
    .map(({ key, values }) => ({ key, rank: values === 1 ? members.length : values }))
    .sort((a, b) => a.rank - b.rank || (a.key < b.key ? -1 : 1))
    .map(({ key }) => key);
}

export function commonTags(
  group: readonly Subject[],
  bystanders: Bystanders,
  keys: readonly string[],
): CommonTag[] {
  const found: CommonTag[] = [];
  const isUnexplained = (member: Tagged): boolean => !found.some((tag) => has(tag)(member));
  let unexplained = group;
  for (
    let tries = 0;
    tries < 2 * COMMON_MAX && found.length < COMMON_MAX && unexplained.length > 1;
    tries++
  ) {
    const [best] = significantTags(
      unexplained,
      bystanders(unexplained).filter(isUnexplained),
      keys,
    );
    if (best === undefined) break;
    const holders = group.filter(has(best));
    const others = bystanders(holders);
    const confirmed = significantTags(unexplained, others.filter(isUnexplained), keys);
    if (confirmed.some(({ key, value }) => key === best.key && value === best.value))
      found.push({
        ...best,
        count: holders.length,
        total: holders.length + others.filter(has(best)).length,
      });
    unexplained = unexplained.filter((member) => !has(best)(member));
  }
  return found;
}

export function has({ key, value }: Tag): (member: Tagged) => boolean {
  return ({ tags }) => tags[key] === value;
}

/** Other tags that select exactly the same members. */
export function equivalentTags(
  tag: Tag,
  members: readonly Subject[],
  keys: readonly string[],
): Tag[] {
  const { tags } = members.find(has(tag))!;
  const isUncertain = members.some((member) => member.isUncertain);
  return keys
    .filter((key) => key !== tag.key && Object.hasOwn(tags, key) && (!isUncertain || isZone(key)))
    .map((key) => ({ key, value: tags[key]! }))
    .filter((other) => members.every((member) => has(other)(member) === has(tag)(member)))
    .slice(0, COMMON_MAX - 1);
}

/** Most significant first. */
function significantTags(
  group: readonly Tagged[],
  others: readonly Subject[],
  keys: readonly string[],
): Tag[] {
  const size = group.length + others.length;
  const uncertain = others.filter(({ isUncertain }) => isUncertain);
  const tallies = keys.map((key) => {
    const inGroup = tally(group, key);
    return {
      key,
      inGroup,
      overall: tally(others, key, new Map(inGroup)),
      inDoubt: tally(uncertain, key),
    };
  });
  const tests = tallies.reduce((sum, { overall }) => sum + overall.size, 0);
  const logChance = hypergeometricTail(size, group.length);
  const found: (readonly [chance: number, Tag])[] = [];
  for (const { key, inDoubt, inGroup, overall } of tallies) {
    for (const [value, count] of inGroup) {
      let total = overall.get(value)!;
      // Members whose tags are uncertain may all have had this one. Only a lost zone is safe.
      if (!isZone(key) || count <= total / 2) total += uncertain.length - (inDoubt.get(value) ?? 0);
      if (count * (size - total) < RISK_RATIO_MIN * (group.length - count) * total) continue;
      const chance = logChance(total, count);
      if (chance < Math.log(CHANCE_MAX / tests)) found.push([chance, { key, value }]);
    }
  }
  return found.sort(([a], [b]) => a - b).map(([, tag]) => tag);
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
export function tally(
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
export const COMMON_MAX = 3;
