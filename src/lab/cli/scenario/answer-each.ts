/** Prints a whole report for each setting, for the commands whose answer is not a row. */
import type { Command } from 'commander';
import { writeJson } from '../../../cli/output.ts';
import type { Row } from '../../../core/table.ts';
import { combinations } from '../../basics/combinations.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { printText, writeResultFiles, type OutputFlags } from '../runner/result-files.ts';
import { alignedTable } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { flagsText } from '../text/settings-table.ts';
import { pick } from '../../runner/experiment.ts';
import { checkSize } from '../../runner/plan.ts';
import type { Chart } from '../charts/chart.ts';

type Setting = Row;

/** The result of a command for one setting. */
export interface Answer {
  readonly json: object | readonly object[];
  /** Text for the terminal that the command has not printed yet. */
  readonly text: string;
  /** Rows of the CSV file. */
  readonly rows: readonly Row[];
  /** Main results, for a last table that compares several settings. */
  readonly figures?: Row;
  readonly report: () => ResultReport;
}

interface SettingAnswer extends Answer {
  readonly setting: Setting;
}

/** What compares several settings. */
interface Comparison {
  /** Printed unless the answers have `figures`. */
  readonly table?: () => string;
  /** They come before the charts of the single settings. */
  readonly charts?: () => readonly Chart[];
}

/**
 * Answers for each combination of the lists.
 *
 * @param prepare checks the flags of one setting, before any setting runs
 */
export async function answerEach<F extends OutputFlags>(
  command: Command,
  lists: readonly string[],
  prepare: (flags: F) => () => Answer | Promise<Answer>,
): Promise<void> {
  const flags = command.opts<F>();
  const given = lists.filter((name) => name in flags);
  const values = Object.fromEntries(
    given.map((name) => [name, command.getOptionValue(name) as number[]]),
  );
  checkSize(Object.values(values), 1);
  const varied = given.filter((name) => values[name]!.length > 1);
  const plan = combinations<Setting>(values).map((setting) => ({
    setting: pick(setting, varied),
    run: prepare({ ...flags, ...setting }),
  }));
  await printAnswers(command, plan);
}

/** Prints the answers and writes the files. Several settings share one JSON array and CSV file. */
export async function printAnswers(
  command: Command,
  plan: readonly { readonly setting: Setting; readonly run: () => Answer | Promise<Answer> }[],
  comparison: Comparison = {},
): Promise<void> {
  const flags = command.opts<OutputFlags>();
  const print = (text: string): void => printText(flags, text);
  const answers: SettingAnswer[] = [];
  for (const { setting, run } of plan) {
    if (plan.length > 1) print(`${answers.length > 0 ? '\n' : ''}${flagsText(setting)}\n\n`);
    answers.push({ ...(await run()), setting });
    print(answers.at(-1)!.text);
  }
  const whole = plan.length > 1 ? joined(answers, comparison, flags) : answers[0]!;
  if (flags.json === true) writeJson(whole.json, 2);
  if (plan.length > 1) print(whole.text);
  await writeResultFiles(command, flags, whole.rows, whole.report);
}

function joined(
  answers: readonly SettingAnswer[],
  comparison: Comparison,
  { lang }: OutputFlags,
): Answer {
  const compared = answers.flatMap(({ setting, figures }) =>
    figures ? [{ ...setting, ...figures }] : [],
  );
  const table = compared[0]
    ? alignedTable(compared, SIM_TEXTS[lang].parameters)
    : comparison.table?.();
  const text = table ? `\n${table}` : '';
  return {
    json: answers.flatMap(({ setting, json }) =>
      [json].flat().map((one) => ({ ...setting, ...one })),
    ),
    text,
    rows: answers.flatMap(({ setting, rows }) => rows.map((row) => ({ ...setting, ...row }))),
    report() {
      const whole = joinedReport(answers, text);
      const charts = comparison.charts?.() ?? [];
      return {
        ...whole,
        ...(charts[0] && { charts: [...charts, ...whole.charts], overview: charts[0] }),
      };
    },
  };
}

export function joinedReport(
  answers: readonly Pick<SettingAnswer, 'report' | 'setting'>[],
  comparison = '',
): ResultReport {
  const reports = answers.map(({ setting, report }) => ({ ...report(), name: flagsText(setting) }));
  const { title } = reports[0]!;
  const panels = reports.map((one) => ({
    ...(one.overview ?? one.charts[0]!).spec,
    title: { text: one.name, fontSize: 12, fontWeight: 'normal' },
  }));
  return {
    title,
    summary: reports.map(({ name, summary }) => `${name}: ${summary}`).join(' '),
    charts: reports.flatMap((one) =>
      one.charts.map((chart) => ({ ...chart, title: `${chart.title} (${one.name})` })),
    ),
    overview: {
      title,
      caption: reports.map(({ name }) => name).join('; '),
      spec: { vconcat: panels },
    },
    table: reports.map(({ name, table }) => `${name}\n\n${table}`).join('\n') + comparison,
  };
}
