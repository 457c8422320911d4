/** The charts of a standard comparison: each answers one question for all protocols. */
import { middleOf, OBSERVED_MS, PARTITION_MS } from '../../sweep/compare-systems.ts';
import { medianOf, perMinute, systemSamples } from '../../sweep/system-results.ts';
import type { Sample, SystemSamples } from '../../sweep/system-results.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { comparisonAnswer, comparisonNotes, mergedSample } from '../text/comparison-text.ts';
import { seedCount, sizesOf, stoppedNodesOf } from '../text/comparison-text.ts';
import { sentences } from '../text/results.ts';
import type { SimTexts } from '../text/english.ts';
import { sampleText, SECONDS, type Unit } from '../text/sample-text.ts';
import type { Chart } from './chart.ts';
import { labelledLines } from './labelled-lines.ts';
import { barRows, phaseRows, pointRows } from './row-charts.ts';

type ChartTexts = SimTexts['comparison']['charts'];

/** The first chart has the answer and the notes of the whole comparison. */
export function comparisonCharts(results: SweepResults, texts: SimTexts): Chart[] {
  const { charts, head } = texts.comparison;
  const systems = systemSamples(results);
  const times = (
    key: 'powerOffUnusedMs' | 'crashUnusedMs' | 'joinMs' | 'startMs',
  ): Chart['spec'] => {
    const rows = systems.map((system) => ({ row: system.design, sample: system[key] }));
    return rangeRows(rows, SECONDS_AXIS, charts.seconds, charts);
  };
  const deaths = systems.map(({ design, falseDeaths }) => ({ row: design, sample: falseDeaths }));
  const footnote = sentences([
    head(middleOf(sizesOf(results)), seedCount(results)),
    ...comparisonNotes(results, texts),
  ]);
  const subtitle = comparisonAnswer(results, texts);
  return [
    { ...chartOf(charts.power, times('powerOffUnusedMs')), subtitle, footnote },
    chartOf(charts.crash, times('crashUnusedMs')),
    chartOf(charts.traffic, trafficView(systems, sizesOf(results), charts.traffic)),
    chartOf(charts.deaths, rangeRows(deaths, RATE_AXIS, charts.deaths.rate, charts)),
    chartOf(charts.join, times('joinMs')),
    chartOf(charts.start, times('startMs')),
    chartOf(charts.partition, partitionView(systems, charts.partition)),
  ];
}

/** All charts in one picture. */
export function overviewChart(charts: readonly Chart[], texts: SimTexts): Chart {
  const scale = { color: 'independent', shape: 'independent', x: 'independent', y: 'independent' };
  const concat = charts.map(({ spec, title }) => ({ title, ...spec }));
  const {
    overview,
    charts: { deaths, lines },
  } = texts.comparison;
  const spec = { columns: 2, spacing: 40, concat, resolve: { scale } };
  return {
    ...charts[0],
    title: overview,
    caption: sentences([lines, deaths.caption]),
    spec,
  };
}

function chartOf({ caption, title }: Omit<Chart, 'spec'>, spec: Chart['spec']): Chart {
  return { title, caption, spec };
}

interface Axis {
  readonly unit: (sample: Sample) => Unit;
  /** The place of a value. That of an unfinished run is a lower bound, or null if there is none. */
  readonly place: (value: number, sample: Sample) => number | null;
}

const SECONDS_AXIS: Axis = {
  unit: () => SECONDS,
  place: (ms, { observedMs }) => (ms === Infinity ? observedMs : ms) / 1000,
};

const RATE_AXIS: Axis = {
  unit: (sample) => ({
    text: (count) => String(Number(perMinute(count, sample).toPrecision(2))),
    unfinished: () => null,
  }),
  place: (count, sample) => (count === Infinity ? null : perMinute(count, sample)),
};

/** A point for the median of each row, on a line from its lowest to its highest run. */
function rangeRows(
  rows: readonly { readonly row: string; readonly sample: Sample }[],
  { place, unit }: Axis,
  label: string,
  { axis, kinds }: ChartTexts,
): Chart['spec'] {
  const points = rows.map(({ row, sample }) => {
    const middle = medianOf(sample);
    const [least, value, most] = [sample.values[0], middle === null ? Infinity : middle]
      .concat(sample.values.at(-1))
      .map((one) => (one === undefined ? null : place(one, sample)));
    const kind = middle === null ? kinds.unfinished : kinds.median;
    const text = sampleText(sample, unit(sample)) ?? '–';
    return { row, kind, value: value ?? null, least, most, text };
  });
  const view = pointRows(points, axis(label, rows[0]!.sample.observedMs / 1000));
  const y = { field: 'row', type: 'nominal', sort: null };
  const range = {
    mark: { type: 'rule', color: '#808080', strokeWidth: 3 },
    encoding: { x: { field: 'least', type: 'quantitative' }, x2: { field: 'most' }, y },
  };
  const figures = {
    mark: { type: 'text', align: 'left', dx: 12, color: 'currentColor' },
    encoding: { x: { value: 'width' }, y, text: { field: 'text' } },
  };
  return { ...view, layer: [range, ...(view['layer'] as object[]), figures] };
}

function trafficView(
  systems: readonly SystemSamples[],
  sizes: readonly number[],
  { bytes: label, nodes }: ChartTexts['traffic'],
): Chart['spec'] {
  if (sizes.length === 1)
    return barRows(
      systems.map(({ bytes, design }) => ({ row: design, value: medianOf(bytes[0]!) ?? null })),
      label,
    );
  const lines = systems.map(({ bytes, design }) => ({
    name: design,
    points: bytes.map(medianOf).flatMap((y, i) => (y ? [{ x: sizes[i]!, y }] : [])),
  }));
  return labelledLines(lines, { x: nodes, y: label });
}

/** The beliefs of the nodes over time. */
function partitionView(
  systems: readonly SystemSamples[],
  { heals, merged, phases, seconds, stopped }: ChartTexts['partition'],
): Chart['spec'] {
  const [healS, end] = [PARTITION_MS / 1000, OBSERVED_MS.partition / 1000];
  const secondsOf = (sample: Sample): number => (medianOf(sample) ?? PARTITION_MS) / 1000;
  const rows = systems.flatMap((system) => {
    const mergedS = healS + secondsOf(mergedSample(system));
    const ends = [0, secondsOf(system.separatedMs), healS, mergedS, end];
    return Object.values(phases).map((phase, i) => {
      return { row: system.design, phase, from: ends[i]!, to: ends[i + 1]! };
    });
  });
  const notes = systems.map((system) => {
    const nodes = stoppedNodesOf(system);
    const time = sampleText(system.healedMs, SECONDS);
    return { row: system.design, text: nodes > 0 ? stopped(nodes) : time ? merged(time) : '' };
  });
  const mark = { at: healS, text: heals };
  return phaseRows(rows, { title: seconds, phases: Object.values(phases), end, notes, mark });
}
