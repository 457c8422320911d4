import { expect } from 'vitest';
import { becomes, EVALUATOR, nameOf } from './evaluate.ts';
import { describePage } from './samples.ts';

const after = EVALUATOR;
const IDLE = { code: 'await cluster.synced;', after };

describePage('docs/guide/membership.md', {
  'I am': async (sample) => {
    const first = await nameOf(sample.start({ after }));
    const second = sample.start({ after });
    const name = await nameOf(second);
    expect(second.lines).toContain(`I am ${name}, one of 2`);
    expect(second.lines).toContainEqual(expect.stringContaining(`${first} 127.0.0.1:`));
  },

  setTags: async (sample) => {
    const befores = [`cluster.setTags({ version: '2' });`, ''];
    const apps = befores.map((before) => sample.start({ before, after }));
    await becomes(apps[1]!, 'workers().map(({ tags }) => tags.version).sort()', ['2', null]);
  },

  'member-joined': async (sample) => {
    const app = sample.start({ after });
    await nameOf(app);
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      const other = sample.start(IDLE);
      const name = await nameOf(other);
      await app.line(new RegExp(`^${name} joined$`));
      await other.kill(signal);
      await app.line(new RegExp(`^${name} ${signal === 'SIGTERM' ? 'left' : 'failed'}$`));
    }
  },

  lostAfterMs: async (sample) => {
    const apps = [sample.start({ after }), sample.start({ after })];
    for (const app of apps) await becomes(app, 'cluster.members.size', 2);
  },

  "'change'": async (sample) => {
    const app = sample.start({ after });
    await nameOf(app);
    const other = sample.start(IDLE);
    await app.line(/^1 in, 0 out: 2$/);
    await other.kill();
    await app.line(/^0 in, 1 out: 1$/);
  },
});

describePage('docs/recipes/shutdown.md', {
  '// server.mjs': async (sample) => {
    const code = sample.code.replace('?? 3000', "$&, '127.0.0.1'");
    const options = { code, env: { PORT: '0' }, after };
    const [first, second] = [sample.start(options), sample.start(options)];
    await becomes(second, 'cluster.members.size', 2);
    const [, port] = await first.line(/^listening on port (\d+)/);
    const response = fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } });
    await first.line(/^working$/);
    await first.kill('SIGINT');
    expect(await (await response).text()).toBe('finished\n');
    expect((await second.line(/ (left|failed)$/))[1]).toBe('left');
    await second.kill('SIGTERM');
    expect([await first.ended(), await second.ended()]).toEqual([0, 0]);
  },
});
