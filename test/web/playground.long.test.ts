import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { LESSONS } from '../../src/lab/playground/lessons/lessons.ts';
import { accessibilityProblems, PATIENT, TestBrowser } from './browser.ts';
import { hashInNode, playgroundOpener, traceHash } from './playground-page.ts';

const browser = new TestBrowser();
const open = playgroundOpener(browser);

test('the free experiment opens with the question and its answer', async (context) => {
  const page = await open(context);
  await page
    .getByText(/^All 1,000 nodes get the update in \d\.\d s \(worst of 100 runs: \d\.\d s\)\.$/)
    .waitFor();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.getByRole('button', { name: 'Copy as comment' }).click();
  await page.getByRole('button', { name: 'Copied' }).waitFor();
  const comment = await page.evaluate('navigator.clipboard.readText()');
  expect(comment).toMatch(
    /^\/\/ All 1,000 nodes get the update .*\n\/\/ http:.*#v1&preset=hearsay&nodes=1000&loss=0.05/,
  );

  await page.getByLabel('Number of agents').fill('50');
  await page.getByText(/^All 50 nodes get the update in/).waitFor();
  await page.getByLabel('Number of agents').fill('0');
  await expect
    .poll(async () => page.getByRole('alert').allTextContents(), PATIENT)
    .toContain('Enter a number from 2 to 50,000.');
  expect(await accessibilityProblems(page)).toEqual([]);
  await page.getByRole('application').focus();
  await page.getByText('Enter a number from 2 to 50,000.').waitFor({ state: 'detached' });
});

test('a number counts when people have typed it', async (context) => {
  const page = await open(context);
  const nodes = page.getByRole('slider', { name: 'Nodes', includeHidden: true });
  const field = page.getByLabel('Number of agents');
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000); // Stops the time: no pause ends.
  await field.fill('2');
  expect(await nodes.getAttribute('aria-valuetext')).toMatch(/^1000\b/);
  await field.fill('200');
  await field.press('Enter');
  await expect.poll(async () => nodes.getAttribute('aria-valuetext'), PATIENT).toMatch(/^200\b/);
});

test('sliders move by keyboard', async (context) => {
  const page = await open(context, '#v1&nodes=4&fanout=1&latency=1');
  await page.getByText('Settings:').click();
  for (const name of ['Nodes', 'Fanout', 'Interval', 'Packet loss', 'Latency']) {
    const slider = page.getByRole('slider', { name, exact: true });
    const before = await slider.inputValue();
    await slider.press('ArrowRight');
    await expect
      .poll(async () => Number(await slider.inputValue()), PATIENT)
      .toBe(Number(before) + 1);
  }
});

test('a page that was hidden is drawn again', async (context) => {
  const page = await open(context, '#v1&nodes=30');
  await page.getByText('This run converged').waitFor();
  await page.evaluate(`(async () => {
    for (const display of ['none', '']) {
      document.body.style.display = display;
      for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
    }
  })()`);
  await page.getByRole('application').press('ArrowRight');
  await page
    .getByText(/^n0: has the update/)
    .first()
    .waitFor();
});

test('faults keep the focus, and one at a time can be removed', async (context) => {
  const page = await open(context, '#v1&nodes=30');
  const focus = page.locator(':focus');
  await page.getByLabel('Node', { exact: true }).fill('3');
  await page.getByRole('button', { name: 'Crash' }).press('Enter');
  await page.locator('button[aria-disabled=true]', { hasText: 'Crash' }).waitFor();
  await expect.poll(async () => focus.textContent(), PATIENT).toBe('Crash');
  await page.getByRole('button', { name: 'Restart' }).press('Enter');
  await page.getByRole('button', { name: 'Remove: n3 crashes' }).press('Enter');
  await expect
    .poll(async () => focus.getAttribute('aria-label'), PATIENT)
    .toBe('Remove: n3 restarts');
  await focus.press('Enter');
  await expect.poll(async () => focus.textContent(), PATIENT).toMatch(/Play|Pause/);
});

test('the address follows what people do, and gives the same run', async (context) => {
  const page = await open(context, '#v1&question=members&nodes=12');
  await page.getByLabel('Speed').selectOption('1');
  await page.getByLabel('Node', { exact: true }).fill('3');
  await page.getByRole('button', { name: 'Crash' }).click();
  await page.waitForURL(/&do=crash:3@\d+/);
  await page.getByText('n3: down, marked dead by 11').first().waitFor();
  await page.getByLabel('Time').fill('1000000');
  const hash = await traceHash(page);
  expect(hash).toBe(hashInNode(page.url()));
  await page.reload();
  await page.getByLabel('Time').fill('1000000');
  expect(await traceHash(page)).toBe(hash);
});

test('a run that has ended continues with the next action', async (context) => {
  const page = await open(context, '#v1&nodes=30&do=partition:0-14@1');
  await traceHash(page); // The slider reaches only as far as the run is computed.
  await page.getByLabel('Time').fill('1000000');
  await page.getByRole('button', { name: 'Heal' }).click();
  await page.waitForURL(/&do=partition:0-14@1,heal@\d{3,}&/);
});

test.for([
  ['#v1&nodes=a', 'nodes: must be a'],
  ['#v1&do=crash:5000@1', 'needs nodes from 0 to 999'],
  ['#v1&do=%E2%80%AE%1B', String.raw`"\u{202e}\u{1b}" is not an action`],
  ['#v9', 'begins with "v9"'],
  ['#v1&preset=<img>', 'preset: must be one of'],
])('the bad link %s is explained, and a run is shown', async ([link, problem], context) => {
  const page = await open(context, link);
  await page.getByText(problem!).waitFor();
  await page.getByText(/^All 1,000 nodes get the update/).waitFor();
});

test('two systems run under the same faults', async (context) => {
  const page = await open(context, '#v1&nodes=60&rival=cassandra&do=crash:3@1');
  await page.getByLabel('Speed').selectOption('10');
  await page.getByText(/^hearsay: converged in \d\.\d s$/).waitFor();
  await page.getByText(/^Cassandra: converged in \d+\.\d s$/).waitFor();
  await page.getByText(/^Cassandra: All 60 nodes get the update in/).waitFor();
  await expect.poll(async () => page.getByText('n3 crashes').count(), PATIENT).toBe(1);
  await page.getByText('Share this run').click();
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Scenario file (Cassandra)' }).click();
  expect(readFileSync(await (await download).path(), 'utf8')).toContain('"push-pull"');
});

test('the lessons lead back to the own run', async (context) => {
  const link = '#v1&preset=consul&nodes=60&loss=0.1&seed=7&do=crash:3@300';
  const page = await open(context, link);
  await page.getByRole('link', { name: 'Lessons' }).click();
  await page.getByRole('link', { name: 'How does Redis use it?' }).click();
  await page.getByRole('link', { name: 'Free experiment', exact: true }).click();
  await page.waitForURL((url) => url.hash.startsWith(link));
  expect(await traceHash(page)).toBe(hashInNode(link));
});

test('all lessons follow each other, on a phone and in Chinese', async (context) => {
  const viewport = { width: 360, height: 740 };
  const page = await open(context, '', { ...PAUSED, locale: 'zh-CN', viewport });
  expect(await accessibilityProblems(page)).toEqual([]);
  await page.getByRole('link', { name: '节点如何找到彼此' }).click();
  for (const step of Object.values(LESSONS).flat()) {
    await page.locator(`.task nav [aria-current=true][href*="step=${step}"]`).waitFor();
    // A model, bars and a chart. Tests without a browser check the sentences of all steps.
    if (['keys', 'repair', 'copies'].includes(step)) {
      await page.locator('.moments button').first().click();
      await page.locator('.skip').click();
      await page.locator('.finding code').waitFor();
    }
    const text = (
      await page.locator('.lesson :is(h2, h3, p, a, th, td, li, label)').allInnerTexts()
    ).join(' ');
    expect(
      text.replaceAll(/hearsay|Gossip|Redis|Raft|ping-request|Push-Sum|log|min/g, ''),
    ).not.toMatch(/[a-z]{3}/);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    if (step === 'repair') expect(await accessibilityProblems(page)).toEqual([]);
    await page.getByRole('link', { name: '下一步' }).click();
  }
  await page.locator('.question').waitFor();
});

test.for([
  ['#v1&lesson=<img>', 'There is no lesson with this name'],
  ['#v1&lesson=cost&value=1e99', 'value: must be one of 100, 1000, 10000'],
  ['#v1&lesson=cost&seed=-1', 'seed: must be a whole number'],
])('the bad link %s is explained above the lessons', async ([link, problem], context) => {
  const page = await open(context, link);
  await page.getByText(problem!).waitFor();
  await expect.poll(async () => page.getByRole('listitem').count(), PATIENT).toBe(8);
});

test('neither a packet nor the play bar hides what a lesson shows', async (context) => {
  const viewport = { width: 1366, height: 768 };
  const page = await open(context, '#v1&lesson=redis', { ...PAUSED, viewport });
  const bottomOf = async (selector: string) => {
    const { y, height } = (await page.locator(selector).boundingBox())!;
    return y + height;
  };
  const barTop = async () => (await page.locator('.controls').boundingBox())!.y;
  await page.locator('.events li').first().waitFor({ state: 'attached' });
  await page.locator('.next-packet').click();
  await page.locator('.packet-card').waitFor();
  expect(await bottomOf('.tables > table')).toBeLessThan(await bottomOf('.tables'));
  expect(await bottomOf('.tables > table')).toBeLessThan(await barTop());
  await page.setViewportSize({ width: 375, height: 740 });
  await page.evaluate('scrollTo(0, 0)');
  expect(await bottomOf('.nodes')).toBeLessThan(await barTop());
});

test('up and down keep the column', async (context) => {
  const page = await open(context, '#v1&nodes=100');
  const node = page.getByLabel('Node', { exact: true });
  await node.fill('47');
  await node.press('Enter');
  const mark = page.locator('.node-mark.selected');
  const pressTwice = async (key: string) => {
    for (let i = 0; i < 2; i++) await page.getByRole('application').press(key);
    return mark.evaluate(({ style }: { style: { left: string; top: string } }) => [
      style.left,
      style.top,
    ]);
  };
  const start = await pressTwice('ArrowDown');
  const [left, top] = await pressTwice('ArrowUp');
  expect(left).toBe(start[0]);
  expect(top).not.toBe(start[1]);
  expect(await pressTwice('ArrowDown')).toEqual(start);
});

test.for([1280, 360])(
  'many faults do not enlarge the side card at %i px',
  async (width, context) => {
    const heights = [];
    for (const length of [1, 30]) {
      const faults = Array.from({ length }, (_, i) => `crash:1@${i + 1}`).join(',');
      const viewport = { width, height: 800 };
      const page = await open(context, `#v1&nodes=30&do=${faults}`, { viewport });
      await page.getByText('This run converged').waitFor();
      heights.push((await page.locator('.side').boundingBox())!.height);
      await page.getByRole('button', { name: 'Remove' }).last().click();
    }
    expect(heights[1]).toBe(heights[0]);
  },
);

test('a slow question shows progress, and a new one replaces it', async (context) => {
  const page = await open(context, '#v1&question=members&preset=consul&nodes=500');
  await page.getByText(/The first run is at \d+\.\d s/).waitFor();
  await page.getByLabel('Number of agents').fill('10');
  await page.getByRole('button', { name: 'Copy as comment' }).waitFor();
  await expect.poll(async () => page.getByText('The first run is at').count(), PATIENT).toBe(0);
});

test('a comment names both answers, and says that they ignore added faults', async (context) => {
  const page = await open(context, '#v1&nodes=20&rival=consul&do=partition:0-9@1');
  for (const name of [/^hearsay: All 20/, /^Consul: All 20/]) await page.getByText(name).waitFor();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.getByRole('button', { name: 'Copy as comment' }).click();
  await page.getByRole('button', { name: 'Copied' }).waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(
    /^\/\/ hearsay: .*Ignores the faults.*\n\/\/ Consul: .*Ignores the faults.*\n\/\/ http/,
  );
});

/** A page that does not play by itself. */
const PAUSED = { reducedMotion: 'reduce' } as const;

test('a run opens before its fault, and its files have the whole run', async (context) => {
  const page = await open(
    context,
    '#v1&question=members&nodes=20&rival=consul&do=crash:19@5000',
    PAUSED,
  );
  await page.getByText('Share this run').click();
  const saved = async (name: string) => {
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name }).click();
    return readFileSync(await (await download).path());
  };
  expect(String(await saved('Curve (CSV)'))).toMatch(
    /^seconds,hearsay,consul\n0,0,0\n.*\n65,19,19\n$/s,
  );
  expect((await saved('Image (PNG)')).toString('latin1', 1, 4)).toBe('PNG');
  await expect
    .poll(async () => page.locator('.play-bar output').textContent(), PATIENT)
    .toBe('4.00 s');
});

test('a small cluster has a member table and a log, with the controls in view', async (context) => {
  const page = await open(
    context,
    '#v1&question=members&nodes=8&latency=100&do=power-off:7@5000',
    PAUSED,
  );
  await page.getByRole('row', { name: 'n7 alive' }).waitFor();
  await page.getByLabel('Node', { exact: true }).fill('2');
  await page.getByLabel('Time').fill('30000');
  await page.getByLabel('Members as n2 sees them').getByRole('row', { name: 'n7 dead' }).waitFor();
  await page
    .getByText(/n\d suspects n7 \(via n\d\)/)
    .first()
    .waitFor();
  await page.getByText('Round 125 after the failure').waitFor();
  expect(await accessibilityProblems(page)).toEqual([]);
  for (const size of [
    { width: 1366, height: 650 },
    { width: 360, height: 640 },
  ]) {
    await page.setViewportSize(size);
    await page.evaluate('scrollTo(0, 0)');
    const { x, y, width, height } = (await page.locator('.controls').boundingBox())!;
    expect(x + width).toBeLessThanOrEqual(size.width);
    expect(Math.floor(y + height)).toBeLessThanOrEqual(size.height);
  }
});

test('direction and style can be chosen, and a comparison can be ended', async (context) => {
  const page = await open(context, '#v1&preset=textbook&nodes=5&rival=push-pull', PAUSED);
  await page.getByLabel('Direction').selectOption('pull');
  await page.getByText(/^pull: All 5 nodes get the update/).waitFor();
  await page.getByLabel('Style').selectOption('rumor');
  await page.getByLabel('Compare with').selectOption('nothing');
  await page.waitForURL(/&mode=pull&spread=rumor&nodes=5&/);
  expect(await traceHash(page)).toBe(hashInNode(page.url()));
});
