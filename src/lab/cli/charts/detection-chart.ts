import { SPREAD_PERCENTS } from '../../scenario/change-spread.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import type { SimTexts } from '../text/english.ts';
import type { Chart } from './chart.ts';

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
