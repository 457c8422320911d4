/** The standard table, notes and charts of an experiment. */
import type { Language } from '../../../cli/text/language.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { Row } from '../../../core/table.ts';
import { bySetting, pick, type Results } from '../../runner/experiment.ts';
import { median, sorted } from '../../statistics.ts';
import { summarize, type SettingResult } from '../../sweep/sweep-summary.ts';
import type { Chart } from '../charts/chart.ts';
import { barRows } from '../charts/row-charts.ts';
import { lineChart, settingCharts, theoryKey } from '../charts/setting-charts.ts';
import type { ResultReport } from '../html-report.ts';
import type { SimTexts } from '../text/english.ts';
import { measureTable } from '../text/measure-table.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { runLabel, wrapped } from '../text/results.ts';
import { curvesText, settingsTable, sweepSummary } from '../text/settings-table.ts';
import { sparkline } from '../text/sparkline.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import type { View } from './view.ts';

interface Shown extends Results {
  readonly view: View;
  readonly lang: Language;
  readonly texts: SimTexts;
}

export function experimentReport(
  view: View,
  results: Results,
  { lang, measure }: { readonly lang: Language; readonly measure?: string },
  lastNote: string,
): ResultReport {
  const { columns = [], experiment } = view;
  const compared = view.compared?.(results) ?? Object.keys(experiment.measures);
  const { about, question } = view[lang];
  const shown = { ...results, view, lang, texts: SIM_TEXTS[lang] };
  const { runs, texts } = shown;
  const varied = [...new Set([...results.varied, ...(experiment.by ?? [])])];
  const measures = measuresOf(shown, [...new Set([measure ?? compared[0]!, ...compared])]);
  const samples = samplesOf(shown, varied);
  const theory = { ...measures[0]!, key: theoryKey(measures[0]!.key), label: texts.columns.theory };
  const hasTheory = !view.columns && samples.some((one) => one.measures[theory.key] !== undefined);
  const inColumns = hasTheory ? measures.toSpliced(1, 0, theory) : measures;
  const inTable = [...new Set([...varied.filter((name) => !columns.includes(name)), ...columns])];
  const table =
    (measure === undefined ? view.table?.(results, lang) : undefined) ??
    (inTable.length === 0
      ? singleTable(shown, samples)
      : settingsTable(samplesOf(shown, inTable), inColumns, texts));
  const summary =
    (measure === undefined ? view.summary?.(results, lang) : undefined) ??
    sweepSummary(summarize(samples, measures[0]!.key), measures[0]!, texts);
  const caveats = [...(view.caveats?.(results, lang) ?? []), lastNote].filter(Boolean);
  const notes = [about, ...(view.notes?.(results, lang) ?? []), ...caveats, summary];
  const fixed = fixedText(shown, varied);
  const seeds = runs.map(({ result, seed }) => ({
    seed,
    ...(runs.length === 1 && (result as object)),
  }));
  return {
    title: question,
    summary: `${summary} ${lastNote}`.trim(),
    get charts() {
      const [first, ...others] = chartsOf(shown, samples, measures, measure !== undefined);
      const drawn = first!.hasTheory ? formulas(shown, measures.slice(0, 1)) : [];
      const subtitle = [fixed, ...caveats, ...drawn].join('\n');
      return [{ ...first!, title: question, subtitle }, ...others];
    },
    table:
      `${wrapped(question)}${wrapped(fixed)}\n${table}${curvesText(samples, measures[0]!, texts)}` +
      runLabel(seeds, texts) +
      notes.map((note) => wrapped(note || '')).join(''),
  };
}

function label({ lang, texts, view }: Shown, key: string): string {
  return view[lang].labels[key] ?? texts.parameters[key] ?? key;
}

function measuresOf(shown: Shown, keys: readonly string[]): ShownMeasure[] {
  const { measures } = shown.view.experiment;
  return keys.map((key) => ({ key, label: label(shown, key), digits: measures[key]! }));
}

/** Some fields of a setting, with the names and values that people see. */
function labelled(
  shown: Shown,
  fields: object,
  names: readonly string[],
): SettingResult['settings'] {
  const { texts } = shown;
  const entries = Object.entries(pick(fields, names)).map(([name, value]) => {
    const word = name === 'design' ? texts.system(`${value}`) : label(shown, `${value ?? '-'}`);
    return [
      label(shown, name),
      typeof value === 'number' || value === true ? value : word,
    ] as const;
  });
  return Object.fromEntries(entries);
}

/** One run of each setting. */
function firstRuns({ runs }: Results): Results['runs'] {
  return bySetting(runs).map((same) => same[0]!);
}

/** The settings that all rows share, or that follow from others. */
function fixedText(shown: Shown, varied: readonly string[]): string {
  const inNotes = shown.view.inNotes?.filter(
    (name) => new Set(shown.runs.map(({ settings }) => pick(settings, [name])[name])).size > 1,
  );
  const names = Object.keys(shown.view.experiment.parameters).filter(
    (name) => !varied.includes(name) && !inNotes?.includes(name),
  );
  const all = firstRuns(shown).flatMap(({ settings }) =>
    Object.entries(labelled(shown, settings, names)),
  );
  const byName = groupBy(
    all.filter(([, value]) => value !== '-'),
    ([name]) => name,
  );
  return Array.from(byName, ([name, same]) => {
    const values = [...new Set(same.map(([, value]) => value))];
    return values[0] === true ? name : `${name} ${values.join(' / ')}`;
  }).join(', ');
}

function samplesOf(shown: Shown, names: readonly string[]): SettingResult[] {
  const { experiment } = shown.view;
  return shown.runs.flatMap(({ result, settings }) => {
    const theory = Object.entries(experiment.theory?.(settings, result) ?? {});
    const predicted = Object.fromEntries(theory.map(([key, one]) => [theoryKey(key), one?.value]));
    return (experiment.samples?.(result) ?? [result as Row].flat()).map((sample) => ({
      settings: labelled(shown, { ...settings, ...pick(sample, experiment.by ?? []) }, names),
      measures: { ...sample, ...predicted } as SettingResult['measures'],
    }));
  });
}

function formulas(shown: Shown, measures: readonly ShownMeasure[]): string[] {
  const { texts, view } = shown;
  const theories = firstRuns(shown).map(({ result, settings }) =>
    view.experiment.theory?.(settings, result),
  );
  return measures.flatMap(({ key, label: name }) => {
    const all = [...new Set(theories.flatMap((theory) => theory?.[key]?.formula ?? []))];
    const some = all.slice(0, 3).join('; ') + (all.length > 3 ? '; …' : '');
    return all.length > 0 ? texts.sweep.theory(name, some, key === 'rounds') : [];
  });
}

/** For a single setting: a row for each measure. */
function singleTable(shown: Shown, samples: readonly SettingResult[]): string {
  const all = measuresOf(shown, Object.keys(shown.view.experiment.measures));
  const rows = all.map((measure) => {
    const predicted = summarize(samples, theoryKey(measure.key))[0]!;
    return {
      ...measure,
      values: samples.map(({ measures }) => measures[measure.key] ?? null),
      theory: predicted.found > 0 ? { low: predicted.mean, high: predicted.mean } : undefined,
    };
  });
  const curve = summarize(curveSamples(shown), 'curve').map((step) => step.mean);
  const notes = [
    ...formulas(shown, all),
    samples.length > 1 ? shown.texts.statistics : '',
    curve.length > 0 ? `${label(shown, 'curve')}: ${sparkline(curve, 100)}` : '',
  ]
    .map(wrapped)
    .join('');
  return measureTable(rows, samples.length, shown.texts) + (notes && `\n${notes}`);
}

/** The median curve of each setting. A run that has ended keeps its last value. */
function curveSamples(shown: Shown): SettingResult[] {
  const {
    runs,
    texts,
    varied,
    view: { curve },
  } = shown;
  if (curve === undefined) return [];
  const x = curve.seconds ? texts.columns.seconds : texts.columns.rounds;
  return bySetting(runs).flatMap((same) => {
    const curves = same.map(({ result }) => curve.percents(result));
    const length = curves.reduce((most, one) => Math.max(most, one.length), 0);
    return Array.from({ length }, (_, i) => ({
      settings: { [x]: curve.seconds?.[i] ?? i, ...labelled(shown, same[0]!.settings, varied) },
      measures: { curve: median(sorted(curves.map((one) => one[i] ?? one.at(-1)!))) },
    }));
  });
}

/** A number that the user varied goes on the x axis. Without one, time does. */
function chartsOf(
  shown: Shown,
  samples: readonly SettingResult[],
  measures: readonly ShownMeasure[],
  isChosen: boolean,
): Chart[] {
  const { given, lang, texts, view } = shown;
  const isSingle = Object.keys(samples[0]!.settings).length === 0;
  const charts = isSingle ? [] : settingCharts(samples, measures, texts);
  const lists = Object.values<readonly unknown[]>({ ...given });
  const hasAxis = lists.some((list) => typeof list[1] === 'number');
  if (!isSingle && (hasAxis || isChosen)) return charts;
  const steps = curveSamples(shown);
  const [x] = Object.keys(steps[0]?.settings ?? {});
  const spec =
    view.chart?.(shown, lang) ??
    (x && lineChart(steps, x, measuresOf(shown, ['curve'])[0]!, texts).spec) ??
    (isSingle && barsOf(shown, samples, measures[0]!));
  return spec
    ? [{ title: '', caption: x ? texts.sweep.medians : view[lang].about, spec }, ...charts]
    : charts;
}

/** The main measure of a single setting. A time is drawn with the other times. */
function barsOf(
  shown: Shown,
  samples: readonly SettingResult[],
  main: ShownMeasure,
): Chart['spec'] {
  const times = Object.keys(shown.view.experiment.measures).filter((key) => key.endsWith('Ms'));
  const bars = (times.includes(main.key) ? times : [main.key]).map((key) => {
    const { found, mean: value } = summarize(samples, key)[0]!;
    return { row: label(shown, key), value: found > 0 ? value : null };
  });
  return barRows(bars, shown.texts.columns.mean);
}
