import { summarize } from '../../sweep/sweep-summary.ts';
import type { SweepRow } from '../../sweep/sweep-results.ts';
import type { SimTexts } from '../text/english.ts';
import type { ShownMeasure } from '../text/measures.ts';
import type { Chart } from './chart.ts';

/** A bar for each setting, such as a design, and a panel with its own scale for each measure. */
export function comparisonChart(
  rows: readonly SweepRow[],
  measures: readonly ShownMeasure[],
  texts: SimTexts,
): Chart {
  const { caption, title } = texts.sweep.comparisonChart;
  return { title, caption, spec: { vconcat: measures.map((measure) => panelOf(rows, measure)) } };
}

function panelOf(rows: readonly SweepRow[], { digits, key, label }: ShownMeasure): object {
  const values = summarize(rows, key).map(({ settings, mean, deviation }) => ({
    setting: Object.values(settings).join(', '),
    mean: Number.isNaN(mean) ? 0 : mean,
    low: Math.max(0, mean - (deviation || 0)),
    high: mean + (deviation || 0) || 0,
    text: Number.isNaN(mean) ? '–' : mean.toFixed(digits),
  }));
  const most = Math.max(...values.map(({ high }) => high));
  const scale = { domain: [0, most || 1] };
  const x = { type: 'quantitative', title: null, scale, axis: { tickCount: 5 } };
  const y = { field: 'setting', type: 'nominal', title: null, sort: null };
  return {
    title: { text: label, fontSize: 12, fontWeight: 'normal', offset: 4 },
    width: 480,
    height: { step: 26 },
    data: { values },
    layer: [
      {
        mark: { type: 'bar', height: { band: 0.7 } },
        encoding: { x: { ...x, field: 'mean' }, y, color: { ...y, legend: null } },
      },
      {
        mark: { type: 'rule', color: 'currentColor' },
        encoding: { y, x: { ...x, field: 'low' }, x2: { field: 'high' } },
      },
      {
        mark: { type: 'text', align: 'left', dx: 6, color: 'currentColor' },
        encoding: { y, x: { ...x, field: 'high' }, text: { field: 'text' } },
      },
    ],
  };
}
