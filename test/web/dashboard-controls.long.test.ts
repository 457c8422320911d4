/** The dashboard's buttons, search boxes and value fields. */
import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { Agents } from '../agent/agents.ts';
import { firstLine, Program } from '../support/program.ts';
import { accessibilityProblems, PATIENT, TestBrowser } from './browser.ts';
import { member } from './dashboard-page.ts';

const program = new Program();
const agents = new Agents();
const browser = new TestBrowser();

/** A double click whose second half comes only after the page has reacted to the first. */
async function slowDoubleClick(button: Locator, reaction: Locator): Promise<void> {
  const { mouse } = button.page();
  await button.click();

  await reaction.and(button.page().locator(':enabled')).hover();
  await mouse.down({ clickCount: 2 });
  await mouse.up({ clickCount: 2 });
}

/** Collects the bodies of the page's requests to change something. */
function watchWrites(page: Page): unknown[] {
  const writes: unknown[] = [];
  page.on('request', (request) => {
    if (request.method() !== 'GET' && !request.url().endsWith('/traces'))
      writes.push(request.postDataJSON());
  });
  return writes;
}

test('a typed event is sent once, and a missing event has no tree', async (context) => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const page = await browser.open(context, `${agent.url}/#/traces`);
  const writes = watchWrites(page);
  const publish = page.getByRole('button', { name: 'Publish' });
  await page.getByLabel('Topic').fill('deploys');
  await publish.click(); // Without a value.
  await page.getByLabel('Value').fill('{"n":1}');
  await publish.dblclick();
  await page.getByRole('heading', { name: 'deploys' }).waitFor();
  await page.getByLabel('Value').press('Enter');
  await page.getByLabel('Topic').fill('second');
  await page.getByLabel('Value').fill('"2"');
  await page.evaluate('for (const _ of [1, 2]) document.forms[0].requestSubmit()');
  await page.getByRole('heading', { name: 'second' }).waitFor();
  expect(writes).toEqual([{ n: 1 }, '2'].map((value) => ({ value, trace: true })));
  expect(await accessibilityProblems(page)).toEqual([]);

  page.removeAllListeners('console'); // Chromium reports each refused request.
  for (const missing of ['a/99', 'nobody/1', 'a/x']) {
    await page.getByRole('link', { name: 'deploys' }).click();
    await page.getByRole('heading', { name: 'deploys' }).waitFor();
    await page.evaluate(`location.hash = '#/traces/${missing}'`);
    await page.getByText('no trace of that event').waitFor();
    expect(await page.locator('.trace').count()).toBe(0);
  }
  await page.close();
});

test('a shown value can be typed back, and a double click confirms nothing', async (context) => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const { map } = agent.cluster;
  const page = await browser.open(context, `${agent.url}/#/map`);
  const write = async (key: string, text: string) => {
    await page.getByLabel('Key').fill(key);
    await page.getByLabel('Value').fill(text);
    await page.keyboard.press('Enter');
  };
  for (const [i, value] of ['hello', '5', '', { text: 'a  b\u202E\n' }].entries()) {
    await map.set(`shown${i}`, value);
    await write(
      `typed${i}`,
      await member(page, RegExp(`^shown${i}`))
        .locator('code')
        .innerText(),
    );
    await expect.poll(() => map.get(`typed${i}`), PATIENT).toEqual(value);
    await expect.poll(async () => page.getByLabel('Key').inputValue(), PATIENT).toBe('');
  }
  const writes = watchWrites(page);
  await write('broken', '{"a":1,}');
  await page.getByRole('alert').getByText('invalid JSON').waitFor();
  const remove = { name: 'Delete' };
  const confirm = page.getByRole('dialog').getByRole('button', remove);
  await slowDoubleClick(page.getByRole('button', remove).first(), confirm);
  await page.getByRole('button', { name: 'Cancel' }).click();
  expect(writes).toEqual([]);
  await page.close();
});

test('every page finds whole tags, and says when nothing matches', async (context) => {
  const tags = { a: ['1.2', 'web'], b: ['1.20', 'db'], c: ['1.20', 'cache'] } as const;
  const seeds: string[] = [];
  const urls = [];
  for (const [name, [version, role]] of Object.entries(tags)) {
    const options = { name, http: '0', seeds: [...seeds], tags: { version, role } };
    const { address, agent } = await agents.start(options);
    agent.cluster.services.offer('api', { port: 80, tags: { version } });
    seeds.push(address);
    urls.push(agent.url!);
  }
  const page = await browser.open(context, urls[0]!);
  await page.getByRole('button', { name: 'role=db (1)' }).waitFor();
  for (const [name, list] of [
    ['Overview', '.members tbody'],
    ['Services', '.instances tbody'],
    ['Events', '.events'],
  ] as const) {
    await page.getByRole('link', { name, exact: true }).first().click();
    await page.locator('nav [aria-current]', { hasText: name }).waitFor();
    const found = async () => new Set(await page.locator(`${list} a`).allTextContents());
    await page.getByRole('searchbox').fill('version=1.20');
    await expect.poll(found, PATIENT).toEqual(new Set(['b', 'c']));
    await page.getByRole('searchbox').fill('version=1.2');
    await expect.poll(async () => (await found()).isSubsetOf(new Set(['a'])), PATIENT).toBe(true);
    await page.getByRole('searchbox').fill('version=1');
    await page.getByText(/^No matching/).waitFor();
  }
  await page.close();
});

test('the demo goes on after a double click, and after all nodes are killed', async (context) => {
  const demo = program.spawn(['demo', '--nodes', '3', '--port', '0', '--lang', 'en']);
  const [link, url, token] = /(http:\S+)\/#token=(\S+)/.exec(await firstLine(demo))!;
  // The first action ends the demo's script, which would kill a node itself.
  const headers = { authorization: `Bearer ${token}` };
  const post = async (command: object) =>
    fetch(`${url}/v1/demo`, { method: 'POST', headers, body: JSON.stringify(command) });
  await post({ action: 'heal' });
  const page = await browser.open(context, link);
  page.removeAllListeners('console'); // Chromium reports each refused request.
  const button = (name: string) => page.getByRole('button', { name });
  const writes = watchWrites(page);
  const names = ['ash', 'elm', 'fir'];
  for (const name of names)
    await slowDoubleClick(button(`Kill ${name}`), button(`Restart ${name}`));
  expect(writes).toEqual(names.map((node) => ({ action: 'kill', node })));
  await page.reload();
  await page.getByText('All processes are stopped').waitFor();
  for (const name of ['elm', 'fir']) {
    await button(`Restart ${name}`).click();
    await member(page, RegExp(`^${name} alive`)).waitFor();
  }
  for (const node of names) await post({ action: 'kill', node }); // As from another tab.
  await page.getByText('All processes are stopped').waitFor();
  await page.close();
});

test('a trace keeps its link after its publisher restarts', async (context) => {
  const { address, agent, client } = await agents.start({ name: 'a', http: '0' });
  for (const [i, topic] of ['first', 'second'].entries()) {
    const b = await agents.start({ name: 'b', seeds: [address] });
    await b.client.publish(topic, { value: 1, trace: true });
    await expect.poll(async () => client.traced(), PATIENT).toHaveLength(i + 1);
    if (topic === 'first') await Promise.all([b.agent.cluster.leave(), b.agent.ended()]);
  }
  const page = await browser.open(context, `${agent.url}/#/traces`);
  await page.getByRole('heading', { name: 'second' }).waitFor();
  const first = page.getByRole('listitem').filter({ hasText: 'from b, before it restarted' });
  await first.getByRole('link').click();
  await page.getByRole('heading', { name: 'first' }).waitFor();
  await page.getByText("The publisher didn't report").waitFor();
  expect(await page.locator('li [aria-current]').allTextContents()).toEqual(['first']);
});

test('saving the settings keeps what another client has changed', async (context) => {
  const tags = { edited: '1', removed: '1', theirs: '1', gone: '1' };
  const options = { name: 'a', http: '0', tags, allowImpairments: true };
  const { agent, client } = await agents.start(options);
  const page = await browser.open(context, `${agent.url}/#/settings`);
  const confirm = async (name: string) => {
    await page.getByRole('button', { name }).click();
    await page.getByRole('dialog').getByRole('button', { name }).click();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
  };
  await page.getByLabel('One per line').fill('edited=2\ntheirs=1\ngone=1\nmine=1');
  await client.changeTags({ theirs: '2', added: '1' }, ['gone']);
  await client.impair({ jitterMs: 1 });
  await confirm('Apply');
  expect(await client.impairments()).toEqual({ jitterMs: 1, loss: 0.1 });
  await confirm('Save tags');
  expect(await client.tags()).toEqual({ edited: '2', theirs: '2', added: '1', mine: '1' });
});

test('keys are sorted, including those that arrive later', async (context) => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  for (const key of ['k10', 'z', 'k2'])
    for (const scope of ['map', 'state'] as const) await client.set(scope, key, 1);
  const page = await browser.open(context, `${agent.url}/#/members/a`);
  const keys = async () => page.locator('.entries td:first-child bdi').allTextContents();
  await expect.poll(keys, PATIENT).toEqual(['k2', 'k10', 'z']);
  await page.getByRole('link', { name: 'Map' }).click();
  await page.locator('.map .entries').waitFor();
  await client.set('map', 'b', 1);
  await expect.poll(keys, PATIENT).toEqual(['b', 'k2', 'k10', 'z']);
});
