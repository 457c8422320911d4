/**
 * The members that went silent and haven't come back, so this node may only be cut off from them.
 * Time doesn't remove them: they have to return, be evicted, or be outnumbered.
 */
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { isTimeout } from '../../cluster/events/history-entry.ts';
import { BoundedMap } from '../../core/index.ts';

interface MemberList {
  /** `live` includes this node and the suspects. */
  count(): { readonly live: number; readonly suspects: number };
  hasLeft(name: string): boolean;
}

export class TimedOutMembers {
  readonly #names = new BoundedMap<string, true>(NAMES_MAX);
  /** True from a start that found none of the expected members, until one appears. */
  hasFoundNobody = false;
  #hasSeenMember = false;
  readonly #list: MemberList;

  constructor(list: MemberList) {
    this.#list = list;
  }

  get size(): number {
    return this.#names.size;
  }

  /** True from half of all members on. Suspects count, because deaths come one after another. */
  get areMajority(): boolean {
    if (this.size === 0) return false;
    const { live, suspects } = this.#list.count();
    const sizeMin = live - 2 * suspects;
    if (this.size < sizeMin) return false;
    // No event reports that a member listed as dead had in fact left.
    for (const name of this.#names.keys()) if (this.#list.hasLeft(name)) this.#names.delete(name);
    return this.size >= Math.max(1, sizeMin);
  }

  handleEvent(event: ClusterEvent): void {
    if (event.type === 'isolated') this.hasFoundNobody = !this.#hasSeenMember;
    if (!('member' in event)) return;
    const { name } = event.member;
    [this.#hasSeenMember, this.hasFoundNobody] = [true, false];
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
