import type { SweepResults } from '../../sweep/sweep-results.ts';
import { troubleMeasures } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from './english.ts';
import { shownMeasure, type ShownMeasure } from './measures.ts';
import { majorityReason } from './reasons.ts';
import { runLabel, sentences, wrapped } from './results.ts';
import { curvesText, settingsTable, settingsText } from './settings-table.ts';
import { printable } from '../../../core/printable.ts';

/** More of a user's own measures would not fit into 80 columns. */
const OWN_COLUMNS_MAX = 3;
const WORKLOAD_MEASURES = ['messagesPerWrite', 'writeLatencyMedianMs'];

/** One row for each combination of the parameters, with means over the seeds. */
export function sweepText(
  { head, rows }: SweepResults,
  main: readonly ShownMeasure[],
  texts: SimTexts,
): string {
  const measure = main[0]!;
  const { missing: missingText, violations: violationsText } = texts.sweep;
  const missing = head.runs - rows.length;
  const violations = rows.reduce((sum, row) => sum + row.violations, 0);
  const violated = rows.find((row) => row.violations > 0);
  const checked = [...new Set(rows.flatMap((row) => row.checked ?? []))];
  const notes = [
    ...(missing > 0 ? [missingText(missing, head.runs)] : []),
    ...(violated === undefined
      ? []
      : [
          violationsText(
            violations,
            printable(violated.violatedCheck ?? '?'),
            settingsText(violated.settings),
          ),
        ]),
  ];
  return [
    settingsTable(rows, [...main, ...sideMeasures(rows, measure, texts)], texts),
    curvesText(rows, measure, texts),
    runLabel(rows, texts),
    checked.length > 0 ? wrapped(texts.run.checked(checked)) : '',
    wrapped(sentences(notes)),
    reasonsText(rows, measure, texts),
  ].join('');
}

/** Says for which settings the measure did not happen, and why. */
function reasonsText(rows: SweepResults['rows'], { key }: ShownMeasure, texts: SimTexts): string {
  const lacking = rows.filter(({ measures }) => measures[key] === null);
  return Array.from(
    Map.groupBy(lacking, (row) => majorityReason([row], texts) || texts.reasons.unfinished),
    ([reason, same]) =>
      wrapped(
        `${[...new Set(same.map((row) => settingsText(row.settings)))].join('; ')}: ${reason}`,
      ),
  ).join('');
}

const CPU_MEASURE = 'cpuMsPerNodePerSecond';

/** What went wrong in any run, and the traffic. A column of zeros gives way to another trouble. */
function sideMeasures(
  rows: SweepResults['rows'],
  main: ShownMeasure,
  texts: SimTexts,
): ShownMeasure[] {
  const troubles = troubleMeasures(rows).map((key) => shownMeasure(key, texts));
  if (
    'rate' in rows[0]!.settings &&
    'messagesPerWrite' in rows[0]!.measures &&
    !rows[0]!.ownMeasures
  )
    return [...WORKLOAD_MEASURES.map((key) => shownMeasure(key, texts)), ...troubles].filter(
      ({ key }) => key !== main.key,
    );
  const hasDeaths = rows.some(({ measures: { falseDeaths } }) =>
    troubles.length === 0 ? falseDeaths !== undefined : (falseDeaths ?? 0) > 0,
  );
  return [
    ...(rows[0]!.ownMeasures ?? [])
      .slice(0, OWN_COLUMNS_MAX)
      .map((key) => shownMeasure(key, texts)),
    ...troubles,
    ...(hasDeaths ? [{ key: 'falseDeaths', label: texts.columns.falseDeaths, digits: 1 }] : []),
    { key: 'bytesPerNodePerSecond', label: texts.columns.bytesPerSecond, digits: 0 },
    ...(CPU_MEASURE in rows[0]!.measures ? [shownMeasure(CPU_MEASURE, texts)] : []),
  ].filter(({ key }) => key !== main.key);
}
