// Joins as an application does at each site of lock-sites.ts, and logs for a History.
// RELEASE is the folder of a released package. POSTGRES is the option for it: referee or seeds.
import { createRequire } from 'node:module';

const { RELEASE, POSTGRES, HEARSAY_REFEREE } = process.env;
const load = createRequire(RELEASE ? `${RELEASE}/package.json` : import.meta.url);

export async function join(more = {}) {
  const logger = { debug, info: console.log, warn: console.log, error: console.error };
  const { joinCluster } = load('hearsay');
  const options = { logger, ...more, ...(POSTGRES && postgresOptions()) };
  // The join must outlast the longest outage of the server.
  if (POSTGRES || HEARSAY_REFEREE) options.joinTimeoutMs = 60_000;
  console.log('joins');
  const cluster = await joinCluster(options);
  process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));
  console.log('has joined as', cluster.self.name);
  return cluster;
}

export function report(error) {
  console.log('is refused:', error.code ?? error);
}

function debug(text) {
  if (text.includes('is the lock leader')) console.log(text);
}

function postgresOptions() {
  const { Pool } = load('pg');
  const pool = new Pool({ max: 1, connectionTimeoutMillis: 4000, query_timeout: 4000 });
  pool.on('error', () => {});
  const { postgresReferee, postgresSeeds } = load('hearsay/postgres');
  const make = POSTGRES === 'referee' ? postgresReferee : postgresSeeds;
  return { [POSTGRES]: make((text, values) => pool.query(text, values)) };
}
