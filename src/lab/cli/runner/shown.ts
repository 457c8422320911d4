/** The results of an experiment with the names that people see, for its table and its charts. */
import type { Language } from '../../../cli/text/language.ts';
import type { Row } from '../../../core/table.ts';
import type { Prediction } from '../../studies/rumor/theory.ts';
import { bySetting, pick, type Results } from '../../runner/experiment.ts';
import { median, sorted } from '../../basics/statistics.ts';
import type { SettingResult } from '../../sweep/sweep-summary.ts';
import { MODEL_KEY, slopeKey, theoryKey } from '../charts/setting-points.ts';
import type { SimTexts } from '../text/english.ts';
import type { ShownMeasure } from '../text/measures.ts';
import type { View } from './view.ts';

export interface Shown extends Results {
  readonly view: View;
  readonly lang: Language;
  readonly texts: SimTexts;
}

export function label({ lang, texts, view }: Shown, key: string): string {
  return view[lang].labels[key] ?? texts.parameters[key] ?? key;
}

export function measuresOf(shown: Shown, keys: readonly string[]): ShownMeasure[] {
  const { measures } = shown.view.experiment;
  return keys.map((key) => ({ key, label: label(shown, key), digits: measures[key]! }));
}

/** Some fields of a setting, with the names and values that people see. */
export function labelled(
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
export function firstRuns({ runs }: Results): Results['runs'] {
  return bySetting(runs).map((same) => same[0]!);
}

export function samplesOf(shown: Shown, names: readonly string[]): SettingResult[] {
  const { experiment } = shown.view;
  return shown.runs.flatMap((run) => {
    const { result, settings } = run;
    const theory = Object.entries(experiment.theory?.(settings, result) ?? {});
    const predicted = Object.fromEntries(
      theory.flatMap(([key, one]) => [
        [theoryKey(key), one?.value],
        [slopeKey(key), Number(one?.isUpToConstant ?? false)],
      ]),
    );
    const origin = { [MODEL_KEY]: Number(shown.view.isModel?.(result) ?? false) };
    return rawSamplesOf(experiment, run, names).map((sample) => ({
      settings: labelled(shown, sample.settings, names),
      measures: { ...sample.measures, ...predicted, ...origin } as SettingResult['measures'],
    }));
  });
}

/** The samples of one run, with these settings under the names that programs use. */
export function rawSamplesOf(
  experiment: View['experiment'],
  { result, settings }: Results['runs'][number],
  names: readonly string[],
): SettingResult[] {
  return (experiment.samples?.(result) ?? [result as Row].flat()).map((sample) => ({
    settings: pick({ ...settings, ...pick(sample, experiment.by ?? []) }, names),
    measures: sample,
  })) as SettingResult[];
}

/** The heading for the predicted values of these measures. It says if they give only a slope. */
export function theoryLabel(shown: Shown, measures: readonly ShownMeasure[]): string {
  const isSlope = measures.some(({ key }) => isUpToConstant(shown, key));
  return isSlope ? shown.texts.sweep.slopeOnly : shown.texts.columns.theory;
}

function isUpToConstant(shown: Shown, key: string): boolean {
  return predictionsOf(shown, key).some((one) => one.isUpToConstant);
}

function predictionsOf(shown: Shown, key: string): Prediction[] {
  return firstRuns(shown).flatMap(
    ({ result, settings }) => shown.view.experiment.theory?.(settings, result)[key] ?? [],
  );
}

export function formulas(shown: Shown, measures: readonly ShownMeasure[]): string[] {
  return measures.flatMap(({ key, label: name }) => {
    const all = [...new Set(predictionsOf(shown, key).map(({ formula }) => formula))];
    const some = all.slice(0, 3).join('; ') + (all.length > 3 ? '; …' : '');
    return all.length > 0 ? shown.texts.sweep.theory(name, some, isUpToConstant(shown, key)) : [];
  });
}

/** The median curve of each setting. A run that has ended keeps its last value. */
export function curveSamples(shown: Shown): SettingResult[] {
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

/** The settings that the user gave several values, unlike those that vary by default. */
export function askedNames({ given }: Shown): string[] {
  const lists = Object.entries<readonly unknown[]>({ ...given });
  return lists.flatMap(([name, values]) => (values.length > 1 ? name : []));
}
