import type { Member } from '../api/index.ts';

export type ShownStatus = Member['status'] | 'unsound';

/** Returns one word for people. An unsound member often changes between alive and suspect. */
export function shownStatus({ quality, status }: Pick<Member, 'status' | 'quality'>): ShownStatus {
  return quality === 'unsound' && (status === 'alive' || status === 'suspect') ? quality : status;
}

/** Sorts the members that need attention first. */
export function byUrgency(a: Pick<Member, 'status' | 'quality'>, b: typeof a): number {
  return URGENCY.indexOf(shownStatus(a)) - URGENCY.indexOf(shownStatus(b));
}

const URGENCY: readonly ShownStatus[] = ['suspect', 'unsound', 'dead', 'alive', 'left', 'evicted'];
