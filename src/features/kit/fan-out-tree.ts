/**
 * Fan-out tree of a query or event: splits the members, in the order of their nodeIds, into parts
 * of about equal size. One member of each part receives it and forwards it to the others in the
 * same way (El-Ansary et al. 2003). So each member receives about one copy, and no node sends many.
 */
import type { MemberInfo } from '../../membership/members/member-info.ts';
import type { NodeId, Random } from '../../core/index.ts';

export interface RangePart {
  readonly range: Range;
  /** In the order of their nodeIds. */
  readonly members: readonly MemberInfo[];
}

export function splitRange(members: readonly MemberInfo[], countMax: number): RangePart[] {
  const sorted = [...members].sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
  const count = Math.min(countMax, sorted.length);
  return Array.from({ length: count }, (_, i) => {
    const from = Math.floor((i * sorted.length) / count);
    const part = sorted.slice(from, Math.floor(((i + 1) * sorted.length) / count));
    return { range: { first: part[0]!.nodeId, last: part.at(-1)!.nodeId }, members: part };
  });
}

/** Picks a random member, a preferred one if possible. */
export function pickDelegate(
  members: readonly MemberInfo[],
  random: Random,
  isPreferred: (info: MemberInfo) => boolean,
): MemberInfo | undefined {
  if (members.length === 0) return undefined;
  const from = random.below(members.length);
  const rotated = [...members.slice(from), ...members.slice(0, from)];
  return rotated.find(isPreferred) ?? rotated[0];
}

/** NodeIds from `first` to `last`, inclusive. Empty if `first` is greater. */
export interface Range {
  readonly first: NodeId;
  readonly last: NodeId;
}

export const NO_RANGE: Range = { first: 'ffffffffffffffff', last: '0000000000000000' };

export function isWithin(nodeId: NodeId, { first, last }: Range): boolean {
  return nodeId >= first && nodeId <= last;
}
