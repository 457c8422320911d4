import { mean, median, sorted } from '../../statistics.ts';
import { SYNC_STRATEGIES, type SyncResult } from '../../state/sync.ts';
import type { Row } from '../../../core/table.ts';
import type { Language } from '../../../cli/text/language.ts';
import type { ResultReport } from '../html-report.ts';
import { SIM_TEXTS } from './texts.ts';
import { barRows } from '../charts/row-charts.ts';
import { alignedTable, wrapped } from './results.ts';
import type { CheapestFrom } from '../../state/sync-sweep.ts';

/** CPU time of both nodes together, median of several sessions. */
export interface MeasuredSync extends SyncResult {
  readonly cpuMs: number;
}

/** A table with one row for each strategy, averaged over its seeds. */
export function syncReport(results: readonly MeasuredSync[], lang: Language): ResultReport {
  const texts = TEXTS[lang];
  const { seed } = results[0]!;
  const last = results.at(-1)!.seed;
  const seeds = SIM_TEXTS[lang].seeds(seed, last);
  const rows = SYNC_STRATEGIES.flatMap((strategy) => {
    const runs = results.filter((result) => result.strategy === strategy);
    return runs.length === 0 ? [] : [strategyRow(runs, lang)];
  });
  const [title, caption] = [texts.question, texts.head(results[0]!, seeds, last > seed)];
  const bars = rows.map(({ strategy, bytes }) => ({ row: String(strategy), value: Number(bytes) }));
  const ways = SYNC_STRATEGIES.filter((name) => bars.some(({ row }) => row === name)).map(
    (strategy) => ({ strategy, sends: texts.strategies[strategy] }),
  );
  const tables = [rows, ways].map((table) => alignedTable(table, texts.columns));
  const least = bars.reduce((a, b) => (b.value < a.value ? b : a));
  return {
    title,
    summary: texts.summary(least.row, least.value),
    charts: [{ title, caption, spec: barRows(bars, texts.bytes) }],
    table: [wrapped(caption), ...tables, wrapped(texts.explanation)].join('\n'),
  };
}

function strategyRow(results: readonly MeasuredSync[], lang: Language): Row {
  const [first] = results;
  const meanOf = (field: 'bytes' | 'factBytes' | 'messages' | 'roundTrips' | 'symbols'): number =>
    mean(results.map((result) => result[field]));
  const text = (value: number): string => value.toFixed(results.length === 1 ? 0 : 1);
  return {
    strategy: first!.strategy,
    bytes: meanOf('bytes').toFixed(0),
    'entry bytes': meanOf('factBytes').toFixed(0),
    messages: text(meanOf('messages')),
    trips: text(meanOf('roundTrips')),
    symbols: text(meanOf('symbols')),
    complete: SIM_TEXTS[lang][results.every(({ complete }) => complete) ? 'yes' : 'no'],
    'cpu ms': median(sorted(results.map(({ cpuMs }) => cpuMs))).toFixed(1),
  };
}

/** Names the strategy with the fewest bytes for each range of differences. */
export function cheapestText(changes: readonly CheapestFrom[], lang: Language): string {
  const { cheapest, from } = TEXTS[lang];
  const parts = changes.map(({ differences, strategy }) => from(strategy, differences));
  return `\n${wrapped(cheapest(parts))}`;
}

const en = {
  question: 'What does it cost two nodes to find their differences?',
  head: (
    { facts, owners, differences, mode }: SyncResult,
    seeds: string,
    isMean: boolean,
  ): string =>
    `${facts} entries of ${owners} owners on each side, ${differences} differences, ${mode}, ` +
    (isMean ? `means of ${seeds}` : seeds),
  summary: (strategy: string, bytes: number): string =>
    `The cheapest strategy here is ${strategy}, with ${bytes} bytes besides the entries.`,
  bytes: 'bytes',
  columns: {},
  strategies: {
    full: 'all entries',
    checksum: 'a checksum, then all entries if it differs',
    digest: 'the latest version of each owner, then what is newer',
    'three-way': 'versions, wishes, then the wished entries (Cassandra)',
    rateless: 'coded symbols until the differences are found (hearsay)',
    memberlist: 'all entries, with the message sizes of memberlist',
    chitchat: 'a digest, with the message sizes of chitchat',
  },
  explanation:
    '"entry bytes" are the missing entries, and "bytes" all that was sent besides. "trips" are ' +
    'round trips. "complete" means that both sides have all entries, which needs push-pull.',
  from: (strategy: string, differences: number): string =>
    `${strategy} from ${differences} difference${differences === 1 ? '' : 's'}`,
  cheapest: (parts: readonly string[]): string =>
    `Fewest bytes: ${parts.join(', ')}. These limits are rough: few numbers were tried.`,
};

const zh: typeof en = {
  question: '两个节点找出彼此的差异要多少开销？',
  head: ({ facts, owners, differences, mode }, seeds, isMean) =>
    `每侧 ${facts} 个条目，属于 ${owners} 个节点，${differences} 处差异，${mode}，` +
    (isMean ? `${seeds} 的平均值` : seeds),
  summary: (strategy, bytes) =>
    `这里开销最小的策略是 ${strategy}：除条目本身外需要 ${bytes} 字节。`,
  bytes: '字节',
  columns: {
    strategy: '策略',
    bytes: '字节',
    'entry bytes': '条目字节',
    messages: '消息',
    trips: '往返',
    symbols: '符号',
    complete: '完整',
    'cpu ms': 'CPU 毫秒',
    sends: '发送的内容',
  },
  strategies: {
    full: '全部条目',
    checksum: '先发校验和，不一致再发全部条目',
    digest: '先发各节点的最新版本号，再发较新的条目',
    'three-way': '版本号、所缺条目的清单、所缺的条目（Cassandra）',
    rateless: '编码符号，直到找出全部差异（hearsay）',
    memberlist: '全部条目，消息大小同 memberlist',
    chitchat: '版本摘要，消息大小同 chitchat',
  },
  explanation:
    '“条目字节”是缺失条目本身的大小，“字节”是除此之外的全部发送量。' +
    '“完整”表示两侧都得到了全部条目，只有推拉模式能做到。',
  from: (strategy, differences) => `从 ${differences} 起为 ${strategy}`,
  cheapest: (parts) =>
    `按差异数，字节最少的策略：${parts.join('，')}。这些界限只是粗略值，只试了少数几种差异数。`,
};

const TEXTS = { en, zh };
