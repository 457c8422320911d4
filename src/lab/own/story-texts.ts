import type { ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { Entry, Flaw, RowChange, Table } from './views.ts';
import type { FailedCheck } from './round-observer.ts';
import type { MemberWarning, TrafficWarning } from './warning.ts';

const en = {
  at: (seconds: number, what: string): string => `At ${seconds} s, ${what}.`,
  end: (seconds: number, what: string): string => `In the end, at ${seconds} s, ${what}.`,
  fault(fault: ScenarioFault): string {
    const { argument, group, node, pair, percent, seconds } = partsOf(fault);
    const length = Math.abs(seconds);
    const texts: FaultSentences = {
      crash: `${node} crashed`,
      restart: `${node} restarted and lost its state`,
      pause: `${node} was paused`,
      resume: `${node} resumed`,
      partition: `a partition cut off ${group.join(' and ')}`,
      heal: 'the network recovered',
      loss:
        percent > 0
          ? `the network began to lose ${percent} % of the messages`
          : 'the packet loss ended',
      reordering: percent > 0 ? 'messages began to arrive out of order' : 'the reordering ended',
      duplication: percent > 0 ? 'some messages began to arrive twice' : 'the duplication ended',
      'pair-cut': `the link between ${pair.join(' and ')} was cut`,
      'wall-jump': `${node}'s clock jumped ${seconds < 0 ? 'back' : 'ahead'} ${length} s`,
      command: `${node} wrote ${argument}`,
    };
    return texts[fault.type] ?? `the fault "${fault.type}" hit ${node ?? 'the network'}`;
  },
  change({ from, key, node, type, value }: Entry<RowChange>): string {
    const cause = from === undefined ? '' : `, after a message from ${from}`;
    if (value === undefined) return `${node} removed ${key}${cause}`;
    if (type === 'values') return `${node} set ${key} to ${short(value)}${cause}`;
    return `${node} listed ${key} as ${value}${cause}`;
  },
  returns: (member: string, count: number): string =>
    count === 0
      ? `${member} has sent nothing since.`
      : `So ${member} came back ${count === 1 ? 'once' : `${count} times`} without restarting.`,
  falseAlarms: (count: number): string =>
    `That was ${count === 1 ? 'a false positive' : `one of ${count} false positives`} on a ` +
    "healthy network, because a member's updates can take longer to arrive than the timeout.",
  messages: (from: string, to: string, count: number): string =>
    count === 0
      ? `After that, ${to} got no message from ${from}.`
      : `After that, ${to} got ${count === 1 ? 'one message' : `${count} messages`} ` +
        `from ${from}, which did not help.`,
  lost: (from: string, to: string, seconds: number): string =>
    `${from} sent its last message to ${to} at ${seconds} s, and that one was lost.`,
  flaws: {
    ghost: ({ key, node, value }: Flaw): string => `${node} lists the stopped ${key} as ${value}`,
    missing: ({ key, node, value }: Flaw): string =>
      `${key} runs, but ${node} ${value ? `lists it as ${value}` : 'does not list it'}`,
    different: ({ key, node, other, otherValue, value }: Flaw): string =>
      `${key} is ${short(otherValue!)} at ${other}, but ${short(value ?? 'missing')} at ${node}`,
    lost: ({ key, node }: Flaw): string => `no node has ${key}, which ${node} wrote`,
    stale: ({ key, node, value }: Flaw): string =>
      `all nodes have the old ${short(value!)} for ${key}, which ${node} had overwritten`,
    unwritten: ({ key, value }: Flaw): string =>
      `all nodes have ${short(value!)} for ${key}, which nobody wrote`,
  },
  warnings: {
    'false-positive': ({ member, node }: MemberWarning): string =>
      `That was a false positive: ${member} was running, and ${node} could still reach it ` +
      'through other nodes. Check that indirect probes, their acks or gossip get through.',
    revival: ({ member }: MemberWarning): string =>
      `${member} had not restarted, so old information revived it. Keep a tombstone that only ` +
      'newer information can override.',
    traffic: ({ idlePerSecond, json, label, node, perSecond }: TrafficWarning): string =>
      `Traffic never returned to its idle level: at the end, ${perSecond} ` +
      `${label === 'message' ? '' : `"${label}" `}messages arrived per second instead of ` +
      `${idlePerSecond}. The last one was ${short(json, JSON_SHOWN)} from ${node}. Look for a ` +
      'message that is forwarded again after nodes have forgotten seeing it.',
  },
  failedCheck: (seconds: number, { place, round, text }: FailedCheck): string =>
    `At ${seconds} s, in round ${round}, check() failed at ${place}: ${short(text, ERROR_SHOWN)}`,
  noFault: 'No fault had been injected.',
  measures: (round: number, json: string): string =>
    `Measures in round ${round}: ${short(json, JSON_SHOWN)}`,
  state: (node: string, json: string, before?: string): string =>
    `State of ${node}: ${short(json, JSON_SHOWN)}` +
    (before === undefined ? '' : ` (a round earlier: ${short(before, JSON_SHOWN)})`),
  assumption: (table: Table): string =>
    `The built-in check assumes that ${
      table === 'members'
        ? 'members() ends up listing exactly the running nodes'
        : 'all nodes end up with the same written value for each key'
    }. If your protocol has another goal, return state() and export check(world).`,
};

const zh: StoryTexts = {
  at: (seconds, what) => `第 ${seconds} 秒，${what}。`,
  end: (seconds, what) => `最终，在第 ${seconds} 秒，${what}。`,
  fault(fault) {
    const { argument, group, node, pair, percent, seconds } = partsOf(fault);
    const texts: FaultSentences = {
      crash: `${node} 崩溃`,
      restart: `${node} 重启，内存已清空`,
      pause: `${node} 暂停`,
      resume: `${node} 恢复运行`,
      partition: `网络分区隔离了 ${group.join('、')}`,
      heal: '网络恢复',
      loss: percent > 0 ? `网络开始丢失 ${percent} % 的消息` : '丢包结束',
      reordering: percent > 0 ? '消息开始乱序到达' : '乱序结束',
      duplication: percent > 0 ? '部分消息开始重复到达' : '消息不再重复',
      'pair-cut': `${pair.join(' 与 ')} 之间的链路断开`,
      'wall-jump': `${node} 的时钟${seconds < 0 ? '回拨' : '拨快'}了 ${Math.abs(seconds)} 秒`,
      command: `${node} 写入 ${argument}`,
    };
    return texts[fault.type] ?? `${node ?? '网络'} 发生故障“${fault.type}”`;
  },
  change({ from, key, node, type, value }) {
    const who = from === undefined ? `${node} ` : `${node} 收到 ${from} 的消息后，`;
    if (value === undefined) return `${who}移除了 ${key}`;
    if (type === 'values') return `${who}把 ${key} 设为 ${short(value)}`;
    return `${who}把 ${key} 记为 ${value}`;
  },
  returns: (member, count) =>
    count === 0
      ? `此后 ${member} 没有再发出消息。`
      : `${member} 再也没有运行，却这样“复活”了 ${count} 次。`,
  falseAlarms: (count) => `网络平静时共出现 ${count} 次这样的误报：成员的消息可能比超时来得更晚。`,
  messages: (from, to, count) =>
    count === 0
      ? `此后 ${to} 没有收到 ${from} 的任何消息。`
      : `此后 ${to} 收到了 ${from} 的 ${count} 条消息，但无济于事。`,
  lost: (from, to, seconds) =>
    `${from} 发给 ${to} 的消息在第 ${seconds} 秒丢失，此后再也没有发过。`,
  flaws: {
    ghost: ({ key, node, value }) => `${node} 仍把已停机的 ${key} 记为 ${value}`,
    missing: ({ key, node, value }) =>
      `${key} 正在运行，${node} 却${value === undefined ? '没有列出它' : `把它记为 ${value}`}`,
    different: ({ key, node, other, otherValue, value }) =>
      `${key} 在 ${other} 上是 ${short(otherValue!)}，` +
      `在 ${node} 上却${value === undefined ? '不存在' : `是 ${short(value)}`}`,
    lost: ({ key, node }) => `${node} 写入过 ${key}，却没有任何节点保存它`,
    stale: ({ key, node, value }) => `${node} 覆盖过 ${key}，所有节点却仍是旧值 ${short(value!)}`,
    unwritten: ({ key, value }) =>
      `所有节点上的 ${key} 都是 ${short(value!)}，但没有人写入过这个值`,
  },
  warnings: {
    'false-positive': ({ member, node }) =>
      `这是一次误报：${member} 仍在运行，${node} 可以经由其他节点联系到它。` +
      '请检查间接探测、其确认或 gossip 消息能否送达。',
    revival: ({ member }) =>
      `${member} 并未重启，是旧信息让它“复活”了。请保留墓碑，只允许更新的信息覆盖它。`,
    traffic: ({ idlePerSecond, json, label, node, perSecond }) =>
      `流量始终没有回到空闲水平：结束时每秒仍有 ${perSecond} 条` +
      `${label === 'message' ? '' : `“${label}”`}消息，空闲时为 ${idlePerSecond} 条。` +
      `最后一条是 ${node} 发出的 ${short(json, JSON_SHOWN)}。` +
      '请检查节点是否在忘记见过某条消息后再次转发它。',
  },
  failedCheck: (seconds, { place, round, text }) =>
    `第 ${seconds} 秒（第 ${round} 轮），check() 在 ${place} 失败：${short(text, ERROR_SHOWN)}`,
  noFault: '此前没有注入任何故障。',
  measures: (round, json) => `第 ${round} 轮的指标：${short(json, JSON_SHOWN)}`,
  state: (node, json, before) =>
    `${node} 的状态：${short(json, JSON_SHOWN)}` +
    (before === undefined ? '' : `（上一轮：${short(before, JSON_SHOWN)}）`),
  assumption: (table) =>
    `内置检查假定${
      table === 'members'
        ? ' members() 最终恰好列出所有运行中的节点'
        : '每个键最终在所有节点上都是同一个写入过的值'
    }。如果你的协议另有目标，请返回 state() 并导出 check(world)。`,
};

export type StoryTexts = typeof en;
export const STORY_TEXTS = { en, zh };

type FaultSentences = Partial<Record<ScenarioFault['type'], string>>;

function partsOf(fault: ScenarioFault) {
  const share = 'loss' in fault ? fault.loss : 'fraction' in fault ? fault.fraction : 0;
  return {
    node: 'node' in fault ? fault.node : undefined,
    group: 'groups' in fault ? (fault.groups[0] ?? []) : [],
    argument: short(('argument' in fault && fault.argument) || ''),
    pair: 'pairs' in fault ? (fault.pairs[0] ?? []) : [],
    seconds: 'byMs' in fault ? fault.byMs / 1000 : 0,
    percent: Math.round(100 * share),
  };
}

/** Characters of a state or message, and of an error. */
const JSON_SHOWN = 150;
const ERROR_SHOWN = 500;

/** Keeps a long value from filling the sentence. */
function short(text: string, length = 24): string {
  return text.replaceAll(/\s*\n\s*/g, ' ').replace(new RegExp(`^(.{${length}}).+`, 'su'), '$1…');
}
