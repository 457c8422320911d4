/** A command that answers one question with a table, a sentence and a chart. */
import type { Command } from 'commander';
import { integerBetween } from '../../../cli/flags.ts';
import type { Row } from '../../../core/table.ts';
import { median, sorted } from '../../statistics.ts';
import type { ClusterOptions } from '../../subjects/converged-cluster.ts';
import type { Chart } from '../charts/chart.ts';
import { answerEach, type Answer } from '../answer-each.ts';
import { lossOption, nodesOption, runsOption, seedOption, seedsOf } from '../flags.ts';
import { runAll } from '../progress.ts';
import { addOutputFlags, checkOutputFlags, type OutputFlags } from '../result-files.ts';
import { alignedTable, wrapped } from '../text/results.ts';

export interface SubjectFlags extends OutputFlags, ClusterOptions {
  readonly runs: number;
}

export interface SubjectAnswer extends Chart {
  readonly table: readonly Row[];
  readonly summary: string;
}

interface Subject<F, V, R> {
  readonly nodes: readonly [min: number, byDefault: number, max: number];
  readonly runs: number;
  /** Default of `--loss`. */
  readonly loss?: number;
  /** The settings that are compared. */
  variants(flags: F): readonly V[];
  /** Rough time of one run on a usual machine. */
  costMs(options: ClusterOptions & V): number;
  run(options: ClusterOptions & V): R[];
  answer(rows: readonly R[], flags: F): SubjectAnswer;
}

export function answerWith<F extends SubjectFlags, V extends object, R extends Row>(
  command: Command,
  subject: Subject<F, V, R>,
): void {
  const [min, byDefault, max] = subject.nodes;
  command
    .addOption(
      nodesOption(`numbers of nodes, ${min} to ${max}`, min, max).default(
        [byDefault],
        `${byDefault}`,
      ),
    )
    .addOption(lossOption().default([subject.loss ?? 0], `${subject.loss ?? 0}`))
    .addOption(seedOption())
    .addOption(runsOption().argParser(integerBetween(1, RUNS_MAX)).default(subject.runs))
    .option('--json', 'print JSON: the rows of the CSV file');
  addOutputFlags(command).action((files: OutputFlags) => {
    checkOutputFlags(command, files);
    return answerEach(command, ['nodes', 'loss'], (flags: F) => () => answer(subject, flags));
  });
}

function answer<F extends SubjectFlags, V extends object, R extends Row>(
  subject: Subject<F, V, R>,
  flags: F,
): Answer {
  const { nodes, loss } = flags;
  const plan = subject
    .variants(flags)
    .flatMap((variant) =>
      seedsOf(flags.seed, flags.runs).map((seed) => ({ nodes, loss, seed, ...variant })),
    );
  const rows = runAll(
    flags.lang,
    plan,
    (options) => subject.run(options),
    (options) => subject.costMs(options),
  ).flat();
  const { table: cells, summary, ...chart } = subject.answer(rows, flags);
  const table = alignedTable(cells);
  return {
    json: rows,
    text: `${wrapped(chart.caption)}\n${table}\n${wrapped(summary)}`,
    rows,
    report: () => ({ title: chart.title, summary, charts: [chart], table }),
  };
}

/** Null counts as "never", so the median is null if half of the values are. */
export function medianOf(values: readonly (number | null)[]): number | null {
  const middle = median(sorted(values.map((value) => value ?? Number.MAX_VALUE)));
  return middle < Number.MAX_SAFE_INTEGER ? middle : null;
}

/** One line for each name, with its own colour and dashes. */
export function namedLines(
  values: readonly { readonly name: string; readonly x: number; readonly y: number }[],
  axes: Readonly<Record<'x' | 'y', object>>,
): Chart['spec'] {
  const color = { field: 'name', type: 'nominal', title: null, sort: null };
  const [x, y] = (['x', 'y'] as const).map((field) => ({
    field,
    type: 'quantitative',
    ...axes[field],
  }));
  return {
    data: { values },
    width: 400,
    height: 240,
    mark: 'line',
    encoding: { x, y, color, strokeDash: color },
  };
}

const RUNS_MAX = 1000;
