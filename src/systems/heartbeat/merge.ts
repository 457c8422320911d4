import type { MemberEntry, HeartbeatStatus } from './messages.ts';

/** Age of an entry. Only the member itself creates a newer one. */
export type HeartbeatVersion = Pick<MemberEntry, 'incarnation' | 'heartbeat'>;

/** In rising order: if incarnation and heartbeat are equal, the later status wins. */
export const STATUSES: readonly HeartbeatStatus[] = ['alive', 'suspect', 'dead', 'left'];

export function isNewer(a: HeartbeatVersion, b: HeartbeatVersion): boolean {
  if (a.incarnation !== b.incarnation) return a.incarnation > b.incarnation;
  return a.heartbeat > b.heartbeat;
}

/** True if `a` replaces `b`. This is a total order, so entries can arrive in any order. */
export function outranks(a: MemberEntry, b: MemberEntry): boolean {
  if (a.incarnation !== b.incarnation || a.heartbeat !== b.heartbeat) return isNewer(a, b);
  return STATUSES.indexOf(a.status) > STATUSES.indexOf(b.status);
}
