import { counted } from '../../../cli/text/quantities.ts';
import type { ChangeKind } from '../../measures/spread-tracker.ts';
import { listed } from './finding-texts.ts';

const CHANGES: Readonly<Record<ChangeKind, readonly [english: string, chinese: string]>> = {
  start: ['node starts', '节点启动'],
  join: ['joins', '加入'],
  crash: ['crashes', '崩溃'],
  leave: ['leaves', '离开'],
  event: ['events', '事件'],
  state: ['state writes', '状态写入'],
  map: ['map writes', '映射写入'],
  tags: ['tag changes', '标签变更'],
  evict: ['evictions', '驱逐'],
  query: ['queries', '查询'],
  slots: ['slot moves', '槽迁移'],
  failover: ['failovers', '故障转移'],
  value: ['writes', '写入'],
};

export const englishWarnings = {
  unfinished: (kind: ChangeKind, count: number, all: number, runs: number, time: string) =>
    `${count} of ${all} ${CHANGES[kind][0]}${runs > 1 ? ` in ${runs} runs` : ''} never became ` +
    `known to all live nodes, so their times are lower bounds: the slowest took at least ${time}.`,
  stopped: (nodes: number, runs: number) =>
    `The protocol shut down ${counted(nodes, 'node')}${runs > 1 ? ' per run' : ''}, ` +
    'and the figures leave out stopped nodes.',
  unsteady: (age: string, warmUp: string) =>
    `A dead member was still listed after ${age}, but the churn had only run for ${warmUp} ` +
    'when the measurement began. The lists may get worse: let the churn run longer.',
  early: (first: string, start: string) =>
    `A fault or command occurs at ${first}, but the cluster ${start}. ` +
    'This skews the results. Schedule it later, or look for false positives.',
  formed: (time: string) => `took ${time} to form`,
  neverFormed: (count: number, all: number) => `never formed in ${count} of ${counted(all, 'run')}`,
  cut: (end: string, until: string) =>
    `The timeline lasts until ${end}, but the run ends at ${until}. To play all of it, raise ` +
    '`untilMs`.',
  share: (percent: number, count: number, nodes: number) => `${percent}% hit ${count} of ${nodes}`,
  rounded: (shares: readonly string[]) => `Shares select whole nodes: ${listed(shares)}.`,
  /** Limits a warning to the settings that it names, and to `more` others. */
  only: (settings: readonly string[], more: number, warning: string) =>
    `${settings.join('; ')}${more > 0 ? ` and ${counted(more, 'other setting')}` : ''}: ${warning}`,
  uncounted:
    'These results are from a release that left out unfinished changes without counting them, ' +
    'so times can be too short. Run the sweep again to count them.',
};

export const chineseWarnings: typeof englishWarnings = {
  unfinished: (kind, count, all, runs, time) =>
    `${runs > 1 ? `${runs} 次运行的 ` : ''}${all} 次${CHANGES[kind][1]}中，有 ${count} 次` +
    `始终没有被所有在线节点得知，因此这些用时只是下限：最慢的一次至少用了 ${time}。`,
  stopped: (nodes, runs) =>
    `协议${runs > 1 ? '平均每次运行' : ''}关停了 ${nodes} 个节点，各项数据不含已停止的节点。`,
  unsteady: (age, warmUp) =>
    `有失效成员在 ${age}后仍在列表中，而开始测量时更替只进行了 ${warmUp}。` +
    '列表可能还会变得更差：请延长更替的时间。',
  early: (first, start) =>
    `时间线在 ${first}就有事件，而节点${start}。因此测得的结果不准确：请把它推迟，或检查是否有误报。`,
  formed: (time) => `在 ${time}后才互相认识`,
  neverFormed: (count, all) => `在 ${all} 次运行中有 ${count} 次始终没有互相认识`,
  cut: (end, until) =>
    `时间线持续到 ${end}，而运行在 ${until}结束。要完整执行，请调大 \`untilMs\`。`,
  share: (percent, count, nodes) => `${percent}% 是 ${nodes} 个中的 ${count} 个`,
  rounded: (shares) => `比例对应的节点数：${shares.join('，')}。`,
  only: (settings, more, warning) =>
    `${settings.join('；')}${more > 0 ? ` 及另外 ${more} 种设置` : ''}：${warning}`,
  uncounted:
    '这些结果来自旧版本，它会略去未完成的变化且不计数，因此用时可能偏短。重新运行即可得到计数。',
};
