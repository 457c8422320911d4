import { wholeDurationText as time } from '../../../core/quantity-text.ts';
import type { FlappingMember, MemberGroup, ServiceCounts } from './cluster-status.ts';
import type { ExpectedCount } from './facts.ts';
import { isPattern } from './generated-names.ts';
import { counted, countText, is, isExact, isOneEvent, nameText } from './phrases.ts';
import { addressesText, commonText, reasonText, tagText, type Addresses } from './phrases.ts';

export type StatusTexts = typeof english;

export const english = {
  notJoined: "This agent hasn't joined a cluster: check its seeds and its log.",
  retrying: (seeds: Addresses): string =>
    `No seed has accepted it yet (${addressesText(seeds)}). It keeps trying.`,
  cutOff:
    "This agent may be cut off: most members aren't responding to it. " +
    'Check its network, or ask another agent.',
  deserted: 'No members are running.',
  ok: (alive: number, dead: number): string =>
    `${dead === 0 && alive > 1 ? 'All ' : ''}${counted(alive, 'member')} ${is(alive)} alive.`,
  stillDown: (alive: number, down: number): string =>
    `${counted(alive, 'member')} ${is(alive)} alive; ` +
    `${countText(down)} failed earlier and ${is(down)} still down.`,
  failed: (group: MemberGroup, total: number): string =>
    `${share(group, total)} failed${when(group)}${which(group)}.`,
  short: ({ minimum, running, tag }: ExpectedCount): string =>
    `Expected at least ${counted(minimum, 'member')}${tag ? ` with ${tagText(tag)}` : ''}, ` +
    `but ${running === 0 ? 'none is' : `only ${countText(running)} ${is(running)}`} running.`,
  moreShort: (count: number): string => `${counted(count, 'more minimum')} ${is(count)} not met.`,
  met: (count: number): string =>
    count === 1 ? 'The expected minimum is met.' : `The ${count} expected minimums are met.`,
  lost: (group: MemberGroup): string =>
    `${counted(group.count, 'member')} failed${when(group)} ` +
    `and ${is(group.count)} still down${which(group)}.`,
  repeating: (group: MemberGroup): string =>
    `${counted(group.count, 'member')} keep${group.count === 1 ? 's' : ''} failing${which(group)}.`,
  locksBlocked: (why: string): string => `Locks are blocked: ${reasonText(why)}.`,
  mapAwaits: (seeds: Addresses): string =>
    `The map can't be read, because there's no answer from ${addressesText(seeds)}. ` +
    'It opens when that answers, or is no longer listed as a seed. To accept an empty ' +
    'map instead, restart one process with HEARSAY_START_ALONE_AFTER=1.',
  unreachableSeeds: (seeds: Addresses): string =>
    `One member is alone, because no seed has accepted it (${addressesText(seeds)}). ` +
    'Check its log, and that their port is open for TCP and UDP.',
  missing: (all: Addresses): string =>
    `${all.count === 1 ? 'A process is' : `${countText(all.count)} processes are`} running, but ` +
    `not in the cluster (${addressesText(all)}). Run \`hearsay members\` to see why.`,
  ownOutages: (count: number): string =>
    `This agent lost contact with most members ${count === 1 ? 'once' : `${count} times`} ` +
    'in the last hour, while they kept running.',
  replaced: (count: number): string =>
    `The count of dead members includes ${countText(count)} that new processes have replaced.`,
  suspect: (group: MemberGroup, total: number): string =>
    `${share(group, total)} ${is(group.count)} not responding${which(group)}.`,
  unsound: (group: MemberGroup, total: number): string =>
    `${share(group, total)} ${is(group.count)} running but degraded (unsound)${which(group)}.`,
  recovered: (group: MemberGroup): string =>
    `${counted(group.count, 'member')} failed${when(group)} and came back${which(group)}.`,
  started: (group: MemberGroup): string =>
    `${counted(group.count, 'member')} started${when(group)}${which(group)}.`,
  left: (group: MemberGroup): string =>
    `${counted(group.count, 'member')} left cleanly${when(group)}${which(group)}.`,
  flapping: ({ name, failures, lastAgoMs }: FlappingMember): string =>
    `${isPattern(name) ? 'A process named ' : ''}${nameText(name)} has failed ` +
    `${countText(failures)} times in the last hour, most recently ${time(lastAgoMs)} ago.`,
  moreFlapping: (count: number): string => `${counted(count, 'more member')} failed repeatedly.`,
  down: ({ name, lost, unhealthy }: ServiceCounts): string =>
    `${nameText(name)} has no healthy instance (${losses(lost, unhealthy)}).`,
  degraded: ({ name, healthy, recentlyLost, unhealthy }: ServiceCounts): string =>
    `${nameText(name)} has ${counted(healthy, 'healthy instance')} ` +
    `(${losses(recentlyLost, unhealthy)}).`,
  moreServices: (count: number, down: number): string =>
    `${counted(count, 'more service')} ${is(count)} affected` +
    `${down > 0 ? `, ${countText(down)} with no healthy instance` : ''}.`,
  earlier: (count: number, recentMs: number): string =>
    `${counted(count, 'member')} failed more than ${time(recentMs)} ago and didn't come back.`,
  shortHistory: (ms: number): string =>
    `Crashes and restarts under the same name are only known for the last ${time(ms)}.`,
};

function which(group: MemberGroup): string {
  const { common, count, hosts } = group;
  if (hosts === undefined) return byTags(group);
  const all = `all members on ${hosts.map(({ host }) => nameText(host)).join(' and ')}`;
  if (common.length > 0) return `${byTags(group)}, including ${all}`;
  return `${count > hosts.reduce((sum, each) => sum + each.count, 0) ? ', including' : ':'} ${all}`;
}

function byTags(group: MemberGroup): string {
  const { common, count, names } = group;
  if (common.length === 0)
    return `${count > names.length ? ', including' : ':'} ${names.map(nameText).join(', ')}`;
  if (isExact(group))
    return `: all members with ${common.map((tag) => commonText(group, tag)).join(' or ')}`;
  const parts = common.map((tag) => {
    const some = tag.count === tag.total ? 'all' : `${countText(tag.count)} of the`;
    return `${some} ${countText(tag.total)} with ${commonText(group, tag)}`;
  });
  return `${common[0]!.count === count ? ':' : ', including'} ${parts.join(' and ')}`;
}

function when(group: MemberGroup): string {
  if (group.firstAgoMs === null) return '';
  const age = time(group.firstAgoMs);
  return isOneEvent(group) ? ` ${age} ago` : ` in the last ${age}`;
}

function losses(lost: number, unhealthy: number): string {
  return Object.entries({ lost, unhealthy })
    .flatMap(([word, count]) => (count > 0 ? `${countText(count)} ${word}` : []))
    .join(', ');
}

const share = ({ count }: MemberGroup, total: number): string =>
  `${countText(count)} of ${counted(total, 'member')}`;
