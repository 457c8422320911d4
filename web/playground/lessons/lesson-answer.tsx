import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { LessonAnswer, LessonChart } from '../../../src/lab/playground/lessons/answers.ts';
import { LESSON_SEED_MAX, lessonLink } from '../../../src/lab/playground/lessons/lesson-link.ts';
import type { LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import { CopyButton } from '../../shared/copy-button.tsx';
import { language, textsOf } from '../../shared/language.ts';
import { LineChart } from '../../shared/line-chart.tsx';
import { startWorker } from '../run-session.ts';
import type { WorkerNotice, WorkerRequest } from '../worker-messages.ts';
import { zh } from './chinese.ts';
import { en } from './english.ts';

type AnswerState = LessonAnswer | 'measuring' | 'failed';

/** Measures in a worker of its own, which the next choice ends. */
function useAnswer(choice: LessonChoice): AnswerState {
  const [done, setDone] = useState<{ choice: LessonChoice; answer: AnswerState }>();
  useEffect(() => {
    const worker = startWorker();
    worker.addEventListener('message', ({ data }: MessageEvent<WorkerNotice>) => {
      if (data.type === 'lesson') setDone({ choice, answer: data.answer });
    });
    worker.addEventListener('error', () => setDone({ choice, answer: 'failed' }));
    worker.postMessage({ type: 'lesson', choice } satisfies WorkerRequest, []);
    return () => worker.terminate();
  }, [choice]);
  return done?.choice === choice ? done.answer : 'measuring';
}

export function Answer({ choice }: { readonly choice: LessonChoice }): JSX.Element {
  const answer = useAnswer(choice);
  const texts = textsOf({ en, zh });
  const seed = (choice.seed % LESSON_SEED_MAX) + 1;
  return (
    <>
      <section class="finding panel">
        <div class="row">
          <h3>{texts.answer}</h3>
          <a href={lessonLink({ ...choice, seed })} title={texts.seedMeans}>
            {texts.seed}
          </a>
        </div>
        <p role="status">{typeof answer === 'string' ? texts[answer] : textsOf(answer)}</p>
      </section>
      {typeof answer === 'object' && (
        <section class="finding evidence panel">
          {answer.chart && <Chart {...answer.chart} height={125} />}
          <Bars {...answer} />
          <Command {...answer} />
        </section>
      )}
    </>
  );
}

function Command(answer: LessonAnswer): JSX.Element {
  const command = `${answer.command} --lang ${language.value}`;
  const texts = textsOf({ en, zh });
  return (
    <>
      <div class="row">
        <h3>{texts.repeat}</h3>
        <CopyButton text={() => command}>{texts.copy}</CopyButton>
      </div>
      <code>
        {command.split(/( )/).map((word, i) => (word === ' ' ? word : <span key={i}>{word}</span>))}
      </code>
    </>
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
