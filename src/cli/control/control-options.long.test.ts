/** What commands do in the folder of an application while neither it nor an agent is running. */
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startCommand } from '../../../test/support/lock-command.ts';
import { ownHomeEnv } from '../../../test/support/own-home.ts';
import { Program } from '../../../test/support/program.ts';

const program = new Program();
const LOCK = 'lock x -- echo ran';
const APP_LOCK = 'lock x --app -- echo ran';
const ONE_MACHINE = { HEARSAY_ONE_MACHINE: '1' };
const REFUSED = { code: 3, out: '' };
const RAN = { code: 0, out: 'ran\n' };
/** Makes any machine look like a container. */
const CONTAINER = `const fs = require('node:fs');
const { existsSync } = fs;
fs.existsSync = (path) => path === '/.dockerenv' || existsSync(path);`;

function project() {
  const cwd = mkdtempSync(join(program.folder, 'p'));
  const [home, preload] = [join(cwd, 'h'), join(cwd, 'container.cjs')];
  writeFileSync(join(cwd, 'package.json'), '{"name":"shop"}');
  writeFileSync(preload, CONTAINER);
  const shell = {
    ...ownHomeEnv(cwd),
    HEARSAY_HOME: home,
    XDG_RUNTIME_DIR: cwd,
    NODE_OPTIONS: `--require ${preload}`,
  };
  const options = (env: object) => ({ cwd, env: { ...shell, ...env } });
  const run = (line: string, env: object = ONE_MACHINE) =>
    program.run(line.split(' '), options(env));
  return { cwd, home, run, options };
}

test.for([
  LOCK,
  'locks',
  'locks --app',
  'status --app',
  'members',
  'services',
  'call skill',
  'query name',
  'map set key 1',
  'map set key 1 --app',
  'event topic 1',
  'evict a --app',
  'dashboard',
])('`%s` starts no cluster', (line) => {
  const { home, run } = project();
  expect(run(line)).toMatchObject(REFUSED);
  expect(existsSync(home)).toBe(false);
});

test('only --app takes a lock before the start, and after the application has run', () => {
  const { run } = project();
  const refused = { ...REFUSED, error: expect.stringContaining('pass --app') };
  expect([run(LOCK), run(APP_LOCK), run(LOCK)]).toMatchObject([refused, RAN, refused]);
});

test('a cluster of other commands is not the application', async () => {
  const { options, run } = project();
  const words = ['lock', 'y', '--app', '--', 'sh', '-c', 'echo holds; read line'];
  await startCommand(program, words, options(ONE_MACHINE)).printed(/holds/);
  expect([run(LOCK), run(APP_LOCK)]).toMatchObject([REFUSED, RAN]);
});

test('an agent that has its own socket, or was stopped, is not replaced', async () => {
  const { cwd, options, run } = project();
  const { child, ended } = await program.agent('a', ['--socket', join(cwd, 's')], options({}));
  expect(run(LOCK)).toMatchObject(REFUSED);
  child.kill();
  await ended;
  expect(run(LOCK)).toMatchObject(REFUSED);
});

test("an agent's variables don't let the command start a cluster beside it", async () => {
  const { cwd, options, run } = project();
  const secret = { HEARSAY_SECRET: program.run(['keygen']).out.trim() };
  const agent = await program.agent('a', ['--socket', join(cwd, 's')], options(secret));
  agent.child.kill();
  await agent.ended;
  const address = { HEARSAY_JOIN: agent.address, HEARSAY_BIND: agent.address };
  expect(run(LOCK, { ...secret, ...address })).toMatchObject(REFUSED);
});

test.for([{ CI: 'true' }, { NODE_ENV: 'production' }])(
  'in a container with %j, the advice of `lock` works',
  (env) => {
    const { run } = project();
    const error = expect.stringContaining('HEARSAY_ONE_MACHINE=1');
    expect(run(APP_LOCK, env)).toMatchObject({ code: 2, error });
    expect(run(APP_LOCK, { ...env, ...ONE_MACHINE })).toMatchObject(RAN);
  },
);

test('in a pod, an earlier run on one machine does not excuse the next', () => {
  const { run } = project();
  const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', NODE_ENV: 'production' };
  expect(run(APP_LOCK, { ...pod, ...ONE_MACHINE })).toMatchObject(RAN);
  expect(run(APP_LOCK, pod)).toMatchObject({ code: 2, out: '' });
});
