/**
 * One node's share of a census: it calls its successors in the ring of names, up to the third that
 * takes part. So each member, however silent, is checked by its three nearest active predecessors.
 *
 * A member that doesn't answer is dialed, because the kernel of a paused, busy or crashed process
 * still answers. Only a silent machine stays absent.
 */
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { encodeSignal, type CensusId } from '../wire/census-codec.ts';

/** `hopeless`: too few members are left for the walk to find three. */
type WalkState = 'searching' | 'complete' | 'hopeless';

/** Times are rounds of the census. */
interface Successor {
  readonly firstRound: number;
  answerRound: number;
  attempts: number;
}

export class CensusWalk {
  readonly #view: MembershipView;
  readonly #id: CensusId;
  readonly #hasFound: (slot: number) => boolean;
  /** By slot. */
  readonly #successors = new Map<number, Successor>();
  /** Number of successors that the walk may pass without an answer. */
  #reach = OBSERVERS;

  constructor(view: MembershipView, id: CensusId, hasFound: (slot: number) => boolean) {
    this.#view = view;
    this.#id = id;
    this.#hasFound = hasFound;
  }

  noteAnswer(slot: number, round: number): void {
    const successor = this.#successors.get(slot);
    if (successor !== undefined) successor.answerRound = round;
  }

  /** Sends the calls and dials of this round. */
  advance(env: MembershipEnv, round: number): WalkState {
    let [walkers, passed] = [0, 0];
    for (const slot of this.#view.ringNeighbors(1)) {
      const { answerRound, firstRound } = this.#visit(env, slot, round);
      // One that has missed a call may have stalled, and left its own successors unchecked.
      if (round - answerRound <= CALL_ROUNDS + 1) walkers++;
      else passed++;
      if (walkers === OBSERVERS) return 'complete';
      if (passed === REACH_MAX) return round - firstRound < CALL_ROUNDS ? 'searching' : 'hopeless';
      if (passed < this.#reach) continue;
      this.#reach *= 2;
      return 'searching';
    }
    return 'complete';
  }

  #visit(env: MembershipEnv, slot: number, round: number): Successor {
    const { peer } = this.#view.roster.info(slot)!;
    const successor = this.#successors.getOrInsertComputed(slot, () => ({
      firstRound: round,
      answerRound: -Infinity,
      attempts: 0,
    }));
    if (successor.answerRound > -Infinity) {
      if (round % CALL_ROUNDS === 0) env.send(peer, encodeSignal(this.#id, 'call'));
    } else if (round - successor.firstRound >= ATTEMPT_ROUNDS[successor.attempts]!) {
      env.send(peer, encodeSignal(this.#id, 'call'));
      const isRetry = successor.attempts++ > 0;
      if (isRetry && !this.#hasFound(slot)) env.dial?.(peer, Timer.CensusDial, slot);
    }
    return successor;
  }
}

/** Three, because one or two may have a broken path. */
export const OBSERVERS = 3;
/** Fewer survivors than about one in fifty are left to SWIM. */
const REACH_MAX = 256;
/** Once a second by default. */
const CALL_ROUNDS = 5;
/** Rounds from the first call to a silent member. The kernel repeats each dial, too. */
const ATTEMPT_ROUNDS = [0, 1, 4, 12, 30, Infinity];
