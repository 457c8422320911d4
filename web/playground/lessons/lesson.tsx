import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { lessonLink } from '../../../src/lab/playground/lessons/lesson-link.ts';
import { LESSON_NAMES, LESSONS, STEPS } from '../../../src/lab/playground/lessons/lessons.ts';
import type { LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import { textsOf } from '../../shared/language.ts';
import { freeLink } from '../address.ts';
import { PlayBar } from '../play-bar.tsx';
import { shownRuns } from '../playground.ts';
import { Stage } from '../stage.tsx';
import { zh } from './chinese.ts';
import { en, WORDS } from './english.ts';
import { Answer, Charts, useAnswer } from './lesson-answer.tsx';

interface Props {
  readonly choice: LessonChoice;
}

export function Lesson({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  const [question, text] = texts.lessons[choice.lesson];
  const { readings } = texts.steps[choice.step];
  const answer = useAnswer(choice);
  const hasRun = STEPS[choice.step].run !== undefined;
  const charts = (typeof answer === 'object' && answer.charts) || [];
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [choice.lesson]);
  return (
    <article class="lesson" data-step={choice.step}>
      <header>
        <h2 ref={heading} tabIndex={-1}>
          <span>{LESSON_NAMES.indexOf(choice.lesson) + 1}</span> {question}
        </h2>
        <a class="next" href={nextLink(choice)}>
          {texts.next} →
        </a>
        <p>{text}</p>
      </header>
      <p class="words quiet">{WORDS[choice.step].map((word) => texts.words[word]).join(' ')}</p>
      <Task choice={choice} />
      {hasRun ? (
        <div class="lesson-run">
          <Stage isLesson>{readings && <Readings title={readings} />}</Stage>
          <div class="panel controls">
            <PlayBar />
          </div>
        </div>
      ) : (
        <div class="lesson-run panel">
          <Charts charts={charts} height={240} />
        </div>
      )}
      <Answer choice={choice} answer={answer}>
        {hasRun && <Charts charts={charts} height={135} />}
      </Answer>
    </article>
  );
}

/** The steps, what to watch, and the thing to change. */
function Task({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  const { lesson, seed } = choice;
  const { knob, watch } = texts.steps[choice.step];
  return (
    <section class="task">
      <nav class="tabs" aria-label={texts.parts}>
        {LESSONS[lesson].map((step) => (
          <a
            key={step}
            href={lessonLink({ lesson, step, seed })}
            aria-current={step === choice.step}
          >
            {texts.steps[step].title}
          </a>
        ))}
      </nav>
      <p>{watch}</p>
      <div class="knob" role="group" aria-label={knob}>
        <strong>{knob}</strong>
        {STEPS[choice.step].values.map((value) => (
          <a
            key={value}
            href={lessonLink({ ...choice, value })}
            aria-current={value === choice.value}
          >
            {texts.values[value] ?? value}
          </a>
        ))}
      </div>
    </section>
  );
}

/** One value for each node. A new value lights up. */
function Readings({ title }: { readonly title: string }): JSX.Element {
  const { readings = [] } = shownRuns.value[0]!.session.frame.value;
  return (
    <div class="readings">
      <p class="quiet">{title}</p>
      <dl>
        {readings.map((text, node) => (
          <div key={node}>
            <dt>n{node}</dt>
            <dd key={text}>{text}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

function nextLink({ step: current }: LessonChoice): string {
  const all = LESSON_NAMES.flatMap((lesson) => LESSONS[lesson].map((step) => ({ lesson, step })));
  const next = all[all.findIndex(({ step }) => step === current) + 1];
  return next === undefined ? freeLink.value : lessonLink(next);
}
