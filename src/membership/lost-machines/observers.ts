/**
 * Chooses the members that check whether a silent member's machine is lost: its predecessors in the
 * ring of names, like the fixed observers of Rapid (Suresh et al. 2018).
 *
 * Everyone reports to the same few, so a paused process gets the same few connections however many
 * members wait for it. More would fill its accept queue, and its kernel would fall silent too.
 */
import { isStreamed } from '../../core/index.ts';
import { isGuest } from '../members/guest.ts';
import type { MembershipView } from '../swim/membership-view.ts';

/** Returns their slots, or none if the member's silence would prove nothing. */
export function observersOf(view: MembershipView, slot: number): readonly number[] {
  const wanted = Math.min(OBSERVERS, view.liveWithoutGuests - 1);
  if (wanted < OBSERVERS_MIN || !takesPart(view, slot)) return [];
  const observers: number[] = [];
  let steps = 0;
  for (const other of view.ringNeighbors(-1, slot)) {
    if (view.roster.status(other) === 'alive' && takesPart(view, other)) observers.push(other);
    if (observers.length === wanted) return observers;
    if (++steps === STEPS_MAX) break;
  }
  return [];
}

/** Timeouts are normal for an unsound member, and a blocked TCP port never answers. */
function takesPart({ book, roster }: MembershipView, slot: number): boolean {
  const info = roster.isLive(slot) ? roster.info(slot) : undefined;
  if (info === undefined || roster.isUnsound(slot) || isGuest(info)) return false;
  return info.streams === 'yes' && !isStreamed(book.addressOf(info.peer));
}

/** Three, because one or two may have a broken path. */
const OBSERVERS = 3;
/** Of two members, neither can know which one has lost its network. */
const OBSERVERS_MIN = 2;
/** Live members to look at. Bounds the work if few take part. */
const STEPS_MAX = 64;
