import { expect } from 'vitest';
import { describePage } from './samples.ts';

describePage('docs/guide/locks.md', {
  "lock('migrations'": async (sample) => {
    // The second process inside the lock would fail to create the folder.
    const before = `import { mkdirSync, rmdirSync } from 'node:fs';
      async function migrate() {
        mkdirSync('inside');
        await new Promise((resolve) => setTimeout(resolve, 500));
        rmdirSync('inside');
        console.log('migrated');
      }`;
    const apps = [sample.start({ before }), sample.start({ before })];
    for (const app of apps) await app.line(/^migrated$/);
    expect(apps.flatMap(({ lines }) => lines)).toEqual(['migrated', 'migrated']);
  },
});
