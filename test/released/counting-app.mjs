// Counts in the map under a lock, and prints each value whose write was confirmed.
// RELEASE is the folder of a released package.
import { writeSync } from 'node:fs';
import { createRequire } from 'node:module';

const { RELEASE } = process.env;
const load = createRequire(RELEASE ? `${RELEASE}/package.json` : import.meta.url);
const cluster = await load('hearsay').joinCluster();
process.once('SIGTERM', () => void cluster.leave().then(() => process.exit()));

while (cluster.phase === 'running') {
  await cluster.lock('count', increment).catch(({ code, message }) => {
    if (!['LOCK_LOST', 'MAP_UNAVAILABLE', 'NOT_RUNNING'].includes(code)) throw new Error(message);
    console.log('is refused:', code);
  });
  await new Promise(setImmediate);
}

async function increment({ token }) {
  const count = (cluster.map.get('count') ?? 0) + 1;
  await cluster.map.set('count', count);
  writeSync(1, `confirmed ${count} with token ${token}\n`);
}
