import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lessonAnswer } from '../../src/lab/playground/lessons/answers.ts';
import { LESSON_NAMES, LESSONS, STEPS } from '../../src/lab/playground/lessons/lessons.ts';
import { Program } from '../support/program.ts';

const program = new Program();
// Neither value nor seed is the default, so a command that forgets one of them fails.
const choices = LESSON_NAMES.flatMap((lesson) =>
  LESSONS[lesson].map((step) => ({ lesson, step, value: STEPS[step].values[1]!, seed: 7 })),
);

test.for(choices)('the answer of $lesson, $step is that of its command', (choice) => {
  const answer = lessonAnswer(choice);
  if (answer.file) writeFileSync(join(program.folder, answer.file.name), answer.file.text);
  const { out } = program.run([...answer.command.split(' ').slice(2), '--json'], {
    cwd: program.folder,
  });
  expect(lessonAnswer(choice, JSON.parse(out))).toEqual(answer);
  expect(answer.en + answer.zh).not.toMatch(/undefined|NaN|null|Infinity/);
});
