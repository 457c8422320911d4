import { expect } from 'vitest';
import { becomes, evaluate, EVALUATOR } from './evaluate.ts';
import { describePage, sampleWith } from './samples.ts';

const PAGE = 'docs/guide/ring.md';
const TENANTS = `const tenants = Array.from({ length: 100 }, (_, i) => 't' + i);`;
const VISIT_ALL = 'Promise.all(tenants.map(visit)).then((counts) => [...new Set(counts)])';
const options = { before: TENANTS, after: EVALUATOR };

describePage(PAGE, {
  polling: async (sample) => {
    const apps = [sample.start(options), sample.start(options)];
    const shares = apps.map(async (app) => {
      await becomes(app, 'ring.members.length', 2);
      return (await app.line(/^polling (.+)/, app.lines.length))[1]!.split(' ');
    });
    const polled = (await Promise.all(shares)).flat();
    expect([polled.length, new Set(polled).size]).toEqual([100, 100]);
    await apps[0]!.kill();
    await apps[1]!.line(/^polling( t\d+){100}$/, apps[1]!.lines.length);
  },

  'const visits': async (sample) => {
    const apps = [sample.start(options), sample.start(options)];
    for (const [index, app] of apps.entries()) {
      await becomes(app, 'ring.members.length', 2);
      expect(await evaluate(app, VISIT_ALL)).toEqual([index + 1]);
    }
  },

  countVisit: 'test/manual/ring-lock.long.test.ts',

  "'moved'": async (sample) => {
    const code = sampleWith(PAGE, 'const visits') + sample.code;
    const first = sample.start({ ...options, code });
    await evaluate(first, VISIT_ALL);
    const second = sample.start({ ...options, code });
    await becomes(second, 'ring.members.length', 2);
    const kept = await evaluate(second, 'tenants.filter((key) => !ring.isMine(key))');
    await becomes(first, '[...visits.keys()]', kept);
  },

  weightTag: async (sample) => {
    const large = sample.start(options);
    const small = sample.start({ ...options, code: sample.code.replace("'8'", "'2'") });
    await becomes(large, 'ring.members.map(({ tags }) => tags.cores).sort()', ['2', '8']);
    const share = `[...Array(1e4).keys()].filter((i) => ring.isMine('t' + i)).length / 1e4`;
    expect(await evaluate(large, share)).toBeCloseTo(0.8, 1);
    await evaluate(small, `cluster.setTags({ cores: '0' })`);
    await becomes(large, share, 1);
  },
});
