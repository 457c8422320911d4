// `npm run screenshots`: takes the pictures of the web pages for the docs. Needs Chromium,
// pngquant, zopflipng and a Chinese font.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';
import { ensureBuilt, root } from './checkout.mjs';

const PLAYGROUND = ['dist/cli/main.js', 'playground', '--port', '0'];

/** Pages with their command, what happens on them, and the height of the picture. */
const PICTURES = {
  'playground-packets': {
    command: PLAYGROUND,
    link: '#v1&question=members&preset=consul&nodes=8&loss=0.1&latency=100&do=crash:7@5000',
    height: 800,
    async prepare(page) {
      await page.getByText('100 runs').waitFor();
      await page.getByLabel('Time', { exact: true }).fill('10540');
    },
  },
  'playground-lesson': {
    command: PLAYGROUND,
    link: '#v1&lesson=failures&step=heartbeat',
    height: 700,
    hasChinese: true,
    async prepare(page) {
      await page.locator('.moments button').nth(1).click();
      await page.locator('.tables .is-suspect').first().waitFor();
    },
  },
  dashboard: {
    command: [
      'scripts/crowd.mjs',
      'lost-zone',
      '1000',
      '--name',
      'ops',
      '--tag',
      'zone=eu-west-1a',
    ],
    link: '',
    height: 770,
    hasChinese: true,
    async prepare(page) {
      await page.locator('.group.dead').waitFor();
      await page.waitForTimeout(10_000); // The failure gets a realistic age.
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
  const server = spawn(process.execPath, command, { cwd: root });
  server.stderr.resume(); // A full pipe would block the agent's log.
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
  await once(server, 'exit'); // The next agent has the same name.
  // Reduces the colours, because the pictures are part of the package.
  execFileSync('pngquant', ['--force', '--nofs', '--speed=1', '--output', path, '64', path]);
  execFileSync('zopflipng', ['-y', '-m', path, path]);
}

/** Returns the first address that a program prints. */
async function addressIn(output) {
  for await (const line of createInterface(output)) {
    const address = /http:[^\s"]+/.exec(line);
    if (address !== null) return address[0];
  }
  throw new Error('the program printed no address');
}
