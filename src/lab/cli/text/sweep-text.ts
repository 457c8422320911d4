import { groupBy } from '../../../core/group-by.ts';
import { summarize, troubleMeasures, type SettingSummary } from '../../sweep/sweep-summary.ts';
import type { Row } from '../../../core/table.ts';
import type { SweepParameter } from '../../sweep/sweep-plan.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { sparkline } from './sparkline.ts';
import type { SimTexts } from './english.ts';
import { shownMeasure, type ShownMeasure } from './measures.ts';
import { alignedTable, numberText, runsText, wrapped } from './results.ts';
import { majorityReason } from './reasons.ts';
import { outcomeText } from './run-summary.ts';

/** One row for each combination of the parameters, with means over the seeds. */
export function sweepText(
  { head, rows }: SweepResults,
  measure: ShownMeasure,
  texts: SimTexts,
): string {
  const { missing: missingText, spread, unmeasured, violations: violationsText } = texts.sweep;
  const { nodes, loss, fanout } = texts.columns;
  // With more parts than runs, some parts are empty.
  if (rows.length === 0) return wrapped(missingText(head.runs, head.runs));
  const columns = [measure, ...sideMeasures(rows, measure, texts)].map((shown) => ({
    ...shown,
    summaries: summarize(rows, shown.key),
  }));
  const table = columns[0]!.summaries.map(({ settings, found, runs }, i): Row => ({
    ...settings,
    ...Object.fromEntries(
      columns.map(({ label, digits, summaries }) => [label, meanText(summaries[i]!, digits)]),
    ),
    [texts.columns.runs]: runsText(found, runs, texts),
  }));
  const { summaries } = columns[0]!;
  const missing = head.runs - rows.length;
  const violations = rows.reduce((sum, row) => sum + row.violations, 0);
  const violated = rows.find((row) => row.violations > 0);
  const notes = [
    spread,
    ...(summaries.every(({ found }) => found === 0) ? [unmeasured(measure.label)] : []),
    ...(missing > 0 ? [missingText(missing, head.runs)] : []),
    ...(violated === undefined
      ? []
      : [violationsText(violations, violated.violatedCheck ?? '?', settingsText(violated))]),
  ];
  return [
    `${alignedTable(table, { nodes, loss, fanout })}\n`,
    curvesText(summaries, head.parameters, measure, texts),
    wrapped(notes.join(' ')),
    wrapped(sweepSummary(summaries, measure, texts)),
    reasonsText(rows, measure, texts),
  ].join('');
}

/** Says for which settings the measure did not happen, and why. */
function reasonsText(rows: SweepResults['rows'], { key }: ShownMeasure, texts: SimTexts): string {
  const lacking = rows.filter(({ measures }) => measures[key] === null);
  return Array.from(
    groupBy(lacking, (row) => majorityReason([row], texts) || texts.reasons.unfinished),
    ([reason, same]) => wrapped(`${[...new Set(same.map(settingsText))].join('; ')}: ${reason}`),
  ).join('');
}

/** What went wrong in any run, and the traffic. A column of zeros gives way to another trouble. */
function sideMeasures(
  rows: SweepResults['rows'],
  main: ShownMeasure,
  texts: SimTexts,
): ShownMeasure[] {
  const troubles = troubleMeasures(rows).map((key) => shownMeasure(key, texts));
  const hasDeaths = rows.some(({ measures: { falseDeaths } }) =>
    troubles.length === 0 ? falseDeaths !== undefined : (falseDeaths ?? 0) > 0,
  );
  return [
    ...troubles,
    ...(hasDeaths ? [{ key: 'falseDeaths', label: texts.columns.falseDeaths, digits: 1 }] : []),
    { key: 'bytesPerNodePerSecond', label: texts.columns.bytesPerSecond, digits: 0 },
  ].filter(({ key }) => key !== main.key);
}

/** The measure over the first parameter as bars, with a row for each combination of the others. */
function curvesText(
  summaries: readonly SettingSummary[],
  [first, ...others]: readonly SweepParameter[],
  { label }: ShownMeasure,
  texts: SimTexts,
): string {
  const { name, values } = first!;
  if (values.length < 3 || typeof values[0] !== 'number') return '';
  const most = Math.max(...summaries.map(({ mean }) => mean || 0));
  const curves = groupBy(summaries, ({ settings }) =>
    JSON.stringify(others.map((other) => settings[other.name])),
  );
  const rows = Array.from(curves.values(), (curve): Row => {
    const { [name]: _, ...rest } = curve[0]!.settings;
    const bars = sparkline(
      curve.map(({ mean }) => mean || 0),
      most || 1,
    );
    return { ...rest, [texts.sweep.lineChart.title(label, name)]: bars };
  });
  return `${alignedTable(rows)}\n`;
}

/** Names the settings with the least and the most. Empty if there is no difference. */
export function sweepSummary(
  summaries: readonly SettingSummary[],
  { digits, key, label }: ShownMeasure,
  texts: SimTexts,
): string {
  const found = summaries.filter((one) => one.found > 0).toSorted((a, b) => a.mean - b.mean);
  const what = outcomeText(key, texts);
  const text = (mean: number): string =>
    what === undefined ? mean.toFixed(digits) : texts.duration(mean);
  const [least, most] = [found[0], found.at(-1)].map((one) => ({
    settings: one === undefined ? '' : settingsText(one),
    value: one === undefined ? '' : text(one.mean),
  }));
  if (least!.value === most!.value) return '';
  return what === undefined
    ? texts.sweep.summary(label, least!, most!)
    : texts.sweep.times(what, least!, most!);
}

function settingsText({ settings }: Pick<SettingSummary, 'settings'>): string {
  return Object.entries(settings)
    .map((setting) => setting.join(' '))
    .join(', ');
}

function meanText({ mean, confidence }: SettingSummary, digits: number): string | null {
  const spread = numberText(confidence, digits);
  const text = numberText(mean, digits);
  return text === null || spread === null ? text : `${text} ± ${spread}`;
}
