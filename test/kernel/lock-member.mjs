// Joins as an application does at each site of lock-sites.ts, and logs for a History.
import { joinCluster } from 'hearsay';

export async function join() {
  const logger = { debug, info: console.log, warn: console.log, error: console.error };
  const referee = process.env.PGHOST && (await postgres());
  console.log('joins');
  const cluster = await joinCluster({ logger, ...(referee && { referee }) });
  process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));
  console.log('has joined as', cluster.self.name);
  return cluster;
}

export function report(error) {
  console.log('is refused:', error.code ?? error);
}

function debug(text) {
  if (text.includes('leads the locks')) console.log(text);
}

async function postgres() {
  const { default: pg } = await import('pg');
  const { postgresReferee } = await import('hearsay/postgres');
  const pool = new pg.Pool({ max: 1, connectionTimeoutMillis: 4000, query_timeout: 4000 });
  pool.on('error', () => {});
  return postgresReferee((text, values) => pool.query(text, values));
}
