import type { Status } from '../../core/index.ts';
import type { MemberInfo } from './member-info.ts';

/**
 * Order in which updates about one member outrank each other: the greatest update wins.
 *
 * | compared first to last | greater is             |
 * | ---------------------- | ---------------------- |
 * | instance: generation   | the later              |
 * | instance: nodeId       | the greater            |
 * | end of the instance    | evicted > left > none  |
 * | incarnation            | the higher             |
 * | observation            | dead > suspect > alive |
 *
 * If all are equal, the accusers are united and the greater age is kept. So updates can arrive in
 * any order and more than once.
 */

/** Negative, 0 or positive: instance `a` is earlier than, equal to or later than `b`. */
export function compareInstances(a: InstanceId, b: InstanceId): number {
  if (a.generation !== b.generation) return a.generation - b.generation;
  return a.nodeId < b.nodeId ? -1 : a.nodeId > b.nodeId ? 1 : 0;
}

/** True if both have the same content, unless one of them is forged or lacks its tags. */
export function isSameVersion(a: MemberInfo | undefined, b: MemberInfo): boolean {
  return a === b || (a?.incarnation === b.incarnation && compareInstances(a, b) === 0);
}

type InstanceId = Pick<MemberInfo, 'generation' | 'nodeId'>;

/** Positive: the update with `a` outranks the update with `b`. 0: both are equal in this order. */
export function compareUpdates(
  a: MemberInfo,
  aStatus: Status,
  b: MemberInfo,
  bStatus: Status,
): number {
  if (a !== b) {
    const instanceOrder = compareInstances(a, b);
    if (instanceOrder !== 0) return instanceOrder;
  }
  const endOrder = END_RANK[aStatus] - END_RANK[bStatus];
  if (endOrder !== 0) return endOrder;
  if (a.incarnation !== b.incarnation) return a.incarnation - b.incarnation;
  return STATUS_RANK[aStatus] - STATUS_RANK[bStatus];
}

const END_RANK: Readonly<Record<Status, number>> = {
  alive: 0,
  suspect: 0,
  dead: 0,
  left: 1,
  evicted: 2,
};
const STATUS_RANK: Readonly<Record<Status, number>> = {
  alive: 0,
  suspect: 1,
  dead: 2,
  left: 0,
  evicted: 0,
};
