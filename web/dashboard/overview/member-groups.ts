/** Splits members into a bounded number of groups by the value of one tag. */
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { stillFlapping } from '../status.ts';
import { compare } from '../natural-order.ts';

/** Kinds of tile, in drawing order. */
export const LOOKS = ['dead', 'suspect', 'unsound', 'flapping', 'alive', 'long-dead'] as const;
export type Look = (typeof LOOKS)[number];

export interface GroupFilter {
  /** Undefined if members aren't grouped. */
  readonly key: string | undefined;
  /** One value, except in the overflow group. Undefined stands for a missing tag. */
  readonly values: readonly (string | undefined)[];
}

export interface TileGroup extends GroupFilter {
  readonly size: number;
  /** The members with each look, in drawing order. No run is empty. */
  readonly runs: readonly { readonly look: Look; readonly members: readonly ListedMember[] }[];
}

/** Sorts groups by value. If there are too many, the least affected share an overflow group. */
export function groupMembers(
  members: readonly ListedMember[],
  key: string | undefined,
  lookOf: (member: ListedMember) => Look,
): TileGroup[] {
  const isAffected = (member: ListedMember): boolean => !CALM.has(lookOf(member));
  const byValue = Map.groupBy(members, (member) => tagValue(member, key));
  const ranked = Array.from(byValue, ([value, all]) => {
    return { value, all, affected: all.filter(isAffected).length };
  }).sort((a, b) => b.affected - a.affected || b.all.length - a.all.length);
  const overflow = ranked.length > GROUPS_MAX ? [ranked.splice(GROUPS_MAX - 1)] : [];
  ranked.sort((a, b) => compareValues(a.value, b.value));
  return [...ranked.map((part) => [part]), ...overflow].map((parts) => {
    const grouped = parts.flatMap(({ all }) => all);
    const byLook = Map.groupBy(grouped, lookOf);
    const looks = LOOKS.filter((look) => byLook.has(look));
    return {
      key,
      values: parts.map(({ value }) => value),
      size: grouped.length,
      runs: looks.map((look) => ({ look, members: byLook.get(look)! })),
    };
  });
}

/** Returns a function that classifies running and dead members. */
export function looksIn(
  members: readonly ListedMember[],
  summary: ClusterStatus,
  now: number,
): (member: ListedMember) => Look {
  const repeaters = new Set(
    summary.repeatingNames ?? stillFlapping(summary).map(({ name }) => name),
  );
  const isRecent = ({ since }: ListedMember): boolean =>
    since !== null && now - since <= summary.recentMs;
  // Failures from before the agent joined have no time. They are old if the summary has no others.
  const witnessed = members.filter((member) => member.status === 'dead' && isRecent(member));
  const hasUnwitnessed = summary.failed.count > witnessed.length;
  return (member) => {
    const { name, since } = member;
    const status = shownStatus(member);
    if (status === 'alive') return repeaters.has(name) ? 'flapping' : status;
    if (status === 'suspect' || status === 'unsound') return status;
    const { failed, lost } = summary;
    if (lost.common.some(({ key, value }) => tagValue(member, key) === value)) return 'dead';
    const isReplaced =
      Boolean(summary.replaced) &&
      failed.count === failed.names.length &&
      !failed.names.includes(name);
    return !isReplaced && (isRecent(member) || (since === null && hasUnwitnessed))
      ? 'dead'
      : 'long-dead';
  };
}

export function tagValue({ tags }: ListedMember, key: string | undefined): string | undefined {
  return key !== undefined && Object.hasOwn(tags, key) ? tags[key] : undefined;
}

/** Sorts `2.9` before `2.10`, and a missing value last. */
export function compareValues(a: string | undefined, b: string | undefined): number {
  if (a !== undefined && b !== undefined) return compare(a, b);
  return Number(a === undefined) - Number(b === undefined);
}

const CALM: ReadonlySet<Look> = new Set(['alive', 'long-dead']);
/** Two or three rows on a laptop. */
const GROUPS_MAX = 12;
