/** Opens pages in a real browser, and reports their errors. */
import { AxeBuilder } from '@axe-core/playwright';
import { chromium, type Browser, type Page } from 'playwright-core';
import { afterAll, afterEach, type TestContext } from 'vitest';
import { skipWithout } from '../support/required-tool.ts';
import { existsSync } from 'node:fs';

/**
 * Call it at the top of a test file, because it registers hooks of vitest. Create it after the
 * servers, so that its pages close before they stop.
 */
export class TestBrowser {
  #browser: Browser | undefined;
  readonly #errors: string[] = [];

  constructor() {
    afterEach(async () => {
      for (const context of this.#browser?.contexts() ?? []) await context.close();
      const errors = this.#errors.splice(0);
      if (errors.length > 0) throw new Error(`errors on the page: ${errors.join('; ')}`);
    });
    afterAll(async () => this.#browser?.close());
  }

  /** Opens a page, or skips the test if Chromium is not installed. */
  async open(test: TestContext, url: string, options: PageOptions = {}): Promise<Page> {
    skipWithout(test, 'chromium');
    this.#browser ??= await chromium.launch({
      // Debian's build without a window needs less CPU time.
      executablePath: ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'].find(existsSync)!,
      args: ['--no-sandbox'],
    });
    const context = await this.#browser.newContext({ locale: 'en-US', ...options });
    context.setDefaultTimeout(WAIT_MS_MAX);
    const page = await context.newPage();
    page.on('pageerror', (error) => this.#errors.push(String(error)));
    page.on('console', (message) => {
      if (message.type() === 'error') this.#errors.push(message.text());
    });
    await page.goto(url);
    return page;
  }
}

/** A test that needs longer hangs, because a busy machine is slower by a factor of ten at most. */
const WAIT_MS_MAX = 120_000;

/** Options of `expect.poll` for a state that the page computes or paints later. */
export const PATIENT = { timeout: 60_000 };

export interface PageOptions {
  readonly locale?: string;
  readonly colorScheme?: 'light' | 'dark';
  readonly reducedMotion?: 'reduce';
  readonly viewport?: { readonly width: number; readonly height: number };
}

/** Rules of accessibility that a page breaks, with the elements. */
export async function accessibilityProblems(page: Page): Promise<string[]> {
  // By default, axe describes each element that passes, and opens a second page to merge frames.
  const axe = new AxeBuilder({ page }).options({ resultTypes: ['violations'] }).setLegacyMode();
  const { violations } = await axe.analyze();
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}
