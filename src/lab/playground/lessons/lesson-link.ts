/** A lesson as the end of an address: `#v1&lesson=failures&step=link&value=0&seed=7`. */
import { UsageError } from '../../../core/index.ts';
import { choiceIn, fieldsIn, numberIn } from '../link.ts';
import { LESSON_NAMES, LESSONS, STEPS, type LessonChoice, type StepName } from './lessons.ts';

const KEYS = ['lesson', 'step', 'value', 'seed', 'write'] as const;
/** A key and a value that fit into the picture. */
export const WRITE_PATTERN = '[^=]{1,12}=[^=]{1,12}';
/** Leaves room for the seeds of further runs. */
export const LESSON_SEED_MAX = 1_000_000;

export function isLessonLink(link: string): boolean {
  return /[#&]lesson(=|&|$)/.test(link);
}

export function lessonLink(choice: Partial<LessonChoice>): string {
  const given = KEYS.filter((key) => key in choice);
  return ['#v1', ...given.map((key) => `${key}=${encodeURIComponent(choice[key]!)}`)].join('&');
}

/** @throws UsageError with one sentence that says what is wrong */
export function parseLessonLink(link: string): LessonChoice {
  const fields = fieldsIn(link, KEYS);
  const chosen = <T extends string>(key: string, choices: readonly T[]): T =>
    choiceIn(fields, key, choices) ?? choices[0]!;
  const lesson = chosen('lesson', LESSON_NAMES);
  const steps: readonly StepName[] = LESSONS[lesson];
  const withValue = steps.find((each) => STEPS[each].values.includes(fields.get('value') ?? ''));
  const step = choiceIn(fields, 'step', steps) ?? withValue ?? steps[0]!;
  const value = chosen('value', STEPS[step].values);
  const seed = numberIn(fields, 'seed', [0, LESSON_SEED_MAX]) ?? 1;
  const write = fields.get('write');
  if (write === undefined) return { lesson, step, value, seed };
  if (step !== 'exchange') throw new UsageError('BAD_OPTION', 'write: requires step=exchange');
  if (!new RegExp(`^${WRITE_PATTERN}$`, 'u').test(write))
    throw new UsageError('BAD_OPTION', 'write: expected key=value, with 1 to 12 characters each');
  return { lesson, step, value, seed, write };
}
