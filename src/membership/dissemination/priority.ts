/** Decides which changes of other members go first, and are gossiped even in a burst. */
import type { Status } from '../../core/index.ts';
import type { MemberUpdate } from '../members/member-info.ts';

/**
 * True if a timer is running out somewhere, or if push-pull wouldn't notice the change because
 * checksums only cover live members.
 *
 * @param before the member's status so far; undefined for a new name
 */
export function isUrgent(before: Status | undefined, { accusers, status }: MemberUpdate): boolean {
  switch (status) {
    case 'alive':
      return before === 'suspect';
    case 'suspect':
      return accusers.length > 0; // Without any, it only stands for a death in someone's list.
    case 'dead':
      return accusers.length > 0 || before === 'alive' || before === 'suspect';
    case 'left':
      return before === 'suspect' || before === 'dead';
    case 'evicted':
      return true;
  }
}
