import { expect } from 'vitest';
import { becomes, EVALUATOR, waitFor } from './evaluate.ts';
import { describePage } from './samples.ts';

describePage('docs/guide/jobs.md', {
  sendReport: async (sample) => {
    const options = {
      before: `const sendReport = ({ date }) => console.log(String(+date), 'ran');`,
      code: sample.code.replace('0 3 * * *', '* * * * * *'),
      after: `for (const task of cron.getTasks().values()) {
        task.on('execution:skipped', ({ date, reason }) => console.log(String(+date), reason));
      }`,
    };
    const apps = [sample.start(options), sample.start(options)];
    const [, due] = await Promise.any(apps.map(async (app) => app.line(/^(\d+) not-elected$/)));
    const results = apps.map(async (app) => (await app.line(new RegExp(`^${due} (.*)`)))[1]!);
    expect((await Promise.all(results)).sort()).toEqual(['not-elected', 'ran']);
  },

  everyMs: async (sample) => {
    const before = `const cleanUp = () => {}; ${waitFor('cluster.members.size === 2')}`;
    const code = sample.code.replace('60_000', '500');
    const apps = [sample.start({ before, code }), sample.start({ before, code })];
    const [, due] = await Promise.any(apps.map(async (app) => app.line(/^(\d+) elsewhere$/)));
    await Promise.any(apps.map(async (app) => app.line(new RegExp(`^${due} ran$`))));
    for (const app of apps) {
      await app.kill('SIGTERM');
      expect(await app.ended()).toBe(0);
    }
    const runs = apps.flatMap(({ lines }) => lines).filter((line) => line.endsWith(' ran'));
    expect(runs).toEqual([...new Set(runs)]);
  },

  'const voters': async (sample) => {
    const member = (name: string) => `import { joinCluster } from 'hearsay';
      const cluster = await joinCluster({ name: '${name}', oneMachine: true });
      ${waitFor('cluster.members.size === 3')}`;
    for (const name of ['web-1', 'web-2']) sample.start({ code: member(name) });
    const code = sample.code.replaceAll('60_000', '2000');
    await sample.start({ before: member('web-0'), code }).line(/^report$/);
  },

  syncUnlessBusy: async (sample) => {
    const before = `const sync = () => new Promise(() => console.log('syncs'));`;
    const after = `await syncUnlessBusy(); console.log('skipped');`;
    const apps = [sample.start({ before, after }), sample.start({ before, after })];
    const results = apps.map(async (app) => (await app.line(/^(syncs|skipped)$/))[0]);
    expect((await Promise.all(results)).sort()).toEqual(['skipped', 'syncs']);
  },
});

describePage('docs/recipes/cron.md', {
  '// cron.mjs': async (sample) => {
    const apps = [0, 1].map(() => sample.start({ after: EVALUATOR }));
    for (const app of apps) await becomes(app, 'cluster.members.size', 2);
    const runner = await Promise.any(
      apps.map(async (app) => app.line(/^report/, app.lines.length).then(() => app)),
    );
    await runner.kill('SIGINT');
    expect([await runner.ended(), runner.lines.at(-1)]).toEqual([0, 'done']);
    const other = apps.find((app) => app !== runner)!;
    await other.line(/^report/, other.lines.length);
    const runs = apps.flatMap(({ lines }) => lines).filter((line) => line.startsWith('report'));
    expect(runs).toEqual([...new Set(runs)]);
  },
});
