/** Finds the old failures that stay a warning: a third of a role, or most members with a tag. */
import { isLive } from '../../../membership/api/member.ts';
import type { Casualty } from './casualties.ts';
import type { CommonTag } from './cluster-status.ts';
import { COMMON_MAX, has, tally } from './common-tags.ts';
import type { Facts } from './facts.ts';
import { bystandersOf, type Subject } from './past-fleet.ts';
import { isZone, roleOf } from './tag-kinds.ts';

export function lostGroups(
  facts: Facts,
  unreplaced: readonly Casualty[],
  keys: readonly string[],
): { readonly members: Casualty[]; readonly tags: CommonTag[] } {
  const roles = shortRoles(facts, unreplaced);
  const tags = lostTags(facts, unreplaced, keys);
  const members = unreplaced.filter(
    (member) => roles.has(roleOf(member.tags)) || tags.some((tag) => has(tag)(member)),
  );
  return { members, tags };
}

/** The roles that lack at least a third of their members. */
function shortRoles({ members }: Facts, unreplaced: readonly Subject[]): Set<string> {
  if (unreplaced.length === 0) return new Set();
  const live = Map.groupBy(members.filter(isLive), ({ tags }) => roleOf(tags));
  return new Set(
    [...Map.groupBy(unreplaced, ({ tags }) => roleOf(tags))]
      .filter(([role, down]) => 2 * down.length >= (live.get(role)?.length ?? 0))
      .map(([role]) => role),
  );
}

/** Largest loss first. Skips a tag that the earlier ones explain, such as a zone's rack. */
function lostTags(
  facts: Facts,
  unreplaced: readonly Subject[],
  keys: readonly string[],
): CommonTag[] {
  if (unreplaced.length < 2) return [];
  const live = facts.members.filter(isLive);
  const candidates = keys
    .flatMap((key) => {
      const alive = tally(live, key);
      return Array.from(tally(unreplaced, key), ([value, count]) => ({
        key,
        value,
        count,
        excess: count - (alive.get(value) ?? 0),
      }));
    })
    .filter(({ count, excess }) => count > 1 && excess > 0)
    .sort((a, b) => b.excess - a.excess);
  const bystanders = bystandersOf(facts, new Set(unreplaced.map(({ name }) => name)));
  const found: CommonTag[] = [];
  for (const tag of candidates.slice(0, CANDIDATES_MAX)) {
    const { count, key, value } = tag;
    const holders = unreplaced.filter(has(tag));
    const explained = holders.filter((member) => found.some((each) => has(each)(member)));
    if (found.length === COMMON_MAX || explained.length >= count / 2) continue;
    const others = bystanders(holders);
    const spared = others.filter((each) => has(tag)(each) || (each.isUncertain && !isZone(key)));
    if (count > spared.length)
      found.push({ key, value, count, total: count + others.filter(has(tag)).length });
  }
  return found;
}

/** Each costs a pass over all members. This leaves room for a day's worth of old versions. */
const CANDIDATES_MAX = 24;
