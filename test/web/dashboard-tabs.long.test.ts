/** Tabs of one browser share six connections to an agent. */
import type { Page, Request } from 'playwright-core';
import { expect, test } from 'vitest';
import { Agents } from '../agent/agents.ts';
import { PATIENT, TestBrowser } from './browser.ts';

const agents = new Agents();
const browser = new TestBrowser();

/** A headless browser never hides a tab. */
async function setHidden(page: Page, isHidden: boolean): Promise<void> {
  await page.evaluate(`{
    Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }`);
}

test('a hidden tab holds no stream, and catches up when it is shown', async (context) => {
  const { address, agent, client } = await agents.start({ name: 'a', http: '0' });
  const page = await browser.open(context, 'about:blank');
  const streams = new Set<Request>();
  page.on('request', (request) => /events|watch/.test(request.url()) && streams.add(request));
  page.on('requestfailed', (request) => streams.delete(request));
  await page.goto(`${agent.url}/#/map`);
  await page.getByText('The map is empty.').waitFor();
  await expect.poll(() => streams.size, PATIENT).toBe(2);
  await setHidden(page, true);
  await agents.start({ name: 'b', seeds: [address] });
  await client.set('map', 'missed', 1);
  await page.waitForResponse(/\/v1\/info/);
  await expect.poll(() => streams.size, PATIENT).toBe(0);
  await setHidden(page, false);
  await page.getByRole('cell', { name: 'missed', exact: true }).waitFor();
  await page.getByRole('link', { name: 'Events' }).click();
  await page.getByText(/^b joined at/).waitFor();
});

test('a visible tab gives up its stream if no connection is left for requests', async (context) => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  await client.publish('deploys', { value: 1, trace: true });
  const page = await browser.open(context, `${agent.url}/#/events`);
  await page.getByText(/^joined at/).waitFor();
  // Stands in for five other windows.
  await page.evaluate(`(async () => {
    const open = () => fetch('/v1/events', { cache: 'no-store' });
    window.held = await Promise.all(Array.from({ length: 5 }, open));
  })()`);
  await page.getByRole('link', { name: 'Traces' }).click();
  await page.getByRole('link', { name: 'deploys' }).waitFor();
});
