/** A running timeout of one node for another, by the clock of the first. */
export interface MemberTimeout {
  readonly sinceMs: number;
  readonly deadlineMs: number;
  /** What the member becomes at the first check after the deadline. */
  readonly outcome: 'suspect' | 'dead' | 'removed';
}
