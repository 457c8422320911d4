/** Shows the results of a file's `measure` round by round. */
import type { Row } from '../../../core/table.ts';
import { refuse } from '../../basics/parameter.ts';
import { ownMeasureNames, type MeasuredRun } from '../../scenario/measure-scenario.ts';
import { mean } from '../../basics/statistics.ts';
import type { DetailedRow } from '../../sweep/sweep-results.ts';
import type { Chart } from '../charts/chart.ts';
import { lineChart } from '../charts/setting-charts.ts';
import type { SimTexts } from '../text/english.ts';
import { shownMeasure, shownMeasures } from '../text/measures.ts';
import { alignedTable, numberText, wrapped } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { nearestName } from '../../../core/setting-text.ts';

/** A table has about this many rows, and a curve this many points. */
const ROWS = 15;
const POINTS = 300;
/** Fits into 80 columns, with names of usual length. */
const MEASURES_PER_TABLE = 5;

/** @throws UsageError if `--measure` is unknown, or a measure would hide another column */
export function checkMeasureNames(
  own: readonly string[],
  settings: readonly string[],
  wanted: string | undefined,
): void {
  const builtIn = shownMeasures(SIM_TEXTS.en).map(({ key }) => key);
  const taken = own.find((name) => settings.includes(name) || builtIn.includes(name));
  if (taken !== undefined)
    refuse(`measure() returns "${taken}", which is already a column of the results: rename it`);
  const known = [...own, ...builtIn];
  if (wanted === undefined || known.includes(wanted)) return;
  const nearest = nearestName(wanted, known);
  const listed = (own.length > 0 ? own : builtIn).join(', ');
  refuse(
    `measure: '${wanted}' is invalid. ${nearest ? `Use ${nearest}` : `Expected one of ${listed}`}.`,
  );
}

/** The means over all runs, with a column for each measure. */
export function roundsText(runs: readonly MeasuredRun[], texts: SimTexts): string {
  const names = ownMeasureNames(runs[0]!);
  const byRound = Map.groupBy(
    runs.flatMap(({ rounds = [] }) => thinned(rounds, ROWS)),
    ({ round }) => round,
  );
  const groups = Map.groupBy(names, (name) => Math.floor(names.indexOf(name) / MEASURES_PER_TABLE));
  const tables = Array.from(groups.values(), (keys) =>
    Array.from(byRound, ([round, all]) => ({
      [texts.run.round]: round,
      ...meansOf(all, keys, texts),
    })),
  );
  const note = names.length > 0 ? `${wrapped(texts.run.ownMeasures(runs.length))}\n` : '';
  return tables.map((rows) => `${alignedTable(rows)}\n`).join('') + note;
}

export function meansOf(
  all: readonly MeasuredRun['measures'][],
  keys: readonly string[],
  texts: SimTexts,
): Row {
  const cells = keys.map((key) => {
    const { digits, label } = shownMeasure(key, texts);
    return [label, numberText(mean(all.flatMap((one) => one[key] ?? [])), digits)] as const;
  });
  return Object.fromEntries(cells);
}

/** A chart for each measure, the wanted one first, with a line for each setting. */
export function roundCharts(
  rows: readonly DetailedRow[],
  wanted: string | undefined,
  texts: SimTexts,
): Chart[] {
  const samples = rows.flatMap(({ details, settings }) =>
    thinned(details?.rounds ?? [], POINTS).map(({ round, ...measures }) => ({
      settings: { ...settings, [texts.run.round]: round },
      measures,
    })),
  );
  return Object.keys(samples[0]?.measures ?? {})
    .sort((a, b) => Number(b === wanted) - Number(a === wanted))
    .map((key) => lineChart(samples, texts.run.round, shownMeasure(key, texts), texts));
}

/** Keeps every 1st, 2nd, 5th, 10th … item, and the last. */
function thinned<T>(items: readonly T[], count: number): T[] {
  const least = Math.max(1, (items.length - 1) / count);
  const unit = 10 ** Math.floor(Math.log10(least));
  const step = unit * [1, 2, 5, 10].find((factor) => factor * unit >= least)!;
  return items.filter((_, i) => i % step === 0 || i === items.length - 1);
}
