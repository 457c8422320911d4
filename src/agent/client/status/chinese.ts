import { chineseUnits, wholeDurationText } from '../../../core/quantity-text.ts';
import type { MemberGroup } from './cluster-status.ts';
import type { StatusTexts } from './english.ts';
import { countText, isExact, isOneEvent, nameText } from './phrases.ts';
import { addressesText, commonText, reasonText, tagText } from './phrases.ts';

export const chinese: StatusTexts = {
  notJoined: '本代理尚未加入集群：请检查它的种子地址和日志。',
  retrying: (seeds) => `还没有种子节点接受它（${addressesText(seeds)}），它仍在重试。`,
  cutOff: '本代理可能已与集群失联：大多数成员没有回应它。请检查它的网络，或查看另一个代理。',
  deserted: '没有成员在运行。',
  ok: (alive, dead) => `${members(alive)}${dead === 0 && alive > 1 ? '全部' : ''}在线。`,
  stillDown: (alive, down) =>
    `${members(alive)}在线；另有 ${countText(down)} 个早先发生故障，至今未恢复。`,
  failed: (group, total) => `${share(group, total)}${when(group)}发生故障${which(group)}。`,
  short: ({ minimum, running, tag }) =>
    `预期${tag ? ` ${tagText(tag)} 的成员` : '成员'}至少有 ${countText(minimum)} 个，` +
    `但${running === 0 ? '没有一个' : `只有 ${countText(running)} 个`}在运行。`,
  moreShort: (count) => `另有 ${count} 项预期的最少成员数未达到。`,
  met: (count) =>
    count === 1 ? '已达到预期的最少成员数。' : `${count} 项预期的最少成员数均已达到。`,
  lost: (group) => `${members(group.count)}${when(group)}发生故障，至今未恢复${which(group)}。`,
  repeating: (group) => `${members(group.count)}反复故障${which(group)}。`,
  locksBlocked: (why) => `目前无法授予锁：${reasonText(why)}。`,
  mapAwaits: (seeds) =>
    `目前无法读取共享映射，因为 ${addressesText(seeds)} 没有回应。它回应或不再是种子后，映射即可读取。` +
    '也可以用 HEARSAY_START_ALONE_AFTER=1 重启任一进程，从空映射开始。',
  unreachableSeeds: (seeds) =>
    `集群只有一个成员，因为没有种子节点接受它（${addressesText(seeds)}）。` +
    '请查看它的日志，并确认种子节点的 TCP 和 UDP 端口已开放。',
  missing: (all) =>
    `${countText(all.count)} 个进程正在运行，但不在集群中（${addressesText(all)}）。` +
    '运行 `hearsay members` 可查看原因。',
  ownOutages: (count) => `过去一小时内，本代理与大多数成员失联 ${count} 次，而它们一直在运行。`,
  replaced: (count) => `${countText(count)} 个已死亡的成员已由新进程接替。`,
  suspect: (group, total) => `${share(group, total)}没有回应${which(group)}。`,
  unsound: (group, total) => `${share(group, total)}仍在运行但不稳定${which(group)}。`,
  recovered: (group) => `${members(group.count)}${when(group)}发生故障，现已恢复${which(group)}。`,
  started: (group) => `${members(group.count)}${when(group)}启动${which(group)}。`,
  left: (group) => `${members(group.count)}${when(group)}正常退出${which(group)}。`,
  flapping: ({ name, failures, lastAgoMs }) =>
    `${nameText(name)} 在过去一小时内故障 ${countText(failures)} 次，` +
    `最近一次在 ${time(lastAgoMs)}前。`,
  moreFlapping: (count) => `另有 ${members(count)}反复故障。`,
  down: ({ name, lost, unhealthy }) =>
    `${nameText(name)} 没有健康的实例（${losses(lost, unhealthy)}）。`,
  degraded: ({ name, healthy, recentlyLost, unhealthy }) =>
    `${nameText(name)} 还有 ${countText(healthy)} 个健康的实例（${losses(recentlyLost, unhealthy)}）。`,
  moreServices: (count, down) =>
    `另有 ${countText(count)} 个服务受到影响` +
    `${down > 0 ? `，其中 ${countText(down)} 个没有健康的实例` : ''}。`,
  earlier: (count, recentMs) => `${members(count)}已故障超过 ${time(recentMs)}，尚未恢复。`,
  shortHistory: (ms) => `崩溃后以同名恢复的成员，只有最近 ${time(ms)} 的记录。`,
};

function which(group: MemberGroup): string {
  const { common, hosts } = group;
  if (hosts === undefined) return byTags(group);
  const names = hosts.map(({ host }) => nameText(host)).join('、');
  return `${common.length > 0 ? byTags(group) : ''}，包括 ${names} 上的全部成员`;
}

function byTags(group: MemberGroup): string {
  const { common, count, names } = group;
  if (common.length === 0)
    return `${count > names.length ? '，包括 ' : '：'}${names.map(nameText).join('、')}`;
  if (isExact(group))
    return `：${common.map((tag) => commonText(group, tag)).join(' 或 ')} 的全部成员`;
  const parts = common.map((tag) =>
    tag.count === tag.total
      ? `${commonText(group, tag)} 的全部 ${members(tag.total)}`
      : `${commonText(group, tag)} 的 ${members(tag.total)}中的 ${countText(tag.count)} 个`,
  );
  return `${common[0]!.count === count ? '：' : '，包括 '}${parts.join('，以及 ')}`;
}

function when(group: MemberGroup): string {
  if (group.firstAgoMs === null) return '';
  const age = time(group.firstAgoMs);
  return isOneEvent(group) ? `在 ${age}前` : `在最近 ${age}内`;
}

function losses(lost: number, unhealthy: number): string {
  return Object.entries({ 丢失: lost, 不健康: unhealthy })
    .flatMap(([word, count]) => (count > 0 ? `${countText(count)} 个${word}` : []))
    .join('，');
}

const share = ({ count }: MemberGroup, total: number): string =>
  `${members(total)}中有 ${countText(count)} 个`;
const members = (count: number): string => `${countText(count)} 个成员`;
const time = (ms: number): string => chineseUnits(wholeDurationText(ms));
