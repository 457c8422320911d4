/** The output of a simulation command besides its table: CSV, a chart, a report. */
import { existsSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname, resolve } from 'node:path';
import type { Command } from 'commander';
import { csv, type Row } from '../../../core/table.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { languageOption, type Language } from '../../../cli/text/language.ts';
import { CHANGE_COUNT } from '../../measures/change-counts.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { htmlReport, type ResultReport } from '../reports/html-report.ts';
import { pngProblem, chartPng, chartSvg } from '../charts/render-chart.ts';
import { ownPathOf, type OwnFlags } from '../own/own-flags.ts';
import { writeText } from '../../../cli/output.ts';

export interface OutputFlags {
  readonly json?: boolean;
  readonly csv?: string;
  readonly chart?: string;
  readonly report?: string;
  readonly lang: Language;
}

export function addOutputFlags(command: Command): Command {
  return addTableFlags(command).option(
    '--chart <file>',
    'also save a chart to an .svg or .png file',
  );
}

/** For commands that have nothing to draw. */
export function addTableFlags(command: Command): Command {
  return command
    .option('--csv <file>', 'also write each result to a CSV file (- for stdout)')
    .option('--html, --report <file>', 'also save a report to an .html file')
    .addOption(languageOption());
}

/** Checks the names before a long run. */
export function checkOutputFlags(
  command: Command,
  flags: OutputFlags & { readonly out?: string },
): void {
  const { lang, out } = flags;
  const [first, second] = onStdout(flags);
  if (second) exitWithUsageError(command, `--${second}`, `--${first} already uses stdout`);
  if (out === '-')
    exitWithUsageError(command, '--out', 'pass a file name, or use --json to write to stdout');
  const [csv, chart, report] = FORMATS.map((name) => (name === first ? undefined : flags[name]));
  const { topology = [] } = command.opts<OwnFlags>();
  const used = new Set(
    [...command.args, ...topology, ownPathOf(command) ?? []].flat().map(fullPath),
  );
  for (const [flag, file] of Object.entries({ csv, chart, out, report })) {
    if (file === undefined) continue;
    if (!isFolder(dirname(file)))
      exitWithUsageError(command, `--${flag}`, `the folder ${dirname(file)} does not exist`);
    if (isFolder(file))
      exitWithUsageError(command, `--${flag}`, `${file} is a folder: choose a file name`);
    if (used.has(fullPath(file)))
      exitWithUsageError(command, `--${flag}`, `${file} would be overwritten: choose another name`);
    used.add(fullPath(file));
  }
  const isChart = chart === undefined || ['.svg', '.png'].includes(extname(chart).toLowerCase());
  if (!isChart) exitWithUsageError(command, '--chart', 'the file name must end in .svg or .png');
  if (chart !== undefined && extname(chart).toLowerCase() === '.png') {
    const problem = pngProblem(lang);
    if (problem !== undefined) exitWithUsageError(command, '--chart', problem);
  }
  if (report !== undefined && !/\.html?$/i.test(report))
    exitWithUsageError(command, '--report', 'the file name must end in .html');
}

const FORMATS = ['csv', 'chart', 'report'] as const;

function onStdout(flags: OutputFlags): string[] {
  return [...(flags.json ? ['json'] : []), ...FORMATS.filter((name) => flags[name] === '-')];
}

/** Prints text for people, unless stdout carries another format. */
export function printText(flags: OutputFlags, text: string): void {
  if (onStdout(flags).length === 0) writeText(text);
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** Equal for all names of a file, symbolic links included. */
function fullPath(file: string): string {
  return existsSync(file) ? realpathSync(file) : resolve(file);
}

export async function writeResultFiles(
  command: Command,
  flags: OutputFlags,
  rows: readonly Row[],
  makeReport: () => ResultReport,
): Promise<void> {
  let made: ResultReport | undefined;
  const report = (): ResultReport => (made ??= makeReport());
  const write = async (
    flag: string,
    file: string | undefined,
    make: () => Content,
  ): Promise<void> => {
    if (file === undefined) return;
    try {
      if (file === '-') process.stdout.write(await make());
      else writeFileSync(file, await make());
    } catch (error) {
      exitWithUsageError(command, flag, (error as Error).message);
    }
  };
  await write('--csv', flags.csv, () => csv(withNewColumnsLast(rows)));
  await write('--chart', flags.chart, () => {
    const { charts, overview = charts[0]! } = report();
    const draw = extname(flags.chart!).toLowerCase() === '.png' ? chartPng : chartSvg;
    return draw(overview, SIM_TEXTS[flags.lang]);
  });
  await write('--report', flags.report, () => htmlReport(report(), SIM_TEXTS[flags.lang]));
}

/** Moves measures that are newer than the columns after them. Scripts may read by position. */
function withNewColumnsLast(rows: readonly Row[]): readonly Row[] {
  const all = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const added = [
    'crashUnreachableMs',
    'stoppedNodes',
    ...all.filter((one) => CHANGE_COUNT.test(one)),
  ];
  // Release 0.9 only counted stopped nodes in a partition.
  const older = all.flatMap((one) =>
    one === 'separatedMs' ? [one, 'stoppedNodes'] : added.includes(one) ? [] : one,
  );
  const columns = [...older, ...added].filter((one) => all.includes(one));
  const blank = Object.fromEntries(columns.map((column) => [column, null]));
  return rows.map((row, i) => (i === 0 ? { ...blank, ...row } : row));
}

type Content = string | Uint8Array | Promise<string | Uint8Array>;
