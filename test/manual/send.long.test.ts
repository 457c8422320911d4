import { expect } from 'vitest';
import { evaluate, EVALUATOR, nameOf, waitFor } from './evaluate.ts';
import { describePage, sampleWith } from './samples.ts';

const PAGE = 'docs/guide/send.md';
const WORKER = sampleWith(PAGE, '// worker.mts');
const WAIT = waitFor(`cluster.members.where({ role: 'worker' }).length`);

describePage(PAGE, {
  '// worker.mts': async (sample) => {
    const app = sample.start({ after: EVALUATOR });
    expect(await evaluate(app, `cluster.send(cluster.self.name, 'add', { a: 2, b: 2 })`)).toBe(4);
  },

  'const [worker]': async (sample) => {
    sample.start({ code: WORKER });
    expect((await sample.start({ before: WAIT }).line(/^\d+$/))[0]).toBe('3');
  },

  "'export'": async (sample) => {
    const after = `import { readFile } from 'node:fs/promises';
      cluster.receive('export', () => readFile('missing'));`;
    sample.start({ code: WORKER, after });
    const before = `${WAIT} const [worker] = cluster.members.where({ role: 'worker' });`;
    expect((await sample.start({ before }).line(/^[A-Z_]+ .*/))[0]).toBe('HANDLER_FAILED ENOENT');
  },

  notify: async (sample) => {
    const after = `cluster.receive('warm-up', ({ payload }) => console.log(payload.tenant));`;
    sample.start({ before: WAIT });
    await sample.start({ code: WORKER, after }).line(/^acme$/);
  },
});

describePage('docs/guide/queries.md', {
  "'memory'": async (sample) => {
    const code = `cluster.answer('memory', () => { throw new Error('broken'); });`;
    const other = await nameOf(sample.start({ code, after: EVALUATOR }));
    const app = sample.start({ after: EVALUATOR });
    await app.line(new RegExp(`^${await nameOf(app)} \\d+$`));
    expect(app.lines).toContain(`${other} broken`);
  },

  findUpload: async (sample) => {
    const before = `const uploads = new Set([process.argv[2]]);
      cluster.setTags({ role: process.argv[3] });`;
    const worker = sample.start({ before, args: ['a', 'worker'], after: EVALUATOR });
    const web = sample.start({ before, args: ['b', 'web'], after: WAIT + EVALUATOR });
    expect(await evaluate(web, `findUpload('a')`)).toBe(await nameOf(worker));
    expect(await evaluate(web, `findUpload('b')`)).toBeUndefined();
  },

  'answers.result': async (sample) => {
    sample.start({ code: WORKER });
    const app = sample.start({ before: `${WAIT} cluster.answer('version', () => 'v2');` });
    await app.line(/ v2$/);
    await app.line(/^only 1 of 2 answered$/);
  },
});
