/** The input of the summary. Times are in ms since 1970, on the agent's clock. */
import type { ServiceInstance } from '../../../features/services/instance.ts';
import type { Member } from '../../../membership/api/member.ts';
import type { Failure } from '../../../cluster/events/history-entry.ts';

export interface Facts {
  readonly now: number;
  readonly recentMs: number;
  readonly isJoined: boolean;
  readonly isComplete: boolean;
  /** All known members, including departed ones. */
  readonly members: readonly KnownMember[];
  /** When a member died or left. A departure at an unknown time counts as recent. */
  readonly endedAt: (name: string) => number | undefined;
  /** The failures that the agent saw since `historyFrom`, by member, oldest first. */
  readonly failures: ReadonlyMap<string, readonly Failure[]>;
  readonly historyFrom: number;
  /** Service instances on live and dead members. */
  readonly instances: readonly Pick<ServiceInstance, 'service' | 'member' | 'isHealthy'>[];
}

export type KnownMember = Pick<Member, 'name' | 'status' | 'quality' | 'tags' | 'start' | 'probe'>;

/** Long enough to be paged and take a look. */
export const RECENT_MS = 15 * 60_000;
