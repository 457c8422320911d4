/** The summary behind `hearsay status`, the dashboard's overview and the agent's log. */
import { isLive } from '../../../membership/api/member.ts';
import type { Unanswered } from '../calls/call-report.ts';
import type { ClusterStatus, CommonTag, MemberGroup } from './cluster-status.ts';
import { findCasualties, type Casualties, type Casualty } from './casualties.ts';
import { groupingKeys } from './common-tags.ts';
import { describeGroup } from './describe-group.ts';
import { lostGroups } from './lost-groups.ts';
import { bystandersOf, type Subject } from './past-fleet.ts';
import { isDeserted, serviceCounts, serviceLevel, statusCounts, tagCounts } from './counts.ts';
import { getsNoReplies, type Facts } from './facts.ts';
import { countRecent, FLAPPING_MS, flappingMembers } from './flapping.ts';
import { countExpected, isShort } from './minimums.ts';

/** A pure function of `facts`. */
export function summarize(facts: Facts): ClusterStatus {
  const { members, now, recentMs } = facts;
  const keys = groupingKeys(members.filter((each) => isLive(each) || each.status === 'dead')).slice(
    0,
    KEYS_MAX,
  );
  const expected = countExpected(members, facts.minimums ?? []);
  const casualties = findCasualties(facts, expected);
  const { failed, repeating, replaced } = casualties;
  const groups = memberGroups(facts, casualties, keys);
  const common = Object.values(groups).flatMap((group) => group.common);
  const ranked = new Set([...common.map(({ key }) => key), ...keys]);
  const [flapping, services] = [flappingMembers(facts, replaced), serviceCounts(facts, casualties)];
  const summary = {
    recentMs,
    historyMs: Math.max(0, Math.min(FLAPPING_MS, now - facts.historyFrom)),
    members: statusCounts(members),
    expected,
    ...groups,
    ...obstaclesIn(facts),
    replaced: replaced.size,
    stillDown: casualties.unreplaced.length,
    ownOutages: countRecent(facts, facts.ownOutages ?? []),
    repeatingNames: repeating.map(({ names }) => names[0]!),
    flapping: flapping.slice(0, FLAPPING_MAX),
    flappingOmitted: Math.max(0, flapping.length - FLAPPING_MAX),
    tags: [...ranked].slice(0, TAGS_MAX).map((key) => tagCounts(members, key, common)),
    tagsOmitted: Math.max(0, ranked.size - TAGS_MAX),
    services: services.slice(0, SERVICES_MAX),
    servicesOmitted: Math.max(0, services.length - SERVICES_MAX),
    ...unansweredIn(facts),
  };
  return { verdict: verdictOf(facts, failed, summary), ...summary };
}

function obstaclesIn({
  locksBlocked,
  mapAwaits = [],
  missing = [],
  unreachableSeeds = [],
}: Facts): Pick<ClusterStatus, 'unreachableSeeds' | 'missing' | 'mapAwaits' | 'locksBlocked'> {
  const some = (all: readonly string[]) => ({
    count: all.length,
    addresses: all.slice(0, ADDRESSES_MAX),
  });
  return {
    unreachableSeeds: some(unreachableSeeds),
    missing: some(missing.map(({ address }) => address)),
    mapAwaits: some(mapAwaits),
    locksBlocked: locksBlocked ?? null,
  };
}

/** In a cluster without skills, nobody misses the calls of a member. */
function unansweredIn({ skills }: Facts): Pick<ClusterStatus, 'unanswered'> {
  if (!skills?.skills.length) return {};
  const some = ({ names }: Unanswered): string[] => names.slice(0, ADDRESSES_MAX);
  return { unanswered: skills.unanswered.map((each) => ({ ...each, names: some(each) })) };
}

function verdictOf(
  facts: Facts,
  failed: readonly Subject[],
  status: Omit<ClusterStatus, 'verdict'>,
): ClusterStatus['verdict'] {
  if (!facts.isJoined) return 'not-joined';
  if (getsNoReplies(facts) || isInMinority(facts, failed)) return 'cut-off';
  if (status.expected.some(isShort)) return 'failing';
  const levels = status.services.map(serviceLevel);
  if (failed.length > 0 || facts.locksBlocked !== undefined || levels.includes('failing'))
    return 'failing';
  const isFlapping = status.flapping.some(({ lastAgoMs }) => lastAgoMs <= facts.recentMs);
  const { lost, missing, repeating, suspect, unreachableSeeds, unsound } = status;
  const isDegraded =
    [suspect, unsound, repeating, lost, missing, unreachableSeeds].some((each) => each.count > 0) ||
    isDeserted(status) ||
    status.mapAwaits.count > 0 ||
    levels.includes('warning');
  return isFlapping || isDegraded ? 'warning' : 'ok';
}

/** True if most members timed out. From here, that looks the same as a partition. */
function isInMinority(facts: Facts, failed: readonly Subject[]): boolean {
  const timedOut = failed.filter(({ name }) => facts.failures.get(name)?.at(-1)?.isTimeout);
  return timedOut.length > facts.members.filter(isLive).length;
}

type GroupName =
  | 'failed'
  | 'lost'
  | 'repeating'
  | 'suspect'
  | 'unsound'
  | 'recovered'
  | 'started'
  | 'left';

/** In the order in which their common tags matter. */
function memberGroups(
  facts: Facts,
  casualties: Casualties,
  keys: readonly string[],
): Record<GroupName, MemberGroup> {
  const { endedAt, members, now } = facts;
  const live = members.filter(isLive);
  const asOfThen = (group: readonly Casualty[], common?: readonly CommonTag[]): MemberGroup => {
    const bystanders = bystandersOf(facts, new Set(group.flatMap(({ names }) => names)));
    return describeGroup(group, { now, keys, bystanders }, common);
  };
  const asOfNow = (group: readonly Subject[]): MemberGroup => {
    const names = new Set(group.map(({ name }) => name));
    return describeGroup(group, {
      now,
      keys,
      bystanders: () => live.filter(({ name }) => !names.has(name)),
    });
  };
  const { failed, recovered, repeating, unreplaced } = casualties;
  const lost = lostGroups(facts, facts.keepsLostGroups === true ? unreplaced : [], keys);
  const back = new Set(recovered.map(({ names }) => names[0]));
  const started = live.filter(({ name, start }) => isRecent(facts, start) && !back.has(name));
  const left = members.filter(
    ({ name, status }) => status === 'left' && isRecent(facts, endedAt(name) ?? now),
  );
  return {
    failed: asOfThen(failed),
    lost: asOfThen(lost.members, lost.tags.length > 0 ? lost.tags : undefined),
    repeating: asOfThen(repeating),
    suspect: asOfNow(live.filter(({ status }) => status === 'suspect')),
    unsound: asOfNow(live.filter(({ quality }) => quality === 'unsound')),
    recovered: asOfThen(recovered),
    started: asOfNow(started.map((member) => ({ ...member, at: member.start }))),
    left: asOfNow(left.map((member) => ({ ...member, at: endedAt(member.name) }))),
  };
}

function isRecent({ now, recentMs }: Facts, at: number): boolean {
  return now - at <= recentMs;
}

/** Bounds the work if members make up their own keys. */
const KEYS_MAX = 256;
/** As many as fit in a sentence. */
const ADDRESSES_MAX = 3;
/** These three keep the summary small enough to poll every second. */
const FLAPPING_MAX = 20;
const TAGS_MAX = 20;
const SERVICES_MAX = 1000;
