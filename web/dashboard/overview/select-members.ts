/** Search, filter and order of the members table. */
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { byUrgency, shownSince, shownStatus } from '../../../src/agent/client/shown-status.ts';
import type { MembersByName } from '../agent/member-changes.ts';
import { matchesSearch } from '../search.ts';
import type { Status } from '../status.ts';
import { hasTags, type Tags } from '../../../src/membership/members/member-info.ts';
import { tagValue, type GroupFilter } from './member-groups.ts';
import { compare } from '../natural-order.ts';

export const COLUMNS = ['name', 'status', 'rtt', 'since', 'address', 'tags'] as const;
export type Column = (typeof COLUMNS)[number];

export interface Selection {
  /** Words that a member must contain, such as `web-1` or `zone=eu`. */
  readonly search: string;
  /** Empty: all. */
  readonly statuses: ReadonlySet<Status>;
  /** Tags that a member must have. */
  readonly tags: Tags;
  readonly group?: GroupFilter | undefined;
  readonly sort: Column;
  readonly isDescending: boolean;
}

/** @param failures failure counts of flapping members, which come first in the order by status */
export function selectMembers(
  all: MembersByName,
  selection: Selection,
  failures: ReadonlyMap<string, number> = new Map(),
): ListedMember[] {
  const { group, search, statuses, sort, isDescending } = selection;
  const values = new Set(group?.values);
  const found = [...all.values()].filter((member) => {
    if (statuses.size > 0 && !statuses.has(shownStatus(member))) return false;
    if (group !== undefined && !values.has(tagValue(member, group.key))) return false;
    const { address, name, tags } = member;
    return hasTags(tags, selection.tags) && matchesSearch(search, `${name} ${address}`, tags);
  });
  // Members with equal values stay in the order of their names.
  if (sort !== 'name') found.sort(ORDERS[sort]);
  if (sort === 'status' && failures.size > 0)
    found.sort((a, b) => (failures.get(b.name) ?? 0) - (failures.get(a.name) ?? 0));
  return isDescending ? found.reverse() : found;
}

export function tagsText(tags: ListedMember['tags']): string {
  return Object.entries(tags)
    .map(([key, value]) => `${key}=${value}`)
    .join(' ');
}

/** Lets current failures come before those that were replaced long ago. */
function diedAt({ since, status }: ListedMember): number {
  return status === 'dead' ? (since ?? 0) : 0;
}

const ORDERS: Readonly<
  Record<Exclude<Column, 'name'>, (a: ListedMember, b: ListedMember) => number>
> = {
  status: (a, b) => byUrgency(a, b) || diedAt(b) - diedAt(a),
  rtt: (a, b) => (a.rttMs ?? 1e9) - (b.rttMs ?? 1e9),
  since: (a, b) => (shownSince(b) ?? 0) - (shownSince(a) ?? 0),
  address: (a, b) => compare(a.address, b.address),
  tags: (a, b) => compare(tagsText(a.tags), tagsText(b.tags)),
};
