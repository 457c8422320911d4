import { expect } from 'vitest';
import { describePage, sampleWith } from './samples.ts';
import { admitted, serveTwo, textOf } from './web-sample.ts';

const GUIDE = 'docs/guide/rate-limits.md';
const EXACT = 'rate-limit/exact/login';

describePage(GUIDE, {
  'limit: 100': async (sample) => {
    // A window of a minute could end during the test.
    const code = sample.code.replace('60_000', '20 * 86_400_000');
    const [a, b] = await serveTwo(sample, 'rate-limit/exact/default', {
      code,
      after: 'app.listen();',
    });
    expect(await admitted([a.url], 70)).toBe(70);
    expect(await admitted([b.url], 70)).toBe(30);
  },
  loginLimit: async (sample) => {
    const before = `${sampleWith(GUIDE, 'limit: 100')} const logIn = (_, answer) => answer.end();`;
    const servers = await serveTwo(sample, EXACT, { before, after: 'app.listen();' });
    const urls = servers.map(({ url }) => `${url}/login`);
    expect(await admitted(urls, 10, { method: 'POST' })).toBe(5);
  },
});

describePage('docs/recipes/login-limit.md', {
  '// login.mjs': async (sample) => {
    const after = "app.get('/reset', async (_, to) => to.json(await loginLimit.resetKey('ada')));";
    const [a, b] = await serveTwo(sample, EXACT, { after });
    const [here, there] = [`${a.url}/login`, `${b.url}/login`];
    expect(await admitted([here, there], 10, form('ada', 'wrong'))).toBe(5);
    await a.app.kill('SIGTERM');
    expect((await fetch(there, form(' ADA', 'demo'))).status).toBe(429);
    expect((await fetch(there, form('bob', 'wrong'))).status).toBe(401);
    await textOf(`${b.url}/reset`);
    for (let i = 0; i < 8; i++) expect((await fetch(there, form('ada', 'demo'))).status).toBe(200);
  },
});

function form(user: string, password: string): RequestInit {
  return { method: 'POST', body: new URLSearchParams({ user, password }) };
}
