/** The dashboard of the demo, in which every page has something to show. */
import { once } from 'node:events';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { english } from '../../src/agent/client/explanation/english.ts';
import { firstLine, Program } from '../support/program.ts';
import { accessibilityProblems, TestBrowser } from './browser.ts';

const program = new Program();
const browser = new TestBrowser();

/** Each page, with an element that it has only with content. */
const PAGES = {
  overview: '.health a[href="#/services"]',
  'members/elm': '.member .instances .dead',
  'members/fir': '.member .timeline-bar .dead',
  events: '.events li',
  traces: '.trace tbody tr',
  map: '.map .entries tbody tr',
  services: '.services .dead',
  locks: '.locks time',
  traffic: 'canvas',
  settings: '.active-faults',
};

/** The data of the demo, and terms that Chinese texts use as they are. */
const NOT_ENGLISH = new Set(
  [
    'ash elm fir role web worker search importer release deploys pid demo zone eu',
    'hearsay English HTTP TCP UDP JSON CPU ping',
  ].flatMap((words) => words.split(' ')),
);

/** Returns the words in Latin letters that a person sees or hears, apart from commands and IDs. */
async function englishIn(page: Page): Promise<string[]> {
  const text = await page.evaluate<string>(`[
    document.body.innerText,
    ...Array.from(document.querySelectorAll('input:not([type=checkbox])'), ({ value }) => value),
    ...['aria-label', 'placeholder', 'title'].flatMap((name) =>
      Array.from(document.querySelectorAll('[' + name + ']'), (each) => each.getAttribute(name))),
  ].join(' ')`);
  const words = text.replaceAll(/`.*?`|\b[\da-f]{8,}\b/g, '').match(/[a-z]{2,}/gi) ?? [];
  return words.filter((word) => !NOT_ENGLISH.has(word));
}

test('after a kill, each Chinese page has content, no error and no English', async (context) => {
  const demo = program.spawn(['demo', '--nodes', '3', '--port', '0', '--loss', '0.001']);
  const [link, url, token] = /(http:\S+)\/#token=(\S+)/.exec(await firstLine(demo))!;
  const headers = { authorization: `Bearer ${token}` };
  const body = JSON.stringify({ action: 'kill', node: 'fir' });
  expect((await fetch(`${url}/v1/demo`, { method: 'POST', headers, body })).status).toBe(200);
  const page = await browser.open(context, link, { locale: 'zh-CN' });
  await page.locator('.health a[href$="/fir"]').waitFor();
  await page.getByText('1 把被持有，1 个请求在排队').waitFor();
  expect(await accessibilityProblems(page)).toEqual([]);
  for (const [name, content] of Object.entries(PAGES)) {
    await page.goto(`${url}/#/${name}`);
    await page.locator(content).first().waitFor();
    expect.soft(await page.locator('.problem').allTextContents(), `page ${name}`).toEqual([]);
    expect.soft(await englishIn(page), `page ${name}`).toEqual([]);
  }
  await page.close();
});

test('after a partition, the page of each member names it as the only cause', async (context) => {
  const demo = program.spawn(['demo', '--port', '0', '--lang', 'en']);
  let output = '';
  demo.stdout.on('data', (text) => (output += text));
  while (!output.includes('know each other again')) await once(demo.stdout, 'data');
  const [link, url] = /(http:\S+)\/#token=\S+/.exec(output)!;
  const page = await browser.open(context, link);
  for (const name of ['ash', 'elm', 'fir', 'oak', 'yew']) {
    await page.goto(`${url}/#/members/${name}`);
    await page.getByText(`listed ${name} as dead`).waitFor();
    expect((await page.locator('.why li').allTextContents()).at(-1)).toBe(english.partition.cause);
    expect(await page.locator('.history').textContent()).not.toContain('()');
  }
  await page.close();
});
