import type { ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { Entry, Flaw, RowChange } from './views.ts';

const en = {
  at: (seconds: number, what: string): string => `At ${seconds} s, ${what}.`,
  end: (seconds: number, what: string): string => `In the end, at ${seconds} s, ${what}.`,
  fault(fault: ScenarioFault): string {
    const { argument, group, node, percent } = partsOf(fault);
    const texts: FaultSentences = {
      crash: `${node} crashed`,
      restart: `${node} started again, with an empty memory`,
      pause: `${node} was paused`,
      resume: `${node} ran again`,
      partition: `a partition cut off ${group.join(' and ')}`,
      heal: 'the network was whole again',
      loss:
        percent > 0 ? `the network began to lose ${percent} % of the messages` : 'the loss ended',
      reordering: percent > 0 ? 'messages began to overtake each other' : 'the overtaking ended',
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
      : `So ${member} came back ${count === 1 ? 'once' : `${count} times`} without running again.`,
  falseAlarms: (count: number): string =>
    `That was ${count === 1 ? 'a false alarm' : `one of ${count} false alarms`} on a calm ` +
    'network: news of a member can take longer than the timeout.',
  messages: (from: string, to: string, count: number): string =>
    count === 0
      ? `After that, ${to} got no message from ${from}.`
      : `After that, ${to} got ${count === 1 ? 'one message' : `${count} messages`} ` +
        `from ${from}, which did not help.`,
  lost: (from: string, to: string, seconds: number): string =>
    `${from} sent its last message to ${to} at ${seconds} s, and that one was lost.`,
  flaws: {
    ghost: ({ key, node }: Flaw): string => `${node} lists the stopped ${key} as alive`,
    missing: ({ key, node, value }: Flaw): string =>
      `${key} runs, but ${node} ${value ? `lists it as ${value}` : 'does not list it'}`,
    different: ({ key, node, other, otherValue, value }: Flaw): string =>
      `${key} is ${short(otherValue!)} at ${other}, but ${short(value ?? 'missing')} at ${node}`,
    lost: ({ key, node }: Flaw): string => `no node has ${key}, which ${node} wrote`,
    stale: ({ key, node, value }: Flaw): string =>
      `all nodes have the old ${short(value!)} for ${key}, which ${node} had overwritten`,
  },
};

const zh: StoryTexts = {
  at: (seconds, what) => `第 ${seconds} 秒，${what}。`,
  end: (seconds, what) => `最终，在第 ${seconds} 秒，${what}。`,
  fault(fault) {
    const { argument, group, node, percent } = partsOf(fault);
    const texts: FaultSentences = {
      crash: `${node} 崩溃`,
      restart: `${node} 重启，内存已清空`,
      pause: `${node} 暂停`,
      resume: `${node} 恢复运行`,
      partition: `网络分区隔离了 ${group.join('、')}`,
      heal: '网络恢复',
      loss: percent > 0 ? `网络开始丢失 ${percent} % 的消息` : '丢包结束',
      reordering: percent > 0 ? '消息开始乱序到达' : '乱序结束',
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
    ghost: ({ key, node }) => `${node} 仍把已停机的 ${key} 记为 alive`,
    missing: ({ key, node, value }) =>
      `${key} 正在运行，${node} 却${value === undefined ? '没有列出它' : `把它记为 ${value}`}`,
    different: ({ key, node, other, otherValue, value }) =>
      `${key} 在 ${other} 上是 ${short(otherValue!)}，` +
      `在 ${node} 上却${value === undefined ? '不存在' : `是 ${short(value)}`}`,
    lost: ({ key, node }) => `${node} 写入过 ${key}，却没有任何节点保存它`,
    stale: ({ key, node, value }) => `${node} 覆盖过 ${key}，所有节点却仍是旧值 ${short(value!)}`,
  },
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
    percent: Math.round(100 * share),
  };
}

/** Keeps a long value from filling the sentence. */
function short(text: string): string {
  return text.replace(/^(.{24}).+/su, '$1…');
}
