/**
 * Metrics in the text format of Prometheus. Names follow its conventions: a unit as suffix, and
 * `_total` for counters.
 */
import type { DurationCounts } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';

export type Metric<T> = Definition<T> & {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
};

type Definition<T> = NumberMetric<T> | HistogramMetric<T>;

export interface NumberMetric<T> {
  /** One sentence. */
  readonly help: string;
  /** Their values come from fixed sets. Names, as of zones and services, have a limit. */
  readonly labels?: readonly string[];
  readonly read: (source: T) => number | readonly Sample[];
}

interface HistogramMetric<T> {
  readonly help: string;
  /** Undefined if nothing is measured. The text has seconds. */
  readonly durations: (source: T) => Readonly<DurationCounts> | undefined;
}

/** A number, and a value for each label. */
export type Sample = readonly [value: number, ...labels: string[]];

/** Lists metrics. Those with a name that ends in `_total` are counters. */
export function metrics<T>(byName: Readonly<Record<string, Definition<T>>>): readonly Metric<T>[] {
  return Object.entries(byName).map(([name, definition]) => {
    const type = name.endsWith('_total') ? 'counter' : 'gauge';
    return { ...definition, name, type: 'durations' in definition ? 'histogram' : type };
  });
}

/** Returns a line for each sample of a metric. */
export function linesOf<T>(metric: Metric<T>, source: T): string[] {
  return 'durations' in metric
    ? histogramLines(metric.name, metric.durations(source))
    : sampleLines(metric.name, metric.labels ?? [], metric.read(source));
}

/** Puts the description of a metric before its lines; returns nothing if there are none. */
export function metricText({ name, type, help }: Metric<never>, lines: readonly string[]): string {
  if (lines.length === 0) return '';
  return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines, ''].join('\n');
}

/** Matches the lines that {@link linesOf} can return for a metric. */
export function linePattern(metric: Metric<never>): RegExp {
  const braces = (labels: readonly string[] = []): string =>
    labels.length === 0 ? '' : `\\{${labels.map((label) => `${label}=${QUOTED}`).join(',')}\\}`;
  const rest =
    'durations' in metric ? `(?:_sum|_count|_bucket${braces(['le'])})` : braces(metric.labels);
  return new RegExp(`^${metric.name}${rest} ${NUMBER}$`);
}

const QUOTED = String.raw`"(?:[^"\\\n\0]|\\["\\n]){0,2048}"`;
const NUMBER = String.raw`-?(?:\d{1,21}(?:\.\d{1,30})?(?:e[+-]\d\d?)?|Infinity)`;

/** Adds a first label to a line. */
export function withLabel(line: string, label: string, value: string): string {
  const pair = `${label}="${escaped(value)}"`;
  return line.replace(/[{ ]/, (next) => (next === '{' ? `{${pair},` : `{${pair}} `));
}

function histogramLines(name: string, durations: Readonly<DurationCounts> | undefined): string[] {
  if (durations === undefined) return [];
  const { buckets, count, sumMs } = durations;
  let upTo = 0;
  return [
    ...buckets.map((bucket) => {
      upTo += bucket.count;
      return sampleLine(`${name}_bucket`, ['le'], [upTo, `${bucket.maxMs / 1000}`]);
    }),
    sampleLine(`${name}_bucket`, ['le'], [count, '+Inf']),
    `${name}_sum ${sumMs / 1000}`,
    `${name}_count ${count}`,
  ];
}

function sampleLines(name: string, labels: readonly string[], read: number | readonly Sample[]) {
  const samples: readonly Sample[] = typeof read === 'number' ? [[read]] : read;
  return samples.map((sample) => sampleLine(name, labels, sample));
}

function sampleLine(name: string, labels: readonly string[], [value, ...values]: Sample): string {
  const pairs = labels.map((label, i) => `${label}="${escaped(values[i] ?? '')}"`);
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}`;
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}

/** One sample for each key of a record, with the key as its label. */
export function samplesOf(counts: Readonly<Record<string, number>>): Sample[] {
  return Object.entries(counts).map(([key, count]) => [count, key]);
}

/** Adds the numbers of names with the same printable form, because each series is unique. */
export function samplesByName(numbers: readonly (readonly [string, number])[]): Sample[] {
  const sums = new Map<string, number>();
  for (const [name, number] of numbers) {
    const label = printable(name);
    sums.set(label, (sums.get(label) ?? 0) + number);
  }
  return [...sums].map(([label, sum]) => [sum, label]);
}
