import { expect } from 'vitest';
import { becomes, evaluate, EVALUATOR, waitFor } from './evaluate.ts';
import { describePage, sampleWith } from './samples.ts';

const PAGE = 'docs/guide/services.md';
const SERVER = sampleWith(PAGE, '// search.mts').replace('listen(0', "$&, '127.0.0.1'");
const COUNT = `cluster.services.list('search').length`;
const after = EVALUATOR;

describePage(PAGE, {
  '// search.mts': async (sample) => {
    await becomes(sample.start({ code: SERVER, after }), COUNT, 1);
  },

  'services.pick': async (sample) => {
    sample.start({ code: SERVER });
    await sample.start({ before: waitFor(COUNT) }).line(/^found$/);
  },

  'check:': async (sample) => {
    const app = sample.start({ before: 'const index = { isLoaded: true };', after });
    await becomes(app, COUNT, 1);
    await evaluate(app, 'index.isLoaded = false');
    await becomes(app, COUNT, 0);
  },

  setLoad: async (sample) => {
    const before = `let openRequests = 0;
      const [offer] = [1, 2].map((port) => cluster.services.offer('search', { port }));
      const share = () => Array.from({ length: 1e5 }, () => cluster.services.pick('search'))
        .filter(({ port }) => port === 1).length / 1e5;`;
    const app = sample.start({ before, after });
    expect(await evaluate(app, 'share()')).toBeCloseTo(1 / 11, 2);
    await evaluate(app, 'openRequests = 9');
    await becomes(app, 'share() < 0.03', true);
  },

  'services.watch': async (sample) => {
    const [app, server] = [sample.start(), sample.start({ code: SERVER })];
    await app.line(/^1 healthy$/);
    await Promise.all([app.line(/^0 healthy$/, app.lines.length), server.kill()]);
  },
});
