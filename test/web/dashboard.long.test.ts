/** The dashboard in a real browser, with real agents. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Agent } from '../../src/agent/agent.ts';
import { accessibilityProblems, TestBrowser } from './browser.ts';
import { OPEN_HTTP } from '../support/open-http.ts';
import { firstLine, Program } from '../support/program.ts';
import { agentStarter, member, startRelay } from './dashboard-page.ts';
import { printable } from '../../src/core/printable.ts';

const program = new Program();
const browser = new TestBrowser();
const start = agentStarter(program);

test('a member that loses most packets is shown as unsound', async (context) => {
  const [a] = await start(['a', 'b', 'c', 'd', 'e', 'f']);
  const page = await browser.open(context, a!.http);
  program.run(['impair', '--name', 'f', '--loss', '0.7']);
  await member(page, /^f unsound/)
    .getByRole('link')
    .click({ timeout: 120_000 });
  await page.getByText(/^f is unsound: it is running/).waitFor();
  expect(await accessibilityProblems(page)).toEqual([]);
});

test('names, tags and values stay text', async (context) => {
  const image = '<img src=x onerror=alert(1)>';
  const hostile = ['a', image, '\u202Etxt.exe', '"><script>alert(1)</script>'];
  const [a] = await start(hostile, ['--tag', `note=${image}`]);
  const page = await browser.open(context, a!.http);
  page.on('dialog', () => expect.fail('a script ran'));
  for (const name of hostile.map(printable)) {
    await page.getByRole('table').getByRole('link', { name, exact: true }).click();
    await page.getByRole('heading', { name, exact: true }).waitFor();
    await page.getByText(image, { exact: true }).first().waitFor();
    await page.goBack();
  }
  expect(await page.locator('img, main script').count()).toBe(0);
});

test('a large value is cut until a click', async (context) => {
  const [a] = await start(['a']);
  const put = async (key: string, value: unknown) =>
    fetch(`${a!.http}/v1/state/${key}`, { method: 'PUT', body: JSON.stringify(value) });
  await put('large', '<b>'.repeat(22_000));
  const page = await browser.open(context, `${a!.http}/#/members/a`);
  const details = page.locator('details');
  expect((await details.locator('summary').textContent())!.length).toBeLessThan(300);
  await details.locator('summary').click();
  expect(await details.locator('pre').textContent()).toHaveLength(66_002);
});

test.for(['light', 'dark'] as const)(
  'each page is accessible in %s',
  async (colorScheme, context) => {
    const [a, b] = await start(['a', 'b', 'c'], ['--allow-impairments']);
    const event = { value: 1, trace: true };
    await fetch(`${a!.http}/v1/topics/t`, { method: 'POST', body: JSON.stringify(event) });
    const page = await browser.open(context, a!.http, { colorScheme });
    b!.kill();
    await member(page, /^b dead/).waitFor();
    for (const name of [
      'overview',
      'members/b',
      'events',
      'traces',
      'map',
      'services',
      'locks',
      'traffic',
      'settings',
    ]) {
      await page.goto(`${a!.http}/#/${name}`);
      await page.locator('main section').first().waitFor();
      expect({ name, problems: await accessibilityProblems(page) }).toEqual({ name, problems: [] });
    }
  },
);

test('the keyboard is enough to find, sort and evict a member', async (context) => {
  const [a] = await start(['a', 'b', 'c']);
  const page = await browser.open(context, a!.http);
  await page.getByRole('searchbox').focus();
  await page.keyboard.type('b');
  await expect.poll(async () => page.getByRole('row').count()).toBe(2);
  const focused = async () => page.evaluate('document.activeElement.textContent');
  while ((await focused()) !== 'b') await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'b', exact: true }).waitFor();
  while ((await focused()) !== 'Evict') await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.getByText('its process will stop').waitFor();
  expect(await focused()).toBe('Cancel');
  await page.keyboard.press('Shift+Tab');
  await page.keyboard.press('Enter');
  await page.locator('.status.evicted').waitFor();
  expect(await page.getByRole('button', { name: 'Evict' }).count()).toBe(0);
});

test('the nodes of the demo are controlled from the page', async (context) => {
  const demo = program.spawn(['demo', '--nodes', '3', '--lang', 'en']);
  const url = /http:\S+/.exec(await firstLine(demo))!;
  const page = await browser.open(context, url[0]);
  const click = async (name: string) => page.getByRole('button', { name }).click();
  await click('Kill ash'); // The page follows this one.
  await member(page, /^ash dead/).waitFor();
  await page.getByRole('button', { name: 'Restart ash' }).waitFor();
  expect(await page.locator('button.danger').count()).toBe(0);
  expect(await page.locator('.demo button.main').allTextContents()).toEqual(['Restart ash']);
  expect(await page.locator('.picture .placed').count()).toBe(3);
  await click('Restart ash');
  await member(page, /^ash alive/).waitFor();
  await click('Split the network');
  await page.getByRole('button', { name: '3 alive' }).waitFor({ state: 'detached' });
  await click('Heal the network');
  await page.getByRole('button', { name: '3 alive' }).waitFor();
});

test('the dashboard of an application is titled with its cluster', async (context) => {
  const env = {
    HEARSAY_ONE_MACHINE: '1',
    HEARSAY_CLUSTER: 'shop',
  };
  await firstLine(
    program.spawn(['lock', 'x', '--app', '--', 'sh', '-c', 'echo held; sleep 600'], { env }),
  );
  const [url] = /http:\S+/.exec(await firstLine(program.spawn(['dashboard'], { env })))!;
  const page = await browser.open(context, url);
  await page.getByText('1 held, 0 waiting').waitFor();
  await page.locator('.headline.warning').waitFor(); // The command is a guest, not a member.
  await page.getByText('hearsay: shop', { exact: true }).waitFor();
  await page.close();
});

test('the dashboard checks the minimums from --expect, even after a reload', async (context) => {
  const env = { HEARSAY_ONE_MACHINE: '1', HEARSAY_CLUSTER: 'stock' };
  await firstLine(
    program.spawn(['lock', 'x', '--app', '--', 'sh', '-c', 'echo held; sleep 600'], { env }),
  );
  const command = ['dashboard', '--expect', '0', '--expect', 'role=db:1'];
  const [url] = /http:\S+/.exec(await firstLine(program.spawn(command, { env })))!;
  const page = await browser.open(context, url);
  const headline = page.locator('.headline.failing h2', { hasText: '1 member with role=db' });
  await headline.waitFor();
  await page.reload();
  await headline.waitFor();
  await page.locator('.health .failing', { hasText: 'fewer than expected' }).waitFor();
  await page.goto(new URL('/?expect=db', url).href);
  await page.getByRole('alert').getByText(`"db" isn't a whole number`).waitFor();
  await page.close();
});

test('the page says that its agent is gone, and connects again', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, a!.http);
  await member(page, /^a alive/).waitFor();
  page.removeAllListeners('console'); // Chromium reports each lost connection.
  await page.locator('.headline.ok').waitFor();
  a!.kill();
  await page.getByText('The agent is not responding.').waitFor();
  expect(await page.locator('.ok').count()).toBe(0);
  await member(page, /^a alive/).waitFor(); // The last report stays.
  await program.agent('b', ['--http', new URL(a!.http).port, '--insecure']);
  await member(page, /^b alive/).waitFor();
  expect(await page.getByText('The agent is not responding.').count()).toBe(0);
});

test('a stream that a proxy ends is resumed', async (context) => {
  const [a] = await start(['a']);
  const relay = await startRelay(a!.http);
  const page = await browser.open(context, `${relay.url}/#/events`);
  await page.getByText(/^joined at/).waitFor();
  relay.endStreams();
  await program.agent('b', ['--preset', 'local', '--join', a!.address]);
  await page.getByRole('link', { name: 'b', exact: true }).first().waitFor();
});

test('an agent without a cluster says so, and joins one from the page', async (context) => {
  const [a] = await start(['a']);
  const socket = join(program.folder, 'b.sock');
  const b = await Agent.open({ name: 'b', bind: '127.0.0.1:0', http: '0', socket });
  onTestFinished(async () => {
    await b.cluster.leave();
    await b.ended();
  });
  const page = await browser.open(context, `${b.url}/#token=${b.generatedToken!.text}`);
  await page.getByText('This agent is not in a cluster yet.').waitFor();
  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByLabel('Member address').fill(a!.address);
  await page.getByRole('button', { name: 'Join' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Join' }).click();
  await page.getByRole('link', { name: 'Overview' }).click();
  await member(page, /^a alive/).waitFor();
});

test('the settings show active faults, and refuse wrong values', async (context) => {
  const [a] = await start(['a'], ['--allow-impairments']);
  const page = await browser.open(context, `${a!.http}/#/settings`);
  const dialog = page.getByRole('dialog');
  const refuse = async (field: string, value: string, button: string) => {
    const input = page.getByLabel(field);
    await input.fill(value);
    await page.getByRole('button', { name: button }).click();
    expect(await dialog.count()).toBe(0);
    return input.evaluate((field: { validationMessage?: string }) => field.validationMessage);
  };
  expect(await refuse('One per line', 'x', 'Save')).toBe('Enter tags as key=value, not x');
  expect(await refuse('Packet loss', '150', 'Apply')).toBe('Enter a number from 0 to 100.');
  await page.getByLabel('Packet loss').fill('20');
  await page.keyboard.press('Enter');
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('Active: loss: 0.2').waitFor();
  await page.getByRole('button', { name: 'Clear faults' }).click();
  await dialog.getByRole('button', { name: 'Clear faults' }).click();
  await page.getByText('None. The network').waitFor();
});

test('the page says that its agent has left', async (context) => {
  const [, b] = await start(['a', 'b']);
  const page = await browser.open(context, `${b!.http}/#/settings`);
  page.removeAllListeners('console'); // Chromium reports each lost connection.
  await page.getByRole('button', { name: 'Leave' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Leave' }).click();
  await page.getByText('This agent has stopped: it left the cluster.').waitFor();
});

test('the playground leads back to the dashboard', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, a!.http);
  await page.getByRole('link', { name: 'Playground' }).click();
  await page.getByRole('link', { name: 'Dashboard' }).click();
  await member(page, /^a alive/).waitFor();
});

test('a new page begins at its top', async (context) => {
  const [a] = await start(['a', 'b']);
  const viewport = { width: 360, height: 400 };
  const page = await browser.open(context, a!.http, { viewport });
  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByRole('heading', { name: 'Encryption keys' }).waitFor();
  expect(await page.evaluate('scrollY')).toBe(0);
});

test('changes of the map are shown on request', async (context) => {
  const [a, b] = await start(['a', 'b']);
  const page = await browser.open(context, `${a!.http}/#/events`);
  const connected = page.waitForResponse(/events\?data/);
  await page.getByLabel('State and map changes').check();
  await connected;
  await fetch(`${b!.http}/v1/map/x`, { method: 'PUT', body: '1' });
  await page.getByText('b changed map key x').waitFor();
});

test('the link signs in, also in a tab that shows the page already', async (context) => {
  const { http, tokenFile } = await program.agent('a', ['--http', '0']);
  const page = await browser.open(context, http!);
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  await page.goto(`${http}/#token=${readFileSync(tokenFile!, 'utf8').trim()}`);
  await member(page, /^a alive/).waitFor();
  expect(page.url()).not.toContain('token');
});

test('a token decides what the page shows', async (context) => {
  const [read, admin] = ['read-token-for-tests', 'admin-token-for-tests'];
  const env = { HEARSAY_HTTP_TOKENS: `read:${read},admin:${admin}` };
  const { http } = await program.agent('a', ['--http', '0'], { env });
  const page = await browser.open(context, http!);
  const signIn = async (token: string) => {
    await page.getByLabel('Token').fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'Settings' }).click();
  };
  await signIn(read);
  await page.getByText('Your token has the read role.').waitFor();
  expect(await page.getByRole('button', { name: 'Leave' }).count()).toBe(0);
  await page.getByRole('link', { name: 'Traces' }).click();
  await page.getByText('None yet.').waitFor();
  expect(await page.getByRole('button', { name: 'Publish' }).count()).toBe(0);
  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await signIn(admin);
  await page.getByRole('button', { name: 'Leave' }).waitFor();
});

test('an error of the agent is translated, and keeps its detail', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, `${a!.http}/#/map`, { locale: 'zh-CN' });
  page.removeAllListeners('console'); // Chromium reports each refused request.
  await page.getByLabel('键', { exact: true }).fill('键'.repeat(100));
  await page.getByLabel('值').fill('1');
  await page.keyboard.press('Enter');
  const problem = page.locator('.problem');
  expect(await problem.textContent()).toMatch(/^键必须是 1 到 256 字节的文本。/);
  expect(await problem.locator('[lang=en]').textContent()).toContain('256 bytes');
});

test('traffic is collected in a hidden tab, and survives a reload', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, a!.http);
  await member(page, /^a alive/).waitFor();
  await page.evaluate(`void Object.defineProperty(document, 'hidden', { value: true })`);
  for (let i = 0; i < 3; i++) await page.waitForResponse(/\/v1\/info/);
  await page.getByRole('link', { name: 'Traffic' }).click();
  await page.reload();
  await page.locator('[aria-current=page]', { hasText: 'Traffic' }).waitFor();
  expect(await page.getByRole('heading', { name: 'Bytes per second' }).count()).toBe(1);
});

test('an agent that joins after a failure shows the timelines of the others', async (context) => {
  const [a, b] = await start(['a', 'b', 'c']);
  const page = await browser.open(context, a!.http);
  b!.kill();
  await member(page, /^b dead/).waitFor();
  const late = await program.agent('late', [...OPEN_HTTP, '--join', a!.address]);
  await page.goto(`${late.http}/#/members/b`);
  await page.getByText('Ask an agent that has been running longer.').waitFor();
  await page.locator('.timeline-bar .dead').first().waitFor();
});

test('the check of the tags is translated', async (context) => {
  const [a] = await start(['a']);
  const page = await browser.open(context, `${a!.http}/#/settings`, { locale: 'zh-CN' });
  await page.getByLabel('每行一个').fill('x');
  const message = page
    .locator('textarea:invalid')
    .evaluate((field: { validationMessage?: string }) => field.validationMessage);
  expect(await message).toBe('标签的格式应为 键=值，而不是 x');
});
