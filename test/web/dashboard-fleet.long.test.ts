/** The dashboard of a real agent in a large fleet. */
import type { Page } from 'playwright-core';
import { expect, test, type TestContext } from 'vitest';
import type { CrowdOptions } from '../support/crowd/crowd.ts';
import { FLEETS } from '../support/crowd/fleets.ts';
import { startCrowd } from '../support/crowd/start-crowd.ts';
import { Program } from '../support/program.ts';
import { accessibilityProblems, TestBrowser } from './browser.ts';
import { member } from './dashboard-page.ts';

const program = new Program();
const browser = new TestBrowser();

async function openFleet(context: TestContext, size: number, options?: CrowdOptions) {
  const crowd = await startCrowd(context, size, options);
  const { http } = await program.agent('ops', ['--http', '0', ...crowd.agentFlags]);
  return { crowd, page: await browser.open(context, http!) };
}

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const listed = async (page: Page): Promise<number> =>
  Number(await page.locator('.members').getAttribute('aria-rowcount')) - 1;

test('a lost zone is named, grouped, and counted against its services', async (context) => {
  const { crowd, page } = await openFleet(context, 1000, FLEETS['lost-zone']);
  const paths = new Set<string>();
  page.on('request', (request) => paths.add(new URL(request.url()).pathname));
  await page.getByText('1,012 of 1,012 healthy').waitFor();
  await FLEETS['lost-zone'].play(crowd);
  await page.getByRole('heading', { name: /^300 of 1,001 .*zone=eu-west-1c/ }).waitFor();
  await page.locator('.health .failing', { hasText: '700 of 1,012 healthy' }).waitFor();
  await button(page, 'zone=eu-west-1c 300 dead').press('Enter');
  await expect.poll(async () => listed(page)).toBe(300);
  expect(await accessibilityProblems(page)).toEqual([]);

  await page.getByLabel('Group by').selectOption('role');
  await button(page, 'role=search 30 dead 70 alive').click();
  await expect.poll(async () => listed(page)).toBe(100);
  await button(page, 'Remove the filter role=search').click();
  await expect.poll(async () => listed(page)).toBe(1001);
  await member(page, / dead/).first().getByRole('link').click();
  await page.getByText('its member is dead').first().waitFor();
  expect(paths).not.toContain('/v1/services');

  await page.getByRole('link', { name: 'Services' }).click();
  await page.getByRole('heading', { name: 'billing 0 of 12 healthy, 12 lost' }).waitFor();
  await button(page, 'Show more (275 hidden)').click();
  await expect.poll(async () => page.locator('tbody tr').count()).toBe(4 * 5 + 100);
});

test('1,000 members: the table draws those in sight, and finds the others', async (context) => {
  const { crowd, page } = await openFleet(context, 999, {
    profile: (_, i) => ({ name: `node-${i + 1}`, tags: { zone: `z${(i + 1) % 3}` }, services: [] }),
  });
  await button(page, '1,000 alive').waitFor();
  expect(await page.getByRole('row').count()).toBeLessThan(100);
  await crowd.leave([crowd.members[776]!]);
  await button(page, '1 left').click();
  await member(page, /^node-777 left/).waitFor();
  await button(page, '1 left').click();
  await page.getByRole('searchbox').fill('node-99 zone=z0');
  await expect.poll(async () => page.getByRole('row').count()).toBe(6);
});

test('rollouts count running members only, and a crash loop stands out', async (context) => {
  const { crowd, page } = await openFleet(context, 60);
  await crowd.replace(crowd.members.slice(0, 40), { version: '3' });
  await crowd.replace(crowd.members.slice(0, 40), { version: '4' });
  await button(page, 'version=4 40 alive').waitFor();
  const versions = page.locator('.tag-filter button', { hasText: 'version' });
  expect(await versions.allTextContents()).toEqual(['version=2.14.0 (20)', 'version=4 (40)']);
  expect(await page.locator('.group', { hasText: 'version=3' }).count()).toBe(0);
  await page.locator('.headline.ok').waitFor();

  await FLEETS['crash-loop'].play(crowd);
  await page.locator('.headline.warning h2', { hasText: /worker-3.* 10 times/ }).waitFor();
  await page.locator('.health .warning', { hasText: 'worker-3' }).waitFor();
  await page.locator('.group.flapping').waitFor();
  expect(await page.getByRole('row').nth(1).textContent()).toMatch(/^worker-3.*10 failures/);
});

test('old failures are counted, but turn nothing red', async (context) => {
  const crowd = await startCrowd(context, 60, { profile: () => ({ tags: {} }) });
  await crowd.fail(crowd.members.slice(50), { ageMs: 20 * 60_000 });
  const { http } = await program.agent('ops', ['--http', '0', ...crowd.agentFlags]);
  const page = await browser.open(context, http!);
  await button(page, 'All members 51 alive 10 failed earlier').waitFor();
  await page.locator('.health .ok', { hasText: '10 failed earlier' }).waitFor();
  expect(await page.locator('.failing, .warning').count()).toBe(0);
});

test('long tags with markup and escape codes stay text, and fit a phone', async (context) => {
  const odd = `<img src=x>\u001B[31m\u202E${'w'.repeat(200)}`;
  const { crowd, page } = await openFleet(context, 60, {
    profile: (_, i) => ({ tags: { '<img>\u202E': i < 20 ? odd : 'plain' } }),
  });
  await page.setViewportSize({ width: 360, height: 640 });
  await crowd.fail(crowd.members.slice(0, 20));
  await page.locator('.headline h2', { hasText: '<img src=x>' }).waitFor();
  await page.locator('.group.dead').click();
  await expect.poll(async () => listed(page)).toBe(20);
  expect(await page.locator('img').count()).toBe(0);
  for (const code of ['\u001B', '\u202E']) expect(await page.content()).not.toContain(code);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
});
