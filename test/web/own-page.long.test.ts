/** The playground with a user's file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { firstLine, Program } from '../support/program.ts';
import { accessibilityProblems, PATIENT, TestBrowser } from './browser.ts';

const program = new Program();
const browser = new TestBrowser();
const cwd = program.folder;
const save = (text: string) => writeFileSync(join(cwd, 'agent.mjs'), text);
const example = (name: string) => readFileSync(join(root, 'examples/gossip', name), 'utf8');

async function open(context: TestContext, ...flags: string[]) {
  const child = program.spawn(['playground', '--port', '0', '--design', 'agent.mjs', ...flags], {
    cwd,
  });
  const [url] = /http:\S+/.exec(await firstLine(child))!;
  return browser.open(context, url, { reducedMotion: 'reduce' });
}

test('the page shows packets and tables, takes a fault, and follows the file', async (context) => {
  save(example('replicas.mjs'));
  const page = await open(context);
  await page.getByRole('button', { name: 'Next packet' }).click();
  await expect
    .poll(async () => page.locator('.packet-card code').textContent(), PATIENT)
    .toContain('"type":"digest"');
  await page.getByRole('slider').fill('9000');
  await expect
    .poll(async () => page.getByRole('cell').allTextContents(), PATIENT)
    .toEqual(Array(5).fill('"A"'));
  expect(await accessibilityProblems(page)).toEqual([]);
  await page.getByRole('button', { name: 'Crash n0' }).click();
  await page.getByRole('row', { name: 'n0 stopped' }).waitFor();

  save('\nexport default (');
  await expect
    .poll(async () => page.getByRole('alert').textContent(), PATIENT)
    .toContain('agent.mjs:2: SyntaxError');
  save('export default (node) => (node.log("<b>text</b>"), { receive() {} })');
  await page.getByText('<b>text</b>').waitFor();
  await page.goto(`${page.url()}#v1`);
  await page.getByRole('heading', { name: 'hearsay playground' }).waitFor();
});

test('only the printed link runs the file', async () => {
  save(example('replicas.mjs'));
  const child = program.spawn(['playground', '--design', 'agent.mjs'], { cwd });
  const [url] = /http:[^#\s]+/.exec(await firstLine(child))!;
  for (const path of ['own/run', 'own/file']) expect((await fetch(url + path)).status).toBe(401);
});

test('a finding of the search is told, and a cure is seen', async (context) => {
  save(example('exercises/3-spare.mjs'));
  const { out } = program.run(['sim', 'search', '--design', 'agent.mjs'], { cwd });
  const page = await open(context, .../--run \S+/.exec(out)![0].split(' '));
  await page.getByRole('button', { name: /^In the end/ }).click();
  await expect
    .poll(async () => page.getByRole('cell').allTextContents(), PATIENT)
    .toEqual(['alive', 'dead', 'dead', 'alive']);
  await page.getByText('The built-in check assumes that members()').waitFor();
  save(example('heartbeat.mjs'));
  await page.getByText(/No violation.*Checked: members\(\) ends up/).waitFor();
});

test('states and measures follow the time, and a failed check is marked', async (context) => {
  save(`export default (node) => ({ receive() {}, state: () => ({ '<i>id</i>': node.index }) });
    export const measure = ({ round }) => ({ '<b>decay</b>': 10 ** -round, debt: -round, zero: 0 });
    export function check({ round }) { if (round === 2) throw new Error('too late'); }`);
  const page = await open(context, '--topology', 'grid');
  await page.getByRole('button', { name: /check\(\) failed.*too late/ }).waitFor();
  await page.getByRole('button', { name: 'Check failed' }).click();
  await page.getByRole('heading', { name: '<b>decay</b> 0.01 log scale' }).waitFor();
  await expect
    .poll(async () => page.locator('.measures samp').allTextContents(), PATIENT)
    .toEqual(['0.01', '-2', '0']);
  await expect
    .poll(async () => page.getByRole('columnheader').allTextContents(), PATIENT)
    .toEqual(['node', '<i>id</i>']);
  await expect.poll(async () => page.getByRole('cell').count(), PATIENT).toBe(16);
  await expect
    .poll(async () => page.getByLabel('Nodes', { exact: true }).inputValue(), PATIENT)
    .toBe('16');
  expect((await page.locator('.node-field path').getAttribute('d'))!.match(/L/g)).toHaveLength(24);
  expect(await accessibilityProblems(page)).toEqual([]);
});

test('records become a table, other states JSON, and edges fix the size', async (context) => {
  save(`export default (node, rumors = {}) => ({
    receive() {},
    write(key, value) { rumors[key] = { value, status: 'fresh' }; },
    state: () => rumors,
  });`);
  writeFileSync(join(cwd, 'edges.txt'), '0 1\n1 2\n');
  const page = await open(context, '--topology', 'edges.txt');
  await page.getByText('Nodes: 3').waitFor();
  await page.getByText('Nothing was checked. Export check(world)').waitFor();
  await page.getByRole('slider').fill('2000');
  await page.getByRole('row', { name: 'n0 x "A" "fresh"' }).waitFor();
  await page.getByRole('button', { name: 'Write on n0' }).click();
  await page.getByRole('button', { name: 'n0 writes' }).nth(1).waitFor();
  await page.getByRole('slider').fill('4000');
  await page.getByRole('row', { name: 'n0 x "B" "fresh"' }).waitFor();

  save('export default () => ({ receive() {}, write() {}, state: () => Array(2000).fill(7) })');
  await page.getByRole('row', { name: /^n1 \[[7,]{119}…$/ }).waitFor();
});

test('a cut link is marked, and healing it brings a verdict with a warning', async (context) => {
  save(`export default function agent(node) {
    const missed = Object.fromEntries(node.peers.map((peer) => [peer, 0]));
    node.every(500, () => node.peers.forEach((peer) => (missed[peer]++, node.send(peer, {}))));
    const row = (peer) => [peer, missed[peer] > 4 ? 'dead' : 'alive'];
    return {
      receive(_, from) { missed[from] = 0; },
      members: () => Object.fromEntries(node.peers.map(row)),
    };
  }`);
  const checks = [{ type: 'convergence', boundMs: 30_000 }];
  const timeline = [{ atMs: 12_000, type: 'pair-cut', pairs: [['n0', 'n1']] }];
  writeFileSync(join(cwd, 'cut.json'), JSON.stringify({ nodes: 4, timeline, checks }));
  const page = await open(context, '--run', 'cut.json');
  await page.getByText('Nothing was checked. The built-in checks need').waitFor();
  await page.getByRole('button', { name: 'n0–n1 cut' }).waitFor();
  await page.getByRole('slider').fill('30000');
  await page.getByRole('button', { name: 'Heal the network' }).click();
  await page.getByRole('button', { name: 'healed' }).waitFor();
  await page.getByRole('button', { name: 'Isolate n0' }).waitFor();
  await page.getByText(/No violation.*1 warning/).waitFor();
  await page.getByRole('button', { name: /^That was a false positive/ }).waitFor();
});

test('settings and faults outlive an error, a reload and a restart', async (context) => {
  save(example('replicas.mjs'));
  const start = () => program.spawn(['playground', '--design', 'agent.mjs'], { cwd });
  const first = start();
  const line = await firstLine(first);
  const page = await browser.open(context, /http:\S+/.exec(line)![0], { reducedMotion: 'reduce' });
  page.removeAllListeners('console'); // Chromium reports each lost connection.
  await page.getByLabel('Nodes', { exact: true }).fill('7');
  await page.getByRole('row', { name: 'n6' }).waitFor();
  await page.getByRole('slider').fill('2000');
  await page.getByRole('button', { name: 'Write on n0' }).click();
  const expectKept = async () => {
    await page.getByRole('alert').waitFor({ state: 'detached' });
    await page.getByRole('button', { name: /n0 wrote x=A/ }).waitFor();
    await page.getByRole('button', { name: /n0 crashed/ }).waitFor();
    await expect
      .poll(async () => page.getByLabel('Nodes', { exact: true }).inputValue(), PATIENT)
      .toBe('7');
  };
  await page.getByRole('button', { name: 'Crash n0' }).click();
  await expectKept();

  save('export default (');
  await page.getByRole('alert').waitFor();
  save(example('replicas.mjs'));
  await expectKept();
  await page.reload();
  await expectKept();
  first.kill();
  await page.locator('[role=alert] code', { hasText: new URL(page.url()).port }).waitFor();
  expect(await firstLine(start())).toBe(line);
  await expectKept();

  save('export default (');
  await page.getByRole('button', { name: 'Reset settings and faults' }).click();
  save(example('heartbeat.mjs'));
  await page.getByRole('button', { name: /n4 crashed/ }).waitFor();
});

test('a second playground takes a free port, and each file has its own token', async () => {
  const links = [];
  for (const design of ['heartbeat', 'heartbeat', 'rumor']) {
    const line = await firstLine(
      program.spawn(['playground', '--design', `${design}.mjs`], { cwd }),
    );
    links.push(new URL(/http:\S+/.exec(line)![0]));
  }
  expect(new Set(links.map(({ port }) => port)).size).toBe(3);
  expect(links[2]!.hash).not.toBe(links[0]!.hash);
});

test.for([
  ['heartbeat.mjs', 'every running node lists exactly the running nodes'],
  ['replicas.mjs', 'all running nodes have the same values'],
  ['rumor.mjs', /same values|but missing at/],
] as const)('the lesson program %s opens with how its run ends', async ([name, text], context) => {
  save(example(name));
  const page = await open(context);
  await page.locator('.verdict').getByText(text).waitFor();
  expect(await page.locator('main').innerText()).not.toMatch(/Nothing was checked|`/);
});

test('faults survive an earlier fault and a new size, or a notice names them', async (context) => {
  save(example('heartbeat.mjs'));
  const page = await open(context);
  const expectMarks = async (...labels: string[]) =>
    expect
      .poll(async () => page.locator('.timeline-marks button').allTextContents(), PATIENT)
      .toEqual(labels);
  await page.getByRole('slider').fill('1000');
  await page.getByRole('button', { name: 'Crash n0' }).click();
  await expectMarks('n0 crashes', 'n4 crashes');
  await page.getByLabel('Nodes', { exact: true }).fill('3');
  await page.getByText('no longer in the cluster: n4 crashes.').waitFor();
  await expectMarks('n0 crashes');
  await page.getByLabel('Nodes', { exact: true }).fill('6');
  await expectMarks('n0 crashes', 'n4 crashes');
  await page.getByRole('slider').fill('500');
  await page.getByRole('button', { name: 'Crash n0' }).click();
  await page.getByText('no longer in the cluster: n0 crashes.').waitFor();
});

test('the crashed node is in view among eight, and a fault keeps the focus', async (context) => {
  save(example('heartbeat.mjs'));
  const page = await open(context);
  await page.getByLabel('Nodes', { exact: true }).fill('8');
  const column = (await page.getByRole('columnheader', { name: 'n7' }).boundingBox())!;
  const panel = (await page.locator('.tables').boundingBox())!;
  expect(column.x + column.width).toBeLessThan(panel.x + panel.width);
  await page.getByRole('button', { name: 'Isolate n0' }).press('Enter');
  await page.getByRole('button', { name: 'Heal the network' }).waitFor();
  expect(await page.locator('button:focus').allTextContents()).toEqual(['Heal the network']);
});

test('the advice for an infinite loop follows the language', async (context) => {
  save('export default () => { for (;;); }');
  const page = await open(context);
  await page.getByRole('alert').getByText('look for an infinite loop').waitFor();
  await page.getByRole('combobox').first().selectOption({ label: '中文' });
  expect(await page.getByRole('alert').textContent()).toMatch(/agent\.mjs.*请检查是否有死循环/);
});
