import { hashText, mix32, type Membership, type MemberView } from '../core/index.ts';

/** Calculates from the member list of a node all that experiments read. */
export abstract class ListedMembers implements Membership {
  abstract members(): Iterable<MemberView>;

  /** Number of live members, including this node. */
  get live(): number {
    return [...this.members()].filter(isLive).length;
  }

  /** Checksum of the live members and their instances. */
  checksum(): number {
    return membersChecksum(this.members());
  }
}

export function membersChecksum(members: Iterable<MemberView>): number {
  let sum = 0;
  for (const member of members)
    if (isLive(member)) sum = (sum + hashText(member.name, mix32(member.start % 2 ** 32))) | 0;
  return sum >>> 0;
}

function isLive({ status }: MemberView): boolean {
  return status === 'alive' || status === 'suspect';
}
