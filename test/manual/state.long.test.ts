import { expect } from 'vitest';
import { expectSoon } from '../adapters/web-servers.ts';
import { TestBrowser } from '../web/browser.ts';
import { evaluate } from './evaluate.ts';
import { runSample } from './run-sample.ts';
import { describePage } from './samples.ts';
import { connect, nextEvent, serve, textOf } from './web-sample.ts';

const browser = new TestBrowser();

describePage('docs/guide/state.md', {
  'flags/dark-mode': async (sample) => {
    await sample.start().line(/^true$/);
    const later = await runSample(sample, { code: '' });
    expect(await evaluate(later, "cluster.map.get('flags/dark-mode')")).toBe(true);
  },
  'map.watch': async (sample) => {
    const writer = await runSample(sample, { code: "await cluster.map.set('flags/a', 1);" });
    const watcher = sample.start();
    await watcher.line(/^flags\/a 1$/);
    await evaluate(writer, "cluster.map.delete('flags/a')");
    await watcher.line(/^flags\/a undefined$/);
  },
  totalConnections: async (sample) => {
    const [a, b] = await Promise.all([runSample(sample), runSample(sample)]);
    await expectSoon(async () => evaluate(a, 'totalConnections()')).toBe(240);
    await b.kill();
    await expectSoon(async () => evaluate(a, 'totalConnections()')).toBe(120);
  },
  isOnline: async (sample) => {
    const one = await runSample(sample);
    expect(await evaluate(one, "['ada', 'bob'].map(isOnline)")).toEqual([true, false]);
  },
  seats: async (sample) => {
    const other = await runSample(sample, { code: '' });
    const buy = async () =>
      sample.start({ after: "process.kill(process.pid, 'SIGKILL');" }).ended();
    await Promise.all([buy(), buy()]);
    expect(await evaluate(other, "cluster.map.get('seats')")).toBe(3);
  },
});

describePage('docs/recipes/presence.md', {
  '// presence.mjs': async (sample, context) => {
    const [a, b] = await Promise.all([serve(sample), serve(sample)]);
    const open = async (url: string, user: string) => connect(url, context, { auth: { user } });
    const page = await browser.open(context, `${a.url}/?ada`);
    const shown = async () => page.textContent('p');
    await expectSoon(shown).toBe('ada');
    await open(b.url, 'bob');
    await open(b.url, 'ada');
    const tabs = [await open(b.url, 'bob'), await open(b.url, 'eve')];
    await expectSoon(shown).toBe('ada, bob, eve');
    for (const tab of tabs) tab.close();
    await expectSoon(shown).toBe('ada, bob');
    const refused = await open(a.url, 'x'.repeat(300));
    if (refused.connected) await nextEvent(refused, 'disconnect');
    expect(await textOf(`${a.url}/online`)).toBe('["ada","bob"]');
    await b.app.kill();
    await expectSoon(shown).toBe('ada');
  },
});

describePage('docs/recipes/feature-flags.md', {
  '// flags.mjs': async (sample) => {
    const start = async (n: number) => serve(sample, { env: { DATA_DIR: `data-${n}` } });
    const [a, b] = await Promise.all([start(1), start(2)]);
    expect(await textOf(b.url)).toBe('old shop');
    expect(await textOf(`${a.url}/flags/new-shop/on`, 'PUT')).toBe('saved');
    await expectSoon(async () => textOf(b.url)).toBe('new shop');
    await Promise.all([a.app.kill(), b.app.kill()]);
    for (const n of [1, 2, 3]) expect(await textOf((await start(n)).url)).toBe('new shop');
  },
  setFlag: async (sample) => {
    const before = `import { readFile, writeFile } from 'node:fs/promises';
      const database = {
        readFlag: (name) => readFile(name, 'utf8').then(JSON.parse, () => undefined),
        writeFlag: (name, value) => writeFile(name, String(value)),
      };`;
    const start = async () => runSample(sample, { before });
    const [a, b] = [await start(), await start()];
    expect(await evaluate(b, "isOn('shop')")).toBe(false);
    await evaluate(a, "setFlag('shop', true)");
    expect(await evaluate(b, "isOn('shop')")).toBe(true);
  },
});
