/** The dashboard in a real browser, with real agents. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { accessibilityProblems, TestBrowser } from './browser.ts';
import { Agents } from '../agent/agents.ts';
import { listAllNodes } from '../support/list-all-nodes.ts';
import { silentAddress } from '../support/silent-address.ts';
import { Program } from '../support/program.ts';
import { agentStarter, member } from './dashboard-page.ts';

const program = new Program();
const agents = new Agents();
const browser = new TestBrowser();
const start = agentStarter(program);

test('a frozen agent becomes suspect, then dead, and a crash is explained', async (context) => {
  const [a, b, c] = await start(['a', 'b', 'c', 'd']);
  const page = await browser.open(context, a!.http);
  await member(page, /^b alive/).waitFor();
  // A suspicion can be shorter than the time between two looks at the page.
  const statuses = page.evaluate(`(async () => {
    const seen = [];
    while (seen.at(-1) !== 'dead') {
      await new Promise(requestAnimationFrame);
      const rows = [...document.querySelectorAll('.members tbody tr')];
      const row = rows.find((one) => one.querySelector('.name').textContent === 'b');
      const status = row.querySelector('.status').textContent;
      if (seen.at(-1) !== status) seen.push(status);
    }
    return seen;
  })()`);
  b!.kill('SIGSTOP');
  expect(await statuses).toEqual(['alive', 'suspect', 'dead']);
  // The suspicion after a crash can end before the page is drawn again.
  c!.kill();
  await member(page, /^c dead/).waitFor();
  await page.getByRole('link', { name: 'c is dead' }).waitFor();
  await page.getByRole('link', { name: 'Events', exact: true }).click();
  await page
    .getByText(/^suspected by/)
    .first()
    .waitFor();
  await page.getByRole('link', { name: 'c', exact: true }).first().click();
  await page.getByText('Check whether its process is still running').waitFor();
});

test('keys of the map are written, shown and deleted', async (context) => {
  const [a, b] = await start(['a', 'b']);
  const page = await browser.open(context, `${a!.http}/#/map`);
  await page.getByText('The map is empty.').waitFor();
  await page.getByLabel('Key').fill('x');
  await page.getByLabel('Value').fill('{"n":1}');
  await page.keyboard.press('Enter');
  await page.getByRole('row', { name: /^x \{ "n": 1 \}/ }).waitFor();
  await fetch(`${b!.http}/v1/map/y`, { method: 'PUT', body: '"from b"' });
  await page.getByRole('row', { name: /^y "from b"/ }).waitFor();
  await page.getByRole('searchbox').fill('X');
  await expect.poll(async () => page.getByRole('row').count()).toBe(2);
  await page.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
  await page.getByText('No matching keys.').waitFor();
});

test('the page of locks shows what blocks them, then holders and waiters', async (context) => {
  const listed = [await silentAddress()];
  listAllNodes(listed);
  const a = await agents.start({ name: 'a', http: '0' });
  const b = await agents.start({ name: 'b', seeds: [a.address] });
  const page = await browser.open(context, `${a.agent.url}/#/locks`);
  await page.getByText('Locks have not been used yet.').waitFor();
  const stop = new AbortController();
  const held = a.agent.cluster.lock('<b>x', async () => once(stop.signal, 'abort'));
  await page.getByRole('row', { name: listed[0]! }).waitFor();
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('link', { name: 'See why' }).click();
  listed.pop();
  await page.getByRole('row', { name: /^<b>x a [\d:]+ for .* \d+ –$/ }).waitFor();
  const waited = b.agent.cluster.lock('<b>x', () => {});
  await page.getByRole('row', { name: /^<b>x a [\d:]+ for .* \d+ b$/ }).waitFor();
  expect(await accessibilityProblems(page)).toEqual([]);
  stop.abort();
  await Promise.all([held, waited]);
  await page.getByText('No locks are held.').waitFor();
  await page.close(); // Otherwise it reports the end of its agent as an error.
});

test('the page of services shows health, and why a check fails', async (context) => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const page = await browser.open(context, `${agent.url}/#/services`);
  await page.getByText('No services yet.').waitFor();
  agent.cluster.services.offer('<b>x', { port: 80 });
  agent.cluster.services.offer('<b>x', {
    port: 81,
    check: () => Promise.reject(new Error('<i>y')),
  });
  await page.getByRole('heading', { name: '<b>x 1 of 2 healthy' }).waitFor();
  await page.getByRole('row', { name: /^a \S+:81.*failing <i>y/ }).waitFor();
  for (let i = 0; i < 101; i++) agent.cluster.services.offer(`${i}`, { port: 1 });
  await page.getByText('2 more are hidden').waitFor();
  expect(await page.locator('main h2').nth(1).textContent()).toContain('<b>x');
  await page.getByRole('searchbox').fill('99');
  await page.getByRole('heading', { name: '99 1 of 1 healthy' }).waitFor();
  expect(await accessibilityProblems(page)).toEqual([]);
  await page.close();
});

test('tags filter members, `..` has a page, and no text reverses a line', async (context) => {
  const odd = 'x\u202Ey';
  const a = await agents.start({ name: odd, http: '0', tags: { role: 'web-2' } });
  const { agent } = await agents.start({ name: '..', seeds: [a.address], tags: { role: 'web' } });
  agent.cluster.state.set(odd, odd);
  await agent.cluster.map.set(odd, odd);
  agent.cluster.services.offer(odd, {
    port: 1,
    tags: { [odd]: odd },
    check: () => Promise.reject(new Error(odd)),
  });
  const page = await browser.open(context, a.agent.url!);
  const tag = page.getByRole('button', { name: 'role=web (1)' });
  await tag.click();
  await member(page, /web-2/).waitFor({ state: 'detached' });
  expect(await accessibilityProblems(page)).toEqual([]);
  await tag.click();
  await member(page, /web-2/).waitFor();
  for (const [hash, place] of [
    ['overview', '.members'],
    ['members/..', '.member .entries:not(.instances)'],
    ['members/..', '.member .instances'],
    ['overview', '.health'],
    ['services', '.services [lang]'],
    ['map', '.map .entries'],
  ] as const) {
    await page.goto(`${a.agent.url}/#/${hash}`);
    await page.locator(place, { hasText: String.raw`x\u{202e}y` }).waitFor();
    expect(await page.content()).not.toContain('\u202E');
  }
  await page.close();
});
