/** The dashboard claims only what its agent knows. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Route } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { DETECTION_MS } from '../../src/agent/client/status/shortfall.ts';
import { Agents } from '../agent/agents.ts';
import { TestBrowser } from './browser.ts';
import { AppProcess } from '../support/app-process.ts';
import { OPEN_HTTP } from '../support/open-http.ts';
import { firstLine, Program } from '../support/program.ts';
import { agentStarter, member } from './dashboard-page.ts';

const program = new Program();
const agents = new Agents();
const browser = new TestBrowser();
const start = agentStarter(program);

const APPLICATION = `
  import { joinCluster } from 'hearsay';
  const cluster = await joinCluster();
  cluster.services.offer('web', { port: 80 });
  await cluster.lock('x', () => {});
  process.on('SIGTERM', () => cluster.leave().then(() => process.exit()));
  setInterval(() => {}, 1000);
  console.log('ready');`;

const environmentOf = (cluster: string) => ({
  HEARSAY_ONE_MACHINE: '1',
  HEARSAY_CLUSTER: cluster,
  HEARSAY_HOME: `${program.folder}/home`,
  XDG_RUNTIME_DIR: program.folder,
  TMPDIR: program.folder,
});

test('an application that crashes, scales down and stops', async (context) => {
  const env = environmentOf('claims');
  const launch = async () => {
    const app = new AppProcess(['--input-type=module', '-e', APPLICATION], { env });
    onTestFinished(async () => app.kill());
    await app.line(/^ready$/);
    return app;
  };
  const [other, crashed] = [await launch(), await launch()];
  const [url] = /http:\S+/.exec(await firstLine(program.spawn(['dashboard'], { env })))!;
  const page = await browser.open(context, url);
  const services = page.locator('.health section', { hasText: 'Service instances' }).locator('p');
  await services.getByText(/^2 of 2 healthy$/).waitFor();
  await crashed.kill();
  await page.locator('.headline.failing').waitFor();
  const replacement = await launch();
  await services.getByText(/^2 of 2 healthy$/).waitFor();
  await sleep(2 * DETECTION_MS); // An earlier stop could have come before the start.
  await other.kill('SIGTERM');
  const headline = async () => page.locator('.headline h2').innerText();
  await expect.poll(headline, { timeout: 60_000 }).toBe('1 member is alive.');
  await services.getByText(/^1 of 1 healthy$/).waitFor();

  await replacement.kill('SIGTERM');
  await page.getByRole('heading', { name: 'No members are running.' }).waitFor();
  await expect.poll(async () => page.locator('.level.ok').count(), { timeout: 60_000 }).toBe(0);
  await page.getByRole('link', { name: 'Locks', exact: true }).click();
  await page.getByText('No member is running that could use locks.').waitFor();
  const notice = page.getByRole('status').getByText('No members are running');
  await notice.waitFor();
  await launch();
  await notice.waitFor({ state: 'detached' });
  await page.close();
});

test.for([0, 2000])(
  "after a restart and a join of %i ms, older members aren't new",
  async (ms, context) => {
    const [old, first] = await start(['old', 'a']);
    const page = await browser.open(context, first!.http);
    page.removeAllListeners('console'); // Chromium reports each lost connection.
    await member(page, /^old alive/).waitFor();
    await page.evaluate(`{
      window.wrongLines = 0;
      const check = () => (wrongLines += /old joined/.test(document.body.innerText));
      window.observer = new MutationObserver(check);
    }`);
    first!.kill();
    await page.getByText('The agent is not responding.').waitFor();
    await page.evaluate(`observer.observe(document.body, { childList: true, subtree: true })`);
    const flags = [...OPEN_HTTP.with(1, new URL(first!.http).port), '--join', old!.address];
    // During a slow join, the page reconnects before the agent knows any member.
    old!.kill('SIGSTOP');
    await Promise.all([program.agent('a', flags), sleep(ms).then(() => old!.kill('SIGCONT'))]);
    await page.getByText('The agent is not responding.').waitFor({ state: 'detached' });
    await program.agent('new', [...OPEN_HTTP, '--join', old!.address]);
    await page.getByRole('link', { name: 'Events', exact: true }).click();
    await page.getByText(/^new joined at/).waitFor();
    await page.getByText(/^old first seen at \S+, running since/).waitFor();
    expect(await page.getByText(/^old first seen/).count()).toBe(1);
    expect(await page.evaluate('wrongLines')).toBe(0);
    const details = JSON.parse(program.run(['members', 'old', '--name', 'a', '--json']).out);
    expect(details.member.since).toBe(details.member.start);
  },
);

test("a member that refuses connections isn't said to have exited", async (context) => {
  const demo = program.spawn(['demo', '--nodes', '3', '--lang', 'en']);
  const page = await browser.open(context, /http:\S+/.exec(await firstLine(demo))![0]);
  await page.getByRole('button', { name: '3 alive' }).waitFor();
  await page.getByRole('button', { name: 'Split the network' }).click();
  await member(page, / dead/).first().getByRole('link').click();
  await page.locator('.why', { hasText: /declared it dead/ }).waitFor();
  expect(await page.locator('.why').innerText()).not.toMatch(/exited|Nothing is listening/);
  await page.close();
});

test("ages and times follow the agent's clock, not the browser's", async (context) => {
  const { address, agent } = await agents.start({ name: 'a', http: '0' });
  const page = await browser.open(context, 'about:blank');
  await page.clock.setFixedTime('2001-01-01');
  await page.goto(agent.url!);
  await member(page, /^a alive.* \d+(\.\d+)? (s|min) /).waitFor();
  await agents.start({ name: 'b', seeds: [address] });
  await page.getByText(/^b joined at/).waitFor();
  const times = await page.locator('.events time').allTextContents();
  const year = String(new Date().getFullYear() % 100);
  expect(times.filter((time) => !time.includes(`/${year}, `))).toEqual([]);
});

test('each event is listed once, however slowly the history arrives', async (context) => {
  const { address, agent, client } = await agents.start({ name: 'a', http: '0' });
  const page = await browser.open(context, `${agent.url}/#/events`);
  const data = page.getByLabel('State and map changes');
  await Promise.all([page.waitForResponse(/events\?data/), data.check()]);
  await client.set('map', 'x', 1);
  await page.getByText('a changed map key x').waitFor();
  const request = Promise.withResolvers<Route>();
  await page.route(/\/v1\/history/, request.resolve, { times: 1 });
  await data.uncheck(); // Takes a new snapshot.
  const history = await request.promise;
  await agents.start({ name: 'b', seeds: [address] });
  await Promise.all([page.waitForResponse(/history/), history.continue()]);
  await agents.start({ name: 'c', seeds: [address] });
  await page.getByText(/^c joined/).waitFor();
  const lines = await page.locator('.events li > span').allInnerTexts();
  expect(
    lines.filter((line) => /joined|map key/.test(line)).map((line) => line.slice(0, 9)),
  ).toEqual(['c joined ', 'b joined ', 'a changed', 'a joined ']);
});

test('a dead worker is accused by "this dashboard", and keeps its skill', async (context) => {
  const env = environmentOf('accuser');
  const code = `${APPLICATION}; cluster.services.serve('think', () => {});`;
  const app = new AppProcess(['--input-type=module', '-e', code], { env });
  onTestFinished(async () => app.kill());
  await app.line(/^ready$/);
  const [url] = /http:\S+/.exec(await firstLine(program.spawn(['dashboard'], { env })))!;
  const page = await browser.open(context, url);
  await page.getByText(/^2 of 2 healthy$/).waitFor();
  await app.kill();
  await page.locator('.events').getByText('suspected by this dashboard').waitFor();
  await member(page, / dead/).getByRole('link').click();
  await page.locator('.why').getByText('was suspected by this dashboard').waitFor();
  const tables = page.locator('.instances');
  await tables.filter({ hasText: /^Skill.*think/ }).waitFor();
  expect(await tables.filter({ hasText: 'Load' }).locator('tbody tr').count()).toBe(1);
  await page.close();
});

test('no page says that there is nothing before the agent has answered', async (context) => {
  const { agent } = await agents.start({ name: 'a', http: '0', allowImpairments: true });
  const page = await browser.open(context, 'about:blank');
  const held: Route[] = [];
  await page.route(/\/v1\/(traces|impairments|map|history)/, (route) => void held.push(route));
  await page.goto(agent.url!);
  for (const name of ['Events', 'Traces', 'Settings', 'Map']) {
    await page.getByRole('link', { name, exact: true }).click();
    await page.locator('[aria-current=page]', { hasText: name }).waitFor();
    if (name === 'Map') await sleep(300); // It collects changes before it draws.
    expect(await page.locator('main').innerText()).not.toMatch(/None|No events|is empty/);
  }
  await held.at(-1)!.continue();
  await page.getByText('The map is empty.').waitFor();
});
