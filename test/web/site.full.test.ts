/** Builds the site for a sub-path, and reads it in a browser. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { afterAll, afterEach, describe, expect, test, type TestContext } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { accessibilityProblems, type PageOptions, TestBrowser } from './browser.ts';
import { hashInNode, traceHash } from './playground-page.ts';

const SCREENS = { desktop: { width: 1360, height: 900 }, phone: { width: 360, height: 740 } };
/** One page of each kind, because axe needs about a second for a page. */
const KINDS = [
  'concepts.zh-CN.html',
  'guide/locks.html',
  'recipes/kubernetes.html',
  'guide/send.html',
  'api/nestjs.html',
  'files/examples/chat-mjs.html',
  'index.html',
];
const SEARCHES = [
  ['invalidate', /^(guide\/cache|recipes\/invalidate-cache)\./],
  ['leader election', /^guide\/leader-election\./],
  ['pub/sub', /^guide\/topics\./],
  ['cron', /^(guide\/jobs|recipes\/cron)\./],
  ['port', /^guide\/ports\./],
  ['consume a feed', /^guide\/leader-election\./],
  ['keeps failing and coming back', /^troubleshooting\./],
  ['flapping', /^troubleshooting\./],
  ['exactly one process failover', /^guide\/leader-election\./],
  ['tryLock', /^guide\/locks\./],
  ['LockOptions', /^api\/hearsay\.html#lockoptions$/],
  ['集群', /\.zh-CN\./],
] as const;
const TERMS = [
  'convergence',
  'heartbeat',
  'anti-entropy',
  'fanout',
  'fan-out',
  'rumor',
  'epidemic',
  'push pull',
  'quorum',
];
/** The first test also installs the tools and builds. */
const TEST_MS_MAX = 900_000;

const browser = new TestBrowser();
const foreignRequests: string[] = [];
let server: AppProcess | undefined;
let home: string;

afterAll(async () => server?.kill());
afterEach(() => {
  if (foreignRequests.length > 0) throw new Error(`requests: ${foreignRequests.splice(0).join()}`);
});

describe('the site', { timeout: TEST_MS_MAX }, () => {
  test('each page fits a phone, and its links, anchors and pictures exist', async (context) => {
    const page = await open(context, '', { viewport: SCREENS.phone });
    const paths = readdirSync(join(root, 'site', 'dist'), { recursive: true, encoding: 'utf8' });
    const targets = new Set(paths.map((path) => home + path));
    const links = new Map<string, string>();
    const tooWide: string[] = [];
    for (const path of paths.filter((one) => /^(?!playground|404).*\.html$/.test(one))) {
      await follow(page, path);
      const found = await page.evaluate<{ ids: string[]; urls: string[]; width: number }>(`({
        ids: [...document.querySelectorAll('[id]')].map(({ id }) => id),
        urls: [...document.links, ...document.images].map(({ href, src }) => href ?? src),
        width: document.documentElement.scrollWidth,
      })`);
      for (const id of found.ids) targets.add(`${home}${path}#${id}`);
      for (const url of found.urls) links.set(url, path);
      if (found.width > SCREENS.phone.width) tooWide.push(path);
    }
    const own = [...links].filter(([url]) => url.startsWith(new URL(home).origin));
    const targetOf = (url: string): string =>
      decodeURI(url)
        .replace(/(?<=playground\/)#.*/, '')
        .replace(/\/(?=#|$)/, '/index.html');
    expect(own.length).toBeGreaterThan(1000);
    expect.soft(own.filter(([url]) => !targets.has(targetOf(url)))).toEqual([]);
    expect(tooWide).toEqual([]);
  });

  // Each kind is checked on both screens and in both schemes, and the menus in all combinations.
  test.for([
    ['desktop', 'light', KINDS],
    ['phone', 'dark', KINDS],
    ['desktop', 'dark', ['guide/locks.html']],
    ['phone', 'light', ['guide/locks.html']],
  ] as const)('axe finds nothing: %s, %s', async ([screen, colorScheme, paths], context) => {
    const page = await open(context, '', { viewport: SCREENS[screen], colorScheme });
    expect(await page.locator('html.dark').count()).toBe(colorScheme === 'dark' ? 1 : 0);
    const problems: Record<string, string[]> = {};
    for (const path of paths) {
      await follow(page, path);
      problems[path] = await accessibilityProblems(page);
    }
    await page.getByRole('button', { name: 'Search' }).click();
    await search(page, 'cron');
    problems['search'] = await accessibilityProblems(page);
    expect(Object.entries(problems).filter(([, found]) => found.length > 0)).toEqual([]);
  });

  test('the search finds tasks, names and the terms of gossip', async (context) => {
    const page = await open(context, '');
    await page.getByRole('button', { name: 'Search' }).click();
    for (const [words, wanted] of SEARCHES) {
      const best = await search(page, words);
      expect.soft(best, `search for ${words}`).toContainEqual(expect.stringMatching(wanted));
    }
    for (const term of TERMS) {
      const best = await search(page, term);
      expect.soft(best[0], `search for ${term}`).toMatch(/^(lab\/|concepts\.)/);
      expect.soft(best, `search for ${term}`).not.toContainEqual(expect.stringMatching(/^api\//));
    }
  });

  test('the playground opens from the menu and from a lesson, and runs', async (context) => {
    const page = await open(context, 'lab/subjects.html');
    await page.locator('main a[href*="lesson=discovery"]').first().click();
    await page.locator('canvas').first().waitFor();
    await page.getByRole('link', { name: 'Manual' }).click();
    await page.getByRole('banner').getByRole('link', { name: 'Playground' }).click();
    await page.locator('.page-header').waitFor();
    const link = '#v1&nodes=30&seed=7';
    await page.goto(`${home}playground/${link}`);
    expect(await traceHash(page)).toBe(hashInNode(link));
  });

  test('a page names its language and has its menus, also after a click', async (context) => {
    const page = await open(context, 'index.zh-CN.html');
    expect(await (await fetch(page.url())).text()).toContain('<html lang="zh-CN"');
    expect(await page.locator('html').getAttribute('lang')).toBe('zh-CN');
    await page.getByRole('button', { name: '搜索' }).waitFor();
    await page.getByRole('banner').getByRole('link', { name: 'English' }).click();
    await page.locator('html[lang=en]').waitFor();
    await page.getByRole('button', { name: 'Search' }).waitFor();
  });

  test.for(['', 'index.zh-CN.html'])(
    'home page /%s says what hearsay is',
    async (path, context) => {
      const page = await open(context, path);
      const first = (selector: string): Locator => page.locator(`main ${selector}`).first();
      expect(await first('h1 + p').textContent()).toMatch(/^hearsay .*TypeScript/);
      expect(await first('pre').textContent()).toMatch(/npm start.*npm test/s);
      expect(await first('img').getAttribute('src')).toContain('converge-large');
      expect(await first('.language-ts').textContent()).toContain('member-failed');
    },
  );

  test('llms.txt leads to the Markdown of the pages', async (context) => {
    await open(context, '');
    const text = async (path: string) => (await fetch(new URL(path, home))).text();
    const paths = (await text('llms.txt')).match(/(?<=\]\()[^)]+/g) ?? [];
    expect(paths).toContain('/hearsay/guide/locks.md');
    for (const path of paths) expect(await text(path)).toMatch(/^# /m);
  });
});

async function open(context: TestContext, path: string, options?: PageOptions): Promise<Page> {
  skipWithout(context, 'chromium');
  server ??= new AppProcess(['scripts/site.mjs', '--serve', '--port=0', '--base=/hearsay/'], {
    cwd: root,
  });
  home = (await server.line(/(?<=^The site is at )\S+/))[0];
  const page = await browser.open(context, 'about:blank', { reducedMotion: 'reduce', ...options });
  page.context().on('request', (request) => {
    if (!request.url().startsWith(home)) foreignRequests.push(request.url());
  });
  await page.goto(home + path);
  await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
  return page;
}

/** Goes to another page by a link, which is much quicker than loading the site again. */
async function follow(page: Page, path: string): Promise<void> {
  await page.evaluate(`{
    const link = Object.assign(document.createElement('a'), { id: 'next', href: '${home}${path}' });
    document.querySelector('main h1').appendChild(link).click();
  }`);
  await page.waitForFunction('document.querySelector("a#next") === null');
}

/** Types into the open search, and returns the paths of the first three results. */
async function search(page: Page, words: string): Promise<string[]> {
  await page.locator('#localsearch-input').clear();
  await page.locator('a.result').first().waitFor({ state: 'detached' });
  await page.locator('#localsearch-input').fill(words);
  await page.locator('a.result').first().waitFor();
  const urls = await page.evaluate<string[]>(
    '[...document.querySelectorAll("a.result")].map(({ href }) => href)',
  );
  return urls.slice(0, 3).map((url) => url.replace(home, ''));
}
