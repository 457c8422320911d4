import { expect } from 'vitest';
import { describePage } from './samples.ts';

describePage('docs/guide/skills.md', {
  "'a long text'": async (sample) => {
    const before = 'const summarize = (text, signal) => `${text}, ${signal.aborted}`;';
    await sample.start({ before }).line(/^a long text, false$/);
  },

  'services.stream': async (sample) => {
    const before = `const model = { tokens: (text) => text.split(' ') };`;
    const app = sample.start({ before });
    await app.line(/^prompt$/);
    expect(app.lines.slice(-2)).toEqual(['a', 'prompt']);
  },

  onePerKey: async (sample) => {
    const before = `const conversationId = 'c';
      async function summarize(text) {
        console.log('starts', text);
        await new Promise((resolve) => setTimeout(resolve, 100));
        console.log('ends', text);
        return text;
      }`;
    const app = sample.start({ before });
    await app.line(/^\[ 'c: first', 'c: second' \]$/);
    const steps = ['starts first', 'ends first', 'starts second', 'ends second'];
    expect(app.lines.slice(-5, -1)).toEqual(steps);
  },

  Declined: async (sample) => {
    const before = `import { createServer } from 'node:http';
      const times = [];
      const server = createServer((request, response) => {
        response.writeHead(times.push(performance.now()) === 1 ? 429 : 200).end('found');
      });
      await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
      const searchUrl = 'http://127.0.0.1:' + server.address().port;`;
    const after = `console.log(await cluster.services.send('search', 'a'), times[1] - times[0]);`;
    const [, waitedMs] = await sample.start({ before, after }).line(/^found (\S+)$/);
    expect(Number(waitedMs)).toBeGreaterThan(1900);
  },
});
