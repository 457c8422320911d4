import { hashText, isLive, mix32, type Membership, type MemberView } from '../core/index.ts';

/** Derives everything that experiments read from a node's member list. */
export abstract class ListedMembers implements Membership {
  abstract members(): Iterable<MemberView>;

  /** Number of live members, including this node. */
  get live(): number {
    return [...this.members()].filter(({ status }) => isLive(status)).length;
  }

  /** Checksum of the live members and their instances. */
  checksum(): number {
    let sum = 0;
    for (const { name, start, status } of this.members())
      if (isLive(status)) sum = (sum + hashText(name, mix32(start % 2 ** 32))) | 0;
    return sum >>> 0;
  }
}
