import type { Language } from '../../../cli/text/language.ts';
import type { Row } from '../../../core/table.ts';
import type { BurstSetting } from '../../studies/burst/burst-setting.ts';
import type { BurstResult } from '../../studies/burst/burst.ts';
import { burst } from '../../experiments/burst.ts';
import { bySetting, pick, type Results } from '../../runner/experiment.ts';
import { quantile, sorted } from '../../basics/statistics.ts';
import { barRows } from '../charts/row-charts.ts';
import type { ViewOf } from '../runner/view.ts';
import { listed } from '../text/finding-texts.ts';
import { sentences } from '../text/results.ts';
import { sections } from '../text/settings-table.ts';
import { SIM_TEXTS } from '../text/texts.ts';

const RAN = { key: 'observedMs', unit: 1000, digits: 0, en: 'ran, s', zh: '观测/秒' } as const;
const MAIN = [
  { key: 'agreedMs', unit: 1000, digits: 2, en: 'agree, s', zh: '一致/秒' },
  { key: 'crashKnownMs', unit: 1000, digits: 2, en: 'crash, s', zh: '崩溃/秒' },
  { key: 'bytesPerNode', unit: 1000, digits: 0, en: 'mean kB', zh: '平均 kB' },
] as const;
const FALSE = { key: 'falseFailures', unit: 1, digits: 0, en: 'false', zh: '误判' } as const;
const COLUMNS = [
  ...MAIN,
  { key: 'bytesPerNodePerSecond', unit: 1000, digits: 1, en: 'kB/s', zh: 'kB/秒' },
  { key: 'busiestBytes', unit: 1000, digits: 0, en: 'max kB', zh: '最多 kB' },
  { key: 'connectionsPerNode', unit: 1, digits: 1, en: 'conns', zh: '连接' },
  FALSE,
  RAN,
] as const;
const CPU = { key: 'cpuMsPerNode', unit: 1, digits: 0, en: 'CPU ms', zh: 'CPU 毫秒' } as const;
/** Has less about traffic, so that a list of quotas fits one table. */
const CPU_COLUMNS = [...MAIN, CPU, FALSE, RAN];
type Column = (typeof COLUMNS)[number] | typeof CPU;
type Texts = readonly string[];

/** With more changes, the headline names only the fastest and the slowest. */
const CHANGES_MAX = 3;
/** If one run takes this many times as long as another, the median alone would mislead. */
const WIDE_RATIO = 2;

const DONE = {
  start: { en: 'started', zh: '启动' },
  tags: { en: 'changed a tag', zh: '修改标签' },
  restart: { en: 'restarted', zh: '滚动重启' },
  outage: { en: 'lost power', zh: '断电' },
  merge: { en: 'returned from a partition', zh: '从分区中恢复' },
  churn: { en: 'had been replaced', zh: '被替换' },
};

const TEXTS = {
  en: {
    agreed: ({ change, count, nodes }: BurstSetting, times: Texts, limits: Texts) =>
      `${count} of ${nodes} members ${DONE[change].en}, agreement ` +
      listed([
        ...(times.length > 0 ? [`took ${listed(times)}`] : []),
        ...(limits.length > 0 ? [`was not reached within ${listed(limits)}`] : []),
      ]),
    time: (seconds: string, design: string) => `${seconds} with ${design}`,
    answer: (changes: readonly string[], isMedian: boolean) =>
      `After ${changes.join('; after ')}${isMedian ? ' (medians)' : ''}.`,
    range: (least: string, most: string) => ` (runs: ${least} to ${most})`,
    ends: (design: string) => `These are the fastest and the slowest change with ${design}.`,
    median: 'Median',
    worst: 'Worst',
    legend:
      'Traffic is what the average and the busiest ' +
      'member sent during the run. "conns" counts TCP connections opened per member.',
    cpuLegend: 'Traffic and CPU time are what the average member used during the run.',
    falseLegend:
      '"false" counts member-failed events about members that were running or had left cleanly.',
    crash:
      'One member also crashes, during or after the change. "crash" is the time until every ' +
      'member detects it. "agree" ignores that member.',
    counts: (nodes: number, counts: string[]) =>
      `Members that change, out of ${nodes}: ${counts.join(', ')}.`,
    period: (seconds: string) => ` in ${seconds} s`,
    starved: (quota: string, count: number) =>
      `CPU was short: up to ${count} of a run's members would warn of a blocked event loop. ` +
      `The largest quota at which that happened is ${quota}.`,
    bound: '">" marks a lower bound. Counts from unfinished runs are incomplete.',
    axes: [
      'seconds until all lists agree',
      'seconds until all members detect the crash',
      'kB per member over the whole run (run lengths vary)',
    ],
    axis: (title: string) => `${title}: median (worst)`,
  },
  zh: {
    agreed: ({ change, count, nodes }: BurstSetting, times: Texts, limits: Texts) =>
      `${nodes} 个成员中有 ${count} 个${DONE[change].zh}后，所有列表达成一致的用时：` +
      [...times, ...limits.map((limit) => `${limit}内未达成`)].join('，'),
    time: (seconds: string, design: string) => `${design} ${seconds}`,
    answer: (changes: readonly string[], isMedian: boolean) =>
      `${changes.join('；')}${isMedian ? '（中位数）' : ''}。`,
    range: (least: string, most: string) => `（各次运行：${least}至 ${most}）`,
    ends: (design: string) => `以上是 ${design} 最快和最慢的两种变化。`,
    median: '中位数',
    worst: '最差',
    legend:
      '流量是观测期间每个成员的平均发送量和最忙成员的发送量。“连接”是每个成员发起的 TCP 连接数。',
    cpuLegend: '流量和 CPU 时间是观测期间每个成员的平均用量。',
    falseLegend: '“误判”是针对仍在运行或已正常离开的成员的 member-failed 事件数。',
    crash:
      '另有一个成员在变化期间或之后崩溃。“崩溃”是从那时起到所有成员得知的时间，“一致”不考虑该成员。',
    counts: (nodes: number, counts: string[]) =>
      `${nodes} 个成员中发生变化的数量：${counts.join('，')}。`,
    period: (seconds: string) => `，历时 ${seconds} 秒`,
    starved: (quota: string, count: number) =>
      `CPU 不足：一次运行中最多有 ${count} 个成员会警告事件循环阻塞。出现这种情况的最大配额是 ${quota}。`,
    bound: '“>”表示下限。未完成的运行，其计数不完整。',
    axes: ['所有列表一致所需秒数', '所有成员得知崩溃所需秒数', '每个成员全程发送的 kB（时长不一）'],
    axis: (title: string) => `${title}：中位数（最差）`,
  },
};

export const view: ViewOf<typeof burst> = {
  experiment: burst,
  description: 'time and traffic when many members change at once',
  help: `
Changes, and how many members take part unless you set --count:
  start    all but one start within 10 ms, and join through one seed
  tags     all change a tag
  restart  all but three seeds leave in turn, and return 3 s later
  outage   a third lose power
  merge    half were cut off and listed as dead, and the partition heals
  churn    a tenth leave in turn, and members with new names replace them

Latency is 0.2 to 2 ms. A run ends 4 s after the lists agree and all detect the
crash. Bytes include each message's envelope, but no IP, UDP or TCP headers.
--tag-bytes is capped at 500: larger tags travel as state, not member updates.

Examples:
  hearsay sim burst --design hearsay,serf --loss 1% --runs 5
  hearsay sim burst --change tags --nodes 1000 --count 100 --crash 0
  hearsay sim burst --change churn --rate 0.2 --tombstones 0,16000`,
  table(results, lang) {
    const groups = groupsOf(results, lang);
    const columns = results.given.cpu ? CPU_COLUMNS : COLUMNS;
    const tableAt = (share: number): string => {
      const rows = groups.map(({ runs, settings }) => ({
        ...settings,
        ...Object.fromEntries(columns.map((one) => [one[lang], statistic(runs, one, share).text])),
        [label('finished', lang)]: `${runs.filter((run) => run.finished).length}/${runs.length}`,
      }));
      return sections(rows, Object.keys(groups[0]!.settings));
    };
    if (groups.length === results.runs.length) return tableAt(1);
    return `${TEXTS[lang].median}\n\n${tableAt(0.5)}\n${TEXTS[lang].worst}\n\n${tableAt(1)}`;
  },
  inNotes: ['count'],
  notes: ({ given, runs, varied }, lang) => [
    runs.some(({ settings }) => settings.crash > 0) && TEXTS[lang].crash,
    sentences([TEXTS[lang][given.cpu ? 'cpuLegend' : 'legend'], TEXTS[lang].falseLegend]),
    ...(varied.includes('count')
      ? []
      : countNotes(
          runs.map(({ settings }) => settings),
          lang,
        )),
  ],
  answer: {
    across: ['design', 'change'],
    text({ runs }, lang) {
      const { agreed, answer, ends } = TEXTS[lang];
      const changes = Array.from(
        Map.groupBy(runs, ({ settings }) => settings.change).values(),
        (same) => {
          const designs = bySetting(same).map((repeated) => agreementOf(repeated, lang));
          const timesOf = (isReached: boolean): string[] =>
            designs.filter(({ isExact }) => isExact === isReached).map(({ text }) => text);
          const text = agreed(same[0]!.settings, timesOf(true), timesOf(false));
          return { value: designs[0]!.value, text };
        },
      ).toSorted((a, b) => a.value - b.value);
      const named = changes.length > CHANGES_MAX ? [changes[0]!, changes.at(-1)!] : changes;
      const isMedian = bySetting(runs).length < runs.length;
      return sentences([
        answer(
          named.map(({ text }) => text),
          isMedian,
        ),
        named === changes ? '' : ends(SIM_TEXTS[lang].system(runs[0]!.settings.design)),
      ]);
    },
  },
  caveats: ({ runs }, lang) => [
    runs.some(({ result }) => !result.finished) && TEXTS[lang].bound,
    starvationNote(
      runs.map(({ result }) => result),
      lang,
    ),
  ],
  chart(results, lang) {
    const others = results.varied.filter((name) => name !== 'design');
    const pairs = Map.groupBy(groupsOf(results, lang), ({ runs }) =>
      JSON.stringify(pick(runs[0]!, others)),
    );
    const groups = [...pairs.values()].flat();
    const isRepeated = groups.length < results.runs.length;
    const vconcat = TEXTS[lang].axes.flatMap((title, i) => {
      const bars = groups.map(({ runs, settings }) => {
        const { text, value } = statistic(runs, COLUMNS[i]!, 0.5);
        const worst = isRepeated ? ` (${statistic(runs, COLUMNS[i]!, 1).text})` : '';
        const isTraffic = COLUMNS[i]!.key === 'bytesPerNode';
        const period = isTraffic ? TEXTS[lang].period(statistic(runs, RAN, 0.5).text!) : '';
        const row = Object.values(settings).join(', ');
        return { row, kind: runs[0]!.design, value, text: text ? text + worst + period : '–' };
      });
      if (bars.every(({ value }) => value === null)) return [];
      return barRows(bars, isRepeated ? TEXTS[lang].axis(title) : title);
    });
    return { vconcat };
  },
  en: {
    question: 'How soon do member lists agree when many members change?',
    about: 'The time to agree is measured from the end of the change.',
    labels: {
      count: 'members changing',
      rate: 'rate per second',
      tagBytes: 'tag bytes',
      crash: 'crashes',
      crashAfter: 'crash after (ms)',
      limit: 'limit (ms)',
      finished: 'done',
      agreedMs: 'all lists agree, ms',
      crashKnownMs: 'crash known to all, ms',
      bytesPerNode: 'bytes/member',
      cpuMsPerNode: 'CPU ms/member',
      busiestBytes: 'bytes, busiest member',
      connectionsPerNode: 'connections/member',
      falseFailures: 'false failures',
      observedMs: 'observed, ms',
      bytesPerNodePerSecond: 'bytes/member/s',
      falseFailuresPerNodeHour: 'false failures / node-h',
    },
  },
  zh: {
    question: '大量成员同时变化后，成员列表多久能一致？',
    about: '列表一致的时间从变化结束时算起。',
    labels: {
      change: '变化',
      start: '启动',
      tags: '修改标签',
      restart: '滚动重启',
      outage: '断电',
      merge: '合并',
      churn: '成员更替',
      count: '变化的成员数',
      rate: '每秒变化数',
      tagBytes: '标签字节数',
      tombstones: '墓碑数',
      crash: '崩溃节点数',
      crashAfter: '崩溃时刻 (ms)',
      limit: '时限 (ms)',
      finished: '完成',
      agreedMs: '所有列表一致 (ms)',
      crashKnownMs: '所有成员得知崩溃 (ms)',
      bytesPerNode: '字节/成员',
      cpuMsPerNode: 'CPU 毫秒/成员',
      busiestBytes: '最忙成员的字节数',
      connectionsPerNode: '连接数/成员',
      falseFailures: '误判次数',
      observedMs: '观测时长 (ms)',
      bytesPerNodePerSecond: '字节/成员/秒',
      falseFailuresPerNodeHour: '每节点每小时误判次数',
    },
  },
};

function label(key: string, lang: Language): string {
  return view[lang].labels[key] ?? SIM_TEXTS[lang].parameters[key] ?? key;
}

/** The median time to agree in the runs of one setting, with their range if it's wide. */
function agreementOf(
  runs: Results<BurstSetting, BurstResult>['runs'],
  lang: Language,
): { readonly value: number; readonly isExact: boolean; readonly text: string } {
  const { range, time } = TEXTS[lang];
  const { seconds, system } = SIM_TEXTS[lang];
  const results = runs.map(({ result }) => result);
  const at = (share: number) => statistic(results, COLUMNS[0], share);
  const [least, { isExact, value }, most] = [at(0), at(0.5), at(1)];
  const isWide = most.value! > WIDE_RATIO * least.value!;
  const text =
    time(seconds(value!.toFixed(COLUMNS[0].digits)), system(runs[0]!.settings.design)) +
    (isWide ? range(seconds(least.text!), seconds(most.text!)) : '');
  return { value: value!, isExact, text };
}

function starvationNote(results: readonly BurstResult[], lang: Language): string | false {
  const starved = results.filter(({ starvedNodes = 0 }) => starvedNodes > 0);
  const most = (key: 'cpu' | 'starvedNodes'): number =>
    Math.max(...starved.map((run) => run[key]!));
  return starved.length > 0 && TEXTS[lang].starved(`${most('cpu')}`, most('starvedNodes'));
}

/** Says how many members take part in each change, unless it's always the same number. */
function countNotes(settings: readonly BurstSetting[], lang: Language): string[] {
  if (settings.every(({ count }) => count === settings[0]!.count)) return [];
  return Array.from(
    Map.groupBy(settings, ({ nodes }) => nodes),
    ([nodes, same]) => {
      const counts = same.map(({ change, count }) => `${label(change, lang)} ${count}`);
      return TEXTS[lang].counts(nodes, [...new Set(counts)]);
    },
  );
}

/** The runs of each setting, with the labelled values that tell it from the others. */
function groupsOf(
  { runs, varied }: Results<BurstSetting, BurstResult>,
  lang: Language,
): { readonly settings: Row; readonly runs: readonly BurstResult[] }[] {
  return bySetting(runs).map((same) => {
    const { settings } = same[0]!;
    const design = SIM_TEXTS[lang].system(settings.design);
    const shown = { ...settings, design, change: label(settings.change, lang) };
    const entries = Object.entries(pick(shown, varied.length > 0 ? varied : ['change']));
    return {
      settings: Object.fromEntries(entries.map(([key, value]) => [label(key, lang), value ?? '-'])),
      runs: same.map(({ result }) => result),
    };
  });
}

/** A quantile in which a missing time counts as a lower bound: the wait, up to the limit. */
function statistic(
  runs: readonly BurstResult[],
  { digits, key, unit }: Column,
  share: number,
): { readonly value: number | null; readonly text: string | null; readonly isExact: boolean } {
  const sinceMs = (run: BurstResult): number | null =>
    key === 'crashKnownMs' ? run.crashedAtMs : run.changeMs;
  const begun = runs.filter((run) => sinceMs(run) !== null);
  if (begun.length === 0) return { value: null, text: null, isExact: false };
  const quantileWith = (missing: (run: BurstResult) => number): number =>
    quantile(sorted(begun.map((run) => run[key] ?? missing(run))), share) / unit;
  const value = quantileWith((run) => Math.min(run.limit, run.observedMs - sinceMs(run)!));
  const isExact = value === quantileWith(() => Infinity);
  return { value, isExact, text: `${isExact ? '' : '>'}${value.toFixed(digits)}` };
}
