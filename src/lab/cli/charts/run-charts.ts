import { median, sorted } from '../../basics/statistics.ts';
import { SPREAD_PERCENTS } from '../../measures/change-spread.ts';
import type { ChangeKind } from '../../measures/spread-tracker.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import type { SimTexts } from '../text/english.ts';
import { panelsBy, type Chart } from './chart.ts';

/** Infection curves: the share of the nodes that know of a change over time, by kind of change. */
export function spreadChart(runs: readonly MeasuredRun[], texts: SimTexts): Chart {
  const { caption, nodes, seconds, title } = texts.run.spreadChart;
  const values = Object.entries(texts.changes).flatMap(([kind, change]) =>
    SPREAD_PERCENTS.flatMap((percent, i) => {
      const times = runs.flatMap(({ spread }) => spread[kind as ChangeKind]?.slowestMs[i] ?? []);
      if (times.length === 0) return [];
      const found = sorted(times.map((ms) => ms / 1000));
      return { change, percent, low: found[0], middle: median(found), high: found.at(-1) };
    }),
  );
  const y = { field: 'percent', type: 'quantitative', title: nodes };
  const x = { type: 'quantitative', title: seconds };
  return {
    title,
    caption,
    spec: {
      data: { values },
      columns: PANELS_IN_ROW,
      facet: panelsBy('change', values),
      resolve: { scale: { x: 'independent' } },
      spec: {
        width: 210,
        height: 180,
        layer: [
          {
            mark: { type: 'area', orient: 'horizontal', color: '#0072b2', opacity: 0.25 },
            encoding: { y, x: { ...x, field: 'low' }, x2: { field: 'high' } },
          },
          {
            mark: { type: 'line', color: '#0072b2' },
            encoding: { y, x: { ...x, field: 'middle' }, order: { field: 'percent' } },
          },
        ],
      },
    },
  };
}

const PANELS_IN_ROW = 3;

/** Distribution of the time at which the nodes listed a crashed node as dead. */
export function detectionChart(runs: readonly MeasuredRun[], texts: SimTexts): Chart {
  const { caption, nodes, seconds, title } = texts.run.detectionChart;
  const curves = runs.flatMap(({ spread }) => (spread.crash ? [spread.crash.quantilesMs] : []));
  const values = curves.flatMap((quantiles) =>
    quantiles.flatMap((ms, i) => {
      const percent = SPREAD_PERCENTS[i]! - (SPREAD_PERCENTS[i - 1] ?? 0);
      return ms === null ? [] : { seconds: ms / 1000, percent: percent / curves.length };
    }),
  );
  const most = Math.max(...values.map((value) => value.seconds));
  const bin = { extent: [0, most], maxbins: 40 };
  return {
    title,
    caption,
    spec: {
      width: 480,
      height: 180,
      data: { values },
      mark: { type: 'bar', color: '#0072b2' },
      encoding: {
        x: { field: 'seconds', type: 'quantitative', bin, title: seconds },
        y: { field: 'percent', type: 'quantitative', aggregate: 'sum', title: nodes },
      },
    },
  };
}
