import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lessonAnswer } from '../../src/lab/playground/lessons/answers.ts';
import { parseLessonLink } from '../../src/lab/playground/lessons/lesson-link.ts';
import {
  LESSON_NAMES,
  lessonRun,
  LESSONS,
  STEPS,
} from '../../src/lab/playground/lessons/lessons.ts';
import { PlaygroundRun } from '../../src/lab/playground/run.ts';
import { Program } from '../support/program.ts';

const program = new Program();
// Neither value nor seed is the default, so a command that forgets one of them fails.
const choices = LESSON_NAMES.flatMap((lesson) =>
  LESSONS[lesson].map((step) => ({ lesson, step, value: STEPS[step].values[1]!, seed: 7 })),
);

test.for(choices)('answer and run of $lesson, $step are those of its command', (choice) => {
  const answer = lessonAnswer(choice);
  if (answer.file) writeFileSync(join(program.folder, answer.file.name), answer.file.text);
  const { out } = program.run([...answer.command.split(' ').slice(2), '--json'], {
    cwd: program.folder,
  });
  expect(lessonAnswer(choice, JSON.parse(out))).toEqual(answer);
  expect(answer.en + answer.zh).not.toMatch(/undefined|NaN|null|Infinity/);

  const shown = lessonRun(choice);
  if (shown === undefined) return;
  const rows = JSON.parse(out) as { traceHash: string; nodes?: number; timeMs: number }[];
  const run = new PlaygroundRun(shown.settings, shown.clicks);
  run.record();
  // `sim converge` stops at its result, whose time it rounds to microseconds.
  run.advanceTo(
    answer.file
      ? (JSON.parse(answer.file.text) as { untilMs: number }).untilMs
      : rows.find(({ nodes }) => nodes === shown.settings.nodes)!.timeMs + 0.001,
  );
  expect(rows.map(({ traceHash }) => traceHash)).toContain(run.traceHash);
});

const numbersIn = (text: string) => [...(text.match(/\d+([.,]\d+)*/g) ?? [])].sort();
const figuresOf = (page: string) =>
  Array.from(
    readFileSync(`docs/lab/${page}.md`, 'utf8').matchAll(
      /\[([^\]]+)\]\(http:\S+?(#v1&lesson=.+?)\)/g,
    ),
    ([, text, link]) => ({ link: link!, numbers: numbersIn(text!) }),
  );

test('both pages of subjects quote the same figures of lessons', () => {
  expect(figuresOf('subjects').length).toBeGreaterThan(LESSON_NAMES.length);
  expect(figuresOf('subjects.zh-CN')).toEqual(figuresOf('subjects'));
});

test.for(figuresOf('subjects'))('$link has the figures of the page', ({ link, numbers }) => {
  const { en } = lessonAnswer(parseLessonLink(link));
  expect(numbersIn(en)).toEqual(expect.arrayContaining(numbers));
});
