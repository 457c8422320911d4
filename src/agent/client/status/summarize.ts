/** The summary behind `hearsay status`, the dashboard's overview and the agent's log. */
import { isLive } from '../../../membership/api/member.ts';
import type { ClusterStatus, MemberGroup } from './cluster-status.ts';
import { commonTags, groupingKeys } from './common-tags.ts';
import { serviceCounts, serviceLevel, statusCounts, tagCounts } from './counts.ts';
import type { Facts, KnownMember } from './facts.ts';
import { FLAPPING_MS, flappingMembers } from './flapping.ts';

/** A pure function of `facts`. */
export function summarize(facts: Facts): ClusterStatus {
  const { members, now, recentMs } = facts;
  const failed = recentlyEnded(facts, 'dead');
  const keys = groupingKeys([...members.filter(isLive), ...failed]).slice(0, KEYS_MAX);
  const groups = memberGroups(facts, keys);
  const common = Object.values(groups).flatMap((group) => group.common);
  const ranked = new Set([...common.map(({ key }) => key), ...keys]);
  const [flapping, services] = [flappingMembers(facts), serviceCounts(facts, failed)];
  const summary = {
    recentMs,
    historyMs: Math.max(0, Math.min(FLAPPING_MS, now - facts.historyFrom)),
    isComplete: facts.isComplete,
    members: statusCounts(members),
    ...groups,
    flapping: flapping.slice(0, FLAPPING_MAX),
    flappingOmitted: Math.max(0, flapping.length - FLAPPING_MAX),
    tags: [...ranked].slice(0, TAGS_MAX).map((key) => tagCounts(members, key, common)),
    tagsOmitted: Math.max(0, ranked.size - TAGS_MAX),
    services: services.slice(0, SERVICES_MAX),
    servicesOmitted: Math.max(0, services.length - SERVICES_MAX),
  };
  return { verdict: verdictOf(facts, summary), ...summary };
}

function verdictOf(facts: Facts, status: Omit<ClusterStatus, 'verdict'>): ClusterStatus['verdict'] {
  if (!facts.isJoined) return 'not-joined';
  if (getsNoReplies(facts) || isInMinority(facts)) return 'cut-off';
  const levels = status.services.map(serviceLevel);
  if (status.failed.count > 0 || levels.includes('failing')) return 'failing';
  const isFlapping = status.flapping.some(({ lastAgoMs }) => lastAgoMs <= facts.recentMs);
  const isDegraded = status.suspect.count + status.unsound.count > 0 || levels.includes('warning');
  return isFlapping || isDegraded ? 'warning' : 'ok';
}

/** A refused connection counts as a reply, because it shows that the network works. */
function getsNoReplies({ members, now }: Facts): boolean {
  const probes = members.map(({ probe }) => probe).filter((probe) => probe !== undefined);
  const repliedAt = probes.reduce(
    (last, { at, path }) => (path === 'silence' ? last : Math.max(last, at)),
    -Infinity,
  );
  return now - repliedAt > SILENCE_MS && probes.filter(({ at }) => at > repliedAt).length >= 2;
}

/** True if most members timed out. From here, that looks the same as a partition. */
function isInMinority(facts: Facts): boolean {
  const timedOut = recentlyEnded(facts, 'dead').filter(
    ({ name }) => facts.failures.get(name)?.at(-1)?.isTimeout,
  );
  return timedOut.length > facts.members.filter(isLive).length;
}

type GroupName = 'failed' | 'suspect' | 'unsound' | 'recovered' | 'started' | 'left';

/** In the order in which their common tags matter. */
function memberGroups(facts: Facts, keys: readonly string[]): Record<GroupName, MemberGroup> {
  const { endedAt, failures, now } = facts;
  const live = facts.members.filter(isLive);
  const describe = (
    group: readonly KnownMember[],
    timeOf: (member: KnownMember) => number | undefined = () => undefined,
  ): MemberGroup => {
    const names = new Set(group.map(({ name }) => name));
    const others = names.size === 0 ? [] : live.filter(({ name }) => !names.has(name));
    const ages = group
      .map((member) => ({ name: member.name, ms: Math.max(0, now - (timeOf(member) ?? NaN)) }))
      .sort((a, b) => a.ms - b.ms || 0);
    const hasTimes = ages.length > 0 && !ages.some(({ ms }) => Number.isNaN(ms));
    return {
      count: group.length,
      names: ages.slice(0, NAMES_MAX).map(({ name }) => name),
      firstAgoMs: hasTimes ? ages.at(-1)!.ms : null,
      lastAgoMs: hasTimes ? ages[0]!.ms : null,
      common: commonTags(group, others, keys),
    };
  };
  const failedAt = ({ name }: KnownMember): number => failures.get(name)?.at(-1)?.at ?? -Infinity;
  const hasFailed = (member: KnownMember): boolean => isRecent(facts, failedAt(member));
  // Uses the tags at the time of the failure, so that the version with the fix isn't blamed.
  const recovered = live
    .filter(hasFailed)
    .map((member) => ({ ...member, tags: failures.get(member.name)!.at(-1)!.tags }));
  const started = live.filter((member) => isRecent(facts, member.start) && !hasFailed(member));
  return {
    failed: describe(recentlyEnded(facts, 'dead'), ({ name }) => endedAt(name)),
    suspect: describe(live.filter(({ status }) => status === 'suspect')),
    unsound: describe(live.filter(({ quality }) => quality === 'unsound')),
    recovered: describe(recovered, failedAt),
    started: describe(started, ({ start }) => start),
    left: describe(recentlyEnded(facts, 'left'), ({ name }) => endedAt(name)),
  };
}

function recentlyEnded(facts: Facts, as: 'dead' | 'left'): KnownMember[] {
  return facts.members.filter(
    ({ name, status }) => status === as && isRecent(facts, facts.endedAt(name) ?? facts.now),
  );
}

function isRecent({ now, recentMs }: Facts, at: number): boolean {
  return now - at <= recentMs;
}

/** A failed probe triggers a dozen more, so a connected agent gets a reply well within this. */
const SILENCE_MS = 5000;
/** Bounds the work if members make up their own keys. */
const KEYS_MAX = 256;
/** As many as fit in a sentence. */
const NAMES_MAX = 3;
/** These three keep the summary small enough to poll every second. */
const FLAPPING_MAX = 20;
const TAGS_MAX = 20;
const SERVICES_MAX = 1000;
