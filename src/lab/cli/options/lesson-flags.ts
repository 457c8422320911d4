/** `hearsay sim run --lesson`: prints the answer that the playground shows for a step. */
import { Option, type Command } from 'commander';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { writeJson, writeText } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { lessonAnswer, type LessonAnswer } from '../../playground/lessons/answers.ts';
import { LESSON_SEED_MAX } from '../../playground/lessons/lesson-link.ts';
import { COURSE, STEPS, type StepName } from '../../playground/lessons/lessons.ts';
import { alignedTable } from '../text/results.ts';

interface LessonFlags {
  readonly lesson?: StepName;
  readonly value?: string;
  readonly seed?: number;
  readonly json?: boolean;
  readonly lang: Language;
}

/** A lesson decides all else itself. */
const FLAGS = new Set(['lesson', 'value', 'seed', 'json', 'lang']);

export function addLessonFlags(command: Command): void {
  const lesson = new Option('--lesson <step>', "print a lesson's answer instead of running a file");
  command
    .addOption(lesson.choices(COURSE.map(({ step }) => step)))
    .option('--value <v>', "with --lesson: one of the step's choices (default: the first)");
}

/** Prints the answer of the lesson. Returns false if the command names none. */
export function answerLesson(command: Command): boolean {
  const { json, lang, lesson: step, seed = 1, value: given } = command.opts<LessonFlags>();
  if (step === undefined) {
    if (given !== undefined) exitWithUsageError(command, '--value', 'requires --lesson');
    return false;
  }
  const other = command.args[0] ?? otherFlag(command);
  if (other !== undefined) exitWithUsageError(command, '--lesson', `cannot be used with ${other}`);
  const { values } = STEPS[step];
  const value = given ?? values[0]!;
  if (!values.includes(value))
    exitWithUsageError(command, '--value', `expected one of ${values.join(', ')}`);
  if (seed > LESSON_SEED_MAX)
    exitWithUsageError(command, '--seed', `expected at most ${LESSON_SEED_MAX} with --lesson`);
  const choice = { ...COURSE.find((each) => each.step === step)!, value, seed };
  const answer = lessonAnswer(choice);
  if (json === true) writeJson([{ ...choice, ...answer }], 2);
  else writeText([answer[lang], ...figuresOf(answer, lang)].join('\n\n'));
  return true;
}

function otherFlag(command: Command): string | undefined {
  return command.options.find((option) => {
    const name = option.attributeName();
    return !FLAGS.has(name) && command.getOptionValueSource(name) === 'cli';
  })?.long;
}

/** The chart or the bars of the page as a table. */
function figuresOf({ bars, chart, unit }: LessonAnswer, lang: Language): string[] {
  const rows =
    bars?.map(([en, zh, value]) => ({ '': { en, zh }[lang], [unit![lang]]: value })) ??
    chart?.x.map((x, i) => ({
      [chart.xTitle[lang]]: x,
      [chart.yTitle[lang]]: chart.lines[0]!.y[i]!,
    }));
  return rows === undefined ? [] : [alignedTable(rows)];
}
