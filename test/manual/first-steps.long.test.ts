import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { describePage, sampleWith } from './samples.ts';

/** The programs must run as printed, also in a container. */
const env = { HEARSAY_ONE_MACHINE: undefined };

describePage('README.md', {
  '// agent.mts': async (sample) => {
    const a = sample.start({ env });
    const [, first] = await a.line(/^I am (\S+),/);
    const b = sample.start({ env });
    const [, second] = await b.line(/^I am (\S+),/);
    await b.line(new RegExp(`^${first} is up$`));
    await a.line(new RegExp(`^${second} joined$`));
    await b.kill();
    await a.line(new RegExp(`^${second} failed$`));
  },
  '// skills.mts': async (sample) => {
    const isReview = (line: string) => line.startsWith('review a draft');
    const writer = sample.start({ env, args: ['write', 'review'] });
    await writer.line(/no member offers it/);
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      const reviewer = sample.start({ env, args: ['review', 'write'] });
      await writer.line(new RegExp(`^review a draft: done by ${reviewer.child.pid}$`));
      await reviewer.line(new RegExp(`^write a draft: done by ${writer.child.pid}$`));
      await reviewer.kill(signal);
      expect(await reviewer.ended()).toBe(0);
    }
    const first = writer.lines.findIndex(isReview);
    expect(writer.lines.slice(first).filter((line) => line.includes('Error'))).toEqual([]);
  },
  '// app.mts': async (sample) => {
    const a = sample.start({ env });
    await a.line(/^tick/);
    const b = sample.start({ env });
    await b.line(/^tick/, 1);
    expect(new Set([...a.lines, ...b.lines])).toEqual(new Set([`tick from ${a.child.pid}`]));
    await a.kill('SIGINT');
    expect(await a.ended()).toBe(0);
    await b.line(new RegExp(`^tick from ${b.child.pid}$`));
  },
});

const before = sampleWith('docs/getting-started.md', '// first-app.mts');

describePage('docs/getting-started.md', {
  '// first-app.mts': async (sample) => {
    const a = sample.start({ env });
    const [, first] = await a.line(/^importing with token (\d+)$/);
    const b = sample.start({ env });
    const [, name] = await b.line(/^this is (\S+) in a cluster of 2$/);
    await a.kill('SIGINT');
    expect(a.lines.at(-1)).toBe('the import stops');
    const [, second] = await b.line(/^importing with token (\d+)$/);
    expect(Number(second)).toBeGreaterThan(Number(first));
    const code = `import ${JSON.stringify(join(root, 'dist/cli/main.js'))};`;
    for (const command of ['members', 'locks']) {
      await sample.start({ env, code, args: [command, '--json'] }).line(new RegExp(name!));
    }
  },
  'member-failed': async (sample) => {
    const a = sample.start({ env, before });
    await a.line(/^importing/);
    const [b, c] = [sample.start({ env, before }), sample.start({ env, before })];
    for (const app of [b, c]) await app.line(/^this is/);
    await a.line(new RegExp(`-${c.child.pid}-\\w+ joined$`));
    await c.kill('SIGINT');
    await a.line(/ left$/);
    await a.kill();
    await b.line(new RegExp(`-${a.child.pid}-\\w+ failed$`));
    await b.line(/^importing/);
  },
  getOrLoad: async (sample) => {
    const a = sample.start({ env, before });
    await a.line(/^tea costs 3$/);
    const b = sample.start({ env, before });
    await b.line(/^tea costs 3$/);
    expect([a, b].map(({ lines }) => lines.includes('asking the database'))).toEqual([true, false]);
  },
});
