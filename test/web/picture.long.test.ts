import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { gapBetween, LABEL_HEIGHT, squareAt } from '../../web/playground/label-places.ts';
import { placeNamed } from '../../web/shared/node-layout.ts';
import { accessibilityProblems, PATIENT, TestBrowser } from './browser.ts';
import { playgroundOpener } from './playground-page.ts';

const browser = new TestBrowser();
const open = playgroundOpener(browser);

const PAUSED = { reducedMotion: 'reduce' } as const;
const NEWS = '#v1&preset=textbook&latency=200&loss=0';
const MEMBERS = '#v1&question=members&latency=200';

/** Keeps on each canvas the texts that it shows, with the room that their letters take. */
const WATCH_TEXTS = `{
  const drawing = CanvasRenderingContext2D.prototype;
  const { clearRect, fillText } = drawing;
  drawing.clearRect = function (...area) {
    this.canvas.texts = [];
    clearRect.apply(this, area);
  };
  drawing.fillText = function (text, x, y, ...rest) {
    const { width } = this.measureText(text);
    this.canvas.texts?.push({ text: String(text), x, y, width, align: this.textAlign });
    fillText.call(this, text, x, y, ...rest);
  };
}`;

interface Text {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly align: string;
}

async function watchTexts(page: Page): Promise<void> {
  await page.addInitScript(WATCH_TEXTS);
  await page.reload();
  await expect.poll(async () => textsOn(page), PATIENT).not.toEqual([]);
  await sized(page);
}

/** Waits for the first picture to fit its place. Until then, it's drawn at a default size. */
async function sized(page: Page): Promise<void> {
  const fits = `{
    const { width, height, parentElement } = document.querySelector('[role=application]');
    width === parentElement.clientWidth && height === parentElement.clientHeight;
  }`;
  // Not `waitForFunction`: its retries call `eval`, which the page's security policy forbids.
  await expect.poll(async () => page.evaluate(fits), PATIENT).toBe(true);
}

async function textsOn(page: Page, canvas = '.overlay'): Promise<Text[]> {
  return page.evaluate(`document.querySelector('${canvas}')?.texts ?? []`);
}

test('a press on a moving packet pauses and shows it', async (context) => {
  const page = await open(context, `${NEWS}&nodes=6&mode=push`, PAUSED);
  await watchTexts(page);
  await page.getByRole('row', { name: 'n1 x 17 1' }).waitFor();
  await page.locator('.next-packet').click();
  const card = page.locator('.packet-card');
  await card.waitFor();
  const content = await card.textContent();
  const label = async () => (await textsOn(page)).find(({ text }) => text === 'push x=42 v2');
  await expect.poll(label, PATIENT).toBeDefined();
  const { x, y } = (await label())!;
  await page.getByRole('application').hover({ position: { x, y } });
  await page.mouse.down();
  await page.locator('.play-bar .main').dispatchEvent('click');
  await card.waitFor({ state: 'detached' });
  await page.mouse.up();
  await card.getByRole('row', { name: 'x 42 2' }).waitFor();
  expect(await card.textContent()).toBe(content);
  await expect
    .poll(async () => page.locator('.play-bar .main').textContent(), PATIENT)
    .toBe('Play');
  expect(await accessibilityProblems(page)).toEqual([]);

  await page.locator('.play-bar .time').press('End');
  await page.getByRole('row', { name: 'n1 x 42 2' }).waitFor();
  await page.locator('.next-packet').click();
  await card.waitFor();
});

test('the keyboard opens one packet after another', async (context) => {
  const page = await open(context, `${MEMBERS}&preset=redis-cluster&nodes=6`, PAUSED);
  await watchTexts(page);
  const card = page.locator('.packet-card');
  const seen: (string | null)[] = [];
  while (seen.length < 5) {
    await page.locator('.next-packet').press('Enter');
    await expect.poll(async () => seen.includes(await card.textContent()), PATIENT).toBe(false);
    seen.push(await card.textContent());
  }
  expect(seen[0]).toMatch(/P[IO]NG.*currentEpoch\d+configEpoch\d/);
  await page.keyboard.press('Escape');
  await card.waitFor({ state: 'detached' });
});

test('markup in a key and a value stays text', async (context) => {
  const page = await open(context, '#v1&lesson=replicas', PAUSED);
  await page.getByRole('textbox').fill('<i>&=<b>b</b>');
  await page.keyboard.press('Enter');
  await page.getByRole('row', { name: 'n0 <i>& <b>b</b> 2' }).waitFor();
  await page.locator('.next-packet').click();
  await page.locator('.packet-card').getByRole('row', { name: '<i>& <b>b</b> 2' }).waitFor();
});

test('the estimates of push-sum come together', async (context) => {
  const page = await open(context, '#v1&lesson=sums');
  const spread = async () => {
    const heights = await page.evaluate<number[]>(
      `[...document.querySelectorAll('.estimates div')].map((bar) => bar.offsetHeight)`,
    );
    return Math.max(...heights) - Math.min(...heights);
  };
  await page.getByRole('button', { name: 'Play' }).click();
  await page.locator('.range', { hasText: /Round [1-9]/ }).waitFor();
  await page.locator('.time').fill('0');
  await expect.poll(spread, PATIENT).toBeGreaterThan(200);
  await page.locator('.time').press('End');
  await expect.poll(spread, PATIENT).toBeLessThan(2);
});

test('a picture that is saved before the first frame has the nodes', async (context) => {
  const page = await open(context, '#v1&nodes=30', PAUSED);
  // Holds back the requests to the workers, and counts the coloured pixels of the first layer.
  await page.addInitScript(`{
    const released = new Promise((resolve) => (window.release = resolve));
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (...given) {
      released.then(() => postMessage.apply(this, given));
    };
    const { drawImage } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.drawImage = function (...given) {
      drawImage.apply(this, given);
      const { data } = this.getImageData(0, 0, this.canvas.width, this.canvas.height);
      window.drawn ??= data.filter(Boolean).length;
    };
  }`);
  await page.reload();
  await page.getByText('Share this run').click();
  await page.getByRole('button', { name: 'Image (PNG)' }).click();
  await Promise.all([page.waitForEvent('download'), page.evaluate('release()')]);
  await expect.poll(async () => page.evaluate('drawn'), PATIENT).toBeGreaterThan(1000);
});

test.for([
  [`${NEWS}&mode=push-pull&rival=pull&fanout=3`, 1366, 'en-US'],
  [`${MEMBERS}&loss=0.2&do=crash:11@500`, 360, 'en-US'],
  [`${MEMBERS}&preset=textbook&do=crash:3@500`, 360, 'zh-CN'],
  [`${MEMBERS}&preset=redis-cluster&rival=consul&do=crash:2@500`, 1366, 'en-US'],
] as const)(
  'no label covers another in %s at %i pixels',
  async ([link, width, locale], context) => {
    const page = await open(context, `${link}&nodes=12`, {
      ...PAUSED,
      locale,
      viewport: { width, height: 768 },
    });
    await watchTexts(page);
    const time = page.locator('.play-bar .time');
    let packetLabels = 0;
    for (let step = 1; step < 13; step++) {
      const endMs = Math.min(3000, Number(await time.getAttribute('max')));
      await time.fill(String(Math.floor((endMs * step) / 13)));
      await page.evaluate('new Promise(requestAnimationFrame)');
      let texts: Text[] = [];
      const names = async () =>
        (texts = await textsOn(page)).filter(({ text }) => /^n\d/.test(text));
      await expect.poll(names, PATIENT).toHaveLength(12);
      expect(
        texts.filter((a) =>
          texts.some(
            (b) =>
              a !== b && Math.abs(a.x - b.x) < (a.width + b.width) / 2 && Math.abs(a.y - b.y) < 16,
          ),
        ),
      ).toEqual([]);
      packetLabels += texts.length - 12;
    }
    expect(packetLabels).toBeGreaterThan(0);
  },
);

test('the legend has only states that occur, and the axis whole nodes', async (context) => {
  const page = await open(context, `${MEMBERS}&nodes=5&loss=0&do=crash:4@5000`, PAUSED);
  await watchTexts(page);
  const legend = page.locator('.legend li');
  await expect.poll(async () => legend.locator('b').allTextContents(), PATIENT).toEqual(['5']);
  await page.locator('.play-bar .time').fill('30000');
  await legend.filter({ hasText: 'aware of the failure4' }).waitFor();
  await expect
    .poll(async () => legend.allTextContents(), PATIENT)
    .toEqual(['down1', 'aware of the failure4']);
  const axis = async () =>
    (await textsOn(page, '.uplot canvas'))
      .filter(({ align }) => align === 'right')
      .map(({ text }) => text)
      .join(' ');
  await expect.poll(axis, PATIENT).toMatch(/^0( \d)+$/);
});

test('a lesson shows its broken link, its writes, and the words of Redis', async (context) => {
  const page = await open(context, '#v1&lesson=failures&step=link', PAUSED);
  await watchTexts(page);
  const texts = async () => (await textsOn(page)).map(({ text }) => text);
  await expect.poll(texts, PATIENT).toContain('✕ broken link');
  await page.evaluate(`location.hash = '#v1&lesson=partition'`);
  await page.getByText('Event log').click();
  await page.getByText('33.00 s: n0 writes C').waitFor();
  const redis = await open(context, '#v1&lesson=redis', PAUSED);
  await watchTexts(redis);
  await redis.getByText('Event log').click();
  await redis.locator('.play-bar .time').fill('15000');
  for (const text of ['marks n0 as PFAIL', 'n3 is elected master', 'the failure (FAIL)'])
    await redis.getByText(text).first().waitFor();
});

test('a packet to a node without power does not arrive', async (context) => {
  const page = await open(context, `${MEMBERS}&nodes=2&loss=0&do=power-off:1@1`, PAUSED);
  await watchTexts(page);
  await page.locator('.next-packet').click();
  await expect
    .poll(async () => page.locator('.packet-card').textContent(), PATIENT)
    .toContain('n1 is down and never gets');
});

test.for([
  ['discovery', '.round', /^Round 8/],
  ['rumors', '.run-title', /anti-entropy: converged/],
  ['failures', '.tables', /(removed.*){5}/],
  ['sums', '.range', /Round 40/],
] as const)('skipping %s shows the end of the run', async ([lesson, place, hasText], context) => {
  const page = await open(context, `#v1&lesson=${lesson}`);
  await page.getByRole('button', { name: 'Skip to the answer' }).click();
  await page.locator(place, { hasText }).waitFor();
  await page.locator('.finding code').waitFor();
});

test.for([1366, 360])(
  'Redis nodes show their current role at %i pixels',
  async (width, context) => {
    const page = await open(context, '#v1&lesson=redis', { viewport: { width, height: 768 } });
    await watchTexts(page);
    const roles = async (): Promise<string> =>
      (await textsOn(page)).flatMap(({ text }) => text.match(/^(?:master|replica)$/) ?? []).join();
    await expect.poll(roles, PATIENT).toBe('master,master,master,replica,replica,replica');
    await page.getByRole('button', { name: 'Skip to the answer' }).click();
    await expect.poll(roles, PATIENT).toBe('master,master,master,replica,replica');
  },
);

test('the tables of the failure lesson say whose view they show', async (context) => {
  const page = await open(context, '#v1&lesson=failures');
  await page.getByRole('row', { name: "observer sees n5 as n5's heartbeat" }).waitFor();
  await page.getByRole('link', { name: 'SWIM' }).click();
  await page.getByRole('heading', { name: 'Members as n0 sees them' }).waitFor();
});

const PHONE = { ...PAUSED, colorScheme: 'dark', viewport: { width: 360, height: 640 } } as const;

test.for(['en-US', 'zh-CN'])(
  'a phone shows Start, then the picture: %s',
  async (locale, context) => {
    const page = await open(context, '', { ...PHONE, locale });
    const boxOf = async (selector: string) => (await page.locator(selector).first().boundingBox())!;
    for (const step of ['discovery', 'replicas&step=keys', 'failures&step=timeout', 'sums']) {
      await page.evaluate(`location.hash = '#v1&lesson=${step}'`);
      await page.reload();
      await page.locator('.story .main:enabled').waitFor();
      await page.evaluate('scrollTo(0, 0)');
      const button = await boxOf('.story .main');
      expect(button.y + button.height).toBeLessThanOrEqual(PHONE.viewport.height);
      await page.mouse.click(button.x + 9, button.y + 9);
      const picture = await boxOf('.picture, .replicas, .estimates');
      expect(picture.y).toBeGreaterThanOrEqual(0);
      expect(picture.y + picture.height).toBeLessThanOrEqual((await boxOf('.story')).y);
    }
  },
);

test.for([
  ['discovery', 10, /^\d+\/10$/],
  ['replicas', 6, / v\d$/],
  ['redis&step=slot', 6, /^slot on/],
  ['redis&step=slot&value=12', 12, /^→n/],
  ['cost&step=interval&value=8', 8, /^[\d.]+ s$/],
] as const)('on a phone, each badge of %s is nearest to its node', async (lesson, context) => {
  const [link, nodes, pattern] = lesson;
  const page = await open(context, `#v1&lesson=${link}`, PHONE);
  await watchTexts(page);
  await page.getByRole('button', { name: 'Skip to the answer' }).click();
  await page.locator('.finding code').waitFor();
  const badges = async () => (await textsOn(page)).filter(({ text }) => pattern.test(text));
  await expect.poll(badges, PATIENT).toHaveLength(nodes);
  const { height, width } = (await page.locator('.overlay').boundingBox())!;
  const { size, x, y } = placeNamed(nodes, width, height, 1);
  for (const [own, badge] of (await badges()).entries()) {
    const box = { ...badge, width: badge.width + 12, height: LABEL_HEIGHT };
    const gaps = Array.from(x, (left, node) => gapBetween(box, squareAt([left, y[node]!], size)));
    expect(gaps.indexOf(Math.min(...gaps))).toBe(own);
    expect(gaps[own]).toBeLessThan(LABEL_HEIGHT + 10);
  }
});

test('in dark mode, the nodes that a rumor missed stand out', async (context) => {
  const page = await open(context, '#v1&lesson=rumors', PHONE);
  // Each run has its own worker, so the second picture can be ready before the first.
  const first = page.locator('.drawing').first();
  await first.locator('.legend', { hasText: 'not reached199' }).waitFor();
  await sized(page);
  // Nearly all nodes are still hollow, so many bright pixels can only come from their rings.
  const bright = async () =>
    page.evaluate<number>(`{
    const canvas = document.querySelector('[role=application]');
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    data.filter((green, i) => i % 4 === 1 && green > 128).length;
  }`);
  await expect.poll(bright, PATIENT).toBeGreaterThan(199 * 10);
});

test.for([844, 667])(
  'in landscape at %i px, the story leaves the picture in view',
  async (width, context) => {
    const viewport = { width, height: 375 };
    const page = await open(context, '#v1&lesson=failures&step=timeout', { ...PAUSED, viewport });
    await page.getByRole('button', { name: 'Moment 2' }).click();
    const picture = (await page.locator('.picture').boundingBox())!;
    const story = (await page.locator('.story').boundingBox())!;
    expect(picture.x + picture.width).toBeLessThanOrEqual(story.x);
    expect(picture.y).toBeGreaterThanOrEqual(0);
    expect(picture.y + picture.height).toBeLessThanOrEqual(viewport.height);
  },
);
