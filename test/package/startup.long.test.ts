/** Counts the code that each kind of command loads, because that decides its startup time. */
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
import { skipWithout } from '../support/required-tool.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const program = new Program();

/** Reads what a process wrote to its `NODE_V8_COVERAGE` folder. */
function loaded(folder: string) {
  const { result } = JSON.parse(readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8'));
  const urls = (result as { url: string }[]).map(({ url }) => url);
  const sizes = urls
    .filter((url) => url.startsWith('file:'))
    .map((url) => statSync(fileURLToPath(url)).size);
  return { files: sizes.length, kB: sizes.reduce((sum, size) => sum + size) / 1000 };
}

test.for([
  ['members', 18, 360],
  ['status', 20, 400],
  ['info', 24, 380],
  ['event deploy 1', 22, 370],
  ['set load 1', 22, 370],
  ['locks', 20, 370],
  ['--help', 59, 540],
] as const)('`hearsay %s` loads at most %i files and %i kB', async ([command, filesMax, kBMax]) => {
  const { child, ended } = await program.agent('a');
  const folder = temporaryFolder();
  expect(program.run(command.split(' '), { env: { NODE_V8_COVERAGE: folder } })).toMatchObject({
    code: 0,
  });
  expect(loaded(folder).files).toBeLessThanOrEqual(filesMax);
  expect(loaded(folder).kB).toBeLessThanOrEqual(kBMax);
  child.kill();
  await ended;
});

test('`hearsay members` does not load node:crypto', async () => {
  const { child, ended } = await program.agent('a');
  const preload = join(temporaryFolder(), 'list.cjs');
  writeFileSync(preload, `process.on('exit', () => console.log(process.moduleLoadList.join()));`);
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const { out } = program.run(['members'], { env });
  expect(out.match(/(?<=NativeModule )(crypto|http)\b/g)).toEqual(['http']);
  child.kill();
  await ended;
});

test('an agent loads at most 5 files and 2,750 kB', async () => {
  const folder = temporaryFolder();
  const { ended } = await program.agent('a', [], { env: { NODE_V8_COVERAGE: folder } });
  program.run(['leave']);
  await ended;
  expect(loaded(folder).files).toBeLessThanOrEqual(5);
  expect(loaded(folder).kB).toBeLessThanOrEqual(2750);
});

test("no part of the agent's script exceeds 500 kB, as the parser's memory stays in use", () => {
  const script = readFileSync(join(root, 'dist/bundle/agent-script.cjs'), 'utf8');
  const sizes = script.split(/^'\.\/\S+': function /m).map((part) => part.length);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(500_000);
});

test('agents that start together leave one cache, which the next one accepts', async () => {
  const env = { XDG_CACHE_HOME: temporaryFolder() };
  const folder = join(env.XDG_CACHE_HOME, 'hearsay');
  const files = () => readdirSync(folder).map((name) => statSync(join(folder, name)).ino);
  const run = async (name: string) => {
    const { child, ended } = await program.agent(name, [], { env });
    child.kill();
    expect(await ended).toBe(0);
  };
  await Promise.all(Array.from('abcdef', run));
  const before = files();
  await run('g');
  expect([files(), before.length]).toEqual([before, 1]);
});

test('40 processes that write the cache together leave one valid file', async () => {
  const home = temporaryFolder();
  const [script, folder] = [join(home, 'script.cjs'), join(home, 'hearsay')];
  writeFileSync(script, '(exports) => (exports.result = 1);');
  const loader = pathToFileURL(join(root, 'dist/cli/code-cache.js')).href;
  const code = `import { loadScript } from '${loader}';
    const { exports, saveCache } = loadScript(new URL('${pathToFileURL(script).href}'));
    console.log(exports.result);
    process.stdin.on('end', saveCache).resume();`;
  const run = async (count: number) => {
    const options = { env: { XDG_CACHE_HOME: home } };
    const runs = Array.from({ length: count }, () =>
      promisify(execFile)(process.execPath, ['--input-type=module', '-e', code], options),
    );
    await Promise.all(runs.map(({ child }) => once(child.stdout!, 'data')));
    for (const { child } of runs) child.stdin!.end();
    for (const done of await Promise.all(runs)) expect(done).toEqual({ stdout: '1\n', stderr: '' });
    return readdirSync(folder).map((name) => statSync(join(folder, name)).ino);
  };
  const files = await run(40);
  expect([await run(1), files.length]).toEqual([files, 1]);
});

test.for([
  ['full', 'size=64k'],
  ['read-only', 'ro'],
] as const)('an agent runs without a warning if the cache disk is %s', ([, option], context) => {
  const canMount = () => spawnSync('unshare', ['--mount', 'true']).status === 0;
  skipWithout(context, 'unshare --mount (as root)', canMount);
  const [cache, socket] = [temporaryFolder(), join(temporaryFolder(), 'a.sock')];
  const script = `set -e
    mount -t tmpfs -o mode=700 none "$XDG_CACHE_HOME"
    mkdir -m 700 "$XDG_CACHE_HOME/hearsay"
    mount -o remount,${option} "$XDG_CACHE_HOME"
    "$@" agent --bind 127.0.0.1:0 | { read -r ready; "$@" leave > /dev/null; }
    ls -A "$XDG_CACHE_HOME/hearsay"`;
  const main = [process.execPath, join(root, 'dist/cli/main.js')];
  const done = spawnSync(
    'unshare',
    ['--mount', 'bash', '--norc', '-o', 'pipefail', '-c', script, '-', ...main],
    {
      env: { PATH: process.env['PATH'], XDG_CACHE_HOME: cache, HEARSAY_SOCKET: socket },
      encoding: 'utf8',
      timeout: 60_000,
    },
  );
  expect(done).toMatchObject({ status: 0, stderr: '' });
  expect(done.stdout).not.toContain('script-');
});

test('an agent answers its first request after its package was removed', async (context) => {
  const folder = temporaryFolder();
  const [copy, socket] = [join(folder, 'package'), join(folder, 'a.sock')];
  for (const path of ['package.json', 'dist/cli', 'dist/bundle'])
    cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const agent = new AppProcess([
    join(copy, 'dist/cli/main.js'),
    'agent',
    '--bind',
    '127.0.0.1:0',
    '--socket',
    socket,
  ]);
  context.onTestFinished(() => agent.kill());
  await agent.line(/is up/);
  rmSync(copy, { recursive: true });
  const client = new ControlClient(socket);
  await client.publish('deploys', { value: 1 });
  expect([(await client.members()).length, agent.lines.length]).toEqual([1, 1]);
});
