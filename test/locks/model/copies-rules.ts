/** What a search of the recorded copies can vary: the rules, the exemptions and the bounds. */

export type Rule =
  // Confirming a write
  | 'recorded copies acknowledge'
  | 'wanted copies acknowledge'
  | 'joining members acknowledge'
  | 'no confirmation with an empty list'
  | 'no confirmation before recovery'
  | 'no acknowledgement in an old term'
  | 'no write in an old term'
  | 'a higher term deposes a leader'
  | 'the writer flushes a durable write'
  | 'the leader flushes a durable write'
  | 'a member flushes a durable write'
  // Changing the list
  | 'one change at a time'
  | 'no invitation before recovery'
  | 'no change before recovery'
  | 'a joining member adopts the term'
  | 'a joining member pulls'
  | 'a joining member flushes'
  | 'the leader flushes before it records itself'
  | 'the last member stays unless the leader is alone'
  // Recovering
  | 'the source adopts the term'
  | 'the leader pulls from the source'
  | 'the source is a recorded copy'
  | 'copies are gone for certain'
  | 'the leader pulls from live members'
  | 'the pulls start again when a member leaves'
  | 'the leader waits for a disk'
  | 'only the leaving of every copy excuses the disks'
  // Leaving
  | 'a leaving process hands over'
  | 'a leaving process flushes'
  | 'no acknowledgement after the hand-over'
  // Reading
  | 'no grant in an old term'
  | 'no read before recovery'
  | 'a holder pulls'
  | 'a holder uses no list from before its grant'
  // Repairing
  | 'a departed copy is repaired'
  | 'a single copy is repaired';

/**
 * The ways in which a confirmed write may be lost. Each needs every copy to have ended with the
 * write in its map. An heir is a member that got a hand-over, and counts only if no disk should
 * have made up for it.
 */
export const EXEMPTIONS = [
  // No copy had a disk, and none handed over.
  'all copies lost',
  // The write wasn't durable, and all copies crashed.
  'not durable',
  // The write wasn't durable, and the leader found the disk of a copy that crashed, while another
  // copy left with nobody to hand over to.
  'disk of a crashed copy',
  // No heir runs.
  'heir lost',
  // An heir runs, but the leader has reached none.
  'heir not reached',
] as const;
export type Exemption = (typeof EXEMPTIONS)[number];

export interface Setup {
  /** For each machine, whether it has a disk. The process on the first one leads term 1. */
  readonly disks: readonly boolean[];
  readonly isDurable: boolean;
  /** Processes that believe at the same time that they lead. Terms have no limit. */
  readonly leaders: number;
  /** Crashes and clean leaves together. */
  readonly ends: number;
  readonly restarts: number;
  /** No fault and no new term before the confirmation, which leaves room for more after it. */
  readonly startsCalm?: boolean;
  /** The rule that is switched off. */
  readonly without?: Rule;
  /** Defaults to all of them. */
  readonly exemptions?: readonly Exemption[];
}

export const NO_DISKS = [false, false, false];
export const ALL_DISKS = [true, true, true];
export const PAIR_WITH_DISKS = [true, true];

/** Three machines without disks and without faults, where each leader ends the one before. */
export const SMALLEST: Setup = {
  disks: NO_DISKS,
  isDurable: false,
  leaders: 1,
  ends: 0,
  restarts: 0,
};
