/** Counts the code that each kind of command loads, because that decides its startup time. */
import { cpSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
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
  ['--help', 56, 500],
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

test('an agent loads at most 5 files and 2,500 kB', async () => {
  const folder = temporaryFolder();
  const { ended } = await program.agent('a', [], { env: { NODE_V8_COVERAGE: folder } });
  program.run(['leave']);
  await ended;
  expect(loaded(folder).files).toBeLessThanOrEqual(5);
  expect(loaded(folder).kB).toBeLessThanOrEqual(2500);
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
