/** Speed and weight of the web pages in Chromium, which draws without a graphics card. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { join } from 'node:path';
import { chromium, type Browser, type Page } from 'playwright-core';
import { median, sorted } from '../../src/lab/statistics.ts';
import { dashboard } from './dashboard.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Enough for all files. A page with a stream of events is never idle. */
const SETTLED_MS = 1000;
const ON = 'Chromium, headless, from loopback';

export async function* pages({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const server = spawn(
    process.execPath,
    [join(process.cwd(), 'dist', 'cli', 'main.js'), 'playground', '--port', '0'],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--no-sandbox'],
  });
  try {
    const { value: line } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
    const url = /http:\S+/.exec(line as string)![0];
    yield* loading('playground', url, browser, quick ? 2 : 10);
    for (const [nodes, target] of [
      [1000, 60],
      [20_000, 20],
    ] as const) {
      const frames = await framesPerSecond(browser, `${url}#v1&nodes=${nodes}`);
      yield {
        what: `drawn frames of the playground with ${count(nodes)} nodes`,
        on: ON,
        measured: `${frames.toFixed(0)}/s`,
        target: `≥ ${target}/s`,
        met: Math.round(frames) >= target,
      };
    }
    const runs = quick ? 2 : 10;
    yield* dashboard(browser, ON, (address) => loading('dashboard', address, browser, runs));
  } finally {
    await browser.close();
    server.kill();
  }
}

/** Measures first paint and weight of a page that the browser has never opened. */
export async function* loading(
  name: string,
  url: string,
  browser: Browser,
  runs: number,
): AsyncIterable<Measurement> {
  const paints: number[] = [];
  let bytes = 0;
  for (let run = 0; run < runs; run++) {
    const page = await open(browser, url);
    paints.push(await page.evaluate(FIRST_PAINT));
    await page.waitForTimeout(SETTLED_MS);
    bytes = await page.evaluate(
      `performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)`,
    );
    await page.context().close();
  }
  const paintMs = median(sorted(paints));
  yield {
    what: `first paint of the ${name}`,
    on: `${ON}, median of ${runs}`,
    measured: `${paintMs.toFixed(0)} ms`,
    target: '< 1,000 ms',
    met: paintMs < 1000,
  };
  yield {
    what: `weight of the ${name}, compressed`,
    on: ON,
    measured: `${(bytes / 1000).toFixed(0)} kB`,
    target: '',
  };
}

/** Counts drawn frames while the news spreads so fast that each frame differs. */
async function framesPerSecond(browser: Browser, url: string): Promise<number> {
  const page = await open(browser, url);
  await page.getByText('Share this run').click();
  await page.getByTestId('trace-hash').waitFor(); // The run is computed.
  const rates: number[] = [];
  for (let run = 0; run < 9; run++) {
    await page.getByLabel('Time').fill('500'); // Also pauses.
    await page.getByRole('button', { name: 'Play' }).click();
    rates.push(await page.evaluate(COUNT_FRAMES));
  }
  await page.context().close();
  return median(sorted(rates));
}

async function open(browser: Browser, url: string): Promise<Page> {
  const context = await browser.newContext({ locale: 'en-US' });
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

/** Runs in the page. Its security policy forbids `waitForFunction`. */
const FIRST_PAINT = `new Promise((resolve) => {
  const observer = new PerformanceObserver((list) => {
    for (const { startTime } of list.getEntriesByName('first-contentful-paint')) resolve(startTime);
  });
  observer.observe({ type: 'paint', buffered: true });
})`;

/** Runs in the page. Measures from the first frame to the last, so no part of a frame is missed. */
const COUNT_FRAMES = `new Promise((resolve) => {
  const { prototype } = CanvasRenderingContext2D;
  const { putImageData } = prototype;
  const times = [];
  prototype.putImageData = function (...given) {
    times.push(performance.now());
    putImageData.apply(this, given);
  };
  setTimeout(() => {
    prototype.putImageData = putImageData;
    resolve(((times.length - 1) * 1000) / (times.at(-1) - times[0]));
  }, 600);
})`;
