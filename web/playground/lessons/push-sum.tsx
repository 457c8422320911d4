/** Plays the run of push-sum that the lesson measures: a bar for the estimate of each node. */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { LessonChart } from '../../../src/lab/playground/lessons/answers.ts';
import { pushSumOf } from '../../../src/lab/playground/lessons/lessons.ts';
import { pushSumRounds } from '../../../src/lab/experiments/push-sum.ts';
import { textsOf } from '../../shared/language.ts';
import { Chart } from './lesson-answer.tsx';
import { useModelTime, type ModelProps } from './model-player.ts';

const TEXTS = {
  en: {
    title: "Each node's estimate",
    round: (round: number) => `Round ${round}`,
    mean: 'true mean',
    range: (least: string, greatest: string) => `Estimates range from ${least} to ${greatest}`,
    worst: 'Worst estimate',
  },
  zh: {
    title: '各节点的估计值',
    round: (round: number) => `第 ${round} 轮`,
    mean: '真实均值',
    range: (least: string, greatest: string) => `全部落在 ${least} 与 ${greatest} 之间`,
    worst: '最差的估计值',
  },
};

export function PushSum({ children, choice }: ModelProps): JSX.Element {
  const texts = textsOf(TEXTS);
  const rounds = useMemo(() => [...pushSumRounds(pushSumOf(choice))], [choice]);
  const { estimates, summary } = rounds[Math.floor(useModelTime(choice, rounds.length - 1))]!;
  const { exact, greatest, least, round } = summary;
  return (
    <div class="stage">
      <section class="panel nodes">
        <h2>{texts.title}</h2>
        <div class="estimates" role="img" aria-label={texts.title}>
          {Array.from(estimates, (estimate, node) => (
            <div
              key={node}
              title={`n${node}: ${estimate.toFixed(3)}`}
              style={{ height: `${estimate}%` }}
            />
          ))}
          <p style={{ bottom: `${exact}%` }}>
            <span>
              {texts.mean} {exact.toFixed(3)}
            </span>
          </p>
        </div>
        <p class="range quiet">
          {texts.round(round)} · {texts.range(least.toFixed(3), greatest.toFixed(3))}
        </p>
        {children}
      </section>
      <section class="panel side">
        <h2>{texts.worst}</h2>
        <Chart
          {...digitsChart(
            rounds.map((each) => each.summary.error),
            round,
          )}
          height={300}
        />
      </section>
    </div>
  );
}

/** In theory, the squared error halves in each round (Kempe, Dobra and Gehrke 2003). */
function digitsChart(errors: readonly number[], untilRound: number): LessonChart {
  const x = [...errors.keys()];
  const measured = errors.map((error, round) =>
    round > untilRound ? null : Math.max(0, -Math.log10(error)),
  );
  return {
    xTitle: { en: 'rounds', zh: '轮数' },
    yTitle: { en: 'correct digits', zh: '准确位数' },
    x,
    lines: [
      { label: { en: 'measured', zh: '实测' }, y: measured },
      {
        label: { en: 'theory', zh: '理论' },
        y: x.map((round) => (round / 2) * Math.log10(2)),
        isTheory: true,
      },
    ],
  };
}
