/**
 * Chooses the members that check whether a silent member's machine is lost: its predecessors in the
 * ring of names, like the fixed observers of Rapid (Suresh et al. 2018).
 *
 * Everyone reports to the same few, so a paused process gets the same few connections however many
 * members wait for it. More would fill its accept queue, and its kernel would fall silent too.
 */
import type { MembershipView } from '../swim/membership-view.ts';

/** Returns their slots, or none if the member's silence would prove nothing. */
export function observersOf(view: MembershipView, slot: number): readonly number[] {
  const wanted = Math.min(OBSERVERS, view.liveWithoutGuests - 1);
  if (wanted < OBSERVERS_MIN || !view.isSilenceTelling(slot)) return [];
  const observers: number[] = [];
  let steps = 0;
  for (const other of view.ringNeighbors(-1, slot)) {
    if (view.roster.status(other) === 'alive' && view.isSilenceTelling(other))
      observers.push(other);
    if (observers.length === wanted) return observers;
    if (++steps === STEPS_MAX) break;
  }
  return [];
}

/** Three, because one or two may have a broken path. */
const OBSERVERS = 3;
/** Of two members, neither can know which one has lost its network. */
const OBSERVERS_MIN = 2;
/** Live members to look at. Bounds the work if few take part. */
const STEPS_MAX = 64;
