import { BoundedMap } from '../../core/index.ts';
import { MEMBER_EVENTS, type NodeEvent } from '../../membership/api/node-handle.ts';
import { isGuest } from '../../membership/members/guest.ts';
import type { HearsayEvent } from '../protocol/features.ts';

type Event = HearsayEvent | NodeEvent;

/** Removes the traces of guests from the events of an instance. */
export class GuestFilter {
  /** Names of the latest guests, because their state is dropped after they have gone. */
  readonly #recent = new BoundedMap<string, true>(RECENT_MAX);

  /** Returns undefined for an event that only concerns a guest. */
  filter(event: Event): Event | undefined {
    if (event.type === 'state-changed' || event.type === 'mail-dropped')
      return this.#recent.has(event.name) ? undefined : event;
    if (!TYPES.has(event.type) || !('member' in event)) return event;
    const { member } = event;
    if (isGuest(member)) this.#recent.setNewest(member.name, true);
    else this.#recent.delete(member.name);
    return isGuest(member) ? undefined : event;
  }
}

/** Fewer guests than this visit a cluster in the minute until their state is dropped. */
const RECENT_MAX = 1024;
const TYPES: ReadonlySet<string> = new Set(MEMBER_EVENTS);
