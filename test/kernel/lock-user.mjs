// Uses every kind of lock without a break, and logs it for test/recipes/check-history.ts.
// RELEASE is the folder of a released package. POSTGRES is the option for it: referee or seeds.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

/** Interval of the job. */
const JOB_MS = 500;

const { RELEASE, POSTGRES } = process.env;
const load = createRequire(RELEASE ? `${RELEASE}/package.json` : import.meta.url);
const debug = (text) => text.includes('leads the locks') && console.log(text);
const logger = { debug, info: console.log, warn: console.log, error: console.error };
const cluster = await load('hearsay').joinCluster({ logger, ...(POSTGRES && postgresOptions()) });
process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));
console.log('has joined as', cluster.self.name);

cluster.singleton('importer', async (lease) => hold('importer', lease, Infinity));
// A short hold gives many grants. A long one is held in most faults.
repeat(() => cluster.lock('account', (lease) => hold('account', lease, 150)));
repeat(() => cluster.lock('report', (lease) => hold('report', lease, 3000)));
repeat(() => cluster.lock('cache', { ifAvailable: true }, (lease) => hold('cache', lease, 400)));

for (
  let due = Math.ceil(Date.now() / JOB_MS) * JOB_MS;
  cluster.phase === 'running';
  due += JOB_MS
) {
  const time = new Date(due).toISOString();
  cluster.runOnce(`job/${time}`, { due }, () => console.log('runs job', time)).catch(report);
  await sleep(Math.max(0, due - Date.now()));
}

function postgresOptions() {
  const pool = new (load('pg').Pool)({
    max: 1,
    connectionTimeoutMillis: 4000,
    query_timeout: 4000,
  });
  pool.on('error', () => {});
  const { postgresReferee, postgresSeeds } = load('hearsay/postgres');
  const make = POSTGRES === 'referee' ? postgresReferee : postgresSeeds;
  // The join must outlast the longest outage of the database.
  return { [POSTGRES]: make((text, values) => pool.query(text, values)), joinTimeoutMs: 60_000 };
}

async function hold(name, { signal, token }, ms) {
  console.log('holds', name, 'with token', token);
  await (ms === Infinity ? once(signal, 'abort') : sleep(ms, 0, { signal }).catch(() => {}));
  console.log('frees', name);
}

async function repeat(call) {
  for (; cluster.phase === 'running'; await sleep(300)) await call().catch(report);
}

function report(error) {
  console.log('is refused:', error.code ?? error);
}
