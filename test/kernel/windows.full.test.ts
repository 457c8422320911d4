/** What a user does first, with Node.js for Windows. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { ExitCode } from '../../src/cli/exit-codes.ts';
import { sampleWith, withoutTypes } from '../manual/samples.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { Wine } from './wine.ts';

const wine = new Wine(temporaryFolder());
beforeEach(async (context) => wine.open(context), BUILD_MS_MAX);
afterAll(async () => wine.close());

async function hearsay(...args: string[]): Promise<string> {
  const { code, text } = await wine.hearsay(...args).ended;
  if (code !== 0) throw new Error(`${args.join(' ')}: exit code ${code}\n${text}`);
  return text;
}

test('the program of the README runs twice, and the second takes over after a kill', async () => {
  wine.write('app.mjs', withoutTypes(sampleWith('README.md', '// app.mts')));
  const first = wine.node('app.mjs');
  const [, pid] = await first.line(/tick from (\d+)\n/);
  const second = wine.node('app.mjs');
  await second.line(new RegExp(`tick from ${pid}\n`));
  expect(await hearsay('locks')).toContain('clock');
  expect((await first.kill()).text).not.toMatch(/just created|wait/);
  await second.line(new RegExp(`tick from (?!${pid}\n)\\d+\n`));
  await second.kill();
});

test('`hearsay lock` runs npm with awkward arguments, and returns its exit code', async () => {
  const values = [
    'two words',
    'say "hi"',
    'a&b|c>d',
    '^!(x);',
    '50%OS%',
    'C:\\my folder\\',
    '你好',
  ];
  const pairs = values.map((value, i) => `config.v${i}=${value}`);
  await hearsay('lock', 'deploy', '--app', '--', 'npm', 'pkg', 'set', ...pairs);
  const { config } = JSON.parse(fs.readFileSync(join(wine.project, 'package.json'), 'utf8'));
  expect(Object.values(config)).toEqual(values);
  wine.write('fail.cmd', '@echo in %HEARSAY_LOCK%\r\n@exit 42\r\n');
  const lock = async (...words: string[]) =>
    wine.hearsay('lock', 'deploy', '--app', '--', ...words).ended;
  expect(await lock('fail')).toEqual({ code: 42, text: expect.stringContaining('in deploy') });
  expect(await lock('fail', 'two\nlines')).toMatchObject({ code: ExitCode.CommandUnusable });
});

test('an agent answers commands, and starts again after a kill', async () => {
  const start = () =>
    wine.hearsay('agent', '--name=a', '--bind=127.0.0.1:0', '--on=hello=echo from %OS%');
  const first = start();
  await first.line(/control socket/);
  await hearsay('map', 'set', 'colour', 'blue');
  expect(await hearsay('map', 'get', 'colour', '--name=a')).toContain('blue');
  expect(await hearsay('query', 'hello', '--timeout=60')).toContain('from Windows_NT');
  expect((await start().ended).text).toContain('another daemon is using');
  await first.kill();
  expect(await wine.hearsay('info').ended).toMatchObject({ code: ExitCode.NoAgent });
  const second = start();
  await second.line(/control socket/);
  expect(await hearsay('members')).toContain('alive');
  await hearsay('leave');
  expect(await second.ended).toMatchObject({ code: 0 });
});

/** Writes until a shorter log has replaced the long one. Then its event loop stands still. */
const WRITER = `import { statSync, writeSync } from 'node:fs';
import { joinCluster } from 'hearsay';
const { map } = await joinCluster({ name: 'a', bind: '127.0.0.1:0', dataDir: 'data' });
const options = { durable: true, timeoutMs: 60_000 };
for (let i = 0, last = 0, size; (size = statSync('data/log').size) >= last; i++, last = size)
  await Promise.all([...'abcdefghij'].map((key) => map.set(key.repeat(200), i, options)));
await map.set('large', 'x'.repeat(200_000), options);
await map.set('small', 'kept', options);
writeSync(1, 'written');
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`;

const READER = `import { joinCluster } from 'hearsay';
const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0', dataDir: 'data' });
console.log(cluster.map.get('small'), String(cluster.map.get('large').length));
await cluster.leave();`;

test('a data directory stays with a process that hangs, and survives its kill', async () => {
  wine.write('writer.mjs', WRITER);
  wine.write('reader.mjs', READER);
  const writer = wine.node('writer.mjs');
  await writer.line(/written$/);
  expect((await wine.node('reader.mjs').ended).text).toContain('DATA_DIR_TAKEN');
  await writer.kill();
  expect((await wine.node('reader.mjs').ended).text).toContain('kept 200000');
  expect(fs.readdirSync(join(wine.project, 'data'))).toEqual(['log', 'values']);
});

test('the demo plays all of its steps', async () => {
  const result = JSON.parse(await hearsay('demo', '--once', '--json', '--nodes=3'));
  expect(result).toMatchObject({ lockPassedMs: expect.any(Number), healedMs: expect.any(Number) });
});

test('a lost lock ends the children of its command', async () => {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const daemon = wine.hearsay('agent', '--name=a', `--bind=${address}`, `--join=${address}`);
  await daemon.line(/control socket/);
  wine.write(
    'child.mjs',
    `console.log('child', process.pid, 'runs'); setInterval(() => {}, 1000);`,
  );
  wine.write('parent.cmd', '@node child.mjs\r\n');
  const lock = wine.hearsay('lock', 'deploy', '--name=a', '--', 'parent');
  const [, pid] = await lock.line(/child (\d+) runs/);
  const probe = async () => (await wine.node('-e', `process.kill(${pid}, 0)`).ended).text;
  expect(await probe()).toBe('');
  await daemon.kill();
  expect(await lock.ended).toMatchObject({ code: ExitCode.LockLost });
  expect(await probe()).toContain('ESRCH');
});
