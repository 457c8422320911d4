/** The headline, table and charts of a sweep. */
import type { Language } from '../../../cli/text/language.ts';
import { kindTimedBy } from '../../measures/change-counts.ts';
import { CHANGE_KINDS } from '../../measures/spread-tracker.ts';
import { bySetting, pick } from '../../runner/experiment.ts';
import { resultOf, type SweepResults, type DetailedRow } from '../../sweep/sweep-results.ts';
import { dimensionsOf, summarize, twinsOf } from '../../sweep/sweep-summary.ts';
import type { Chart } from '../charts/chart.ts';
import { churnCharts, spreadPanels } from '../charts/run-charts.ts';
import { settingCharts } from '../charts/setting-charts.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { roundCharts } from '../reports/round-report.ts';
import type { SimTexts } from '../text/english.ts';
import { findingText } from '../text/finding.ts';
import { shownMeasure } from '../text/measures.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { runLabel, sentences, wrapped } from '../text/results.ts';
import { settingsWithUnits, unitsOf, valueText } from '../text/setting-units.ts';
import { shownParameters, withLabels, type ShownParameter } from '../text/sweep-labels.ts';
import { sweepText } from '../text/sweep-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { warningsFor, type Warning } from '../text/warnings.ts';

/** Charted after the main measure. */
const SIDE_MEASURES = [
  'bytesPerNodePerSecond',
  'messagesPerNodePerSecond',
  'falseSuspicions',
  'falseDeaths',
];

const CURVES_MAX = 12;
const NAMED_MAX = 3;

export function sweepReport(results: SweepResults, key: string, lang: Language): ResultReport {
  const { head } = results;
  const texts = SIM_TEXTS[lang];
  const parameters = shownParameters(head.parameters, lang);
  const rows = withLabels(results.rows, parameters);
  const side = [...(rows[0]!.ownMeasures ?? []), ...SIDE_MEASURES].filter((one) =>
    rows.some((row) => one in row.measures),
  );
  const main = twinsOf(key).map((one) => shownMeasure(one, texts));
  const measures = Array.from(new Set([...twinsOf(key), ...side]), (one) =>
    shownMeasure(one, texts),
  );
  const varied = parameters.filter(({ shown }) => shown.size > 1);
  const title = varied.some(({ name }) => name === 'design')
    ? texts.sweep.designQuestion
    : texts.sweep.question((varied.length > 0 ? varied : parameters).map((one) => one.title));
  const { headline, others: caveats } = warningsFor(key);
  const summary = sentences([
    ...main.map((one) => findingText(summarize(rows, one.key), one, texts)),
    ...headline.map((warning) => warningText(warning, rows, texts)),
    lacksCounts(rows) ? texts.warnings.uncounted : '',
  ]);
  const warnings = caveats.map((warning) => warningText(warning, rows, texts));
  const [first, ...others] = settingCharts(rows, measures, texts, main.length > 1 ? main : []);
  const leftOut = leftOutText(results, parameters, lang);
  const notes = [...warnings, leftOut].map(wrapped).join('');
  const footnote = `${leftOut}\n${aboutText(rows, texts)}`.trim();
  return {
    title,
    summary: sentences([summary, leftOut]),
    charts: [{ ...first!, title, subtitle: summary, footnote }, ...others],
    table: `${wrapped(summary)}\n${sweepText({ head, rows }, main, texts)}${notes}`,
  };
}

/** Charts over time, with a line for each setting. */
export function timeCharts(results: SweepResults, key: string, lang: Language): Chart[] {
  const [rows, texts] = [labelledRows(results, lang), SIM_TEXTS[lang]];
  const footnote = aboutText(rows, texts);
  const charts = [...roundCharts(rows, key, texts), ...churnCharts(rows, texts)];
  const subtitle = sentences(warningsFor('').headline.map((one) => warningText(one, rows, texts)));
  return charts.map((chart) => ({ ...chart, ...(subtitle && { subtitle }), footnote }));
}

/** What a report adds to the means, unless the settings are too many to tell apart. */
export function curveCharts(results: SweepResults, key: string, lang: Language): Chart[] {
  const [rows, texts] = [labelledRows(results, lang), SIM_TEXTS[lang]];
  const groups = bySetting(rows);
  if (groups.length > CURVES_MAX || rows.some(({ details }) => !details)) return [];
  const kind = CHANGE_KINDS.find((one) => one === kindTimedBy(key));
  const charts = timeCharts(results, key, lang);
  if (kind === undefined) return charts;
  const panels = groups.map((same) => ({
    title: `${texts.changes[kind]}: ${namesOf(same, rows, texts)[0]}`,
    kind,
    runs: same.map(resultOf),
  }));
  return [...charts, spreadPanels(panels, texts)];
}

function labelledRows({ head, rows }: SweepResults, lang: Language): DetailedRow[] {
  return withLabels(rows, shownParameters(head.parameters, lang));
}

/** The settings that all rows share, and the seeds. */
function aboutText(rows: readonly DetailedRow[], texts: SimTexts): string {
  const fixed = Object.entries(rows[0]!.settings).filter(([name, value]) =>
    rows.every(({ settings }) => settings[name] === value),
  );
  const settings = settingsWithUnits(Object.fromEntries(fixed), unitsOf(rows, texts));
  return [settings, runLabel(rows, texts).trim()].filter(Boolean).join(', ');
}

/** Names the settings that a warning applies to, unless it applies to all. */
function warningText(warning: Warning, rows: readonly DetailedRow[], texts: SimTexts): string {
  const warned = bySetting(rows).flatMap((same) => (warning(same, texts) ? same : []));
  const text = warning(warned, texts);
  if (warned.length === 0 || warned.length === rows.length) return text;
  const names = namesOf(warned, rows, texts);
  return texts.warnings.only(names.slice(0, NAMED_MAX), names.length - NAMED_MAX, text);
}

/** Describes the settings of some rows by what differs among all rows. */
function namesOf(
  some: readonly DetailedRow[],
  all: readonly DetailedRow[],
  texts: SimTexts,
): string[] {
  const [names, units] = [dimensionsOf(all).map(({ name }) => name), unitsOf(all, texts)];
  return [...new Set(some.map(({ settings }) => settingsWithUnits(pick(settings, names), units)))];
}

/** True for times that a release up to 0.9 has saved. */
function lacksCounts(rows: readonly DetailedRow[]): boolean {
  return rows.some(({ measures }) =>
    CHANGE_KINDS.some(
      (kind) => `${kind}Known100Ms` in measures && !(`${kind}Finished` in measures),
    ),
  );
}

/** Lists the settings that were too expensive. Those that differ only in size share an item. */
function leftOutText(
  { head: { leftOut = [] } }: SweepResults,
  parameters: readonly ShownParameter[],
  lang: Language,
): string {
  const all = withLabels(leftOut, parameters);
  const units = unitsOf(all, SIM_TEXTS[lang]);
  const varied = parameters.filter(({ shown }) => shown.size > 1);
  const { label: size } = varied.find(({ name }) => name === 'nodes') ?? varied[0] ?? { label: '' };
  const rest = varied.flatMap(({ label }) => (label === size ? [] : label));
  const textOf = (same: typeof all): string => {
    const items = Array.from(
      Map.groupBy(same, ({ settings }) => settingsWithUnits(pick(settings, rest), units)),
      ([name, sizes]) => {
        const values = sizes.map(({ settings }) => valueText(settings[size], units(size)));
        return [name, `${units(size).title} ${values.join(' / ')}`].filter(Boolean).join(', ');
      },
    );
    return PROGRESS_TEXTS[lang].tooExpensive(same[0]!, items);
  };
  return sentences(Array.from(Map.groupBy(all, ({ unit }) => unit).values(), textOf));
}
