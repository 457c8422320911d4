/** Describes a group of members: how many, since when, and what they have in common. */
import { ipOf } from '../../../core/index.ts';
import type { CommonTag, MemberGroup } from './cluster-status.ts';
import { COMMON_MAX, commonTags, equivalentTags, has } from './common-tags.ts';
import type { Bystanders, Subject } from './past-fleet.ts';

interface Context {
  readonly now: number;
  readonly keys: readonly string[];
  readonly bystanders: Bystanders;
}

export function describeGroup(
  group: readonly Subject[],
  { bystanders, keys, now }: Context,
  common: readonly CommonTag[] = commonTags(group, bystanders, keys),
): MemberGroup {
  const ages = group
    .map(({ at = NaN, name }) => ({ name, ms: Math.max(0, now - at) }))
    .sort((a, b) => a.ms - b.ms || 0);
  const hasTimes = ages.length > 0 && !ages.some(({ ms }) => Number.isNaN(ms));
  const [first] = common;
  const equivalent = first
    ? equivalentTags(first, [...group, ...bystanders(group.filter(has(first)))], keys)
    : [];
  const hosts = wholeHosts(group, bystanders);
  return {
    count: group.length,
    names: ages.slice(0, NAMES_MAX).map(({ name }) => name),
    firstAgoMs: hasTimes ? ages.at(-1)!.ms : null,
    lastAgoMs: hasTimes ? ages[0]!.ms : null,
    common,
    ...(equivalent.length > 0 && { equivalent }),
    ...(hosts.length > 0 && { hosts }),
  };
}

/** Hosts with several members that are all in the group, if a few such hosts are most of it. */
function wholeHosts(
  group: readonly Subject[],
  bystanders: Bystanders,
): NonNullable<MemberGroup['hosts']> {
  const hosts = [...Map.groupBy(group, hostOf)]
    .filter(([host, members]) => host !== '' && members.length > 1)
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, COMMON_MAX)
    .filter(([host, members]) => {
      const others = bystanders(members);
      return others.length > 0 && others.every((other) => hostOf(other) !== host);
    })
    .map(([host, { length }]) => ({ host, count: length }));
  return hosts.reduce((sum, { count }) => sum + count, 0) > group.length / 2 ? hosts : [];
}

function hostOf({ address = '' }: Subject): string {
  return address && ipOf(address);
}

/** As many as fit in a sentence. */
const NAMES_MAX = 3;
