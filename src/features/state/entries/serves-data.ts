/** Which members this node may get entries and large values from. */
import type { Peer } from '../../../core/index.ts';
import type { MembershipQueries } from '../../../membership/list/feature-view.ts';
import { WHOLE_ENTRIES_LEVEL } from '../../../membership/wire/announcement.ts';

/** True for another live member. One that has left still serves a node in its first sync. */
export function servesData(view: MembershipQueries, peer: Peer): boolean {
  if (view.isOtherMember(peer)) return true;
  return hasLeft(view, peer) && view.progress.isSyncing && view.phases.of(peer)?.hasData === true;
}

/** A member that runs 0.9 stores and offers an entry before its large value has arrived. */
export function mayLackValues({ phases }: MembershipQueries, peer: Peer): boolean {
  return (phases.of(peer)?.level ?? 0) < WHOLE_ENTRIES_LEVEL;
}

export function hasLeft({ roster }: MembershipQueries, peer: Peer): boolean {
  const slot = roster.slotOfPeer(peer);
  return slot >= 0 && roster.status(slot) === 'left';
}
