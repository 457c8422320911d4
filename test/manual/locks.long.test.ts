import { expect } from 'vitest';
import { openDatabase } from './database.ts';
import { EVALUATOR, nameOf, waitFor } from './evaluate.ts';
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

  holdMsMax: async (sample) => {
    const before = `const sync = () => new Promise(() => {});
      process.on('uncaughtException', ({ code }) => console.log('ends:', code));`;
    expect((await sample.start({ before }).line(/^ends: (.*)/))[1]).toBe('LOCK_LOST');
  },

  'cluster.acquire': async (sample) => {
    const before = `const store = async () => console.log('held:', cluster.lockStatus.held);`;
    const app = sample.start({ before, after: 'await store();' });
    await app.line(/^held: 0/);
    expect(app.lines).toEqual(['held: 1', 'held: 0']);
  },

  ifAvailable: async (sample) => {
    const code = `await cluster.lock('backup', () => new Promise(() => console.log('holds')));`;
    await sample.start({ code }).line(/^holds$/);
    const app = sample.start({
      before: `const backUp = () => 'ran';
        process.on('uncaughtException', ({ code }) => console.log('ends:', result, code));`,
    });
    expect((await app.line(/^ends: (.*)/))[1]).toBe('undefined LOCK_TIMEOUT');
  },

  'transfer(': async (sample) => {
    const before = `const [from, to] = process.argv.slice(2);
      ${waitFor('cluster.members.size === 2')}
      async function transfer() {
        const own = (await cluster.locks()).filter(({ holder }) => holder === cluster.self.name);
        console.log('holds', own.map(({ name }) => name).sort().join(' '));
      }`;
    const apps = ['3 7', '7 3'].map((ids) => sample.start({ before, args: ids.split(' ') }));
    for (const app of apps) expect((await app.line(/^holds (.*)/))[1]).toBe('account/3 account/7');
  },

  throwIfAborted: async (sample) => {
    const app = sample.start({
      before: `const batches = [1, 2, 3];
        function save(batch) {
          console.log('saved', batch);
          if (batch === 2) cluster.leave();
        }`,
    });
    expect(await app.ended()).toBe(1);
    expect(app.lines.filter((line) => line.startsWith('saved'))).toEqual(['saved 1', 'saved 2']);
  },

  'UPDATE imports': async (sample, context) => {
    const { db, url } = await openDatabase(context);
    await db.query(`CREATE TABLE imports (id text, position int, token bigint NOT NULL DEFAULT 0);
      INSERT INTO imports VALUES ('orders', 0)`);
    const before = pausingDatabase(url);
    const code = sample.code.replace("lock('orders',", '$& { leaseMs: 2000 },');
    // The first process becomes the lock leader, and is never frozen.
    await nameOf(sample.start({ code: `await cluster.lock('first', () => {}); ${EVALUATOR}` }));

    for (const [freezesBefore, wakesBefore] of [
      ['write', 'write'],
      ['write', 'exit'],
      ['read', 'write'],
      ['read', 'exit'],
    ] as const) {
      await db.query('UPDATE imports SET position = 0');
      const after = `await reach('exit'); await cluster.leave(); process.exit();`;
      const old = sample.start({ before, code, after, args: [freezesBefore] });
      await old.line(/^paused$/);
      old.child.kill('SIGSTOP');
      const next = sample.start({ before, after, args: [wakesBefore] });
      await next.line(/^paused$/);
      old.child.kill('SIGCONT');
      for (const app of [old, next]) {
        app.child.stdin.write('\n');
        await app.ended();
      }

      const writes = [old, next].map(({ lines }) => lines.filter((l) => l === 'wrote').length);
      const { rows } = await db.query('SELECT position FROM imports');
      expect(
        { writes, rows },
        `frozen before its ${freezesBefore}, woken before the next holder's ${wakesBefore}`,
      ).toEqual({ writes: [0, 1], rows: [{ position: 1 }] });
      expect(old.lines).toContain('Error: another process has taken over');
    }
  },
});

/** Returns code for a `db` that waits for input before the step named by the first argument. */
function pausingDatabase(url: string): string {
  return `import { once } from 'node:events';
    import pg from 'pg';
    const pool = new pg.Pool({ connectionString: '${url}' });
    async function reach(step) {
      if (step !== process.argv[2]) return;
      console.log('paused');
      await once(process.stdin, 'data');
    }
    const db = { async query(text, values) {
      const isWrite = text.includes('SET position');
      await reach(isWrite ? 'write' : 'read');
      const result = await pool.query(text, values);
      if (isWrite && result.rowCount > 0) console.log('wrote');
      return result;
    } };`;
}
