import type { ListedMember } from '../../src/agent/client/messages.ts';
import type {
  ClusterStatus,
  FlappingMember,
} from '../../src/agent/client/status/cluster-status.ts';

export type { ShownStatus as Status } from '../../src/agent/client/shown-status.ts';

export const STATUSES = ['alive', 'unsound', 'suspect', 'dead', 'left', 'evicted'] as const;

/** How much attention something needs. Anything based on a stale answer is `unknown`. */
export type Level = 'ok' | 'info' | 'warning' | 'failing' | 'unknown';

/** Leaves out members whose crash loop is over. */
export function stillFlapping({ flapping, recentMs }: ClusterStatus): FlappingMember[] {
  return flapping.filter(({ lastAgoMs }) => lastAgoMs <= recentMs);
}

/** True if the member was removed on purpose. */
export function hasDeparted({ status }: Pick<ListedMember, 'status'>): boolean {
  return status === 'left' || status === 'evicted';
}
