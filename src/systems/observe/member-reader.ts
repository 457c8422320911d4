import type { ObservedMember } from './observed-member.ts';

/** Reads the member list of one cluster. Never changes that cluster. */
export interface MemberReader {
  /**
   * Reads the whole list from any node that answers.
   *
   * @throws HearsayError NO_ANSWER, BAD_ANSWER, WRONG_KEY or WRONG_CLUSTER
   */
  read(): Promise<readonly ObservedMember[]>;
  /** Closes all sockets. A running `read` rejects. */
  close(): void;
}
