/** What the dashboard shows while its agent is stopped or frozen, and when it raises no alarm. */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { accessibilityProblems, TestBrowser } from './browser.ts';
import { Program } from '../support/program.ts';
import { agentStarter, member } from './dashboard-page.ts';

const program = new Program();
const browser = new TestBrowser();
const start = agentStarter(program);
const notice = (page: Page) => page.getByRole('status').getByText('This page is out of date');

/** Each page, and something that it shows once it has its data. */
const PAGES = {
  overview: '.headline.ok',
  'members/a': '.timeline-ends',
  events: '.events li',
  traces: '.trace',
  map: '.map .entries',
  services: '.services h2',
  locks: '.lock-state',
  traffic: 'canvas',
  settings: 'textarea',
};

test('every page is marked stale while its agent is frozen or stopped', async (context) => {
  const [first] = await start(['a']);
  const { http } = first!;
  const write = async (key: string) => fetch(`${http}/v1/map/${key}`, { method: 'PUT', body: '1' });
  await write('before');
  await fetch(`${http}/v1/topics/t`, { method: 'POST', body: '{"value":1,"trace":true}' });
  const pages = new Map<string, Page>();
  for (const [hash, content] of Object.entries(PAGES)) {
    const viewport = { width: 360, height: 240 };
    const page = await browser.open(context, `${http}/#/${hash}`, { viewport });
    page.removeAllListeners('console'); // Chromium reports each lost connection.
    await page.locator(content).first().waitFor();
    pages.set(hash, page);
  }
  const expectStale = async () => {
    for (const [hash, page] of pages) {
      await notice(page).waitFor();
      await page.evaluate('scrollTo(0, document.body.scrollHeight)');
      const { y } = (await page.getByRole('status').first().boundingBox())!;
      const filter = await page.evaluate(`getComputedStyle(document.querySelector('main')).filter`);
      expect([hash, y >= 0 && y < 240, filter]).toEqual([hash, true, 'grayscale(1)']);
      const marks = await page.locator('.level.ok, .problem').count();
      expect({ hash, marks }).toEqual({ hash, marks: 0 });
    }
    const times = await pages.get('members/a')!.locator('.timeline-ends').innerText();
    expect(times).not.toMatch(/now|ago/);
    await pages.get('locks')!.getByText("It's unknown whether locks").waitFor();
  };
  const expectCurrent = async (key: string) => {
    for (const page of pages.values()) await notice(page).waitFor({ state: 'detached' });
    await write(key);
    await pages.get('map')!.getByRole('cell', { name: key, exact: true }).waitFor();
    await pages.get('overview')!.locator('.headline.ok').waitFor();
    await pages.get('members/a')!.getByText('now', { exact: true }).waitFor();
    await pages.get('locks')!.getByText("It's unknown").waitFor({ state: 'detached' });
  };

  first!.kill('SIGSTOP');
  await expectStale();
  first!.kill('SIGCONT');
  await expectCurrent('thawed');
  first!.kill();
  await expectStale();
  expect(await accessibilityProblems(pages.get('members/a')!)).toEqual([]);
  await program.agent('a', ['--http', new URL(http).port, '--insecure']);
  await expectCurrent('restarted');
});

test('slow requests, a hidden tab and a sleeping laptop raise no alarm', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, 'about:blank');
  await page.clock.install();
  // Counts the reports that the page has finished reading. No beat may start before that.
  await page.addInitScript(`{
    const { text } = Response.prototype;
    window.answers = 0;
    Response.prototype.text = async function () {
      const body = await text.call(this);
      if (this.url.endsWith('/info')) answers++;
      return body;
    };
  }`);
  await page.goto(a!.http);
  await member(page, /^a alive/).waitFor();
  await page.route(/\/v1\/(status|locks)/, () => {}); // These never finish.
  await page.clock.pauseAt(Date.now() + 3_600_000);
  await notice(page).waitFor({ state: 'detached' });
  await page.evaluate(`{
    const status = document.querySelector('.notice');
    window.alarms = 0;
    AbortSignal.timeout = () => new AbortController().signal; // Every check gets its answer.
    new MutationObserver(() => alarms++).observe(status, { attributes: true });
  }`);
  const answered = async () => page.evaluate('answers');
  for (const ms of [1000, 60_000, 8 * 3_600_000].flatMap((ms) => Array<number>(6).fill(ms))) {
    const before = await answered();
    await page.clock.fastForward(ms); // Runs each timer at most once, as a browser does.
    await expect.poll(answered, { timeout: 60_000 }).not.toBe(before);
  }
  expect(await page.evaluate('alarms')).toBe(0);
});

test('a write that reaches no agent names the address', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, `${a!.http}/#/map`);
  page.removeAllListeners('console'); // Chromium reports each lost connection.
  await page.getByLabel('Key').fill('x');
  await page.getByLabel('Value').fill('1');
  a!.kill();
  await notice(page).waitFor();
  await page.keyboard.press('Enter');
  await page.getByText(`no daemon is responding at ${a!.http}: `).waitFor();
});
