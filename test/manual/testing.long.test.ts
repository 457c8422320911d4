import { expect } from 'vitest';
import { describePage, sampleWith, type Sample } from './samples.ts';

const GUIDE = 'docs/guide/testing.md';
const WORKER = sampleWith(GUIDE, 'function reportSize');

/** These samples have assertions of their own. */
async function expectToPass(sample: Sample, before = ''): Promise<void> {
  const app = sample.start({ before });
  expect({ code: await app.ended(), lines: app.lines }).toEqual({ code: 0, lines: [] });
}

describePage(GUIDE, {
  'new World': async (sample) => expectToPass(sample),
  'world.partition': async (sample) => expectToPass(sample, sampleWith(GUIDE, 'new World')),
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
  'explore(': async (sample) => expectToPass(sample, WORKER),
});

describePage('docs/recipes/crash-test.md', {
  '// importer.test.mjs': async (sample) => {
    expect(await sample.start().ended()).toBe(0);
    const code = sample.code.replace("singleton('importer'", 'singleton(io.name');
    await sample.start({ code }).line(/3 !== 1/);
  },
});
