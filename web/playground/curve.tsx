import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { isCrash } from '../../src/lab/playground/clicks.ts';
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { theoryCurve } from '../../src/lab/playground/theory.ts';
import { textsOf } from '../shared/language.ts';
import { LineChart, type Line } from '../shared/line-chart.tsx';
import { chartEndMs, curveTimes, expectedAt, knownAt } from './curve-points.ts';
import { clicks, player, settings, shownRuns } from './playground.ts';

const TEXTS = {
  en: {
    news: 'Nodes that know',
    members: 'Nodes that know of the last crash',
    seconds: 'Seconds',
    theory: 'theory',
    undisturbed: 'theory without faults',
  },
  zh: {
    news: '知道的节点数',
    members: '得知最近一次崩溃的节点数',
    seconds: '秒',
    theory: '理论',
    undisturbed: '无故障时的理论',
  },
};

const COLOURS = ['alive', 'accent'];

/** Names and colours of the curves: each run, then the theory. */
export function curveLines(): readonly Line[] {
  const texts = textsOf(TEXTS);
  const runs = shownRuns.value.map((run, i) => ({
    label: PRESETS[run.settings.preset].title,
    colour: COLOURS[i]!,
  }));
  if (theoryCurve(settings.value) === undefined) return runs;
  const label = clicks.value.length === 0 ? texts.theory : texts.undisturbed;
  return [...runs, { label, colour: 'quiet', dashed: true }];
}

/** Number of nodes that know, up to the shown moment. */
export function Curve(): JSX.Element | null {
  const texts = textsOf(TEXTS);
  const { question } = settings.value;
  const title = texts[question];
  const times = curveTimes(chartEndMs());
  const shownMs = player.ms.value;
  const runs = shownRuns.value;
  const theory = useMemo(() => theoryCurve(settings.value), [settings.value]);
  const crashes = clicks.value.filter(isCrash);
  if (question === 'members' && crashes.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      <div class="drawing">
        <LineChart
          label={title}
          height={240}
          xLabel={texts.seconds}
          yRange={[0, settings.value.nodes]}
          lines={curveLines()}
          marks={question === 'news' ? [] : crashes.map(({ atMs }) => atMs / 1000)}
          data={[
            times.map((ms) => ms / 1000),
            ...runs.map((run) => times.map((ms) => (ms > shownMs ? null : knownAt(run, ms)))),
            ...(theory === undefined ? [] : [times.map((ms) => expectedAt(theory, ms))]),
          ]}
        />
      </div>
    </section>
  );
}
