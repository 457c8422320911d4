import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { evaluate } from './evaluate.ts';
import { runSample } from './run-sample.ts';
import { describePage, sampleWith, type Sample } from './samples.ts';
import { serve, textOf } from './web-sample.ts';

const GUIDE = 'docs/guide/cache.md';
const RECIPE = 'docs/recipes/invalidate-cache.md';
const DATABASE = `import { readFile, writeFile } from 'node:fs/promises';
  const database = {
    findUser: (id) => (console.log('loading'), readFile(id, 'utf8')),
    rename: writeFile,
  };`;

/** Starts two processes that both read user 42. */
async function readers(sample: Sample, before: string) {
  writeFileSync(join(sample.folder, '42'), 'old');
  const start = async () => runSample(sample, { before });
  const both = [await start(), await start()] as const;
  const read = async () => Promise.all(both.map(async (each) => evaluate(each, "getUser('42')")));
  expect(await read()).toEqual(['old', 'old']);
  return { both, read };
}

describePage(GUIDE, {
  'function getUser': async (sample) => {
    const { both } = await readers(sample, DATABASE);
    const lines = both.flatMap((app) => app.lines);
    expect(lines.filter((line) => line === 'loading')).toHaveLength(1);
  },
  'function renameUser': async (sample) => {
    const { both, read } = await readers(sample, DATABASE + sampleWith(GUIDE, 'function getUser'));
    await evaluate(both[0], "renameUser('42', 'new')");
    expect(await read()).toEqual(['new', 'new']);
  },
  deleteByTag: async (sample) => {
    const one = await runSample(sample, { before: "const render = () => 'page';" });
    const read = "Promise.all(['/shoes', '/hats', '/about'].map((key) => pages.get(key)))";
    expect(await evaluate(one, read)).toEqual([null, null, 'page']);
  },
  setOptions: async (sample) => {
    const before =
      "const database = { findOffer: (ms) => ({ endsAt: Date.now() + ms, shop: 's' }) };";
    const one = await runSample(sample, { before });
    const isKept = (id: number) => evaluate(one, `offers.get(${id}).then(Boolean)`);
    await evaluate(one, 'Promise.all([getOffer(0), getOffer(60_000)])');
    expect([await isKept(0), await isKept(60_000)]).toEqual([false, true]);
    await evaluate(one, "offers.deleteByTag('s')");
    expect(await isKept(60_000)).toBe(false);
  },
  serializer: async (sample) => {
    const one = await runSample(sample, { before: 'class Order { total() { return 5; } }' });
    await evaluate(one, 'orders.set(1, new Order())');
    expect(await evaluate(one, 'orders.get(1).then((order) => order.total())')).toBe(5);
  },
  'version: 2': async (sample) => {
    const old = await runSample(sample, { code: sample.code.replace('version: 2', 'version: 1') });
    const next = await runSample(sample);
    const read = (shape: number) => `accounts.getOrLoad('a', () => ${shape})`;
    expect([await evaluate(old, read(1)), await evaluate(next, read(2))]).toEqual([1, 2]);
    await evaluate(old, "accounts.delete('a')");
    expect(await evaluate(next, read(3))).toBe(3);
  },
  staleOnErrorMs: async (sample) => {
    const one = await runSample(sample);
    const read = "prices.getOrLoad('tea', () => Promise.reject(Error('down'))).catch(String)";
    await evaluate(one, "prices.getOrLoad('tea', () => 250)");
    await evaluate(
      one,
      'new Promise((resolve) => setTimeout(resolve, prices.options.ttlMs + 100))',
    );
    expect([await evaluate(one, read), await evaluate(one, 'prices.stats.staleReads')]).toEqual([
      250, 1,
    ]);
    await evaluate(one, "prices.delete('tea')");
    expect(await evaluate(one, read)).toBe('Error: down');
  },
  createKeyvStore: 'test/adapters/keyv.long.test.ts',
});

describePage(RECIPE, {
  '// prices.mjs': async (sample) => {
    const servers = [await serve(sample), await serve(sample)] as const;
    for (const cents of ['250', '300']) {
      const answer = await textOf(`${servers[0].url}/prices/tea/${cents}`, 'PUT');
      expect(answer).toBe('{"unconfirmed":[]}');
      for (const { url } of servers) expect(await textOf(`${url}/prices/tea`)).toBe(cents);
    }
    await Promise.all(servers.map(async ({ app }) => app.kill()));
    const lines = servers.flatMap(({ app }) => app.lines);
    expect(lines.filter((line) => line === 'loading tea')).toHaveLength(2);
  },
  '// clear-prices.mjs': async (sample) => {
    const { url } = await serve(sample, { code: sampleWith(RECIPE, '// prices.mjs') });
    await textOf(`${url}/prices/tea`);
    writeFileSync(join(sample.folder, 'price-tea.txt'), '400');
    expect(await textOf(`${url}/prices/tea`)).toBe('null');
    expect(await sample.start().ended()).toBe(0);
    expect(await textOf(`${url}/prices/tea`)).toBe('400');
  },
});
