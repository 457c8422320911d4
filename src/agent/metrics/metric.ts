/**
 * Metrics in the text format of Prometheus. Names follow its conventions: a unit as suffix, and
 * `_total` for counters.
 */
import type { DurationCounts } from '../../core/index.ts';

export type Metric<T> = NumberMetric<T> | HistogramMetric<T>;

interface Description {
  readonly name: string;
  /** One sentence. */
  readonly help: string;
}

interface NumberMetric<T> extends Description {
  readonly type: 'counter' | 'gauge';
  /** Their values come from fixed sets. Only zones come from other members, with a limit. */
  readonly labels?: readonly string[];
  readonly read: (source: T) => readonly Sample[];
}

interface HistogramMetric<T> extends Description {
  readonly type: 'histogram';
  /** Undefined if nothing is measured. The text has seconds. */
  readonly read: (source: T) => Readonly<DurationCounts> | undefined;
}

/** A number, and a value for each label. */
export type Sample = readonly [value: number, ...labels: string[]];

/** Returns the lines of a metric; nothing if it has no samples. */
export function metricText<T>(metric: Metric<T>, source: T): string {
  const { name, type, help } = metric;
  const lines =
    metric.type === 'histogram'
      ? histogramLines(name, metric.read(source))
      : metric.read(source).map((sample) => sampleLine(name, metric.labels ?? [], sample));
  if (lines.length === 0) return '';
  return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines, ''].join('\n');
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
