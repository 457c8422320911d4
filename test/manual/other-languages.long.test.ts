import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { skipWithout } from '../support/required-tool.ts';
import { waitFor } from './evaluate.ts';
import { describePage } from './samples.ts';
import { serve } from './web-sample.ts';

const PAGE = 'docs/recipes/other-languages.md';
const text = readFileSync(PAGE, 'utf8');
const env = { PUBLISH_TOKEN: 'token', no_proxy: '*' };

async function publishTo(url: string): Promise<number | null> {
  const [program] = /(?<=```python\n).*?(?=```)/s.exec(text)!;
  const options = { command: 'python3', env: { ...env, APP_URL: url } };
  return new AppProcess(['-c', program], options).ended();
}

describePage(PAGE, {
  'app.mjs': async (sample, context) => {
    skipWithout(context, 'python3');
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
      expect(await publishTo(url)).toBe(0);
      await Promise.all(printed);
    }
    const statusWith = async (authorization: string) => {
      const request = { method: 'POST', headers: { authorization } };
      return (await fetch(`${first.url}/events/orders`, request)).status;
    };
    expect(await statusWith('Bearer wrong')).toBe(401);
    expect(await statusWith('Bearer token')).toBe(400);

    const command = sample.start({
      code: `await import(${JSON.stringify(resolve('dist/cli/main.js'))});`,
      args: /^hearsay (event) (\S+) '(.*)'$/m.exec(text)!.slice(1),
    });
    expect(await command.ended()).toBe(0);
    for (const app of apps) {
      await app.line(/^order 43$/);
      expect(app.lines).not.toContain('disturbed');
    }
  },
});
