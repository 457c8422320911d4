/** States the result of an experiment or a sweep in a sentence. */
import { ANY_SCALE, pick } from '../../runner/experiment.ts';
import { dimensionsOf, xAxisOf, type SettingSummary } from '../../sweep/sweep-summary.ts';
import { couldBeNoise, differsClearly, growthOf, sharedDirection } from '../../sweep/trend.ts';
import { turnOf, xAtShare, type TrendPoint } from '../../sweep/trend.ts';
import {
  settingsWithUnits,
  unitsOf,
  valueText as settingText,
  type Units,
} from './setting-units.ts';
import type { SimTexts } from './english.ts';
import type { ShownMeasure } from './measures.ts';
import { numberText, sentences, spanText } from './results.ts';

interface Data {
  readonly summaries: readonly SettingSummary[];
  readonly measure: ShownMeasure;
  readonly texts: SimTexts;
  readonly units: Units;
  /** The settings that a range should compare. Empty for any. */
  readonly asked: readonly string[];
  /** True if the usual rounding would hide a real difference between the means. */
  readonly needsMoreDigits: boolean;
}

/** The settings that differ only along the x axis of the chart. */
interface Series {
  readonly name: string;
  readonly points: readonly TrendPoint[];
}

/** More series than this don't fit in a sentence. */
const NAMED_SERIES_MAX = 4;
/** With fewer runs, confidence intervals are wide enough to hide large differences. */
const ENOUGH_RUNS = 5;
/** A smaller gap between the means isn't worth naming the settings, or more runs. */
const WIDE_RATIO = 1.1;
/** Means this close count as the same. Three figures can tell any others apart. */
const SAME_RATIO = 1.01;
/** Well above a half, so that noise can't make "most" false. */
const MOST_OF_THE_DROP = 0.8;

/**
 * Compares the settings, and says how many runs that leaves out. It claims a trend only if no run
 * is left out, because the missing ones are usually the slowest.
 */
export function sweepSummary(
  summaries: readonly SettingSummary[],
  measure: ShownMeasure,
  texts: SimTexts,
  asked: readonly string[] = [],
): string {
  const data = dataOf(summaries, measure, texts, asked);
  const runs = summaries.reduce((sum, one) => sum + one.runs, 0);
  const found = summaries.reduce((sum, one) => sum + one.found, 0);
  if (found === runs) return noiseText(data) ?? trendText(data) ?? rangeText(data);
  if (found === 0) return '';
  return sentences([rangeText(data), texts.sweep.uncounted(measure.label, runs - found, runs)]);
}

/** The same, but with something to say about a single setting, or if no run has a value. */
export function findingText(
  summaries: readonly SettingSummary[],
  measure: ShownMeasure,
  texts: SimTexts,
  asked: readonly string[] = [],
): string {
  const data = dataOf(summaries, measure, texts, asked);
  const found = summaries.filter((one) => one.found > 0);
  if (found.length === 0) return texts.sweep.unmeasured(measure.label);
  const compared = sweepSummary(summaries, measure, texts, asked);
  if (found.length > 1) return compared;
  const { mean, runs, settings } = found[0]!;
  const where = summaries.length > 1 ? settingsWithUnits(settings, data.units) : '';
  const value = texts.finding.value(subjectOf(data), valueText(data, mean), runs > 1, where);
  return sentences([value, compared]);
}

function dataOf(
  summaries: readonly SettingSummary[],
  measure: ShownMeasure,
  texts: SimTexts,
  asked: readonly string[],
): Data {
  const units = unitsOf(summaries, texts);
  const data = { summaries, measure, texts, asked, units, needsMoreDigits: false };
  const found = summaries.filter((one) => one.found > 0).toSorted((a, b) => a.mean - b.mean);
  const [least, most] = [found[0], found.at(-1)];
  if (!least || !most || most.mean <= SAME_RATIO * least.mean) return data;
  if (least.found > 1 && most.found > 1 && couldBeNoise([least, most])) return data;
  return { ...data, needsMoreDigits: valueText(data, least.mean) === valueText(data, most.mean) };
}

function trendText(data: Data): string | undefined {
  const { summaries, texts } = data;
  const x = xAxisOf(summaries);
  if (x === undefined) return undefined;
  const series = Array.from(alongDimension(data, summaries, x), ([name, same]) => ({
    name,
    points: same.map((one) => ({ ...one, x: Number(one.settings[x]) })).sort((a, b) => a.x - b.x),
  }));
  const isSize = x === (texts.parameters['nodes'] ?? 'nodes');
  return (
    turnText(data, series, x) ??
    (isSize ? growthText(data, series, x) : undefined) ??
    directionText(data, series, x)
  );
}

/** Says where each series turns around, if any does. */
function turnText(data: Data, series: readonly Series[], x: string): string | undefined {
  const { finding } = data.texts;
  const turns = series.map(({ points }) => turnOf(points));
  if (series.length > NAMED_SERIES_MAX || !turns.some(Boolean)) return undefined;
  const isAlone = series.length === 1;
  const courses = series.map(({ name, points }, i) => {
    const turn = turns[i];
    const subject = isAlone || i > 0 ? undefined : subjectOf(data);
    if (!turn) return finding.at(name, finding.noTurn(sharedDirection([points]), subject));
    const places = Array.from(new Set([turn.from, turn.to]), (one) =>
      settingsWithUnits({ [x]: one }, data.units),
    );
    return finding.at(name, finding.turn(turn.isPeak, places, subject));
  });
  return sentences([isAlone ? rangeText(data) : '', ...courses]);
}

/** Says what a larger cluster changes, if each series follows a logarithm or a power. */
function growthText(data: Data, series: readonly Series[], x: string): string | undefined {
  const { finding } = data.texts;
  // A claim about ten times as many needs sizes that are as far apart.
  const factor = series.every(({ points }) => points.at(-1)!.x >= 10 * points[0]!.x) ? 10 : 2;
  const growths = series.flatMap(({ points }) => growthOf(points, factor) ?? []);
  if (growths.length < series.length) return undefined;
  const subject = data.measure.key === 'rounds' ? undefined : subjectOf(data);
  const effect = (same: typeof growths): string => {
    const { type } = same[0]!;
    const amounts = same.map(({ amount }) =>
      Number(amount.toPrecision(amount < 1 && subject === undefined ? 1 : 2)),
    );
    const isPlain = type === 'power' || subject === undefined;
    const text = (amount: number): string => (isPlain ? `${amount}` : valueText(data, amount));
    return finding[type](spanText(amounts, text), subject);
  };
  if (growths.every(({ type }) => type === growths[0]!.type)) {
    const isSame = growths.every((growth) => effect([growth]) === effect([growths[0]!]));
    return finding.growth(
      factor,
      [effect(growths)],
      isSame ? [] : othersThan(data, x).map((name) => data.units(name).title),
    );
  }
  if (series.length > NAMED_SERIES_MAX) return undefined;
  const effects = growths.map((growth, i) => finding.given(effect([growth]), series[i]!.name));
  return finding.growth(factor, effects, []);
}

/** Gives the start and the end of each series, and their direction if it's clear for all. */
function directionText(data: Data, series: readonly Series[], x: string): string | undefined {
  const { finding, parameters } = data.texts;
  const spans = series.map(({ points }) => [points[0]!.x, points.at(-1)!.x] as const);
  const [from, to] = spans[0]!;
  const isComparable = spans.every(([first, last]) => first === from && last > from);
  if (series.length > NAMED_SERIES_MAX || !isComparable) return undefined;
  const direction = sharedDirection(series.map(({ points }) => points));
  const isLevel = series.every(({ points }) => points[0]!.mean === points.at(-1)!.mean);
  if (direction === 0 && (series.length === 1 || isLevel)) return undefined;
  const textOf = (mean: number): string => valueText(data, mean);
  const { caveat } = changesOf(series, textOf, data.texts);
  // Designs reach different sizes, and then each one names its own.
  const hasOneEnd = spans.every(([, last]) => last === to);
  const named = series.map(({ name, points }, i) => {
    const end = settingsWithUnits({ [x]: spans[i]![1] }, data.units);
    return { name: hasOneEnd ? name : finding.upTo(name, end), points };
  });
  const { changes } = changesOf(named, textOf, data.texts);
  const span = (hasOneEnd ? [from, to] : [from]).map((one) => settingText(one, data.units(x)));
  const isFanout = x === (parameters['fanout'] ?? 'fanout') && direction === -1;
  const enough = (): number =>
    Math.max(...series.map(({ points }) => xAtShare(points, MOST_OF_THE_DROP)));
  return sentences([
    finding.direction(subjectOf(data), direction, data.units(x).title, span, changes),
    isFanout && hasOneEnd && 2 * enough() <= to ? finding.enoughFanout(enough()) : '',
    caveat,
  ]);
}

/** Describes each series by its ends. The caveat names those whose change could be noise. */
export function changesOf(
  series: readonly Series[],
  textOf: (mean: number) => string,
  { finding }: SimTexts,
): { readonly changes: string[]; readonly caveat: string } {
  const ends = series.map(({ points }) => [textOf(points[0]!.mean), textOf(points.at(-1)!.mean)]);
  const noisy = series.flatMap(({ name, points }, i) =>
    new Set(ends[i]).size > 1 && points[0]!.found > 1 && couldBeNoise(points) ? name : [],
  );
  return {
    changes: series.map(({ name }, i) => finding.change(ends[i]![0]!, ends[i]![1]!, name)),
    caveat: noisy.length > 0 ? finding.unclear(noisy, noisy.length === series.length) : '',
  };
}

/** Undefined unless the means are close, and repeated runs show no difference between them. */
function noiseText(data: Data): string | undefined {
  const { summaries: all, texts } = data;
  if (all.some(({ runs }) => runs < 2) || !couldBeNoise(all)) return undefined;
  const means = all.map(({ mean }) => mean);
  if (new Set(means.map((mean) => valueText(data, mean))).size === 1) return undefined;
  if (Math.max(...means) > WIDE_RATIO * Math.min(...means)) return undefined;
  const span = spanText(means, (mean) => valueText(data, mean));
  return texts.finding.noDifference(subjectOf(data), span);
}

/** Names the setting that matters most, with all others fixed, and says if that could be noise. */
function rangeText(data: Data): string {
  const { summaries, texts, units } = data;
  const found = summaries.filter((one) => one.found > 0).toSorted((a, b) => a.mean - b.mean);
  if (found.length < 2) return '';
  const [least, most] = [found[0]!, found.at(-1)!].map(({ mean }) => valueText(data, mean));
  if (least === most) return texts.finding.value(subjectOf(data), least!, found[0]!.runs > 1, '');
  const names =
    data.asked.length > 0 ? data.asked : dimensionsOf(summaries).map(({ name }) => name);
  const comparisons = names.flatMap((name) =>
    Array.from(alongDimension(data, found, name), ([fixed, same]) => ({ fixed, same, of: [name] })),
  );
  // Settings that follow from each other can't be varied one at a time.
  const all = { fixed: '', same: found, of: Object.keys(found[0]!.settings) };
  const width = ({ same }: typeof all): number => same.at(-1)!.mean - same[0]!.mean;
  const widest = comparisons.filter(width).toSorted((a, b) => width(b) - width(a));
  const clear = widest.find(({ same }) => differsClearly(same[0]!, same.at(-1)!));
  const { fixed, of, same } = clear ?? widest[0] ?? all;
  const ends = [same[0]!, same.at(-1)!] as const;
  const [from, to] = ends.map(({ mean, settings }) => ({
    settings: settingsWithUnits(pick(settings, of), units),
    value: valueText(data, mean),
  }));
  const isNoisy = ends.every((one) => one.found > 1) && couldBeNoise(ends);
  const narrowest = comparisons
    .filter((one) => one.of[0] === of[0] && one.same.length > 1)
    .reduce((a, b) => (width(b) < width(a) ? b : a), { fixed, of, same });
  const span = spanText(
    narrowest.same.map(({ mean }) => mean),
    (mean) => valueText(data, mean),
  );
  return sentences([
    texts.finding.at(fixed, texts.finding.range(subjectOf(data), from!, to!)),
    isNoisy ? texts.finding.maybeNoise(subjectOf(data), ends[0].runs < ENOUGH_RUNS) : '',
    narrowest.same === same ? '' : texts.finding.narrowest(narrowest.fixed, span),
  ]);
}

/** Groups the summaries that differ only in one dimension, by the text of their other settings. */
function alongDimension(
  data: Data,
  summaries: readonly SettingSummary[],
  name: string,
): Map<string, SettingSummary[]> {
  const others = othersThan(data, name);
  return Map.groupBy(summaries, ({ settings }) =>
    settingsWithUnits(pick(settings, others), data.units),
  );
}

function othersThan({ summaries }: Data, dimension: string): string[] {
  return dimensionsOf(summaries).flatMap(({ name }) => (name === dimension ? [] : name));
}

export function subjectOf({
  measure,
  texts: { finding },
}: Pick<Data, 'measure' | 'texts'>): string {
  const { key, label } = measure;
  return Object.hasOwn(finding.subjects, key) ? finding.subjects[key]! : finding.quoted(label);
}

function valueText({ measure, needsMoreDigits, texts }: Data, value: number): string {
  const { digits, key } = measure;
  if (digits !== ANY_SCALE && key.endsWith('Ms'))
    return texts.duration(value, needsMoreDigits ? 3 : 2);
  const text = numberText(value, digits < 5 && !needsMoreDigits ? digits : ANY_SCALE)!;
  return key.endsWith('Percent') ? text + texts.percent(0).slice(1) : text;
}
