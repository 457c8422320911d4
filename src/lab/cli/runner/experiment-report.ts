/** The standard table and notes of an experiment. */
import type { Language } from '../../../cli/text/language.ts';
import { isCpuMeasure, pick, type Results } from '../../runner/experiment.ts';
import { dimensionsOf, summarize, xAxisOf, type SettingResult } from '../../sweep/sweep-summary.ts';
import { theoryKey } from '../charts/setting-points.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { findingText, subjectOf } from '../text/finding.ts';
import { measureTable } from '../text/measure-table.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { runLabel, sentences, wrapped } from '../text/results.ts';
import { unitsOf } from '../text/setting-units.ts';
import { curvesText, settingsTable } from '../text/settings-table.ts';
import { sparkline } from '../text/sparkline.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { answersText } from './answers.ts';
import { endingText, isNoneFinished, unfinishedText } from './endings.ts';
import { experimentCharts } from './experiment-charts.ts';
import { curveSamples, firstRuns, formulas, label, labelled, measuresOf } from './shown.ts';
import { askedNames, samplesOf, theoryLabel, type Shown } from './shown.ts';
import type { View } from './view.ts';

export function experimentReport(
  standard: View,
  results: Results,
  { lang, measure }: { readonly lang: Language; readonly measure?: string },
  lastNote: string,
): ResultReport {
  const view = { ...standard, ...standard.variant?.(results) };
  const { columns = [], experiment } = view;
  const keys = measureKeys(view, results);
  const compared = [...(view.compared?.(results) ?? keys), ...keys.filter(isCpuMeasure)];
  const { about } = view[lang];
  const shown = { ...results, view, lang, texts: SIM_TEXTS[lang] };
  const { runs, texts } = shown;
  const varied = [...new Set([...results.varied, ...(experiment.by ?? [])])];
  const measures = measuresOf(shown, [...new Set([measure ?? compared[0]!, ...compared])]);
  const samples = samplesOf(shown, varied);
  const main = measures[0]!;
  const theory = { ...main, key: theoryKey(main.key), label: theoryLabel(shown, [main]) };
  const hasTheory = !view.columns && samples.some((one) => one.measures[theory.key] !== undefined);
  const inColumns = hasTheory ? measures.toSpliced(1, 0, theory) : measures;
  const inTable = [...new Set([...varied.filter((name) => !columns.includes(name)), ...columns])];
  const table =
    (measure === undefined ? view.table?.(results, lang) : undefined) ??
    (inTable.length === 0
      ? singleTable(shown, samples)
      : settingsTable(samplesOf(shown, inTable), inColumns, texts));
  const isAnswered = measure === undefined || view.answer?.isForAnyMeasure === true;
  const answer = isAnswered ? answersText(shown, main) : undefined;
  const isOtherQuestion = answer === undefined && (view.answer || main.key !== compared[0]);
  const question = isOtherQuestion ? questionOf(shown, samples, main) : view[lang].question;
  const summary =
    answer ?? findingsOf(shown, samples, main, measure === undefined ? view.tradeOff : []);
  const caveats = [endingText(shown), ...(view.caveats?.(results, lang) ?? []), lastNote].flatMap(
    (one) => one || [],
  );
  const notes = [about, ...(view.notes?.(results, lang) ?? []), ...caveats];
  const late = isNoneFinished(shown) ? '' : unfinishedText(shown);
  // An answer may explain why runs can't finish. A general finding needs the warning first.
  const headline = answer === undefined ? [late, summary] : [summary, late];
  const fixed = fixedText(shown, varied);
  const seeds = runs.map(({ result, seed }) => ({
    seed,
    ...(runs.length === 1 && (result as object)),
  }));
  return {
    title: question,
    summary: sentences([summary, unfinishedText(shown), lastNote]),
    get charts() {
      const settings = [fixed, runLabel(seeds, texts).trim()].filter(Boolean).join(', ');
      const about = { question, finding: summary, fixed: settings, caveats };
      return experimentCharts(shown, samples, measures, measure !== undefined, about);
    },
    table:
      `${[question, ...headline].map(wrapped).join('')}\n${wrapped(fixed)}\n${table}` +
      curvesText(samples, main, texts) +
      runLabel(seeds, texts) +
      notes.map((note) => wrapped(note || '')).join(''),
  };
}

/** The CPU time comes last, and only if the runs charged for it. */
function measureKeys({ experiment }: View, { given }: Results): string[] {
  const keys = Object.keys(experiment.measures);
  return [
    ...keys.filter((key) => !isCpuMeasure(key)),
    ...('cpu' in given ? keys.filter(isCpuMeasure) : []),
  ];
}

/** Replaces the experiment's own question if the settings or the measure don't answer it. */
function questionOf(
  { texts }: Shown,
  samples: readonly SettingResult[],
  measure: ShownMeasure,
): string {
  const names = dimensionsOf(samples).map(({ name }) => unitsOf(samples, texts)(name).title);
  const subject = subjectOf({ measure, texts });
  // One sentence can't describe the effects of three settings.
  return names.length > 2
    ? texts.finding.rangeQuestion(subject)
    : texts.finding.question(subject, names);
}

/** States the result for the main measure, and its price unless that is zero in all runs. */
function findingsOf(
  shown: Shown,
  samples: readonly SettingResult[],
  main: ShownMeasure,
  tradeOff: readonly string[] = [],
): string {
  const { texts } = shown;
  const prices = tradeOff.filter(
    (key) => key !== main.key && samples.some(({ measures }) => measures[key]),
  );
  const given = askedNames(shown).map((name) => label(shown, name));
  const asked = given.length > 0 ? given : [xAxisOf(samples) ?? []].flat();
  const findingOf = (measure: ShownMeasure): string =>
    isNoneFinished(shown) && samples.every(({ measures }) => measures[measure.key] === null)
      ? texts.finding.unknown(subjectOf({ measure, texts }))
      : findingText(summarize(samples, measure.key), measure, texts, asked);
  return sentences([main, ...measuresOf(shown, prices.slice(0, 1))].map(findingOf));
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
  const byName = Map.groupBy(
    all.filter(([, value]) => value !== '-'),
    ([name]) => name,
  );
  return Array.from(byName, ([name, same]) => {
    const values = [...new Set(same.map(([, value]) => value))];
    return values[0] === true ? name : `${name} ${values.join(' / ')}`;
  }).join(', ');
}

/** For a single setting: a row for each measure. */
function singleTable(shown: Shown, samples: readonly SettingResult[]): string {
  const all = measuresOf(shown, measureKeys(shown.view, shown));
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
    curve.length > 0 ? `${label(shown, 'curve')}: ${sparkline(thinned(curve), 100)}` : '',
  ]
    .map(wrapped)
    .join('');
  return measureTable(rows, samples.length, shown.texts) + (notes && `\n${notes}`);
}

/** Keeps every nth step, including the last, so that a long curve fits on one line. */
function thinned(curve: readonly number[]): number[] {
  const step = Math.ceil(curve.length / CURVE_COLUMNS);
  return curve.filter((_, i) => (curve.length - 1 - i) % step === 0);
}

const CURVE_COLUMNS = 78;
