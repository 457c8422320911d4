// An application before and after an upgrade. It logs for test/recipes/check-history.ts.
// RELEASE is the folder of a released package. With PGHOST, Postgres is the referee.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

const { RELEASE, PGHOST } = process.env;
const load = createRequire(RELEASE ? `${RELEASE}/package.json` : import.meta.url);
const debug = (text) => text.includes('is the lock leader') && console.log(text);
const logger = { debug, info: console.log, warn: console.warn, error: console.error };
const cluster = await load('hearsay').joinCluster({
  logger,
  ...(PGHOST && { referee: referee() }),
});
cluster.on('rejected', ({ reason }) => console.log('has rejected', reason));
const loops = [];
const app = { isRunning: true };
process.once('SIGTERM', async () => {
  app.isRunning = false;
  await cluster.leave();
  await Promise.all(loops);
  console.log('has finished all calls');
  process.exit();
});

await cluster.lock('migration', { leaseMs: 30_000 }, hold(['migration'], 500));
cluster.singleton('importer', hold(['importer'], Infinity));
repeat('account', () => cluster.lock('account', hold(['account'], 50)));
repeat('transfer', () => cluster.lock(['to', 'from'], hold(['from', 'to'], 50)));
repeat('tick', async () => {
  const due = Math.ceil(Date.now() / 1000) * 1000;
  const time = new Date(due).toISOString();
  await cluster.runOnce(`tick/${time}`, { due }, () => console.log('runs tick', time));
});

function hold(names, ms) {
  return async ({ signal, token }) => {
    for (const name of names) console.log('holds', name, 'with token', token);
    if (ms !== Infinity) await sleep(ms, 0, { signal }).catch(() => {});
    else if (!signal.aborted) await once(signal, 'abort');
    for (const name of names) console.log('frees', name);
    if (signal.aborted && app.isRunning) console.log('has lost', names.join());
  };
}

function repeat(what, call) {
  const loop = async () => {
    for (; app.isRunning; await sleep(100)) {
      await call().then(
        () =>
          console.log('has done', what, 'by', cluster.lockStatus.referee ? 'referee' : 'voters'),
        (error) => app.isRunning && console.log('is refused:', error),
      );
    }
  };
  loops.push(loop());
}

function referee() {
  const pool = new (load('pg').Pool)({ max: 1 }).on('error', () => {});
  return load('hearsay/postgres').postgresReferee((text, values) => pool.query(text, values));
}
