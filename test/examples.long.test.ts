import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { AppProcess } from './support/app-process.ts';
import { oneMachineEnv } from './support/own-home.ts';
import { temporaryFolder } from './support/temporary-folder.ts';

const env = oneMachineEnv(temporaryFolder());

/** Returns the output before the first kill, and after each. */
async function run(name: string): Promise<string[]> {
  const path = `examples/${name}.mjs`;
  expect(readFileSync(path, 'utf8').split('\n').length).toBeLessThanOrEqual(80);
  const app = new AppProcess([path]);
  onTestFinished(async () => app.kill());
  expect([await app.ended(), app.lines]).toEqual([0, app.lines]);
  return app.lines.join('\n').split(' is killed');
}

test('a job runs once while a majority is up', async () => {
  const [three, two, one] = await run('run-once');
  const keys = `${three}${two}${one}`.match(/\S+(?= runs on)/g);
  expect(keys).toEqual([...new Set(keys)]);
  expect(two).toMatch(/runs on [bc]/);
  expect(one).toContain('c finds no majority');
});

test('only the keys of a killed worker move', async () => {
  const [before, after] = await run('worker-pool');
  const keys = before!.match(/\w+(?=: visit 1 on w1)/g)!;
  expect(after).toContain(`moved: ${keys.join(', ')}\n`);
  expect(after!.match(/\w+(?=: visit 1 )/g)).toEqual(keys);
});

test('skills disappear with their agent', async () => {
  const [before, after] = await run('skills');
  expect(before).toContain('count by ash: 3 words');
  expect(after).toContain('shout by elm: NEWS TRAVELS FAST\n  count: NO_SUCH_MEMBER');
});

/** Examples and samples that handle a signal, unless `manual/` or `recipes/` runs them. */
const signalSamples = ['docs', 'examples']
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  )
  .filter((path) => /\.(md|m?js|ts)$/.test(path) && !path.includes('.zh-CN.'))
  .filter((path) => !/^(examples\/app\/|docs\/(guide\/|recipes\/|getting-started))/.test(path))
  .flatMap((path) => {
    const text = readFileSync(path, 'utf8').replaceAll(/made by: recipe-.*?end: recipe-/gs, '');
    const samples = path.endsWith('.md')
      ? (text.match(/(?<=```[jt]s\n).*?(?=```)/gs) ?? [])
      : [text];
    return samples.filter((code) => /'SIG(INT|TERM)'/.test(code)).map((code) => ({ path, code }));
  });

/** Writes a sample as a program on free ports that also serves HTTP. Returns its path. */
function withServer(path: string, code: string): string {
  const file = `.cache/signals/${path.replaceAll('/', '-')}.mjs`;
  const alone = code
    .replace(/seeds: \[.*?\]/, 'seeds: []')
    .replaceAll(/(?<=127\.0\.0\.1:)\d+|(?<=listen\()\d+/g, '0');
  const server = `
    cluster.on('closed', ({ reason }) => console.log('closed:', reason));
    process.on('exit', (code) => console.log('exit:', code));
    const http = (await import('node:http')).createServer();
    http.listen(0, '127.0.0.1', () => console.log('serving:', process.pid));`;
  mkdirSync('.cache/signals', { recursive: true });
  writeFileSync(file, alone + server);
  return file;
}

test('the samples that handle a signal are found', () => {
  expect(signalSamples.map(({ path }) => path)).toContain('examples/members.js');
});

describe.each(signalSamples)('the signal handler of $path', ({ path, code }) => {
  test.each(['SIGINT', 'SIGTERM'] as const)('leaves and ends a server on %s', async (signal) => {
    const app = new AppProcess([withServer(path, code)], { env });
    onTestFinished(async () => app.kill());
    await app.line(/^serving/);
    await app.kill(signal);
    expect(app.lines).toContain('closed: left');
    expect(await app.ended()).toBe(0);
  });

  test('lets node --watch restart the program', async () => {
    const file = withServer(path, code);
    const app = new AppProcess(['--watch', file], { env });
    onTestFinished(async () => {
      // The watcher cannot end a program that ignores its signal.
      const started = app.lines.flatMap((line) => /serving: (\d+)/.exec(line)?.[1] ?? []);
      const ended = app.lines.filter((line) => line.includes('exit:'));
      if (started.length > ended.length) process.kill(Number(started.at(-1)), 'SIGKILL');
      await app.kill('SIGTERM');
    });
    await app.line(/serving/);
    const from = app.lines.length;
    writeFileSync(file, readFileSync(file));
    await app.line(/closed: left/, from);
    await app.line(/serving/, from);
  });
});
