/**
 * The list of voters that this node uses. Majorities of different lists need not overlap, so a new
 * list is first compared with those of other members, voters or not.
 */
import type { VoteRequest } from './messages.ts';

export class VoterList {
  readonly names: readonly string[];
  /** Members that have not replied yet. */
  readonly unchecked: Set<string>;

  /** True once its voters have decided a job. Until then it may be a typing error. */
  hasDecided = false;

  constructor(names: readonly string[], members: Iterable<string>) {
    this.names = names;
    this.unchecked = new Set(members);
  }

  get isNew(): boolean {
    return this.unchecked.size > 0;
  }

  equals(names: readonly string[]): boolean {
    return names.length === this.names.length && names.every((name, i) => name === this.names[i]);
  }

  /** A new list does not hinder one that is in use, so one wrong node cannot stop all jobs. */
  conflictsWith({ voters, isNewList }: VoteRequest): boolean {
    return !this.equals(voters) && (isNewList || !this.isNew);
  }
}
