/** Captions, legends, headlines and saved files say what the picture shows. */
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { PATIENT, TestBrowser } from './browser.ts';
import { hashInNode, playgroundOpener } from './playground-page.ts';

const browser = new TestBrowser();
const open = playgroundOpener(browser);
const PAUSED = { reducedMotion: 'reduce' } as const;

async function showEnd(page: Page): Promise<void> {
  await page.getByText('Share this run').click();
  // The run may end, and the button vanish, at any time.
  await page.evaluate(
    `[...document.querySelectorAll('button')].find((b) => b.innerText === 'Compute now')?.click()`,
  );
  await page.getByTestId('trace-hash').first().waitFor();
  await page.locator('.play-bar .time').press('End');
}

async function saved(page: Page, button: string) {
  const started = page.waitForEvent('download');
  await page.getByRole('button', { name: button }).click();
  const download = await started;
  return { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) };
}

test('the picture and the answer name the same round', async (context) => {
  const page = await open(context, '#v1&lesson=discovery&step=tables&value=2&seed=5', PAUSED);
  await page.locator('.moments button').last().click();
  await page.getByText('Round 4, converged in round 4').waitFor();
  await page.getByRole('button', { name: 'Show the answer' }).click();
  await page.getByText('discover each other by round 4.').waitFor();
});

test('the legend counts a suspected node once', async (context) => {
  const page = await open(context, '#v1&lesson=failures&step=refutation', PAUSED);
  await page.locator('.moments button').nth(2).click();
  await page.getByText('running, but suspected').waitFor();
  await expect
    .poll(async () => page.locator('.legend b').allTextContents(), PATIENT)
    .toEqual(['5', '1']);
});

test.for([
  ['question=members&nodes=8', /^No node crashes in this run\. If one does, all 7 other nodes/],
  ['nodes=8&do=crash:0-7@100', 'No node is running.'],
  ['question=members&nodes=8&do=crash:0-7@5000', 'No node is running.'],
  ['nodes=8&do=crash:1-7@100', 'converged in 0.1 s, with 1 of 8 nodes running.'],
  ['question=members&nodes=8&do=crash:7@5000', 'each crash was detected within'],
  ['question=members&nodes=8&do=power-off:7@5000,restart:7@5100', 'or the run ended: 1 of 1.'],
] as const)('at its end, %s says %s', async ([link, text], context) => {
  const page = await open(context, `#v1&${link}`, PAUSED);
  await showEnd(page);
  await page.locator('.question').getByText(text).waitFor();
});

test('a rumor that died out has missed the nodes of the legend', async (context) => {
  const page = await open(context, '#v1&preset=textbook&spread=rumor&fanout=1&nodes=200', PAUSED);
  await page.getByText("This run hasn't converged yet.").waitFor();
  await showEnd(page);
  const text = await page.getByText('This run ended without converging').textContent();
  const [, missed] = /missed (\d+) of 200/.exec(text!)!;
  await expect
    .poll(async () => page.locator('.legend b').first().textContent(), PATIENT)
    .toBe(missed);
});

test('a comparison has two hashes, two files, and the partition in its image', async (context) => {
  const rest = '&nodes=30&do=partition:0-14@1';
  const page = await open(context, `#v1&rival=cassandra${rest}`, PAUSED);
  await showEnd(page);
  await expect
    .poll(async () => page.getByTestId('trace-hash').allTextContents(), PATIENT)
    .toEqual([hashInNode(`#v1${rest}`), hashInNode(`#v1&preset=cassandra${rest}`)]);
  for (const [title, name] of [
    ['hearsay', 'hearsay-scenario-hearsay.json'],
    ['Cassandra', 'hearsay-scenario-cassandra.json'],
  ])
    expect((await saved(page, `Scenario file (${title})`)).name).toBe(name);

  const { width } = (await page.locator('.picture').first().boundingBox())!;
  const { bytes } = await saved(page, 'Image (PNG)');
  const middles = [20 + width / 2, 40 + 1.5 * width];
  const pixels = await page.evaluate(`(async () => {
    const bytes = Uint8Array.fromBase64('${bytes.toString('base64')}');
    const image = await createImageBitmap(new Blob([bytes]));
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
    context.drawImage(image, 0, 0);
    return [${middles.join()}].map((x) => context.getImageData(x, 45, 1, 1).data.join());
  })()`);
  expect(pixels).toEqual(['143,32,0,255', '143,32,0,255']);
});

test('the CSV of a crash shows each detection, and the time on screen', async (context) => {
  const page = await open(context, '#v1&question=members&nodes=8&do=crash:7@5000', PAUSED);
  await showEnd(page);
  const text = await page.getByText('each crash was detected').textContent();
  const lines = String((await saved(page, 'Curve (CSV)')).bytes).trim();
  const rows = lines.split('\n').map((line) => line.split(',').map(Number));
  expect(new Set(rows.slice(1).map(([, known]) => known)).size).toBeGreaterThan(5);
  const [seconds] = rows.find(([, known]) => known === 7)!;
  expect(text).toContain(`within ${(seconds! - 5).toFixed(1)} s`);
});

test('a smaller cluster keeps its halves, and names the faults it leaves out', async (context) => {
  const page = await open(context, '#v1&nodes=20&do=partition:0-9@1,crash:15@200', PAUSED);
  await page.getByLabel('Number of agents').fill('12');
  await page.getByRole('alert').getByText('these nodes: n15 crashes.').waitFor();
  await page.getByText('a group of 6 nodes is cut off').waitFor();
});
