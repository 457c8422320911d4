import { residueInTheory, roundsInTheory, type Prediction } from '../../rumor/theory.ts';
import type { Comparison } from '../../rumor/references.ts';
import type { RumorResult, RumorSample } from '../../rumor/rumor.ts';
import { deviation, mean } from '../../statistics.ts';
import type { Row } from '../../../core/table.ts';
import { sparkline } from './sparkline.ts';
import { alignedTable, numberText, wrapped } from './results.ts';
import type { Language } from '../../../cli/text/language.ts';
import type { ResultReport } from '../html-report.ts';
import { SIM_TEXTS } from './texts.ts';
import { barRows } from '../charts/row-charts.ts';
import type { Chart } from '../charts/chart.ts';
import { groupBy } from '../../../core/group-by.ts';

/** A table of measured values beside theory, and the spread by rounds. */
export function rumorReport(
  { result, values, known }: RumorSample,
  seed: number,
  lang: Language,
): ResultReport {
  const { mode, fanout, stop, nodes, loss, latency, runs } = result;
  const texts = TEXTS[lang];
  // A pull needs two messages.
  const isLate = latency !== null && latency[1] >= (mode === 'push' ? 1 : 0.5);
  const inRounds = stop === 'none' ? roundsInTheory(mode, fanout, nodes, loss) : undefined;
  const rounds = isLate ? undefined : inRounds;
  const residue = meanResidueInTheory(result, values.messagesPerNode);
  const rows = [
    measureRow(lang, stop === 'none' ? texts.untilAll : texts.rounds, values.rounds, 2, rounds),
    measureRow(lang, texts.lastTold, values.lastTold, 2),
    measureRow(lang, texts.residue, values.residue, 5, residue),
    measureRow(lang, texts.messages, values.messagesPerNode, 3),
  ];
  const notes = [
    wrapped(texts.rules[stop]).trimEnd(),
    wrapped(texts.explanation).trimEnd(),
    rounds && texts.roundsTheory(rounds.formula),
    residue && texts.residueTheory(residue.formula),
    isLate && inRounds ? texts.late : undefined,
    texts.curve(sparkline(known)),
  ].filter((line) => line !== undefined);
  const [title, caption] = [texts.question, texts.head(result)];
  const seeds = SIM_TEXTS[lang].seeds(seed, seed + runs - 1);
  const reached = SIM_TEXTS[lang].percent(1 - mean(values.residue));
  const summary = texts.summary(reached, mean(values.lastTold).toFixed(1));
  return {
    title,
    summary,
    charts: [{ title, caption, spec: curveOf(known, lang) }],
    table: `${caption}\n\n${alignedTable(rows)}\n${notes.join('\n')}\n\n${summary}\n\n${seeds}\n`,
  };
}

/** The means by which several settings are compared. */
export function rumorFigures(result: RumorResult, lang: Language): Row {
  const { rounds, residue, messages } = TEXTS[lang];
  return {
    [rounds]: result.roundsMean.toFixed(2),
    [residue]: result.residueMean.toFixed(5),
    [messages]: result.messagesPerNodeMean.toFixed(3),
  };
}

function curveOf(known: readonly number[], lang: Language): Chart['spec'] {
  const { columns, run } = SIM_TEXTS[lang];
  return {
    data: { values: known.map((share, round) => ({ round, percent: 100 * share })) },
    width: 400,
    height: 240,
    mark: { type: 'line', color: '#0072b2' },
    encoding: {
      x: { field: 'round', type: 'quantitative', title: columns.rounds, axis: { tickMinStep: 1 } },
      y: { field: 'percent', type: 'quantitative', title: run.spreadChart.nodes },
    },
  };
}

/** The mean over all runs, because a rumor that ends in its first rounds reaches few nodes. */
function meanResidueInTheory(
  { mode, fanout, stop, loss }: RumorResult,
  messagesPerNode: Float64Array,
): Prediction | undefined {
  const inTheory = (messages: number) => residueInTheory(mode, fanout, stop, messages, loss);
  const first = inTheory(0);
  return first && { ...first, value: mean(messagesPerNode.map((one) => inTheory(one)!.value)) };
}

function measureRow(
  lang: Language,
  name: string,
  values: Float64Array,
  digits: number,
  theory?: Prediction,
): Row {
  const { columns } = SIM_TEXTS[lang];
  const max = values.reduce((most, value) => Math.max(most, value));
  return {
    [columns.measure]: name,
    [columns.mean]: numberText(mean(values), digits),
    [TEXTS[lang].deviation]: numberText(deviation(values), digits),
    [columns.max]: numberText(max, digits),
    [columns.theory]: theory === undefined ? null : numberText(theory.value, digits),
  };
}

/** One row for each published value, beside the measured one. */
export function referencesReport(comparisons: readonly Comparison[], lang: Language): ResultReport {
  const { agreeing, columns, heading, question: title, summary } = TEXTS[lang].references;
  const count = (some: readonly Comparison[]): number => some.filter(({ agrees }) => agrees).length;
  const bars = Array.from(
    groupBy(comparisons, ({ reference }) => reference.source),
    ([row, all]) => ({
      row,
      value: count(all),
      text: SIM_TEXTS[lang].partOf(count(all), all.length),
    }),
  );
  const tables = Array.from(
    groupBy(comparisons, ({ reference }) => heading(reference)),
    ([head, all]) =>
      `${head}\n${alignedTable(
        all.map((one) => comparisonRow(one, lang)),
        columns,
      )}\n`,
  );
  const caption = summary(count(comparisons), comparisons.length);
  return {
    title,
    summary: caption,
    charts: [{ title, caption, spec: barRows(bars, agreeing) }],
    table: `${tables.join('')}${caption}\n`,
  };
}

function comparisonRow(comparison: Comparison, lang: Language): Row {
  const { reference, value, measured, runs, allowed, agrees } = comparison;
  const { fanout, k, nodes } = reference;
  const digits = value < 0.1 ? 4 : 3;
  return {
    fanout,
    k,
    nodes,
    measure: comparison.measure,
    reference: value,
    measured: measured.toFixed(digits),
    runs,
    allowed: allowed.toFixed(digits),
    agrees: agrees ? SIM_TEXTS[lang].yes : SIM_TEXTS[lang].no.toUpperCase(),
  };
}

const en = {
  question: 'How does one rumor spread?',
  head: ({ mode, fanout, stop, k, nodes, loss, latency, runs }: RumorResult): string =>
    `${mode} with fanout ${fanout}, stop rule ${stop}${k === null ? '' : ` with k = ${k}`}, ` +
    `${nodes} nodes${loss === 0 ? '' : `, loss ${loss}`}` +
    (latency === null ? '' : `, latency ${[...new Set(latency)].join(' to ')} rounds`) +
    `, ${runs} runs`,
  summary: (share: string, rounds: string): string =>
    `The rumor reaches ${share} of the nodes in ${rounds} rounds.`,
  untilAll: 'rounds until all know',
  rounds: 'rounds',
  lastTold: 'last round with a new node',
  residue: 'residue: nodes not reached',
  messages: 'messages/node',
  deviation: 'sd',
  explanation:
    '"sd" is the standard deviation of the runs, and the residue is a share of all nodes. ' +
    'A dash under "theory" means that no formula applies.',
  rules: {
    none: 'A node never stops sending the rumor.',
    'infect-and-die': 'A node sends the rumor for one round.',
    'blind-coin': 'After each round, a node stops sending with probability 1/k.',
    'blind-counter': 'A node sends the rumor for k rounds.',
    'feedback-coin': 'A node stops with probability 1/k for each contact that knew the rumor.',
    'feedback-counter': 'A node stops after k successive rounds in which all contacts knew it.',
    'transmit-limited': 'A node stops after the round of its k-th transmission.',
  },
  roundsTheory: (formula: string): string => `Theory for rounds: ${formula}, plus a constant`,
  residueTheory: (formula: string): string => `Theory for residue: ${formula}`,
  late: 'No theory for rounds: messages take longer than a round',
  curve: (bars: string): string => `Nodes reached, by round: ${bars}`,
  references: {
    question: 'Do the results agree with the literature?',
    summary: (agreeing: number, all: number): string =>
      `${agreeing} of ${all} results agree with their reference.`,
    heading: ({ mode, source, stop }: Comparison['reference']): string =>
      `${mode}, stop rule ${stop} (${source})`,
    agreeing: 'results that agree',
    columns: {},
  },
};

const zh: typeof en = {
  question: '一条谣言是怎样传播的？',
  head: ({ mode, fanout, stop, k, nodes, loss, latency, runs }) =>
    `${mode}，扇出 ${fanout}，停止规则 ${stop}${k === null ? '' : `（k = ${k}）`}，` +
    `${nodes} 个节点${loss === 0 ? '' : `，丢失率 ${loss}`}` +
    (latency === null ? '' : `，延迟 ${[...new Set(latency)].join(' 到 ')} 轮`) +
    `，运行 ${runs} 次`,
  summary: (share, rounds) => `谣言用 ${rounds} 轮传到 ${share} 的节点。`,
  untilAll: '全部得知所需轮数',
  rounds: '轮数',
  lastTold: '有新节点得知的最后一轮',
  residue: '残留：未得知的节点',
  messages: '消息/节点',
  deviation: '标准差',
  explanation: '残留是未得知的节点所占的比例。“理论”一列的短横线表示没有适用的公式。',
  rules: {
    none: '节点会一直传播谣言，从不停止。',
    'infect-and-die': '每个节点只传播一轮。',
    'blind-coin': '每轮结束后，节点以 1/k 的概率停止传播。',
    'blind-counter': '每个节点传播 k 轮。',
    'feedback-coin': '每遇到一个已知情的节点，就以 1/k 的概率停止传播。',
    'feedback-counter': '连续 k 轮只遇到已知情的节点后，停止传播。',
    'transmit-limited': '节点发出第 k 条消息后，在该轮结束时停止传播。',
  },
  roundsTheory: (formula) => `轮数的理论值：${formula}，再加一个常数`,
  residueTheory: (formula) => `残留的理论值：${formula}`,
  late: '轮数没有理论值：消息的传输时间超过一轮',
  curve: (bars) => `各轮已得知的节点：${bars}`,
  references: {
    question: '结果与文献一致吗？',
    summary: (agreeing, all) => `${all} 个结果中有 ${agreeing} 个与参考值一致。`,
    heading: ({ mode, source, stop }) => `${mode}，停止规则 ${stop}（${source}）`,
    agreeing: '一致的结果数',
    columns: {
      fanout: '扇出',
      nodes: '节点数',
      measure: '指标',
      reference: '参考值',
      measured: '测量值',
      runs: '次数',
      allowed: '容差',
      agrees: '一致',
    },
  },
};

const TEXTS = { en, zh };
