/** Whose copy of data counts as safe. The hand-over and the features must agree on that. */
import type { Peer } from '../../core/index.ts';
import type { MembershipQueries } from '../list/feature-view.ts';
import { isGuest } from '../members/guest.ts';
import type { MemberInfo } from '../members/member-info.ts';

/** False for a guest or a leaving member, which end soon, unless no process lasts longer. */
export function keepsCopies(view: MembershipQueries, peer: Peer): boolean {
  const info = view.roster.info(view.roster.slotOfPeer(peer));
  const rank = info === undefined ? STAYING : rankOf(view, info);
  if (rank === STAYING) return true;
  if ((view.candidates?.missing.length ?? 0) > 0) return false;
  for (const other of view.liveMembers()) {
    if (rankOf(view, other) > rank && view.isOtherMember(other.peer)) return false;
  }
  return true;
}

function rankOf({ phases }: MembershipQueries, info: MemberInfo): number {
  if (isGuest(info)) return GUEST;
  return phases.isLeavingPeer(info.peer) ? LEAVING : STAYING;
}

/** Ranks, by how long a member can be expected to last. */
const GUEST = 0;
const LEAVING = 1;
const STAYING = 2;
