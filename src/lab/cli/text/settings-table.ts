/** Compares settings in text, for experiments and sweeps. */
import { kebabCase } from '../../../cli/flag-names.ts';
import { widthOf } from '../../../cli/text/width.ts';
import type { Row } from '../../../core/table.ts';
import { pick } from '../../runner/experiment.ts';
import { dimensionsOf, summarize, xAxisOf } from '../../sweep/sweep-summary.ts';
import type { SettingResult } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from './english.ts';
import type { ShownMeasure } from './measures.ts';
import { alignedTable, narrowTable, numberText, sentences, withBound, wrapped } from './results.ts';
import { sparkline } from './sparkline.ts';

/** A longer table shows only the main measure, with a column for each value of one setting. */
const ROWS_MAX = 40;
const PIVOT_COLUMNS_MAX = 4;
const CURVES_MAX = 6;

/** Means over the seeds. The first measure has a confidence interval. */
export function settingsTable(
  samples: readonly SettingResult[],
  measures: readonly ShownMeasure[],
  texts: SimTexts,
  hasNotes = true,
): string {
  const summaries = measures.map(({ key }) => summarize(samples, key));
  const main = summaries[0]!;
  const x = xAxisOf(main);
  const dimensions = dimensionsOf(main);
  const numeric = dimensions.filter(
    ({ name, values }) => name !== x && typeof values[0] === 'number',
  );
  const isLong = dimensions.length > 1 && (main.length > ROWS_MAX || measures.length === 1);
  const pivot =
    isLong && numeric.findLast(({ values }) => values.length <= PIVOT_COLUMNS_MAX)?.name;
  const names = Object.keys(main[0]!.settings).filter((name) => name !== pivot);
  const rows = new Map<string, Row>();
  for (const [i, { confidence, found, runs, settings }] of main.entries()) {
    const means = summaries.map((column) => column[i]!.mean);
    const digits = measures.map((measure, j) => digitsOf(means[j]!, measure));
    const cells = means.map((mean, j) =>
      withBound(numberText(mean, digits[j]!), summaries[j]![i]!.isBound),
    );
    if (found > 1) cells[0] += ` ± ${numberText(confidence, digits[0]!)}`;
    if (found > 0 && found < runs) cells[0] += ` (${texts.partOf(found, runs)})`;
    const labels = pivot ? [`${pivot} ${settings[pivot]}`] : measures.map(({ label }) => label);
    const key = settingsText(pick(settings, names));
    const more = Object.fromEntries(labels.map((label, j) => [label, cells[j]!]));
    rows.set(key, { ...pick(settings, names), ...rows.get(key), ...more });
  }
  const varies = (name: string): number => Number(dimensions.some((one) => one.name === name));
  const headings = names
    .filter((name) => name !== x)
    .sort((a, b) => varies(a) - varies(b))
    .slice(0, names.length - 1);
  const notes = sentences([
    ...(pivot && measures.length > 1 ? [texts.sweep.cells(measures[0]!.label)] : []),
    ...(main.some(({ found }) => found > 1) ? [texts.sweep.spread] : []),
    ...(main.every(({ runs }) => runs === 1) ? [texts.sweep.oneRun] : []),
  ]);
  return sections([...rows.values()], headings) + (hasNotes && notes ? `\n${wrapped(notes)}` : '');
}

/** A measure with many decimals spans orders of magnitude, so it gets three significant digits. */
export function digitsOf(value: number, { digits }: ShownMeasure): number {
  return digits < 5 || !value ? digits : Math.max(0, 2 - Math.floor(Math.log10(value)));
}

/**
 * Moves as many of the columns `names` into headings as it takes to fit into 80 columns. If that
 * isn't enough, it starts over with the titles on several lines.
 */
export function sections(rows: readonly Row[], names: readonly string[]): string {
  let text = '';
  for (const table of [alignedTable, narrowTable]) {
    for (let count = 0; count <= names.length; count++) {
      text = underHeadings(rows, names.slice(0, count), table);
      if (text.split('\n').every((line) => widthOf(line) <= 80)) return text;
    }
  }
  return text;
}

function underHeadings(
  rows: readonly Row[],
  moved: readonly string[],
  table: (rows: readonly Row[]) => string,
): string {
  const kept = Object.keys(rows[0]!).filter((name) => !moved.includes(name));
  return Array.from(
    Map.groupBy(rows, (row) => settingsText(pick(row, moved))),
    ([heading, same]) =>
      wrapped(heading && `${heading}:`) + table(same.map((row) => pick(row, kept))),
  ).join('\n');
}

/** The lines of the chart as rows of bars. */
export function curvesText(
  samples: readonly SettingResult[],
  { key, label }: ShownMeasure,
  texts: SimTexts,
): string {
  const summaries = summarize(samples, key);
  const x = xAxisOf(summaries);
  const others = dimensionsOf(summaries).flatMap(({ name }) => (name === x ? [] : name));
  const curves = Map.groupBy(summaries, ({ settings }) => settingsText(pick(settings, others)));
  const points = summaries.length / curves.size;
  if (x === undefined || curves.size > CURVES_MAX || points < 3 || points > ROWS_MAX) return '';
  const most = Math.max(...summaries.map(({ mean }) => mean || 0));
  const rows = Array.from(curves.values(), (curve) => ({
    ...pick(curve[0]!.settings, others),
    [texts.sweep.lineChart.title(label, x)]: sparkline(
      curve.map(({ mean }) => mean),
      most,
    ),
  }));
  return most > 0 ? `\n${alignedTable(rows)}` : '';
}

export function settingsText(settings: Row): string {
  return Object.entries(settings)
    .filter(([, value]) => value !== '-')
    .map((setting) => setting.join(' '))
    .join(', ');
}

/** `--nodes 10 --loss 0.05` */
export function flagsText(settings: Row): string {
  return Object.entries(settings)
    .filter(([, value]) => value !== null)
    .map(([name, value]) =>
      /[.+]|Ms$/.test(name) ? `--vary ${name}=${value}` : `--${kebabCase(name)} ${value}`,
    )
    .join(' ');
}
