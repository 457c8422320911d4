/** The charts of a standard comparison: each answers one question for all protocols. */
import { systemResults, type SystemResult } from '../../sweep/system-results.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { mergedMs } from '../text/comparison-text.ts';
import type { SimTexts } from '../text/english.ts';
import type { Chart } from './chart.ts';
import { labelledLines } from './labelled-lines.ts';
import { barRows, phaseRows, pointRows, type RowPoint } from './row-charts.ts';

export function comparisonCharts(results: SweepResults, texts: SimTexts): Chart[] {
  const { deaths, failure, join, partition, traffic } = texts.comparison.charts;
  const systems = systemResults(results);
  const failures = points(systems, { [failure.crash]: 'crashMs', [failure.power]: 'powerOffMs' });
  const joins = points(systems, { [join.member]: 'joinMs', [join.cluster]: 'startMs' });
  const falseDeaths = systems.map(({ design, falseDeaths: value = null }) => {
    return { row: design, value };
  });
  return [
    chartOf(failure, pointRows(failures, failure.seconds)),
    chartOf(join, pointRows(joins, join.seconds)),
    chartOf(traffic, trafficView(systems, results, traffic)),
    chartOf(deaths, barRows(falseDeaths, deaths.deaths)),
    chartOf(partition, partitionView(systems, partition)),
  ];
}

/** All charts in one picture. */
export function overviewChart(charts: readonly Chart[], texts: SimTexts): Chart {
  const scale = { color: 'independent', shape: 'independent', x: 'independent', y: 'independent' };
  const concat = charts.map(({ spec, title }) => ({ title, ...spec }));
  const caption = charts.map(({ title }) => title).join(' ');
  const spec = { columns: 2, spacing: 40, concat, resolve: { scale } };
  return { title: texts.comparison.overview, caption, spec };
}

function chartOf({ caption, title }: Omit<Chart, 'spec'>, spec: Chart['spec']): Chart {
  return { title, caption, spec };
}

type TimeKey = 'startMs' | 'joinMs' | 'crashMs' | 'powerOffMs';

function points(
  systems: readonly SystemResult[],
  times: Readonly<Record<string, TimeKey>>,
): RowPoint[] {
  return systems.flatMap((system) =>
    Object.entries(times).map(([kind, key]) => {
      const ms = system[key];
      return { row: system.design, kind, value: typeof ms === 'number' ? ms / 1000 : null };
    }),
  );
}

function trafficView(
  systems: readonly SystemResult[],
  { head }: SweepResults,
  { bytes: label, nodes }: SimTexts['comparison']['charts']['traffic'],
): Chart['spec'] {
  const sizes = head.parameters[1]!.values as readonly number[];
  if (sizes.length === 1)
    return barRows(
      systems.map(({ bytes, design }) => ({ row: design, value: bytes[0] ?? null })),
      label,
    );
  const lines = systems.map(({ bytes, design }) => ({
    name: design,
    points: sizes.flatMap((x, i) => (bytes[i] ? [{ x, y: bytes[i] }] : [])),
  }));
  return labelledLines(lines, { x: nodes, y: label });
}

/** The beliefs of the nodes over time. */
function partitionView(
  systems: readonly SystemResult[],
  { heals, phases, seconds, stopped }: SimTexts['comparison']['charts']['partition'],
): Chart['spec'] {
  const rows = systems.flatMap((system) => {
    const apart = Math.min(PARTITION_S, secondsOf(system.separatedMs));
    const merged = Math.min(END_S, PARTITION_S + secondsOf(mergedMs(system)));
    const ends = [0, apart, PARTITION_S, merged, END_S];
    return Object.values(phases).map((phase, i) => {
      return { row: system.design, phase, from: ends[i]!, to: ends[i + 1]! };
    });
  });
  const notes = systems
    .filter(({ stoppedNodes }) => (stoppedNodes ?? 0) > 0)
    .map(({ design, stoppedNodes }) => ({ row: design, text: stopped(stoppedNodes!) }));
  const mark = { at: PARTITION_S, text: heals };
  return phaseRows(rows, {
    title: seconds,
    phases: Object.values(phases),
    end: END_S,
    notes,
    mark,
  });
}

function secondsOf(ms: number | null | undefined): number {
  return typeof ms === 'number' ? ms / 1000 : Infinity;
}

/** Seconds until the network heals, and until the end of the run. */
const PARTITION_S = 90;
const END_S = 180;
