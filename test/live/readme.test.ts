/** Runs the programs of the README as printed. No variable says that this is one machine. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { io } from 'socket.io-client';
import { beforeAll, expect, test, vi, type TestContext } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from '../support/ensure-built.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

const homes = temporaryFolder();
const samplesOf = (page: string): string[] =>
  readFileSync(join(root, page), 'utf8').match(/(?<=```js\n).*?(?=```)/gs) ?? [];
const [APP = '', SERVER = ''] = samplesOf('README.md');

/** Returns a function that starts one more process of the program. */
function programOf(name: string, code: string, { onTestFinished }: TestContext) {
  const [folder, home] = [join(root, '.cache', 'readme'), join(homes, name)];
  for (const path of [folder, home]) mkdirSync(path, { recursive: true });
  writeFileSync(join(folder, `${name}.mjs`), code);
  return (variables = {}): AppProcess => {
    const env = { ...ownHomeEnv(home), ...variables };
    const app = new AppProcess([join(folder, `${name}.mjs`)], { env });
    onTestFinished(async () => app.kill());
    return app;
  };
}

test('both languages have the same two programs', () => {
  const codeOf = (page: string) => samplesOf(page).map((text) => text.replaceAll(/\/\/.*/g, ''));
  expect(codeOf('README.md')).toHaveLength(2);
  expect(codeOf('README.zh-CN.md')).toEqual(codeOf('README.md'));
});

test.concurrent('app.mjs imports in one process, and then in the other', async (context) => {
  const start = programOf('app', APP, context);
  const a = start();
  const [[, name]] = await Promise.all([a.line(/^(\S+) runs v/), a.line(/^importing$/)]);
  const from = a.lines.length;
  const b = start();
  await Promise.all([a.line(/ joined$/, from), a.line(/^deploy v2$/, from)]);
  await Promise.all([b.line(/^migrating \d+$/), b.line(new RegExp(`^${name} runs v`))]);
  context.expect(b.lines).not.toContain('importing');
  await a.kill('SIGTERM');
  await b.line(/^importing$/);
  context.expect([...a.lines, ...b.lines].join('\n')).not.toMatch(/warning|error/i);
});

test.concurrent('app.mjs ends cleanly at Ctrl-C while it waits for its lock', async (context) => {
  const holding = `import { joinCluster } from 'hearsay';
    const cluster = await joinCluster({ oneMachine: true });
    cluster.on('member-left', () => console.log('left'));
    await cluster.lock('migrations', () => new Promise(() => {
      setInterval(async () => console.log('queue', (await cluster.locks())[0].waiters.length), 50);
    }));`;
  const holder = programOf('holder', holding, context)();
  await holder.line(/^queue 0$/);
  const app = programOf('waiter', APP, context)(ownHomeEnv(join(homes, 'holder')));
  await holder.line(/^queue 1$/);
  await app.kill('SIGINT');
  context.expect([await app.ended(), app.lines]).toEqual([0, []]);
  await holder.line(/^left$/);
});

test.concurrent('server.mjs sends each news once to the users of all servers', async (context) => {
  const start = programOf('server', SERVER, context);
  const ports = await freePorts(2);
  const apps = ports.map((port) => start({ PORT: String(port) }));
  await Promise.all(apps.map(async (app) => app.line(/^\S+ serves acme$/)));
  const received = ports.map((port) => {
    const times: number[] = [];
    const user = io(`http://127.0.0.1:${port}`);
    user.on('news', (date: string) => times.push(Date.parse(date)));
    context.onTestFinished(() => void user.close());
    return times;
  });
  const shared = (): number[] => received[0]!.filter((time) => received[1]!.includes(time));
  await vi.waitUntil(() => shared().length >= 2, { timeout: 90_000 });
  const slots = shared().map((time) => Math.floor(time / 5000));
  context.expect(slots).toEqual([...new Set(slots)]);
  context.expect(apps.flatMap(({ lines }) => lines).join('\n')).not.toMatch(/HearsayWarning/);
});
