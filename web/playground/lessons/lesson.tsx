import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { lessonLink, WRITE_PATTERN } from '../../../src/lab/playground/lessons/lesson-link.ts';
import { LESSON_NAMES, LESSONS, STEPS } from '../../../src/lab/playground/lessons/lessons.ts';
import type { LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import { WRITE_DEFAULT } from '../../../src/lab/playground/lessons/scenes.ts';
import { textsOf } from '../../shared/language.ts';
import { freeLink } from '../address.ts';
import { RunBar } from '../run-bar.tsx';
import { hasLog } from '../playground.ts';
import { Stage } from '../stage.tsx';
import { zh } from './chinese.ts';
import { en, WORDS } from './english.ts';
import { Answer } from './lesson-answer.tsx';
import { Narration } from './narration.tsx';
import { PushSum } from './push-sum.tsx';

interface Props {
  readonly choice: LessonChoice;
}

export function Lesson({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  const [question, text] = texts.lessons[choice.lesson];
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
      <Task choice={choice} />
      <div class="lesson-run">
        {choice.step === 'push-sum' ? <PushSum choice={choice} /> : <Run />}
      </div>
      <Answer choice={choice} />
      <p class="words quiet">{WORDS[choice.step].map((word) => texts.words[word]).join(' ')}</p>
    </article>
  );
}

function Run(): JSX.Element {
  return (
    <>
      <Stage isLesson>{hasLog.value && <Narration />}</Stage>
      <div class="panel controls">
        <RunBar />
      </div>
    </>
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
      {choice.step === 'exchange' && <Write choice={choice} />}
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

/** Lets people write a key and a value of their own. */
function Write({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  return (
    <label class="write">
      <strong>{texts.write}</strong>
      <input
        value={choice.write ?? WRITE_DEFAULT}
        required
        pattern={WRITE_PATTERN}
        title={texts.writeForm}
        onChange={({ currentTarget: input }) => {
          if (input.reportValidity()) location.hash = lessonLink({ ...choice, write: input.value });
        }}
      />
    </label>
  );
}

function nextLink({ step: current }: LessonChoice): string {
  const all = LESSON_NAMES.flatMap((lesson) => LESSONS[lesson].map((step) => ({ lesson, step })));
  const next = all[all.findIndex(({ step }) => step === current) + 1];
  return next === undefined ? freeLink.value : lessonLink(next);
}
