/** Served skills on the dashboard. */
import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { Agents } from '../agent/agents.ts';
import { accessibilityProblems, PATIENT, TestBrowser } from './browser.ts';

const agents = new Agents();
const browser = new TestBrowser();
const LONG = { timeoutMs: 600_000 };

async function start() {
  const { address, agent } = await agents.start({
    name: 'a',
    http: '0',
    logger: SILENT,
    leaveTimeoutMs: 1,
  });
  const { services } = agent.cluster;
  const send = (skill: string) => services.send(skill, 1, LONG).catch(() => {});
  return { address, send, services, url: agent.url! };
}

test('a skill that always throws shows its failures as text', async (context) => {
  const { send, services, url } = await start();
  services.serve('<b>x</b>', () => Promise.reject(new Error('<img src=x> is down')));
  for (let i = 0; i < 3; i++) await send('<b>x</b>');
  const page = await browser.open(context, url);
  await page.getByRole('link', { name: '"<b>x</b>" keeps failing on a' }).click();
  const row = page.getByRole('row', { name: /(resting|failing).*3 of the last 3 failed/ });
  await row.waitFor();
  await page.getByRole('row', { name: /ago: <img src=x> is down/ }).waitFor();
  expect(await page.locator('main').textContent()).not.toMatch(/Load|127\.0\.0\.1|healthy/);
  expect(await page.locator('main img, main b').count()).toBe(0);
  expect(await accessibilityProblems(page)).toEqual([]);
  await row.getByRole('link', { name: 'a', exact: true }).click();
  await page.getByRole('row', { name: /^<b>x<\/b>.*3 of the last 3 failed/ }).waitFor();
});

test('a busy skill shows its backlog, and stays listed without an instance', async (context) => {
  const { send, services, url } = await start();
  const offer = services.serve('think', ({ signal }) => once(signal, 'abort'), { concurrency: 2 });
  for (let i = 0; i < 5; i++) void send('think');
  const page = await browser.open(context, `${url}/#/services`);
  await page.getByRole('row', { name: /busy 2 of 2 running/ }).waitFor();
  await page.locator('.call-figures', { hasText: 'Waiting3' }).waitFor();
  offer.withdraw();
  await page.getByRole('heading', { name: 'think no instance' }).waitFor();
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.locator('.headline.warning', { hasText: '3 calls are waiting for "think"' }).waitFor();
});

test('calls that end early, and a long one, are in the figures', async (context) => {
  const { send, services, url } = await start();
  const [stop, late] = [new AbortController(), new AbortController()];
  services.serve('think', ({ payload, signal }) => {
    if (payload === 'cancel') stop.abort();
    if (payload === 'time out') late.abort(new DOMException('late', 'TimeoutError'));
    return once(signal, 'abort');
  });
  await services.send('think', 'cancel', { signal: stop.signal }).catch(() => {});
  await services.send('think', 'time out', { signal: late.signal }).catch(() => {});
  void send('think');
  const page = await browser.open(context, `${url}/#/services`);
  const name = /1 of 1 running.*the oldest for .*1 of the last 2 failed.*1 cancelled/;
  await page.getByRole('row', { name }).waitFor();
  await page.getByRole('row', { name: /the call timed out after running/ }).waitFor();
});

test("an instance that doesn't answer doesn't look healthy", async (context) => {
  const { address, url } = await start();
  const { agent } = await agents.start({ name: 'b', seeds: [address], logger: SILENT });
  agent.cluster.services.serve('think', () => {});
  const page = await browser.open(context, `${url}/#/services`);
  await page.getByRole('heading', { name: 'think 1 of 1 healthy' }).waitFor();
  vi.spyOn(agent.cluster.services, 'report').mockReturnValue(new Promise(() => {}) as never);
  await page.getByRole('heading', { name: /^think .* calls are unknown for 1/ }).waitFor();
  await page.getByRole('row', { name: /^b .*unknown/ }).waitFor();
  await page.getByText("1 member that didn't answer: b.").waitFor();
});

test("waits are lower bounds while a caller doesn't answer", async (context) => {
  const { address, send, services, url } = await start();
  const { agent } = await agents.start({ name: 'b', seeds: [address], logger: SILENT });
  services.serve('think', ({ signal }) => once(signal, 'abort'), { concurrency: 1 });
  for (let i = 0; i < 3; i++) void send('think');
  vi.spyOn(agent.cluster.services, 'report').mockReturnValue(new Promise(() => {}) as never);
  const page = await browser.open(context, `${url}/#/services`);
  const figures = async () => page.locator('.call-figures dd').allTextContents();
  const bounds = ['1 / 1', '≥ 2', expect.stringMatching(/^≥ /), 'unknown', '–'];
  await expect.poll(figures, PATIENT).toEqual(bounds);
});

test('advice shows code as code, and names keep their backticks', async (context) => {
  const { services, url } = await start();
  const skill = 'a `b` `c';
  services.serve(skill, () => {});
  await services.send(skill, 1, { where: { zone: 'none' }, timeoutMs: 100 }).catch(() => {});
  const page = await browser.open(context, url);
  for (const place of ['.headline', '.troubles']) {
    const advice = page.locator(place, { hasText: 'No instance has the tags in where.' });
    expect(await advice.innerText()).toContain(skill);
    expect(await advice.locator('code').allTextContents()).toEqual(['where']);
    await page.getByRole('link', { name: 'Services', exact: true }).click();
  }
});
