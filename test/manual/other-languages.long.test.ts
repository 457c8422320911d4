import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { skipWithout } from '../support/required-tool.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { waitFor } from './evaluate.ts';
import { describePage } from './samples.ts';
import { serve } from './web-sample.ts';

const PAGE = 'docs/recipes/other-languages.md';
const MAIN = resolve('dist/cli/main.js');
const ENTRY = resolve('dist/entries/hearsay.js');
const text = readFileSync(PAGE, 'utf8');
const env = { PUBLISH_TOKEN: 'token' };
const home = temporaryFolder();

test('Python calls, serves and publishes', { timeout: BUILD_MS_MAX }, async (context) => {
  skipWithout(context, 'python3');
  ensureBuilt();
  const [gossip, http, worker] = await freePorts(3);
  const ports: Record<string, unknown> = { 7946: gossip, 8080: http, 8000: worker };
  const page = text.replaceAll(/\b(7946|8080|8000)\b/g, (port) => String(ports[port]));
  const wordsOf = (pattern: RegExp) => pattern.exec(page)![1]!.split(' ');
  const exported = Object.fromEntries(wordsOf(/^export (.*)/m).map((pair) => pair.split('=')));
  const start = (args: string[], more = {}, command = process.execPath) => {
    const own = { ...ownHomeEnv(home), XDG_RUNTIME_DIR: home, no_proxy: '*', ...more };
    const app = new AppProcess(args, { command, cwd: home, env: own });
    context.onTestFinished(async () => app.kill());
    return app;
  };
  const python = (file: string, args: string[], more = {}) => {
    const [program] = new RegExp(`# ${file}\n.*?(?=\`\`\`)`, 's').exec(page)!;
    return start(['-c', program, ...args], more, 'python3');
  };

  const daemon = start([
    MAIN,
    ...wordsOf(/^hearsay (agent .*) &/m),
    '--bind',
    `127.0.0.1:${gossip}`,
  ]);
  await daemon.line(/is up at/);
  const count = start([MAIN, ...wordsOf(/^hearsay (serve count .*) &/m)], exported);
  start([MAIN, ...wordsOf(/^hearsay (serve shout .*) &/m)], exported);
  const [, tokenFile] = /^TOKEN=\$\(cat ~(\S+)\)/m.exec(page)!;
  const client = python('client.py', [], { TOKEN: readFileSync(home + tokenFile, 'utf8').trim() });
  await count.line(/serves "count"/);
  python('worker.py', wordsOf(/^python3 worker.py (.*) &/m));
  expect([await client.ended(), client.lines]).toEqual([0, ['3', 'GOSSIP', 'SPREADS', 'FAST']]);
  await start([MAIN, ...wordsOf(/^hearsay (event orders --.*)/m)], exported).line(/"id": ?42/);

  const code = `const { joinCluster } = await import(${JSON.stringify(ENTRY)});
    const { services } = await joinCluster();
    const { cause } = await services.send('count', 7).catch((error) => error);
    console.log(cause.status, JSON.stringify(cause.data));`;
  await start(['--input-type=module', '-e', code], exported).line(/^422 {"expected":"a string"}$/);
  await count.kill('SIGTERM');
  expect(await count.ended()).toBe(0);
});

async function publishTo(url: string, token: string, event?: object): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(event ?? {}) };
  return (await fetch(`${url}/events/orders`, request)).status;
}

describePage(PAGE, {
  '// app.mjs': async (sample) => {
    const after = `${waitFor('cluster.members.size === 2')}
      cluster.on('member-joined', () => console.log('disturbed'));
      cluster.singleton('job', async ({ signal }) => {
        console.log('works');
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        console.log('disturbed');
      });
      console.log('has met');`;
    const start = async () => serve(sample, { env, after });
    const [first, second] = await Promise.all([start(), start()]);
    const apps = [first.app, second.app];
    for (const app of apps) await app.line(/^has met$/);
    await Promise.any(apps.map(async (app) => app.line(/^works$/)));

    const guest = await serve(sample, { env: { ...env, HEARSAY_GUEST: '1' } });
    for (const { url } of [first, guest]) {
      const printed = apps.map(async (app) => app.line(/^order 42$/, app.lines.length));
      expect(await publishTo(url, 'token', { id: 42 })).toBe(202);
      await Promise.all(printed);
    }
    expect(await publishTo(first.url, 'wrong')).toBe(401);
    expect(await publishTo(first.url, 'token')).toBe(400);

    const command = sample.start({
      code: `await import(${JSON.stringify(MAIN)});`,
      args: /^hearsay (event) (\S+) '(.*)'$/m.exec(text)!.slice(1),
    });
    expect(await command.ended()).toBe(0);
    for (const app of apps) {
      await app.line(/^order 43$/);
      expect(app.lines).not.toContain('disturbed');
    }
  },
});
