import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  LESSON_SEED_MAX,
  lessonLink,
  WRITE_PATTERN,
} from '../../../src/lab/playground/lessons/lesson-link.ts';
import {
  COURSE,
  LESSON_NAMES,
  LESSONS,
  MODEL_STEP_MS,
  STEPS,
} from '../../../src/lab/playground/lessons/lessons.ts';
import type { LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import { WRITE_DEFAULT } from '../../../src/lab/playground/scenes.ts';
import { textsOf } from '../../shared/language.ts';
import { freeLink } from '../address.ts';
import { ClickList } from '../click-list.tsx';
import { PlayBar } from '../play-bar.tsx';
import { RunBar } from '../run-bar.tsx';
import { hasLog, player, settings, skipToEnd } from '../playground.ts';
import { Stage } from '../stage.tsx';
import { zh } from './chinese.ts';
import { en, PROTOCOLS, WORDS } from './english.ts';
import { Answer, useFindings } from './lesson-answer.tsx';
import { modelPlayer, type ModelProps } from './model-player.ts';
import { PushSum } from './push-sum.tsx';
import { ShortProgram } from './short-program.tsx';
import { Story } from './story.tsx';
import { TwoReplicas } from './two-replicas.tsx';

interface Props {
  readonly choice: LessonChoice;
}

export function Lesson({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  const [question, text] = texts.lessons[choice.lesson];
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [choice.lesson]);
  const { answer, moments } = useFindings(choice);
  const [revealed, setRevealed] = useState<LessonChoice>();
  const reveal = (): void => setRevealed(choice);
  const isModel = STEPS[choice.step].run === undefined;
  const skip = (): void => {
    reveal();
    if (isModel) modelPlayer.pauseAt(modelPlayer.endMs.value);
    else void skipToEnd();
  };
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
        <Picture choice={choice}>
          <Story moments={moments} player={isModel ? modelPlayer : player} onEnd={reveal} />
        </Picture>
        <div class="panel controls">
          {isModel ? <PlayBar player={modelPlayer} intervalMs={MODEL_STEP_MS} /> : <RunBar />}
        </div>
      </div>
      {revealed === choice ? (
        <Answer answer={answer} />
      ) : (
        <button class="skip" onClick={skip}>
          {texts.skip}
        </button>
      )}
      <footer>
        <ShortProgram step={choice.step} />
        <details>
          <summary>{texts.terms}</summary>
          {WORDS[choice.step].map((word) => (
            <p key={word}>{texts.words[word]}</p>
          ))}
        </details>
        {!isModel && hasLog.value && (
          <details>
            <summary>{texts.log}</summary>
            <ClickList isFixed />
          </details>
        )}
      </footer>
    </article>
  );
}

function Picture(props: ModelProps): JSX.Element {
  if (props.choice.step === 'push-sum') return <PushSum {...props} />;
  if (props.choice.step === 'keys') return <TwoReplicas {...props} />;
  return <Stage isLesson>{props.children}</Stage>;
}

/** The steps, what to watch, and the thing to change. */
function Task({ choice }: Props): JSX.Element {
  const texts = textsOf({ en, zh });
  const { lesson, seed } = choice;
  const { knob, watch } = texts.steps[choice.step];
  const roundMs = STEPS[choice.step].run ? settings.value.intervalMs : MODEL_STEP_MS;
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
      <p class="protocol quiet">{texts.protocols[PROTOCOLS[choice.step]](roundMs / 1000)}</p>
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
      <a
        class="seed"
        href={lessonLink({ ...choice, seed: (seed % LESSON_SEED_MAX) + 1 })}
        title={texts.seedMeans}
      >
        {texts.seed}
      </a>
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
  const next = COURSE[COURSE.findIndex(({ step }) => step === current) + 1];
  return next === undefined ? freeLink.value : lessonLink(next);
}
