import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { lessonAnswer } from '../../src/lab/playground/lessons/answers.ts';
import { EXPERIMENTS, measuredUntilMs } from '../../src/lab/playground/lessons/experiments.ts';
import { parseLessonLink } from '../../src/lab/playground/lessons/lesson-link.ts';
import {
  LESSON_NAMES,
  lessonRun,
  COURSE,
  STEPS,
} from '../../src/lab/playground/lessons/lessons.ts';
import { PlaygroundRun } from '../../src/lab/playground/run.ts';
import { Program } from '../support/program.ts';

const program = new Program();
// Neither value nor seed is the default, so a command that forgets one of them fails.
const choices = COURSE.map((each) => ({ ...each, value: STEPS[each.step].values[1]!, seed: 7 }));

test.for(choices)('the answer of $lesson, $step measures the shown run', (choice) => {
  const results: unknown = EXPERIMENTS[choice.step](choice);
  const { en, zh } = lessonAnswer(choice, results);
  expect(en + zh).not.toMatch(/undefined|NaN|null|Infinity/);
  expect(zh.replaceAll(/hearsay|log/g, '')).not.toMatch(/[a-z]{3}/);

  const shown = lessonRun(choice);
  if (shown === undefined) return;
  const rows = results as { traceHash: string; nodes?: number; timeMs: number }[];
  const run = new PlaygroundRun(shown.settings, shown.clicks);
  run.record();
  // `converge` stops at its result, whose time it rounds to microseconds.
  run.advanceTo(
    choice.step === 'tables'
      ? rows.find(({ nodes }) => nodes === shown.settings.nodes)!.timeMs + 0.001
      : measuredUntilMs(shown),
  );
  expect(rows.map(({ traceHash }) => traceHash)).toContain(run.traceHash);
});

test.for([
  ['rumor', 'en'],
  ['failover', 'zh'],
] as const)('the command of %s prints the sentence of the page in %s', ([step, lang]) => {
  const answer = lessonAnswer(choices.find((choice) => choice.step === step)!);
  const { out } = program.run([...answer.command.split(' ').slice(2), '--lang', lang]);
  expect(out.split('\n')[0]).toBe(answer[lang]);
});

test.for(['--value 9', '--nodes 9', 'file.yaml'])('a lesson refuses %s', (words) => {
  expect(program.run(`sim run --lesson rumor ${words}`.split(' ')).code).toBe(2);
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
