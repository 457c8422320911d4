import type { ConvergeResult } from '../../membership/converge.ts';
import type { SimTexts } from '../text/english.ts';
import { panelsBy, type Chart } from './chart.ts';
import { systemTitle } from '../../systems/system-names.ts';

/** Rounds by number of nodes, with a line for each fanout and a panel for each loss or mode. */
export function convergeChart(results: readonly ConvergeResult[], texts: SimTexts): Chart {
  const { caption, title, ...labels } = texts.converge.chart;
  const { mode } = results[0]!;
  const hasLosses = results.some(({ loss }) => loss !== results[0]!.loss);
  const values = results
    .filter((result) => (!hasLosses || result.mode === mode) && result.converged)
    .map(({ nodes, fanout, loss, mode, design, rounds }) => ({
      nodes,
      rounds,
      fanout: `${fanout || '–'}`,
      panel: `${mode ?? systemTitle(design)}, ${labels.lost(texts.percent(loss))}`,
    }));
  const x = {
    field: 'nodes',
    type: 'quantitative',
    scale: { type: 'log', nice: false },
    title: labels.nodes,
    axis: { values: [...new Set(values.map(({ nodes }) => nodes))], format: '~s' },
  };
  const color = {
    field: 'fanout',
    type: 'nominal',
    title: labels.fanout,
    legend: { symbolOpacity: 1 },
  };
  const y = {
    field: 'rounds',
    type: 'quantitative',
    title: labels.rounds,
    axis: { tickMinStep: 1 },
  };
  return {
    title,
    caption,
    spec: {
      data: { values },
      facet: { column: panelsBy('panel', values) },
      spec: {
        width: new Set(values.map(({ panel }) => panel)).size > 1 ? 220 : 400,
        height: 240,
        layer: [
          {
            mark: { type: 'errorband', extent: 'stdev', opacity: 0.2 },
            encoding: { x, y, color },
          },
          {
            mark: { type: 'line', point: { size: 50 } },
            encoding: { x, y: { ...y, aggregate: 'mean' }, color, shape: color },
          },
        ],
      },
    },
  };
}
