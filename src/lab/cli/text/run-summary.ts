import { mainMeasure, valuesOf } from '../../sweep/sweep-summary.ts';
import { median, sorted } from '../../basics/statistics.ts';
import { isPartial } from '../../measures/change-counts.ts';
import { SPREAD_PERCENTS } from '../../measures/change-spread.ts';
import type { ChangeKind } from '../../measures/spread-tracker.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import type { Row } from '../../../core/table.ts';
import { churnSummary } from './churn-text.ts';
import { sparkline } from './sparkline.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, sentences } from './results.ts';
import { warningsFor } from './warnings.ts';

type Runs = readonly (Pick<MeasuredRun, 'measures'> & Partial<Pick<MeasuredRun, 'spread'>>)[];

const COLUMNS = 40;

/** Infection curves as rows of bars: the nodes that know of a change, in the median run. */
export function curvesText(runs: readonly MeasuredRun[], texts: SimTexts): string {
  const rows = Object.entries(texts.changes).flatMap(([kind, change]): Row[] => {
    const timesMs = SPREAD_PERCENTS.map((_, i) => {
      const times = runs.map(({ spread }) => spread[kind as ChangeKind]?.slowestMs[i] ?? Infinity);
      return median(sorted(times));
    });
    const endMs = Math.max(...timesMs.filter(Number.isFinite));
    if (endMs <= 0) return [];
    const shares = Array.from({ length: COLUMNS }, (_, column) => {
      const known = timesMs.findLastIndex((ms) => ms * COLUMNS <= (column + 1) * endMs);
      return (SPREAD_PERCENTS[known] ?? 0) / 100;
    });
    const { columns, duration } = texts;
    return [
      {
        [columns.change]: change,
        [columns.curve]: sparkline(shares),
        [columns.until]: duration(endMs),
      },
    ];
  });
  return rows.length === 0 ? '' : `\n${alignedTable(rows)}`;
}

/** Answers how wrong the lists were under churn, or when all knew of the most important change. */
export function runSummary(runs: Runs, texts: SimTexts): string {
  const main = mainMeasure(runs);
  return sentences([
    churnSummary(runs, texts) || timeSummary(runs, main, texts),
    ...warningsFor(main).headline.map((warning) => warning(runs, texts)),
  ]);
}

function timeSummary(runs: Runs, main: string, texts: SimTexts): string {
  const { answer, answers, inSome, ofSeveral, unanswered } = texts.run;
  const kind = main.replace(/(Known100)?Ms$/, '');
  const what = answers[kind as keyof typeof answers];
  if (what === undefined) return '';
  // Akka detects a failure long before it removes the member.
  const isEarlier = main === 'crashKnown100Ms' && 'crashUnreachableMs' in runs[0]!.measures;
  const key = isEarlier ? 'crashUnreachableMs' : main;
  const whole = runs.filter(({ measures }) => isEarlier || !isPartial(kind, measures));
  const times = sorted(valuesOf(whole, key));
  if (times.length === 0) return unanswered(what, runs.length);
  const claim = times.length < runs.length ? inSome(what, times.length, runs.length) : what;
  const slowest = times.at(-1)! > times[0]! ? texts.duration(times.at(-1)!) : undefined;
  const count = Math.max(...runs.map(({ spread }) => spread?.[kind as ChangeKind]?.count ?? 0));
  return sentences([
    answer(claim, texts.duration(median(times)), slowest),
    count > 1 && kind !== 'start' ? ofSeveral : '',
  ]);
}
