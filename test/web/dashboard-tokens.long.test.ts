/** The dashboard with tokens that are mistyped, replaced or demoted. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TestBrowser } from './browser.ts';
import { firstLine, Program } from '../support/program.ts';
import { member } from './dashboard-page.ts';

const program = new Program();
const browser = new TestBrowser();
const TOKEN = 'a-token-for-these-tests';

test('a token with a foreign character leads back to the form', async (context) => {
  const env = { HEARSAY_HTTP_TOKENS: `read:${TOKEN}` };
  const { http } = await program.agent('a', ['--http', '0'], { env });
  const page = await browser.open(context, http!);
  const signIn = async (token: string) => {
    await page.getByLabel('Token').fill(token);
    await Promise.all([page.waitForEvent('load'), page.keyboard.press('Enter')]);
  };
  for (const token of [`${TOKEN}令`, 'a-token…']) {
    await signIn(token);
    await page.getByRole('alert').getByText('a character that no token has').waitFor();
  }
  await signIn(TOKEN);
  await member(page, /^a alive/).waitFor();
});

test('the link of a restarted dashboard works in the same tab', async (context) => {
  const env = { HEARSAY_ONE_MACHINE: '1', HEARSAY_CLUSTER: 'links' };
  await firstLine(
    program.spawn(['lock', 'x', '--app', '--', 'sh', '-c', 'echo held; sleep 600'], { env }),
  );
  const serve = async (port: string) => {
    const child = program.spawn(['dashboard', '--http', port], { env });
    return { child, link: /http:\S+/.exec(await firstLine(child))![0] };
  };
  const first = await serve('0');
  const page = await browser.open(context, first.link);
  page.removeAllListeners('console'); // Chromium reports each failed request.
  await page.getByRole('link', { name: 'Locks' }).click();
  first.child.kill('SIGINT');
  await once(first.child, 'exit');
  const { link } = await serve(new URL(first.link).port);
  await page.getByText('this token is not valid').waitFor();
  await page.goto(link);
  await page.getByText('1 held, 0 waiting').waitFor();
});

test('the settings follow the role of a token, until it is revoked', async (context) => {
  const file = join(program.folder, 'tokens');
  writeFileSync(file, `admin:${TOKEN}`, { mode: 0o600 });
  const { child, http } = await program.agent('a', ['--http', '0', '--http-token-file', file]);
  const reload = (line: string) => {
    writeFileSync(file, line);
    child.kill('SIGHUP');
  };
  const page = await browser.open(context, `${http}/#token=${TOKEN}`);
  page.removeAllListeners('console'); // Chromium reports each refused request.
  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByText('Your token has the admin role.').waitFor();
  reload(`read:${TOKEN}`);
  await page.getByText('Your token has the read role.').waitFor();
  expect(await page.getByRole('button', { name: 'Leave' }).count()).toBe(0);
  reload(`read:${TOKEN}-2`);
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
});

test('a whole line of the token file signs in', async (context) => {
  const lines = [`read:${TOKEN}`, ` write  ${TOKEN}-2 # 值班`];
  const file = join(program.folder, 'lines');
  writeFileSync(file, lines.join('\n'), { mode: 0o600 });
  const { http } = await program.agent('a', ['--http', '0', '--http-token-file', file]);
  const page = await browser.open(context, `${http}/#/settings`);
  for (const [i, role] of ['read', 'write'].entries()) {
    await page.getByLabel('Token').fill(lines[i]!);
    await page.keyboard.press('Enter');
    await page.getByText(`Your token has the ${role} role.`).waitFor();
    await page.getByRole('button', { name: 'Sign out' }).click();
  }
});
