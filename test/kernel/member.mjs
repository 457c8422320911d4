// The other end of member-process.ts. Argument: the options of `joinCluster` as JSON.
import { runInThisContext } from 'node:vm';
import { joinCluster } from 'hearsay';

const warn = (text) => process.send({ type: 'warning', text });
// The end of a problem is no warning, but tests wait for it.
const info = (text) => /work(s|ing)? again/.test(text) && warn(text);
const logger = { debug() {}, info, warn, error: warn };

/** With PGHOST, Postgres is the referee. */
async function findReferee() {
  if (process.env.PGHOST === undefined) return undefined;
  const [{ Pool }, { postgresReferee }] = [await import('pg'), await import('hearsay/postgres')];
  const pool = new Pool({ max: 1 }).on('error', () => {});
  return postgresReferee((text, values) => pool.query(text, values));
}

async function join() {
  const referee = await findReferee();
  const cluster = await joinCluster({ ...JSON.parse(process.argv[2]), referee, logger });
  cluster.receive('echo', ({ payload }) => payload);
  cluster.answer('echo', ({ payload }) => payload);
  for (const type of ['member-suspected', 'member-failed']) {
    cluster.on(type, ({ member }) =>
      process.send({ type: 'event', text: `${type} ${member.name}` }),
    );
  }
  return { cluster, kept: {} };
}

const joined = join();
joined.catch(() => {}); // Each call reports the error.

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, source, args }) => {
  try {
    const value = await runInThisContext(`(${source})`)(await joined, ...args);
    process.send({ type: 'result', id, value });
  } catch ({ code, message }) {
    process.send({ type: 'error', id, error: { code, message } });
  }
});
