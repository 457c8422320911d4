/** `hearsay sim rumor --references`: compares the results with reference values. */
import type { Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { writeJson } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import type { Row } from '../../../core/table.ts';
import { compare, REFERENCES, runsFor, type Comparison } from '../../studies/rumor/references.ts';
import { pick } from '../../runner/experiment.ts';
import { barRows } from '../charts/row-charts.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { Progress } from '../progress/progress.ts';
import { checkOutputFlags, printText, writeResultFiles } from '../runner/result-files.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { alignedTable } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';

export async function printReferences(command: Command): Promise<void> {
  const flags = command.opts<PlanFlags>();
  checkOutputFlags(command, flags);
  const progress = new Progress(flags.lang, REFERENCES.length, 'settings');
  const comparisons = REFERENCES.flatMap((reference) => {
    const compared = compare(reference, flags.runs ?? runsFor(reference), flags.seed);
    progress.step();
    return compared;
  });
  progress.clear();
  if (comparisons.some(({ agrees }) => !agrees)) process.exitCode = ExitCode.Failed;
  const rows = comparisons.map(({ reference, ...measured }) => ({
    ...pick(reference, ['source', 'mode', 'fanout', 'stop', 'k', 'nodes']),
    ...measured,
  }));
  const report = referencesReport(comparisons, flags.lang);
  if (flags.json === true) writeJson(rows, 2);
  else printText(flags, report.table);
  await writeResultFiles(command, flags, rows, () => report);
}

/** One row for each reference value, beside the measured one. */
function referencesReport(comparisons: readonly Comparison[], lang: Language): ResultReport {
  const { agreeing, columns, heading, question: title, summary } = TEXTS[lang];
  const count = (some: readonly Comparison[]): number => some.filter(({ agrees }) => agrees).length;
  const bars = Array.from(
    Map.groupBy(comparisons, ({ reference }) => reference.source),
    ([row, all]) => ({
      row,
      value: count(all),
      text: SIM_TEXTS[lang].partOf(count(all), all.length),
    }),
  );
  const tables = Array.from(
    Map.groupBy(comparisons, ({ reference }) => heading(reference)),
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
  question: 'Do the results agree with the reference values?',
  summary: (agreeing: number, all: number): string =>
    `${agreeing} of ${all} results agree with the reference values.`,
  heading: ({ mode, source, stop }: Comparison['reference']): string =>
    `${mode}, stop rule ${stop} (${source})`,
  agreeing: 'results that agree',
  columns: {},
};

const zh: typeof en = {
  question: '结果与参考值一致吗？',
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
};

const TEXTS = { en, zh };
