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

  'new AbortController': async (sample) => {
    const after = `cluster.receive('research', ({ signal }) => new Promise(() => {
      signal.addEventListener('abort', () => console.log(signal.reason.message));
    }));`;
    const worker = sample.start({ code: WORKER, after });
    const before = `${WAIT} const [worker] = cluster.members.where({ role: 'worker' });`;
    await sample.start({ before }).line(/^ABORTED$/);
    await worker.line(/the caller cancelled it$/);
  },

  searchUrl: async (sample) => {
    const before = `import { createServer } from 'node:http';
      const server = createServer((request, response) => {
        response.on('close', () => console.log('closed', request.url));
        stop.abort();
      });
      await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
      const searchUrl = 'http://127.0.0.1:' + server.address().port;
      const stop = new AbortController();`;
    const after = `await cluster.send(cluster.self, 'research', 'a b', { signal: stop.signal })
      .catch(() => {});`;
    await sample.start({ before, after }).line(/^closed \/\?q=a%20b$/);
  },

  renderPage: async (sample) => {
    const before = 'const renderPage = async () => {};';
    const after = `const order = { id: 'q3', pages: 2 };
      console.log(await cluster.send(cluster.self, 'render', order));`;
    const app = sample.start({ before, after });
    await app.line(/^reports/);
    expect(app.lines).toEqual(['1', '2', 'reports/q3.pdf']);
  },

  "'warm-up'": async (sample) => {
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
    const hang = `cluster.setTags({ role: 'worker' });
      cluster.answer('has-upload', () => new Promise(() => {}));`;
    const hung = await nameOf(sample.start({ code: hang, after: EVALUATOR }));
    const workers = `cluster.members.where({ role: 'worker' }).length`;
    await expect.poll(async () => evaluate(web, workers), { timeout: 20_000 }).toBe(2);
    const message = await evaluate(web, `findUpload('b').catch((error) => error.message)`);
    expect(message).toBe(`no answer from ${hung}`);
  },

  'answers.result': async (sample) => {
    sample.start({ code: WORKER });
    const app = sample.start({ before: `${WAIT} cluster.answer('version', () => 'v2');` });
    await app.line(/ v2$/);
    await app.line(/^only 1 of 2 answered$/);
  },
});
