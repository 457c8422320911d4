/** The input of the summary. Times are in ms since 1970, on the agent's clock. */
import type { ServiceInstance } from '../../../features/services/instance.ts';
import type { Member } from '../../../membership/api/member.ts';
import type { Failure, PastLife } from '../../../cluster/events/history-entry.ts';
import type { SkillReport } from '../calls/call-report.ts';
import type { MissingProcess } from '../messages.ts';
import type { ClusterStatus } from './cluster-status.ts';

export interface Facts extends Obstacles {
  readonly now: number;
  readonly recentMs: number;
  /** True unless the caller chose `recentMs`, which then also ends the warning of a lost group. */
  readonly keepsLostGroups?: boolean;
  /** What the operator expects to be running. Default: nothing. */
  readonly minimums?: readonly Minimum[];
  readonly isJoined: boolean;
  /** All known members, including departed ones. */
  readonly members: readonly KnownMember[];
  /** When a member died or left. A departure at an unknown time counts as recent. */
  readonly endedAt: (name: string) => number | undefined;
  /** The failures that the agent saw since `historyFrom`, by member, oldest first. */
  readonly failures: ReadonlyMap<string, readonly Failure[]>;
  readonly historyFrom: number;
  /** The restarts and tag changes that the agent saw, oldest first. Default: none. */
  readonly lives?: { readonly all: readonly PastLife[]; readonly completeFrom: number };
  /** When the agent itself lost contact with most members. */
  readonly ownOutages?: readonly number[];
  /** Service instances on live and dead members. */
  readonly instances: readonly Pick<ServiceInstance, 'service' | 'member' | 'isHealthy'>[];
  /** Undefined if the members weren't asked for their calls. */
  readonly skills?: SkillReport | undefined;
}

/** What keeps a cluster from working, although no member may have failed. */
export interface Obstacles {
  /** The agent's seeds, if it's alone and none has answered. */
  readonly unreachableSeeds?: readonly string[];
  readonly missing?: readonly MissingProcess[];
  /** The seeds that must answer before the map can be read. */
  readonly mapAwaits?: readonly string[];
  /** Why locks can't be granted. */
  readonly locksBlocked?: string | undefined;
}

export type ExpectedCount = NonNullable<ClusterStatus['expected']>[number];
export type Minimum = Omit<ExpectedCount, 'running'>;

export type KnownMember = Pick<Member, 'name' | 'status' | 'quality' | 'tags' | 'start' | 'probe'> &
  Partial<Pick<Member, 'address' | 'counter'>>;

/** A refused connection counts as a reply, because it shows that the network works. */
export function getsNoReplies({ members, now }: Pick<Facts, 'members' | 'now'>): boolean {
  const probes = members.map(({ probe }) => probe).filter((probe) => probe !== undefined);
  const repliedAt = probes.reduce(
    (last, { at, path }) => (path === 'silence' ? last : Math.max(last, at)),
    -Infinity,
  );
  return now - repliedAt > SILENCE_MS && probes.filter(({ at }) => at > repliedAt).length >= 2;
}

/** A failed probe triggers a dozen more, so a connected agent gets a reply well within this. */
const SILENCE_MS = 5000;
/** Long enough to be paged and take a look. */
export const RECENT_MS = 15 * 60_000;
