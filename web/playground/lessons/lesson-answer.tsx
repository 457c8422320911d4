import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { LessonAnswer, LessonChart } from '../../../src/lab/playground/lessons/answers.ts';
import type { LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import type { Moment } from '../../../src/lab/playground/lessons/moment.ts';
import { CopyButton } from '../../shared/copy-button.tsx';
import { language, textsOf } from '../../shared/language.ts';
import { LineChart } from '../../shared/line-chart.tsx';
import { startWorker } from '../run-session.ts';
import type { WorkerNotice, WorkerRequest } from '../worker-messages.ts';
import { zh } from './chinese.ts';
import { en } from './english.ts';

type AnswerState = LessonAnswer | 'measuring' | 'failed';

interface Findings {
  readonly choice: LessonChoice;
  readonly moments?: readonly Moment[];
  readonly answer: AnswerState;
}

/** Finds the moments and then the answer in a worker of its own, which the next choice ends. */
export function useFindings(choice: LessonChoice): Findings {
  const [found, setFound] = useState<Findings>();
  useEffect(() => {
    const worker = startWorker();
    let moments: readonly Moment[] = [];
    worker.addEventListener('message', ({ data }: MessageEvent<WorkerNotice>) => {
      if (data.type === 'moments') moments = data.moments;
      setFound({ choice, moments, answer: data.type === 'lesson' ? data.answer : 'measuring' });
    });
    worker.addEventListener('error', () => setFound({ choice, moments, answer: 'failed' }));
    worker.postMessage({ type: 'lesson', choice } satisfies WorkerRequest, []);
    return () => worker.terminate();
  }, [choice]);
  return found?.choice === choice ? found : { choice, answer: 'measuring' };
}

/** Takes the focus when it appears, which also scrolls to it on a phone. */
export function Answer({ answer }: { readonly answer: AnswerState }): JSX.Element {
  const texts = textsOf({ en, zh });
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus(), []);
  return (
    <section class="finding panel" ref={panel} tabIndex={-1}>
      <h3>{texts.answer}</h3>
      <p role="status">{typeof answer === 'string' ? texts[answer] : textsOf(answer)}</p>
      {typeof answer === 'object' && (
        <>
          {answer.chart && <Chart {...answer.chart} height={170} />}
          <Bars {...answer} />
          <Command title={texts.repeat} command={`${answer.command} --lang ${language.value}`} />
        </>
      )}
    </section>
  );
}

export function Command(props: { readonly title: string; readonly command: string }): JSX.Element {
  const { command, title } = props;
  return (
    <div class="command">
      <div class="row">
        <h3>{title}</h3>
        <CopyButton text={() => command}>{textsOf({ en, zh }).copy}</CopyButton>
      </div>
      <code>
        {command.split(/( )/).map((word, i) => (word === ' ' ? word : <span key={i}>{word}</span>))}
      </code>
    </div>
  );
}

function Bars({ bars, unit }: LessonAnswer): JSX.Element | null {
  if (bars === undefined || unit === undefined) return null;
  const longest = Math.max(...bars.map(([, , value]) => value));
  return (
    <table class="bars">
      <caption class="quiet">{textsOf(unit)}</caption>
      {bars.map(([english, chinese, value]) => (
        <tr key={english}>
          <th scope="row">{textsOf({ en: english, zh: chinese })}</th>
          <td>
            <div style={{ width: `${(100 * value) / longest}%` }} />
          </td>
          <td>{value.toLocaleString(language.value)}</td>
        </tr>
      ))}
    </table>
  );
}

export function Chart(props: LessonChart & { readonly height: number }): JSX.Element {
  const { lines, x, xTitle, yTitle } = props;
  return (
    <LineChart
      label={textsOf(yTitle)}
      height={props.height}
      isLogarithmic={props.isLogarithmic}
      xLabel={textsOf(xTitle)}
      xTitle={textsOf(xTitle)}
      yTitle={textsOf(yTitle)}
      data={[[...x], ...lines.map(({ y }) => [...y])]}
      lines={lines.map(({ isTheory = false, label }) => ({
        label: textsOf(label),
        colour: isTheory ? 'quiet' : 'accent',
        dashed: isTheory,
      }))}
    />
  );
}
