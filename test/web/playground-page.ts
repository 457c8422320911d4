/** Opens the playground, and compares its runs with those of Node.js. */
import type { Page } from 'playwright-core';
import type { TestContext } from 'vitest';
import { advanceToEnd } from '../../src/lab/playground/run-end.ts';
import { parseLink } from '../../src/lab/playground/link.ts';
import { PlaygroundRun } from '../../src/lab/playground/run.ts';
import { firstLine, type Program } from '../support/program.ts';
import type { PageOptions, TestBrowser } from './browser.ts';

/** Returns a function that starts a server and opens its page. */
export function playgroundOpener(
  browser: TestBrowser,
  program: Program,
): (context: TestContext, link?: string, options?: PageOptions) => Promise<Page> {
  return async (context, link = '#v1', options) => {
    const line = await firstLine(program.spawn(['playground', '--port', '0']));
    return browser.open(context, `${/http:\S+/.exec(line)![0]}${link}`, options);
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
