import { mainMeasure } from '../../sweep/sweep-summary.ts';
import { median, sorted } from '../../basics/statistics.ts';
import { SPREAD_PERCENTS } from '../../measures/change-spread.ts';
import type { ChangeKind } from '../../measures/spread-tracker.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import type { Row } from '../../../core/table.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { churnSummary } from './churn-text.ts';
import { sparkline } from './sparkline.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, sentences } from './results.ts';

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
export function runSummary(
  runs: readonly (Pick<MeasuredRun, 'measures'> & Partial<Pick<MeasuredRun, 'spread'>>)[],
  texts: SimTexts,
): string {
  const churn = churnSummary(runs, texts);
  if (churn !== '') return churn;
  const { answer, answers, inSome, ofSeveral, unanswered } = texts.run;
  const main = mainMeasure(runs);
  const kind = main.replace(/(Known100)?Ms$/, '');
  const what = answers[kind as keyof typeof answers];
  if (what === undefined) return '';
  // Akka detects a failure long before it removes the member.
  const isEarlier = main === 'crashKnown100Ms' && 'crashUnreachableMs' in runs[0]!.measures;
  const key = isEarlier ? 'crashUnreachableMs' : main;
  const times = sorted(runs.flatMap(({ measures }) => measures[key] ?? []));
  if (times.length === 0) return unanswered(what, runs.length);
  const claim = times.length < runs.length ? inSome(what, times.length, runs.length) : what;
  const slowest = times.at(-1)! > times[0]! ? texts.duration(times.at(-1)!) : undefined;
  const count = Math.max(...runs.map(({ spread }) => spread?.[kind as ChangeKind]?.count ?? 0));
  return sentences([
    answer(claim, texts.duration(median(times)), slowest),
    count > 1 && kind !== 'start' ? ofSeveral : '',
  ]);
}

/** Warns if something happened before the nodes knew each other: its times are too short. */
export function earlyFaultText(
  { faults }: Scenario,
  runs: readonly MeasuredRun[],
  { duration, run }: SimTexts,
): string {
  const times = faults
    .filter((fault) => NEEDS_CLUSTER.has(fault.type === 'command' ? fault.command : fault.type))
    .map(({ atMs }) => atMs);
  const firstMs = times.reduce((a, b) => Math.min(a, b), Infinity);
  const formed = runs.map(({ measures: { startKnown100Ms = 0 } }) => startKnown100Ms ?? Infinity);
  const formedMs = formed.reduce((a, b) => Math.max(a, b), 0);
  if (firstMs >= formedMs) return '';
  const never = formed.filter((ms) => ms === Infinity).length;
  return run.early(
    duration(firstMs),
    never > 0 ? run.neverFormed(never, runs.length) : run.formed(duration(formedMs)),
  );
}

/** Faults and commands with an effect that is measured at the other nodes. */
const NEEDS_CLUSTER: ReadonlySet<string> = new Set([
  'crash',
  'power-off',
  'pause',
  'partition',
  'one-way-cut',
  'pair-cut',
  'leave',
  'publish',
  'publish-many',
]);
