import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describePage } from './samples.ts';

describePage('docs/guide/scripts.md', {
  'announce.mts': async (sample) => {
    await sample.start().line(/this guest has no member to keep the write/);
    const server = sample.start({
      code: `cluster.on('member-joined', () => console.log('joined'));
        cluster.topic('deploys').on(({ value }) => console.log(value));
        setInterval(() => console.log('banner:', cluster.map.get('banner')), 100);`,
    });
    await server.line(/^banner: undefined$/);
    expect(await sample.start().ended()).toBe(0);
    await server.line(/^v7$/);
    await server.line(/^banner: Maintenance at noon$/);
    expect(server.lines).not.toContain('joined');
  },
  'backfill.mts': async (sample) => {
    const shared = `export const cluster = await (await import('hearsay')).joinCluster();
      cluster.singleton('importer', async () => console.log('imports'));`;
    writeFileSync(join(sample.folder, 'cluster.mjs'), shared);
    // The second process inside the lock would fail to create the folder.
    const before = `// cluster.mjs calls joinCluster.
      import { mkdirSync, rmdirSync } from 'node:fs';
      async function backfill() {
        mkdirSync('inside');
        await new Promise((resolve) => setTimeout(resolve, 500));
        rmdirSync('inside');
        console.log('done');
      }`;
    const code = sample.code.replace('cluster.mts', 'cluster.mjs');
    const start = () => sample.start({ before, code, env: { HEARSAY_GUEST: '1' } });
    for (const run of [start(), start()]) {
      expect(await run.ended()).toBe(0);
      expect(run.lines).toContain('done');
      expect(run.lines).not.toContain('imports');
    }
  },
});
