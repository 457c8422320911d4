/**
 * The members that went silent and haven't come back, so this node may only be cut off from them.
 * Time doesn't remove them: they have to return, be evicted, or be outnumbered.
 */
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { isTimeout } from '../../cluster/events/history-entry.ts';
import { BoundedMap } from '../../core/index.ts';

export class TimedOutMembers {
  readonly #names = new BoundedMap<string, true>(NAMES_MAX);
  readonly #count: () => { readonly live: number; readonly suspects: number };

  /** @param count `live` includes this node and the suspects */
  constructor(count: () => { readonly live: number; readonly suspects: number }) {
    this.#count = count;
  }

  get size(): number {
    return this.#names.size;
  }

  /** True from half of all members on. Suspects count, because deaths come one after another. */
  get areMajority(): boolean {
    if (this.size === 0) return false;
    const { live, suspects } = this.#count();
    return this.size + suspects >= live - suspects;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  handleEvent(event: ClusterEvent): void {
    if (!('member' in event)) return;
    const { name } = event.member;
    if (event.type === 'member-failed' && isTimeout(event)) this.#names.set(name, true);
    if (event.type === 'member-rejoined' || event.type === 'member-evicted')
      this.#names.delete(name);
    // Otherwise the machines that a fleet replaces over the years would add up to a majority.
    if (event.type === 'member-joined' && !this.#names.delete(name) && !this.areMajority)
      this.#names.clear();
  }
}

/** Enough for all members of a large cluster. */
const NAMES_MAX = 16_384;
