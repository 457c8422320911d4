import { expect, test } from 'vitest';
import { parseScenario } from '../../../sim/scenario/parse-scenario.ts';
import { measureScenario, type MeasuredRun } from '../../scenario/measure-scenario.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { chartSvg } from './render-chart.ts';
import { spreadChart } from './run-charts.ts';

/** A rumor that starts among a fifth of the nodes, which are cut off. */
function cutOff(...later: readonly object[]): MeasuredRun {
  const timeline = [
    { atMs: 0, type: 'partition', groups: ['n0..n20'] },
    { atMs: 1000, command: 'publish', node: 'n0' },
    ...later,
  ];
  const data = { design: 'rumor', nodes: 101, config: { stop: 'none' }, timeline, untilMs: 25_000 };
  return measureScenario(parseScenario(data));
}

const HEAL = { atMs: 21_000, type: 'heal' };

test('the curve and its band have steps, so they stay flat during a partition', async () => {
  const svg = await chartSvg(spreadChart([cutOff(HEAL)], SIM_TEXTS.en));
  const paths = [...svg.matchAll(/class="mark-(?:line|area) [^]*?<path[^>]* d="([^"]+)"/g)];
  expect(paths).toHaveLength(2);
  for (const [, path] of paths) {
    const points = Array.from(path!.matchAll(/([\d.]+),([\d.]+)/g), ([, x, y]) => ({ x, y }));
    const slopes = points
      .slice(1)
      .filter(({ x, y }, i) => x !== points[i]!.x && y !== points[i]!.y);
    expect(slopes).toEqual([]);
    // The axes are 210 by 180 pixels. Two thirds along, the partition is still in force.
    expect(points.find(({ x }) => Number(x) > 140)!.y).toBe(String(0.8 * 180));
  }
});

test('runs that never reach all nodes hold the median and the band down', () => {
  const { spec } = spreadChart([cutOff(HEAL), cutOff(), cutOff()], SIM_TEXTS.en);
  const { values } = spec['data'] as { values: object[] };
  expect(values.at(-1)).toMatchObject({ low: 20, middle: 20, high: 100 });
});
