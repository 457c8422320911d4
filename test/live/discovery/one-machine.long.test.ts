/** Real processes that call `joinCluster()` on one machine, and the commands that look at them. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AppProcess } from '../../support/app-process.ts';
import { root } from '../../support/ensure-built.ts';
import { firstLine, Program } from '../../support/program.ts';
import { skipWithout } from '../../support/required-tool.ts';

const SCRIPT = `
import { joinCluster } from '${root}dist/bundle/entries/hearsay.js';
const cluster = await joinCluster();
console.log('joined', cluster.name, cluster.self.address);
const report = () => console.log('members', cluster.members.size);
cluster.on('member-joined', report).on('member-left', report);
cluster.on('member-suspected', () => console.log('suspected'));
for (const type of ['member-refuted', 'member-rejoined'])
  cluster.on(type, () => console.log('back'));
report();
setInterval(() => console.log('status', cluster.lockStatus.state, cluster.lockStatus.why), 200);
cluster.singleton('work', async ({ signal }) => {
  console.log('holds', Date.now());
  await new Promise((resolve) => signal.addEventListener('abort', resolve));
  console.log('released', Date.now());
});
`;
const program = new Program();
const apps: AppProcess[] = [];
let cwd = '';
/** The variables of a shell, without those of the test runner. */
let shell: NodeJS.ProcessEnv = {};

beforeEach(() => {
  cwd = fs.mkdtempSync(join(program.folder, 'a'));
  fs.writeFileSync(join(cwd, 'package.json'), '{ "name": "shop" }');
  fs.writeFileSync(join(cwd, 'main.mjs'), SCRIPT);
  shell = { HEARSAY_HOME: join(cwd, 'h'), NODE_ENV: undefined, VITEST_POOL_ID: undefined };
});
afterEach(async () => {
  await Promise.all(apps.splice(0).map(async (app) => app.kill()));
});

function start(variables: object = { HEARSAY_ONE_MACHINE: '1' }, ...before: string[]): AppProcess {
  const [command, ...args] = [...before, process.execPath, 'main.mjs'];
  const env = { ...shell, NODE_ENV: 'production', ...variables };
  const app = new AppProcess(args, { command, cwd, env });
  apps.push(app);
  return app;
}

function run(args: readonly string[], variables: object = {}) {
  return program.run(args, { cwd, env: { ...shell, ...variables } });
}

const has = (word: string) => (app: AppProcess) => app.lines.some((line) => line.startsWith(word));

test('eight processes that start at once are one cluster with one holder', async () => {
  const all = Array.from({ length: 8 }, () => start());
  await Promise.all(
    all.map(async (app) => [await app.line(/^members 8/), await app.line(/ready/)]),
  );
  await Promise.any(all.map(async (app) => app.line(/^holds/)));
  expect(all.filter(has('holds'))).toHaveLength(1);
  await Promise.all(all.map(async (app) => app.kill()));
  const next = start();
  await next.line(/^holds/);
  expect(next.lines.filter((line) => /blocked|Warning/.test(line))).toEqual([]);
});

test('a newcomer in a cleaned folder waits for a holder that has not noticed', async (context) => {
  skipWithout(context, '/proc/net/unix', fs.existsSync);
  const holder = start();
  await holder.line(/^holds/);
  holder.child.kill('SIGSTOP');
  fs.rmSync(join(cwd, 'h'), { recursive: true });
  const newcomer = start();
  await newcomer.line(/^status blocked .* file is missing/);
  expect(has('holds')(newcomer)).toBe(false);
  holder.child.kill('SIGCONT');
  const [, releasedMs] = await holder.line(/^released (\d+)/);
  await Promise.all([holder.line(/^members 2/), newcomer.line(/^members 2/)]);
  const from = holder.lines.findIndex((line) => line.startsWith('released'));
  const held = /^holds (\d+)/;
  const [, heldMs] = await Promise.any([holder.line(held, from), newcomer.line(held)]);
  expect(Number(heldMs)).toBeGreaterThanOrEqual(Number(releasedMs));
});

test('a container with the folder but another network waits until it is alone', async (context) => {
  skipWithout(context, 'unshare -n', () => spawnSync('unshare', ['-n', 'true']).status === 0);
  const holder = start();
  await holder.line(/^holds/);
  const other = start(undefined, 'unshare', '-n', 'sh', '-c', 'ip link set lo up; exec "$@"', 'sh');
  await other.line(/^status blocked .* another container/);
  expect([has('holds')(other), has('released')(holder)]).toEqual([false, false]);
  await holder.kill();
  await other.line(/^holds/);
});

test('commands show the cluster of the folder, and the application sees nothing', async () => {
  expect(run(['members']).code).toBe(3);
  const app = start();
  const [, name] = await app.line(/^joined (\S+)/);
  await app.line(/^holds/);
  expect(JSON.parse(run(['members', '--all', '--json']).out)).toMatchObject([{ name }]);
  expect(run(['members', '--name', 'agent-1']).code).toBe(3);
  expect(run(['map', 'set', 'k', '1']).code).toBe(0);
  expect(run(['map', 'get', 'k']).out.trim()).toBe('1');
  expect([1, 2].map(() => run(['map', 'delete', 'k', '--app']).code)).toEqual([0, 1]);
  const refused = run(['set', 'k', '1']);
  expect([refused.code, refused.error]).toEqual([3, expect.not.stringContaining('hearsay agent')]);

  const dashboard = program.spawn(['dashboard'], { cwd, env: shell });
  const [, url, token] = /(http:\S+)#token=(\S+)/.exec(await firstLine(dashboard))!;
  const headers = { authorization: `Bearer ${token}` };
  expect(await (await fetch(`${url}v1/members`, { headers })).json()).toMatchObject([{ name }]);
  expect((await fetch(`${url}v1/members`)).status).toBe(401);
  expect((await fetch(`${url}v1/leave`, { method: 'POST', headers })).status).toBe(403);
  expect(app.lines.filter((line) => /^(members|released)|Warning/.test(line))).toEqual([
    'members 1',
  ]);

  await start({ HEARSAY_ONE_MACHINE: '1', NODE_ENV: 'staging' }).line(/^joined/);
  const { code, error } = run(['members']);
  expect([code, error]).toEqual([2, expect.stringMatching(/shop-production.*shop-staging/)]);
  const chosen = run(['info', '--json'], { HEARSAY_CLUSTER: 'shop-staging' });
  expect(JSON.parse(chosen.out)).toMatchObject({ cluster: 'shop-staging', members: 1 });
});

test('a command knows since when the oldest process runs, and when another one died', async () => {
  const oldest = start();
  const [, name] = await oldest.line(/^joined (\S+)/);
  await setTimeout(2000); // More than the query of the ages may take.
  const other = start();
  const [, otherName] = await other.line(/^joined (\S+)/);
  const since = (wanted?: string): number =>
    JSON.parse(run(['members', wanted!, '--json']).out).member.since;
  const { history } = JSON.parse(run(['members', otherName!, '--json']).out);
  expect(since(name)).toBeLessThan(history[0].at);
  expect(run(['members'], { NODE_ENV: 'other' }).error).toMatch(/NODE_ENV=other: unset it .* shop/);
  const killedMs = Date.now();
  await other.kill();
  await expect.poll(() => since(otherName), { timeout: 60_000 }).toBeGreaterThan(killedMs);
});

test('a command explains a suspicion that has ended before its start', async () => {
  const slow = start();
  const [, name] = await slow.line(/^joined (\S+)/);
  const witness = start();
  const [, recordedBy] = await witness.line(/^joined (\S+)/);
  slow.child.kill('SIGSTOP');
  await witness.line(/^suspected/);
  const resumedMs = Date.now();
  slow.child.kill('SIGCONT');
  await witness.line(/^back/);
  const { member, history, ...details } = JSON.parse(run(['members', name!, '--json']).out);
  expect(details.recordedBy).toBe(recordedBy);
  expect(details.why[1]).toContain(`${name} was suspected by ${recordedBy}`);
  expect(history[1]).toMatchObject({ type: 'suspected', path: { helpers: [] } });
  expect(member.since).toBeGreaterThanOrEqual(resumedMs);
  await Promise.all([slow.kill(), witness.kill()]);
  const { code, error } = run(['members']);
  expect([code, error]).toEqual([3, expect.stringContaining('no application is running')]);
});

test('`hearsay lock` excludes an application that starts later with its NODE_ENV', async () => {
  const before = start();
  await before.line(/^holds/);
  await before.kill();
  const words = ['lock', 'work', '--app', '--', 'sh', '-c', 'echo runs; read line'];
  const command = program.spawn(words, { cwd, env: shell });
  await firstLine(command);
  const app = start();
  await app.line(/^status ready/);
  const { locks } = JSON.parse(run(['locks', '--json']).out) as { locks: unknown };
  expect(locks).toMatchObject([{ name: 'work', waiters: [(await app.line(/^joined (\S+)/))[1]] }]);
  expect(has('holds')(app)).toBe(false);
  command.stdin.end('\n');
  await app.line(/^holds/);
});

test('beside an agent, commands need a choice, and --app chooses the application', async () => {
  await program.agent('other');
  expect(run(['members']).error).toBe('');
  expect(run(['members', '--app']).code).toBe(3);
  const app = start();
  const [, name] = await app.line(/^joined (\S+)/);
  await app.line(/^holds/);
  const error = expect.stringMatching(/--name.*"other".*--app.*shop-production/);
  expect(run(['map', 'set', 'k', '1'])).toMatchObject({ code: 2, error });
  expect(run(['tags'])).toMatchObject({ code: 0, error: expect.stringContaining('"other"') });
  expect(run(['members', '--name', 'other']).error).toBe('');
  const chosen = run(['members', '--app', '--json'], { HEARSAY_NAME: 'other' });
  expect(JSON.parse(chosen.out)).toMatchObject([{ name }]);
  expect(run(['lock', 'work', '--app', '--if-available', '--', 'true']).code).toBe(13);
  expect(run(['members', '--app', '--name', 'other']).code).toBe(2);
  await app.kill();
  expect(run(['lock', 'work', '--', 'true'])).toMatchObject({ code: 2, error });
  expect(run(['members']).error).toBe('');
});

test('with HEARSAY_JOIN, commands show an application, but no agents', async () => {
  const agent = await program.agent('agent-1', ['--socket', join(cwd, 's')], { env: shell });
  const variables = { HEARSAY_JOIN: agent.address, HEARSAY_CLUSTER: 'default' };
  expect(run(['info'], variables).code).toBe(3);
  const [, name] = await start({ ...variables, HEARSAY_BIND: '127.0.0.1:0' }).line(/^joined (\S+)/);
  const names = (): unknown => JSON.parse(run(['members', '--json'], variables).out || '[]');
  await expect
    .poll(names, { timeout: 60_000 })
    .toEqual(expect.arrayContaining([expect.objectContaining({ name })]));
});
