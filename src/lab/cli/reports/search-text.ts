import { EXCEPTION } from '../../verify/search/search.ts';
import type { Language } from '../../../cli/text/language.ts';
import type { ResultReport } from './html-report.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { barRows } from '../charts/row-charts.ts';
import type { Row } from '../../../core/table.ts';
import type { RowValue } from '../charts/row-charts.ts';
import { alignedTable } from '../text/results.ts';
import type { Shrunk } from '../../verify/search/shrink.ts';
import { scenarioText } from './replay-text.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';

/** A violation, its smallest scenario, and the command that shows it again. */
export function violationText(
  seed: number,
  { scenario, violation }: Shrunk,
  file: string,
  lang: Language,
): string {
  const smallest = TEXTS[lang].smallest(scenarioText(scenario, SIM_TEXTS[lang]));
  return findingText(seed, violation, `hearsay sim replay ${file}`, lang, [smallest]);
}

/** @param again the command that shows the violation again */
export function findingText(
  seed: number,
  { atMs, checker, node, text }: Violation,
  again: string,
  lang: Language,
  details: readonly string[] = [],
): string {
  const texts = TEXTS[lang];
  const head = `${SIM_TEXTS[lang].seeds(seed, seed)}: ${texts.violation(checker)}`;
  const lines = [
    head,
    `${texts.place(Math.round(atMs), node)}: ${text}`,
    ...details,
    texts.again(again),
  ];
  return `${lines.join('\n  ')}\n`;
}

const VIOLATION_TEXTS: Readonly<Record<string, string>> = {
  accuracy: 'a healthy member was declared dead',
  completeness: 'a failed member is still listed as alive',
  'no-resurrection': 'a dead member is listed as alive again without a restart',
  convergence: 'the network works again, but members still disagree about the member list',
  departure: 'a member that left is listed as failed',
  invariants: 'a node has reached an invalid state',
  bounded: 'a node exceeds one of its memory limits',
  'one-life': 'a stopped instance, or a second one with the same name, is listed as alive',
  'no-ghosts': 'a node lists a member that never existed',
  'no-stuck-suspicion': 'a suspicion was neither refuted nor confirmed in time',
  'no-false-failure': 'a member that was running or had left was reported as failed',
  'watched-crash': 'the crash of a watched member was not detected in time',
  'broken-minority': 'a faulty minority harmed a healthy member, or was not flagged as faulty',
  locks: 'a lock had two holders or was not granted, a token decreased, or a job ran twice',
  'old-event': 'an event published before a process started was delivered to it as new',
  'event-order': 'an event arrived twice, or was skipped with no gap reported',
  'lost-event': 'an event published after a join never arrived, and no gap was reported',
  synced: 'a process counted as synced before it had the map from an older process',
  'stale-value': 'a process returned a cached value after its invalidation had completed',
  'other-version': 'a process returned a value cached by another version',
  'missing-map': 'a join resolved without the map, and did not warn',
  'missing-member': 'a join resolved without a running member or its state, and did not warn',
  'cancelled-join': 'a cancelled join resolved without the data, and did not warn',
  'false-warning': 'a process warned that data was missing, although it had arrived',
  'failed-join': 'a join failed although one of its seeds was reachable',
  'abandoned-join': 'a process whose join was cancelled or rejected was reported as failed',
  'no-hang': 'a process is still waiting after all faults have ended',
  [EXCEPTION]: 'the protocol threw an exception',
};

const CHINESE_VIOLATION_TEXTS: typeof VIOLATION_TEXTS = {
  accuracy: '健康的成员被判定失效',
  completeness: '已故障的成员仍被列为在线',
  'no-resurrection': '已失效的成员没有重启，却又被列为在线',
  convergence: '网络已恢复，但各成员的列表仍不一致',
  departure: '主动离开的成员被列为失效',
  invariants: '节点进入了无效状态',
  bounded: '节点超出了某项内存上限',
  'one-life': '已结束的实例或同名的第二个实例被列为在线',
  'no-ghosts': '节点列出了从未存在的成员',
  'no-stuck-suspicion': '怀疑没有及时被反驳或确认',
  'no-false-failure': '仍在运行或已正常离开的成员被报告为失效',
  'watched-crash': '被监视成员的崩溃未被及时得知',
  'broken-minority': '少数故障节点损害了健康成员，或自身未被标记',
  locks: '锁有两个持有者或未被授予、令牌变小，或任务执行了两次',
  'old-event': '进程启动之前的事件被当作新事件送达',
  'event-order': '事件重复送达，或被跳过却没有缺口通知',
  'lost-event': '加入之后的事件始终没有送达，也没有缺口通知',
  synced: '进程被视为已同步，却缺少更早进程的共享映射',
  'stale-value': '缓存失效已完成，进程却仍返回旧值',
  'other-version': '进程返回了另一个版本缓存的值',
  'missing-map': '加入完成时缺少共享映射，却没有警告',
  'missing-member': '加入完成时缺少运行中的成员或其状态，却没有警告',
  'cancelled-join': '已取消的加入在缺少数据时完成，却没有警告',
  'false-warning': '数据已经到达，进程却警告数据缺失',
  'failed-join': '有种子节点可达，加入却失败了',
  'abandoned-join': '加入被取消或出错的进程被报告为失效',
  'no-hang': '故障已全部结束，进程却仍在等待',
  [EXCEPTION]: '协议抛出了异常',
};

interface SearchRun {
  /** What was searched. */
  readonly subject: string;
  readonly from: number;
  readonly seeds: number;
  readonly seconds: number;
  readonly violations: number;
  readonly rows: readonly Row[];
  /** Number of runs with each kind of fault. */
  readonly bars: readonly RowValue[];
}

/** The result of a search, and the states and faults that its scenarios reached. */
export function searchReport(run: SearchRun, lang: Language): ResultReport {
  const { subject, from, seeds, seconds, violations, rows, bars } = run;
  const [texts, common] = [TEXTS[lang], SIM_TEXTS[lang]];
  const title = texts.question;
  const caption = `${subject}, ${texts.seeds} ${from}–${from + seeds - 1}`;
  const summary = `${caption}: ${common.run.violations(violations)}`;
  const pace = texts.pace(common.duration(seconds * 1000), (seeds / seconds).toFixed(1));
  return {
    title,
    summary,
    charts: [{ title: texts.reached, caption, spec: barRows(bars, common.columns.runs) }],
    table: `${summary}\n${pace}\n\n${alignedTable(rows, texts.columns)}`,
  };
}

const en = {
  question: 'Do random faults break a guarantee?',
  reached: 'What the runs covered',
  seeds: 'seeds',
  violation: (checker: string): string => VIOLATION_TEXTS[checker] ?? `violation of ${checker}`,
  place: (ms: number, node: string): string => `at ${ms} ms${node === '' ? '' : `, at ${node}`}`,
  smallest: (scenario: string): string => `smallest scenario: ${scenario}`,
  again: (command: string): string => `to reproduce: ${command}`,
  pace: (time: string, rate: string): string => `${time}, ${rate} scenarios per second`,
  columns: {},
};

const zh: typeof en = {
  question: '随机故障会破坏保证吗？',
  reached: '运行覆盖的情形',
  seeds: '随机种子',
  violation: (checker) => CHINESE_VIOLATION_TEXTS[checker] ?? `违反 ${checker}`,
  place: (ms, node) => `${ms} ms 时${node === '' ? '' : `，节点 ${node}`}`,
  smallest: (scenario) => `最小场景：${scenario}`,
  again: (command) => `重现：${command}`,
  pace: (time, rate) => `${time}，每秒 ${rate} 个场景`,
  columns: {
    kind: '类别',
    reached: '覆盖',
    seeds: '随机种子数',
    runs: '次数',
    total: '总次数',
    processes: '进程',
    elections: '选举',
    foundings: '建组',
    grants: '授予',
    jobs: '任务',
    excused: '豁免',
  },
};

const TEXTS = { en, zh };
