import { expect } from 'vitest';
import { describePage, sampleWith, type Sample } from './samples.ts';

const GUIDE = 'docs/guide/testing.md';
const FIRST = sampleWith(GUIDE, "world.crash('c')");
const WORKER = sampleWith(GUIDE, 'function reportSize');

/** These samples have assertions of their own. */
async function expectToPass(sample: Sample, before = ''): Promise<void> {
  const app = sample.start({ before });
  expect({ code: await app.ended(), lines: app.lines }).toEqual({ code: 0, lines: [] });
}

describePage(GUIDE, {
  "world.crash('c')": async (sample) => expectToPass(sample),
  'world.partition': async (sample) => expectToPass(sample, FIRST),
  'function reportSize': async (sample) => {
    const after = `const world = new (await import('hearsay/testing')).World({ seed: 1 });
      world.start('a', (io) => reportSize(io, console.log));
      await world.run(60_000);`;
    await sample.start({ after }).line(/^1$/, 50);
  },
  liveIo: async (sample) => {
    sample.start({ before: WORKER });
    await sample.start({ before: WORKER }).line(/^2$/);
  },
  'seeds: 20': async (sample) => expectToPass(sample, WORKER),
  survivesFaults: async (sample) => {
    const before = `${WORKER}
      async function survivesFaults(world) {
        for (const name of ['a', 'b', 'c']) world.start(name, (io) => reportSize(io, () => {}));
        await world.run(60_000);
      }`;
    await expectToPass(sample, before);
  },
  "type: 'zones'": async (sample) => {
    const after = `world.start('b', async (io) => {
        await io.sleep(5000);
        console.log((await io.joinCluster()).members.size);
      }, { zone: 'asia' });
      await world.run(20_000);`;
    await sample.start({ after }).line(/^2$/);
  },
  'world.throttle': async (sample) => {
    const after = `console.log('starts:', world.counts.cpu.work.starts);`;
    await sample.start({ after }).line(/^starts: 2$/);
  },
  'world.always': async (sample) => {
    const before = `${FIRST} const holders = new Set();`;
    const after = `await world.run(60_000);
      console.log('passed');
      world.start('d', async () => void holders.add('a').add('b'));
      await world.run(1000).catch(({ message }) => console.log(message));`;
    const app = sample.start({ before, after });
    await app.line(/^passed$/);
    await app.line(/at most one worker has the job/);
  },
});

describePage('docs/recipes/crash-test.md', {
  '// importer.test.mjs': async (sample) => {
    expect(await sample.start().ended()).toBe(0);
    const code = sample.code.replace("singleton('importer'", 'singleton(io.name');
    await sample.start({ code }).line(/3 !== 1/);
  },
});
