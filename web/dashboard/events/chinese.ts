import { durationText, numberText, timeText } from '../../shared/format.ts';
import { accusersText, withHelpers, type ProbeResultTexts } from './accusations.ts';
import type { EventTexts } from './shown-event.ts';

const RESULTS: ProbeResultTexts = {
  gone: (names) => `${names} 连到了另一个实例`,
  refused: (names) => `${names} 的连接被拒绝`,
  silence: (names) => `${names} 没有收到回应`,
};
const reasons = (accusers: Parameters<typeof accusersText>[0]): string =>
  accusersText(accusers, RESULTS, '；') || '有成员曾将它列为死亡';
const inOutage = (count: number): string => `${count} 个成员同时失联，其余成员都无法连上它`;

export const chinese: EventTexts = {
  'member-joined': ({ address, runningSince }) =>
    runningSince === undefined
      ? `在 ${address} 加入`
      : `首次在 ${address} 被发现，它自 ${timeText(runningSince)} 起就在运行`,
  'member-rejoined': ({ why, before }) =>
    why === 'restarted'
      ? '已重新启动：新的实例'
      : `又回来了，仍是同一个实例：此前的状态是${STATUSES[before.status] ?? before.status}`,
  'member-suspected': ({ accuser, accusers, outage, path }) =>
    outage === undefined
      ? `被 ${accuser} 怀疑：${reasons(withHelpers(accusers, path))}`
      : `被怀疑：${inOutage(outage)}`,
  'member-refuted': ({ afterMs, withdrawn }) =>
    `${durationText(afterMs)}后${withdrawn ? '不再被怀疑' : '反驳了怀疑'}`,
  'member-failed': ({ accusers, own, afterMs, outage }) =>
    `被怀疑 ${durationText(afterMs)}后，由${own ? '本节点' : '其他成员'}宣布死亡：` +
    (outage === undefined ? reasons(accusers) : inOutage(outage)),
  'member-left': () => '离开了集群',
  'member-evicted': () => '被管理员移除',
  'member-updated': ({ changed }) => `更改了${changed.map((what) => CHANGED[what]).join('、')}`,
  'member-unsound': () => '不稳定：被多个成员反复怀疑',
  'member-sound': () => '已恢复稳定',
  'zone-lost': ({ zone }) => `联系不上区域 ${zone} 的任何成员`,
  'zone-returned': ({ zone }) => `与区域 ${zone} 恢复了联系`,
  accused: ({ status, accusers, health }) =>
    `被其他成员报告为${STATUSES[status]}（${reasons(accusers)}），已反驳。健康分数：${health}`,
  'name-conflict': ({ name, yields }) =>
    `另一个在线节点也叫 ${name}${yields ? '；本代理停止' : ''}：请给其中一个改名`,
  isolated: () => '不认识其他在线成员',
  slept: ({ forMs }) => `暂停或离线了 ${durationText(forMs)}，正在重新加入`,
  'streams-blocked': ({ blocked, direction }) =>
    `${direction === 'out' ? '连向' : '来自'}其他成员的 TCP 连接` +
    (blocked ? '被阻断：请同时开放该端口的 TCP' : '已恢复'),
  'packets-blocked': ({ address, blocked }) =>
    blocked ? `与 ${address} 之间的 UDP 被阻断，改用 TCP` : 'UDP 已恢复',
  'saving-blocked': ({ blocked, why }) => (blocked ? `无法保存数据：${why}` : '又能保存数据了'),
  rejected: ({ source, reason, count }) =>
    `拒绝了来自 ${source} 的输入：${reason}，${numberText(count)} 次`,
  'stamp-refused': ({ source, own, aheadMs, count }) =>
    own
      ? `${source} 拒绝了 ${count} 次映射写入：本机时钟快了 ${durationText(aheadMs)}`
      : `拒绝了 ${source} 的 ${count} 次映射写入：它的时钟快了 ${durationText(aheadMs)}`,
  'value-refused': ({ key, length }) => `没有空间存放键 ${key}（${numberText(length)} 字节）`,
  joined: ({ members }) => `已加入集群：${numberText(members)} 个在线成员`,
  closed: ({ reason }) => `已停止：${CLOSED[reason]}`,
  'state-changed': ({ key }) => `更改了其状态数据中的键 ${key}`,
  'map-changed': ({ key }) => `更改了共享映射中的键 ${key}`,
  overflow: ({ dropped }) => `跳过了 ${numberText(dropped)} 个事件：一次来得太多`,
};

const STATUSES: Readonly<Record<string, string>> = {
  alive: '在线',
  suspect: '可疑',
  dead: '死亡',
  left: '已离开',
  evicted: '已移除',
};
const CHANGED = { address: '地址', streams: ' TCP 可达性', tags: '标签' };
const CLOSED = {
  left: '它离开了集群',
  evicted: '管理员移除了它',
  'name-taken': '另一个在线节点使用了它的名称',
  failed: '出错；请看它的日志',
};
