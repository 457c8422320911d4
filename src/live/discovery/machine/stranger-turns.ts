/**
 * Chooses the strangers (listed processes that aren't members) that a check of the folder contacts.
 *
 * Processes that start together are all strangers to each other. If each contacted all the others,
 * they would keep each other too busy to reply. So they all start with the oldest few, which are
 * the most likely to be ready, and which introduce the rest. The others take turns after that, in
 * case those are blocked. The first sync still waits for every earlier process that is missing.
 */
import type { ProcessEntry } from './process-files.ts';

export class StrangerTurns {
  #checks = 0;
  #turn = 0;
  #nextTurn = TURN_CHECKS;
  #nextFullProbe = 0;

  /** Call it at each check, whether or not that contacts anyone. */
  countCheck(): void {
    this.#checks++;
  }

  /** Returns the strangers whose turn it is. Without any member, each turn has twice as many. */
  toContact(strangers: readonly ProcessEntry[], hasMembers = true): readonly ProcessEntry[] {
    if (strangers.length <= FEW) return strangers;
    if (this.#checks >= this.#nextTurn) {
      this.#turn++;
      this.#nextTurn = this.#checks + TURN_CHECKS;
    }
    const sorted = strangers.toSorted(
      (a, b) =>
        Number(a.isGuest ?? false) - Number(b.isGuest ?? false) || a.writtenMs - b.writtenMs,
    );
    if (!hasMembers) return sorted.slice(0, CONTACTS_MAX * 2 ** this.#turn);
    const first = (this.#turn * CONTACTS_MAX) % Math.max(1, sorted.length);
    return [...sorted.slice(first), ...sorted.slice(0, first)].slice(0, CONTACTS_MAX);
  }

  /** Returns the strangers to test for having ended. At intervals, that's all of them. */
  toProbe(strangers: readonly ProcessEntry[]): readonly ProcessEntry[] {
    if (this.#checks < this.#nextFullProbe) return this.toContact(strangers);
    this.#nextFullProbe = this.#checks + FULL_PROBE_CHECKS;
    return strangers;
  }
}

/** So many processes can all contact each other. */
const FEW = 8;
/** As many as a join asks at first. One ready member among them is enough. */
const CONTACTS_MAX = 3;
/** A second, or longer on a busy machine, where replies take longer too. */
const TURN_CHECKS = 5;
/** Two seconds: as often as a process that stays a stranger is contacted. */
const FULL_PROBE_CHECKS = 8;
