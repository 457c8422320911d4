/** The headline, table and charts of a sweep. */
import type { Language } from '../../../cli/text/language.ts';
import { pick } from '../../runner/experiment.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { summarize, twinsOf } from '../../sweep/sweep-summary.ts';
import { settingCharts } from '../charts/setting-charts.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { findingText } from '../text/finding.ts';
import { shownMeasure } from '../text/measures.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { runLabel, sentences, wrapped } from '../text/results.ts';
import { settingsWithUnits, unitsOf, valueText } from '../text/setting-units.ts';
import { shownParameters, withLabels, type ShownParameter } from '../text/sweep-labels.ts';
import { sweepText } from '../text/sweep-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';

/** Charted after the main measure. */
const SIDE_MEASURES = [
  'bytesPerNodePerSecond',
  'messagesPerNodePerSecond',
  'falseSuspicions',
  'falseDeaths',
];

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
  const summary = sentences(main.map((one) => findingText(summarize(rows, one.key), one, texts)));
  const [first, ...others] = settingCharts(rows, measures, texts, main.length > 1 ? main : []);
  const fixed = Object.entries(rows[0]!.settings).filter(([name, value]) =>
    rows.every(({ settings }) => settings[name] === value),
  );
  const about = [
    settingsWithUnits(Object.fromEntries(fixed), unitsOf(rows, texts)),
    runLabel(rows, texts).trim(),
  ];
  const leftOut = leftOutText(results, parameters, lang);
  const footnote = `${leftOut}\n${about.filter(Boolean).join(', ')}`.trim();
  return {
    title,
    summary: sentences([summary, leftOut]),
    charts: [{ ...first!, title, subtitle: summary, footnote }, ...others],
    table: `${wrapped(summary)}\n${sweepText({ head, rows }, main, texts)}${wrapped(leftOut)}`,
  };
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
