/** Collects what this agent knows for the summary. */
import type { Cluster } from '../../cluster/cluster.ts';
import { instancesIn, SERVICE_PREFIX } from '../../features/services/instance.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import type { MemberHistory } from '../../live/history/member-history.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import type { Member } from '../../membership/api/member.ts';
import type { SkillReport } from '../client/calls/call-report.ts';
import type { ClusterStatus } from '../client/status/cluster-status.ts';
import { RECENT_MS, type Minimum } from '../client/status/facts.ts';
import { summarize } from '../client/status/summarize.ts';
import { ownObstacles } from './obstacles.ts';

interface StatusOptions {
  readonly recentMs?: number | undefined;
  readonly minimums?: readonly Minimum[];
  readonly skills?: SkillReport | undefined;
}

export function agentStatus(
  cluster: Cluster,
  history: MemberHistory,
  { minimums = [], recentMs, skills }: StatusOptions = {},
  obstacles = ownObstacles(cluster),
): ClusterStatus {
  const now = Date.now();
  const members = cluster.members.all();
  const ages = liveClusterOf('status', cluster).tombstoneAges();
  const dead = members.filter(({ status }) => status === 'dead');
  return summarize({
    now,
    recentMs: recentMs ?? RECENT_MS,
    keepsLostGroups: recentMs === undefined,
    minimums,
    skills,
    ...obstacles,
    lives: history.lives,
    ownOutages: history.failures.ownOutages,
    isJoined: cluster.phase !== 'joining',
    members,
    endedAt: (name) => (ages.has(name) ? now - ages.get(name)! : history.since(name)),
    failures: history.failures.byMember,
    historyFrom: history.failures.completeFrom,
    instances: [...cluster.services.all(), ...dead.flatMap((one) => lastOffers(cluster, one))],
  });
}

/** A dead member's state stays readable, including the services that it offered. */
function lastOffers(cluster: Cluster, member: Member): ServiceInstance[] {
  return [...cluster.stateOf(member).entries(SERVICE_PREFIX)].flatMap(
    ([key, value]) => instancesIn(key.slice(SERVICE_PREFIX.length), member, value) ?? [],
  );
}
