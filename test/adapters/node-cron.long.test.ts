import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, vi } from 'vitest';
import { AppProcess } from '../support/app-process.ts';

const TASK = `({ date }) => console.log('ran', new Date(date).getTime())`;
const APP = `
  import cron from 'node-cron';
  import { joinCluster } from 'hearsay';
  import { createRunCoordinator } from 'hearsay/node-cron';
  const [file, name, ...seeds] = process.argv.slice(1);
  const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
  const options = { voters: ['a', 'b', 'c'], timeoutMs: 4000 };
  cron.setRunCoordinator(createRunCoordinator(cluster, options));
  cron
    .schedule('* * * * * *', file || (${TASK}), { name: 'report:eu', distributed: true })
    .on('execution:skipped', ({ reason }) => console.log('skipped', reason));
  console.log('at', cluster.self.address);`;

test.concurrent.for([
  { options: [{}, { name: 'b' }], warnings: 1 },
  { options: [{}, { name: 'b', distributed: true }], warnings: 0 },
  { options: [], warnings: 0 },
])('tasks with $options give $warnings warnings', async ({ options, warnings }, { expect }) => {
  const code = `
    import cron from 'node-cron';
    import { joinCluster } from 'hearsay';
    import { createRunCoordinator } from 'hearsay/node-cron';
    const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
    cron.setRunCoordinator(createRunCoordinator(cluster, { voters: ['a'] }));
    for (const each of ${JSON.stringify(options)}) cron.schedule('0 3 * * *', () => {}, each);
    await import('node-cron');
    setImmediate(() => setTimeout(() => setImmediate(process.exit), 3500));`;
  const app = new AppProcess(['--input-type=module', '-e', code]);
  expect(await app.ended()).toBe(0);
  expect(app.lines.filter((line) => line.includes('distributed: true'))).toHaveLength(warnings);
});

test.concurrent.for(['inline', 'background'])(
  'each time of a %s task runs once, until the majority is gone',
  async (kind, { expect, onTestFinished }) => {
    const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
    const apps: AppProcess[] = [];
    onTestFinished(async () => {
      await Promise.all(apps.map(async (app) => app.kill()));
      rmSync(folder, { recursive: true });
    });
    const file = kind === 'inline' ? '' : join(folder, 'task.mjs');
    if (file !== '') writeFileSync(file, `export const task = ${TASK};`);
    const seeds: string[] = [];
    for (const name of ['a', 'b', 'c']) {
      apps.push(
        new AppProcess([
          '--input-type=module',
          '-e',
          `process.execArgv = []; ${APP}`,
          file,
          name,
          ...seeds,
        ]),
      );
      seeds.push((await apps.at(-1)!.line(/^at (.+)/))[1]!);
    }
    const runs = () => apps.flatMap(({ lines }) => lines.filter((line) => line.startsWith('ran')));
    for (const app of apps.slice(0, 2)) {
      const wanted = runs().length + 3;
      await vi.waitUntil(() => runs().length >= wanted, { timeout: 60_000 });
      await app.kill();
    }
    const last = apps[2]!;
    await last.line(/skipped coordinator-error/, last.lines.length);
    // node-cron discards the log of a background task.
    if (kind === 'inline') await last.line(/the voters a, b, c did not reach a majority/);
    expect(runs()).toEqual([...new Set(runs())]);
    expect(apps.flatMap(({ lines }) => lines)).toContain('skipped not-elected');
  },
);
