/** The playground with a user's file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { firstLine, Program } from '../support/program.ts';
import { accessibilityProblems, TestBrowser } from './browser.ts';

const program = new Program();
const browser = new TestBrowser();
const cwd = program.folder;
const save = (text: string) => writeFileSync(join(cwd, 'agent.mjs'), text);
const example = (name: string) => readFileSync(join(root, 'examples/gossip', name), 'utf8');

async function open(context: TestContext, ...flags: string[]) {
  const child = program.spawn(['playground', '--port', '0', '--design', 'agent.mjs', ...flags], {
    cwd,
  });
  const [url] = /http:\S+/.exec(await firstLine(child))!;
  return browser.open(context, url, { reducedMotion: 'reduce' });
}

test('the page shows packets and tables, takes a fault, and follows the file', async (context) => {
  save(example('replicas.mjs'));
  const page = await open(context);
  await page.getByRole('button', { name: 'Next packet' }).click();
  expect(await page.locator('.packet-card code').textContent()).toContain('"type":"digest"');
  await page.getByRole('slider').fill('9000');
  expect(await page.getByRole('cell').allTextContents()).toEqual(Array(5).fill('"A"'));
  expect(await accessibilityProblems(page)).toEqual([]);
  await page.getByRole('button', { name: 'Crash n0' }).click();
  await page.getByRole('row', { name: 'n0 stopped' }).waitFor();

  save('\nexport default (');
  expect(await page.getByRole('alert').textContent()).toContain('agent.mjs:2: SyntaxError');
  save('export default (node) => (node.log("<b>text</b>"), { receive() {} })');
  await page.getByText('<b>text</b>').waitFor();
  await page.goto(`${page.url()}#v1`);
  await page.getByRole('heading', { name: 'hearsay playground' }).waitFor();
});

test('a finding of the search is told, and a cure is seen', async (context) => {
  save(example('exercises/3-spare.mjs'));
  const { out } = program.run(['sim', 'search', '--design', 'agent.mjs'], { cwd });
  const page = await open(context, .../--run \S+/.exec(out)![0].split(' '));
  await page.getByRole('button', { name: /^In the end/ }).click();
  expect(await page.getByRole('cell').allTextContents()).toEqual([
    'alive',
    'dead',
    'dead',
    'alive',
  ]);
  save(example('heartbeat.mjs'));
  await page.getByText('In the end, all tables are right.').waitFor();
});
