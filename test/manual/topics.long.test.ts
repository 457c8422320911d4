import { expect } from 'vitest';
import { expectSoon } from '../adapters/web-servers.ts';
import { evaluate } from './evaluate.ts';
import { runSample } from './run-sample.ts';
import { describePage } from './samples.ts';

describePage('docs/guide/topics.md', {
  "('orders')": async (sample) => {
    const first = sample.start();
    await first.line(/^order 42$/);
    await sample.start().line(/^order 42$/);
    await first.line(/^order 42$/, 1);
  },
  "('bans')": async (sample) => {
    // A gap needs a long partition, so this sample runs in simulated time.
    const code = `import { World } from 'hearsay/testing';
      const world = new World({ seed: 1 });
      const [banned, reloadBans] = [new Set(), () => console.log('reloads after', ...banned)];
      let bans;
      world.start('a', async (io) => (bans = (await io.joinCluster()).topic('bans')));
      world.start('b', async (io) => { const cluster = await io.joinCluster(); ${sample.code} });
      await world.run(5000);
      await world.until(bans.publish('eve'));
      await world.run(5000);
      world.partition([['a']]);
      await world.run(60_000);
      for (let i = 0; i < 50; i++) await world.until(bans.publish('x'.repeat(1e6), { wait: true }));
      world.heal();
      await world.run(120_000);`;
    await sample.start({ code }).line(/^reloads after eve$/);
  },
  "('articles')": async (sample) => {
    const before = `const articles = cluster.topic('articles');
      setImmediate(() => articles.publish('slow'));
      async function addToIndex(value) {
        if (value !== 'slow') return;
        for (let i = 0; i < 6000; i++) await articles.publish(i, { wait: true });
      }
      const rebuildIndex = () => console.log('rebuilds');`;
    await sample.start({ before }).line(/^rebuilds$/);
  },
  "('deploys')": async (sample) => {
    await runSample(sample, { code: "await cluster.topic('deploys').publish('v7');" });
    await sample.start().line(/^deployed v7$/);
  },
  "('rows')": async (sample) => {
    const code = "const ids = []; cluster.topic('rows').on(({ value }) => ids.push(value));";
    const listener = await runSample(sample, { code });
    await runSample(sample);
    await expectSoon(async () => evaluate(listener, 'ids.length')).toBe(10_000);
    expect(await evaluate(listener, 'ids.every((id, index) => id === index)')).toBe(true);
  },
});
