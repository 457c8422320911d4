import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parseLessonLink } from '../../../src/lab/playground/lessons/lesson-link.ts';
import { parseLink } from '../../../src/lab/playground/link.ts';
import { AppProcess } from '../../support/app-process.ts';

const numbersIn = (text: string) => [...(text.match(/\d+(\.\d+)?/g) ?? [])].sort();
const parse = (link: string) => (link.includes('&lesson=') ? parseLessonLink : parseLink)(link);
const rowsOf = (page: string) =>
  Array.from(
    readFileSync(`docs/lab/${page}.md`, 'utf8').matchAll(/\| `(.+)` +\|(.+)\|(.+)\|/g),
    ([, command, link, result]) => ({
      command: command!,
      run: /#[^)]+/.exec(link!)?.map((end) => parse(end)),
      numbers: numbersIn(result!),
    }),
  );

test('both pages of subjects have the same commands, valid links and figures', () => {
  expect(rowsOf('subjects')).toHaveLength(17);
  expect(rowsOf('subjects.zh-CN')).toEqual(rowsOf('subjects'));
});

test.for(rowsOf('subjects'))('$command prints the figures of the page', async (row) => {
  const app = new AppProcess(
    row.command
      .replace(/^hearsay/, 'node dist/cli/main.js')
      .split(' ')
      .slice(1),
  );
  onTestFinished(async () => app.kill());
  expect([await app.ended(), app.lines]).toEqual([0, app.lines]);
  expect(numbersIn(app.lines.join(' '))).toEqual(expect.arrayContaining(row.numbers));
});
