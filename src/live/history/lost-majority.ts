/**
 * Notices that most members have timed out, which looks the same as being cut off from them. Time
 * doesn't end this state: they have to return, be evicted, or be outnumbered.
 */
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { isTimeout } from '../../cluster/events/history-entry.ts';
import { BoundedMap } from '../../core/index.ts';

export class LostMajority {
  /** Members that timed out and haven't come back. */
  #lost = new BoundedMap<string, true>(LOST_MAX);
  readonly #count: () => { readonly live: number; readonly suspects: number };

  /** @param count `live` includes this node and the suspects */
  constructor(count: () => { readonly live: number; readonly suspects: number }) {
    this.#count = count;
  }

  /** Suspects count as lost too, because members are declared dead one after another. */
  get isLost(): boolean {
    const { live, suspects } = this.#count();
    return this.#lost.size > 0 && this.#lost.size + suspects >= live - suspects;
  }

  handleEvent(event: ClusterEvent): void {
    if (event.type === 'member-failed' && isTimeout(event)) this.#lost.set(event.member.name, true);
    if (event.type === 'member-rejoined' || event.type === 'member-evicted')
      this.#lost.delete(event.member.name);
    if (event.type !== 'member-joined' || this.#lost.delete(event.member.name)) return;
    // Otherwise the machines that a fleet replaces over the years would add up to a majority.
    if (this.#lost.size > 0 && !this.isLost) this.#lost = new BoundedMap(LOST_MAX);
  }
}

/** Enough for all members of a large cluster. */
const LOST_MAX = 16_384;
