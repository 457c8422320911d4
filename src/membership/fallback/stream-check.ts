/**
 * Dials members that TCP is not known to reach, because a firewall may have opened their port.
 *
 * Each node checks its successors in the ring of all names. A check is a watch for one period, so
 * it always opens a new connection. A member that accepts one announces `streams: 'yes'` itself.
 */
import { coverageMark, isStreamed, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';

interface Check {
  readonly peer: Peer;
  dueMs: number;
  delayMs: number;
  isDialled: boolean;
}

export class StreamCheck {
  readonly #view: MembershipView;
  /** Version of the member list from which the checks were chosen. */
  #version = -1;
  #checks: readonly Check[] = NO_CHECKS;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** Call it before `WatchedMembers`, which watches a member as soon as its check has succeeded. */
  handlePeriod(env: MembershipEnv): void {
    for (const check of this.#checks) {
      if (check.isDialled) env.unwatch?.(check.peer);
      check.isDialled = false;
    }
    if (this.#version !== this.#view.roster.version) this.#choose(env.now);
    for (const check of this.#checks) {
      if (env.now < check.dueMs) continue;
      coverageMark('stream-check');
      env.watch?.(check.peer);
      check.isDialled = true;
      check.dueMs = env.now + check.delayMs;
      check.delayMs = Math.min(2 * check.delayMs, DELAY_MS_MAX);
    }
  }

  #choose(now: number): void {
    const { book, config, roster, selfSlot } = this.#view;
    this.#version = roster.version;
    if (!config.streamProbe || selfSlot < 0) return;
    const checks: Check[] = [];
    let count = 0;
    for (const slot of this.#view.ringNeighbors(1)) {
      if (count++ === SUCCESSORS) break;
      const { peer, streams } = roster.info(slot)!;
      if (streams === 'yes' || isStreamed(book.addressOf(peer))) continue;
      const check = { peer, dueMs: now + DELAY_MS_MIN, delayMs: DELAY_MS_MIN, isDialled: false };
      checks.push(this.#checks.find((each) => each.peer === peer) ?? check);
    }
    this.#checks = checks.length > 0 ? checks : NO_CHECKS;
  }
}

const NO_CHECKS: readonly Check[] = [];
/** One check suffices, but its node may be cut off from the member. */
const SUCCESSORS = 3;
/** Above 0, so that the ordinary watch of the member has ended before the first check. */
const DELAY_MS_MIN = 500;
/** A port that stays closed costs six dials a minute in the whole cluster. */
const DELAY_MS_MAX = 30_000;
