// `npm run screenshots`: takes the pictures of the web pages for the docs. Needs Chromium,
// pngquant, zopflipng and a Chinese font.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';
import { ensureBuilt, root } from './checkout.mjs';

/** Pages with their command, what happens on them, and the height of the picture. */
const PICTURES = {
  'playground-packets': {
    command: ['playground', '--port', '0'],
    link: '#v1&question=members&preset=consul&nodes=8&loss=0.1&latency=100&do=crash:7@5000',
    height: 800,
    async prepare(page) {
      await page.getByText('100 runs').waitFor();
      await page.getByLabel('Time', { exact: true }).fill('10540');
    },
  },
  'playground-lesson': {
    command: ['playground', '--port', '0'],
    link: '#v1&lesson=failures&step=heartbeat',
    height: 700,
    hasChinese: true,
    async prepare(page) {
      await page.locator('.moments button').nth(1).click();
      await page.locator('.tables .is-suspect').first().waitFor();
    },
  },
  dashboard: {
    command: ['demo'],
    link: '',
    height: 770,
    hasChinese: true,
    async prepare(page) {
      for (const name of ['fir', 'oak', 'yew']) {
        await page
          .getByRole('row', { name })
          .getByText(/alive|在线/)
          .waitFor();
      }
      await page.getByRole('button', { name: /(Kill|杀死) elm/ }).click();
      await page
        .getByRole('row', { name: 'elm' })
        .getByText(/dead|已死亡/)
        .waitFor();
      await page.waitForTimeout(10_000); // Each living member gets a round-trip time.
    },
  },
};

ensureBuilt();
const folder = join(root, 'docs', 'images');
mkdirSync(folder, { recursive: true });
const wanted = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
for (const [name, picture] of Object.entries(PICTURES)) {
  if (wanted.length > 0 && !wanted.includes(name)) continue;
  await take(name, 'en-US', picture);
  if (picture.hasChinese) await take(`${name}.zh-CN`, 'zh-CN', picture);
}
await browser.close();

async function take(name, locale, { command, height, link, prepare }) {
  const server = spawn(process.execPath, [join(root, 'dist', 'cli', 'main.js'), ...command]);
  process.on('exit', () => server.kill('SIGINT')); // Also after an error.
  const page = await browser.newPage({ viewport: { width: 1200, height }, locale });
  await page.goto(`${await addressIn(server.stdout)}${link}`);
  await prepare(page);
  await page.evaluate('document.activeElement.blur()');
  await page.mouse.move(0, 0);
  await page.waitForTimeout(500); // The last frame is drawn.
  const path = join(folder, `${name}.png`);
  await page.screenshot({ path });
  await page.close();
  server.kill('SIGINT');
  await once(server, 'exit'); // The next demo needs the same ports.
  // Reduces the colours, because the pictures are part of the package.
  execFileSync('pngquant', ['--force', '--nofs', '--speed=1', '--output', path, '64', path]);
  execFileSync('zopflipng', ['-y', '-m', path, path]);
}

/** Returns the first address that a program prints. */
async function addressIn(output) {
  for await (const line of createInterface(output)) {
    const address = /http:\S+/.exec(line);
    if (address !== null) return address[0];
  }
  throw new Error('the program printed no address');
}
