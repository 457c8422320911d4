import type { LockInfo } from '../../features/locks/api/lock-node.ts';
import type { Member } from '../../membership/api/member.ts';
import type { ListedMember } from './messages.ts';

export type ShownStatus = Member['status'] | 'unsound';

/** Returns one word for people. An unsound member often changes between alive and suspect. */
export function shownStatus({ quality, status }: Pick<Member, 'status' | 'quality'>): ShownStatus {
  return quality === 'unsound' && (status === 'alive' || status === 'suspect') ? quality : status;
}

/** Returns the time at which the shown status began; null if it is not recorded. */
export function shownSince(member: ListedMember): number | null {
  return shownStatus(member) === 'unsound' ? (member.unsoundSince ?? null) : member.since;
}

/** Returns the times of a listed member after an event, because events have none. */
export function timesAfter(
  before: ListedMember | undefined,
  member: Member,
  now: number,
): Pick<ListedMember, 'since' | 'unsoundSince'> {
  const known = before?.nodeId === member.nodeId ? before : undefined;
  const since = known?.status === member.status ? known.since : now;
  if (shownStatus(member) !== 'unsound') return { since };
  const unsoundSince = known && shownStatus(known) === 'unsound' ? known.unsoundSince : now;
  return unsoundSince === undefined ? { since } : { since, unsoundSince };
}

/** Sorts the members that need attention first. */
export function byUrgency(a: Pick<Member, 'status' | 'quality'>, b: typeof a): number {
  return URGENCY.indexOf(shownStatus(a)) - URGENCY.indexOf(shownStatus(b));
}

const URGENCY: readonly ShownStatus[] = ['suspect', 'unsound', 'dead', 'alive', 'left', 'evicted'];

/** Returns why no lock is granted, unless that only repeats the first blocker. */
export function reasonBeside(
  [first]: readonly { readonly address: string }[],
  why: string | undefined,
): string | undefined {
  return first !== undefined && why?.startsWith(`${first.address} `) ? undefined : why;
}

/** More rows make a page slow, and push the first lines out of a terminal's history. */
export const LOCKS_SHOWN = 200;

/** Returns at most `countMax` locks, sorted by name. Those with the most waiters are kept. */
export function shownLocks<T extends LockInfo>(locks: readonly T[], countMax: number): T[] {
  return locks
    .toSorted((a, b) => b.waiters.length - a.waiters.length || byName(a, b))
    .slice(0, countMax)
    .sort(byName);
}

function byName(a: LockInfo, b: LockInfo): number {
  return a.name < b.name ? -1 : 1;
}
