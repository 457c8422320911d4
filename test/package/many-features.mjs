// Uses many features at once, so that each runtime must support what they need.
import { HearsayError, joinCluster } from 'hearsay';

const cluster = await joinCluster({ oneMachine: true });
const stop = () => cluster.leave().then(() => process.exit());
process.on('SIGINT', stop).on('SIGTERM', stop);

cluster.on('member-joined', ({ member }) => console.log(member.name, 'joined'));
cluster.on('member-failed', ({ member }) => console.log(member.name, 'failed'));
try {
  await cluster.lock('migrations', ({ token }) => console.log('migrating', token));
  cluster.singleton('importer', async ({ signal }) => {
    console.log('importing');
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
  });
  cluster.state.set('load', 0.5);
  await cluster.map.set('limits/rate', 100);
  const deploys = cluster.topic('deploys');
  deploys.on(({ type, value }) => type === 'event' && console.log('deploy', value));
  await deploys.publish('v2');
  cluster.answer('version', () => process.version);
  for await (const { from, value } of cluster.query('version')) console.log(from, 'runs', value);
} catch (error) {
  if (!(error instanceof HearsayError && error.code === 'NOT_RUNNING')) throw error;
}
