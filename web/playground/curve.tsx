import { computed } from '@preact/signals';
import type { JSX } from 'preact';
import { isCrash } from '../../src/lab/playground/clicks.ts';
import { theoryCurve } from '../../src/lab/playground/theory.ts';
import { textsOf } from '../shared/language.ts';
import { LineChart, type Line, type LineChartProps } from '../shared/line-chart.tsx';
import { chartEndMs, curveTimes, expectedAt, knownAt } from './curve-points.ts';
import { clicks, player, settings, shownRuns } from './playground.ts';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    news: 'Nodes with the update',
    members: 'Nodes aware of every failure',
    seconds: 'Seconds',
    time: 'time (s)',
    nodes: 'nodes',
    theory: 'theory',
    undisturbed: 'theory without faults',
  },
  zh: {
    news: '知道的节点数',
    members: '得知全部故障的节点数',
    seconds: '秒',
    time: '时间（秒）',
    nodes: '节点（个）',
    theory: '理论',
    undisturbed: '无故障时的理论',
  },
};

const COLOURS = ['accent', 'text'];

const expected = computed(() => theoryCurve(settings.value));

/** Names and colours of the curves: each run, then the theory. */
function curveLines(): readonly Line[] {
  const texts = textsOf(TEXTS);
  const runs = shownRuns.value.map((run, i) => ({
    label: runTitle(run),
    colour: COLOURS[i]!,
  }));
  if (expected.value === undefined) return runs;
  const name = clicks.value.length === 0 ? texts.theory : texts.undisturbed;
  const label = runs.length === 1 ? name : `${name} (${runs[0]!.label})`;
  return [...runs, { label, colour: 'quiet', dashed: true }];
}

/** Number of nodes that know, up to `shownMs`. Undefined if there is nothing to know. */
export function chartOf(shownMs: number, endMs: number): LineChartProps | undefined {
  const texts = textsOf(TEXTS);
  const { nodes, question } = settings.value;
  const crashes = clicks.value.filter(isCrash);
  if (question === 'members' && crashes.length === 0) return undefined;
  const times = curveTimes(endMs, Math.min(shownMs, player.startMs.value));
  const theory = expected.value;
  return {
    label: texts[question],
    xLabel: texts.seconds,
    xTitle: texts.time,
    yTitle: texts.nodes,
    yRange: [0, nodes],
    lines: curveLines(),
    marks: question === 'news' ? [] : crashes.map(({ atMs }) => atMs / 1000),
    data: [
      times.map((ms) => ms / 1000),
      ...shownRuns.value.map((run) => times.map((ms) => (ms > shownMs ? null : knownAt(run, ms)))),
      ...(theory === undefined ? [] : [times.map((ms) => expectedAt(theory, ms))]),
    ],
  };
}

export function Curve({ height }: { readonly height: number }): JSX.Element | null {
  const chart = chartOf(player.ms.value, chartEndMs());
  if (chart === undefined) return null;
  return (
    <section>
      <h2>{chart.label}</h2>
      <LineChart key={height} {...chart} height={height} />
    </section>
  );
}
