/** A lesson as the end of an address: `#v1&lesson=failures&step=link&value=0&seed=7`. */
import { choiceIn, fieldsIn, numberIn } from '../link.ts';
import { LESSON_NAMES, LESSONS, STEPS, type LessonChoice } from './lessons.ts';

const KEYS = ['lesson', 'step', 'value', 'seed'] as const;
/** Leaves room for the seeds of further runs. */
export const LESSON_SEED_MAX = 1_000_000;

export function isLessonLink(link: string): boolean {
  return /[#&]lesson(=|&|$)/.test(link);
}

export function lessonLink(choice: Partial<LessonChoice>): string {
  return ['#v1', ...KEYS.flatMap((key) => (key in choice ? `${key}=${choice[key]}` : []))].join(
    '&',
  );
}

/** @throws UsageError with one sentence that says what is wrong */
export function parseLessonLink(link: string): LessonChoice {
  const fields = fieldsIn(link, KEYS);
  const chosen = <T extends string>(key: string, choices: readonly T[]): T =>
    choiceIn(fields, key, choices) ?? choices[0]!;
  const lesson = chosen('lesson', LESSON_NAMES);
  const step = chosen('step', LESSONS[lesson]);
  const value = chosen('value', STEPS[step].values);
  return { lesson, step, value, seed: numberIn(fields, 'seed', [0, LESSON_SEED_MAX]) ?? 1 };
}
