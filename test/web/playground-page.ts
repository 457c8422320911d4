/** Opens the playground, and compares its runs with those of Node.js. */
import type { Page } from 'playwright-core';
import { afterAll, type TestContext } from 'vitest';
import { advanceToEnd } from '../../src/lab/playground/run-end.ts';
import { parseLink } from '../../src/lab/playground/link.ts';
import { PlaygroundRun } from '../../src/lab/playground/run.ts';
import { AppProcess } from '../support/app-process.ts';
import type { PageOptions, TestBrowser } from './browser.ts';

/** Returns a function that opens the page. The tests of a file share one server. */
export function playgroundOpener(
  browser: TestBrowser,
): (context: TestContext, link?: string, options?: PageOptions) => Promise<Page> {
  let server: AppProcess | undefined;
  afterAll(async () => server?.kill());
  return async (context, link = '#v1', options) => {
    server ??= new AppProcess(['dist/cli/main.js', 'playground', '--port', '0']);
    const [url] = await server.line(/http:\S+/);
    return browser.open(context, url + link, options);
  };
}

/** Reads the hash when the run has ended. */
export async function traceHash(page: Page): Promise<string | null> {
  await page.getByText('Share this run').click();
  return page.getByTestId('trace-hash').textContent();
}

export function hashInNode(link: string): string {
  const { clicks, settings } = parseLink(link);
  const run = new PlaygroundRun(settings, clicks);
  while (advanceToEnd(run, 1000));
  return run.traceHash;
}
