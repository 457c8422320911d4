import { mean, quantile, sorted } from '../../basics/statistics.ts';
import { bySetting } from '../../runner/experiment.ts';
import { SPREAD_PERCENTS, type SpreadTimes } from '../../measures/change-spread.ts';
import { CHANGE_KINDS, type ChangeKind } from '../../measures/spread-tracker.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import type { SimTexts } from '../text/english.ts';
import type { DetailedRow } from '../../sweep/sweep-results.ts';
import { twinsOf } from '../../sweep/sweep-summary.ts';
import { shownMeasure } from '../text/measures.ts';
import { panelsBy, type Chart } from './chart.ts';
import { lineChart } from './setting-charts.ts';

const SMOOTHED_SAMPLES = 4;

/** The errors of the member lists over time, with a line for each setting. Only under churn. */
export function churnCharts(rows: readonly DetailedRow[], texts: SimTexts): Chart[] {
  const { chart: title, time } = texts.run.churn;
  const samples = bySetting(rows).flatMap((same) => {
    const all = same.flatMap(({ details }) => details?.listErrors ?? []);
    // A single moment depends on whether a node was just replaced.
    const stepMs = SMOOTHED_SAMPLES * (all[0]?.atMs ?? 0);
    const spans = Map.groupBy(all, ({ atMs }) => Math.ceil(atMs / stepMs - 0.01));
    return Array.from(spans, ([i, some]) => ({
      settings: { ...same[0]!.settings, [time]: Math.round(i * stepMs) },
      measures: {
        staleMembers: mean(some.map(({ staleMembers }) => staleMembers)),
        missingMembers: mean(some.map(({ missingMembers }) => missingMembers)),
      },
    }));
  });
  const measures = twinsOf('staleMembers').map((key) => shownMeasure(key, texts));
  return samples.length > 0 ? [{ ...lineChart(samples, time, measures, texts), title }] : [];
}

/** The runs of one panel, and the kind of change that it shows. */
interface SpreadPanel {
  readonly title: string;
  readonly kind: ChangeKind;
  readonly runs: readonly Pick<MeasuredRun, 'spread'>[];
}

/** Infection curves by kind of change. */
export function spreadChart(runs: readonly MeasuredRun[], texts: SimTexts): Chart {
  const panels = CHANGE_KINDS.map((kind) => ({ title: texts.changes[kind], kind, runs }));
  return spreadPanels(panels, texts);
}

/** Infection curves: the share of the nodes that know of a change over time. */
export function spreadPanels(panels: readonly SpreadPanel[], texts: SimTexts): Chart {
  const { caption, nodes, seconds, title } = texts.run.spreadChart;
  const values = panels.flatMap(({ kind, runs, title: change }) => {
    const curves = runs.flatMap(({ spread }) => (spread[kind] ? [spread[kind].slowestMs] : []));
    return stepsOf(curves).map((step) => ({ change, ...step }));
  });
  const x = { field: 'seconds', type: 'quantitative', title: seconds };
  const y = { type: 'quantitative', title: nodes, scale: { domain: [0, 100] } };
  // A slope between two points would show progress where there may be none, as in a partition.
  const steps = { interpolate: 'step-after', color: '#0072b2' };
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
            mark: { type: 'area', opacity: 0.25, ...steps },
            encoding: { x, y: { ...y, field: 'low' }, y2: { field: 'high' } },
          },
          { mark: { type: 'line', ...steps }, encoding: { x, y: { ...y, field: 'middle' } } },
        ],
      },
    },
  };
}

const PANELS_IN_ROW = 3;

/**
 * The percentages that the slowest, the median and the fastest run have reached, whenever one of
 * them changes. A run that never reaches a percentage counts as the slowest.
 */
function stepsOf(curves: readonly SpreadTimes['slowestMs'][]): Record<string, number>[] {
  const times = SPREAD_PERCENTS.map((_, i) => sorted(curves.map((one) => one[i] ?? Infinity)));
  const [fastest, middle, slowest] = [0, 0.5, 1].map((share) =>
    times.map((all) => quantile(all, share)),
  );
  const changesMs = [fastest!, middle!, slowest!].flat().filter(Number.isFinite);
  if (changesMs.length === 0) return [];
  return Array.from(sorted([...new Set([0, ...changesMs])]), (ms) => {
    const percentOf = (curve: readonly number[]): number =>
      SPREAD_PERCENTS.findLast((_, i) => curve.slice(0, i + 1).every((one) => one <= ms)) ?? 0;
    const [high, low] = [percentOf(fastest!), percentOf(slowest!)];
    return { seconds: ms / 1000, low, middle: percentOf(middle!), high };
  });
}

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
