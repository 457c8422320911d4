/**
 * Batches the items of one turn of the event loop. A single item leaves at once, because it may be
 * urgent. The others leave together when the turn ends.
 */
import type { Alarm } from '../../core/index.ts';
import type { MembershipEnv } from '../../membership/contract/env.ts';

export class Turn {
  readonly #end: Alarm;
  readonly #burstItems: number;
  #items = 0;
  /** Until then, the first item of a turn probably has followers, and waits for them. */
  #burstUntilMs = -Infinity;

  /**
   * @param end fires at the end of a turn with items. Several batchers may share it.
   * @param burstItems number of items with which a first batch leaves during a burst
   */
  constructor(end: Alarm, burstItems = Infinity) {
    this.#end = end;
    this.#burstItems = burstItems;
  }

  /** Counts an item. Returns true if the items so far should leave before the end of the turn. */
  add(env: Pick<MembershipEnv, 'after' | 'now'>): boolean {
    if (++this.#items === 1) this.#end.set(env, 0);
    return this.#items === (env.now < this.#burstUntilMs ? this.#burstItems : 1);
  }

  /**
   * Call it when the alarm fires, and then send the remaining items.
   *
   * @param pauseMs longest pause within a burst
   */
  end(now: number, pauseMs = BURST_MS): void {
    this.#end.handleTimer(now);
    this.#burstUntilMs = this.#items > 2 ? now + pauseMs : -Infinity;
    this.#items = 0;
  }
}

/** Longer than the pause between two turns of a program that sends at its full rate. */
export const BURST_MS = 2;
