// Each key has one worker. If a worker is killed, only its keys move: node examples/worker-pool.mjs
import { fork } from 'node:child_process';
import { joinCluster } from 'hearsay';

const [name = 'gateway', ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
await (name === 'gateway' ? gateway() : worker());

function worker() {
  const visits = new Map();
  cluster.receive('visit', ({ payload: key }) => {
    visits.set(key, (visits.get(key) ?? 0) + 1);
    return `visit ${visits.get(key)} on ${name}`;
  });
  cluster.setTags({ role: 'worker' }); // Enters the ring when the handler is ready.
  process.on('disconnect', () => process.exit());
}

async function gateway() {
  const keys = ['acme', 'globex', 'hooli', 'initech', 'stark', 'umbrella', 'wayne', 'wonka'];
  const ring = cluster.ring('tenants', { where: { role: 'worker' } });
  const untilWorkers = (count) =>
    new Promise((resolve) =>
      ring.on('moved', (move) => move.members.length === count && resolve(move)),
    );
  const visitAll = async () => {
    for (const key of keys) console.log(`  ${key}:`, await ring.send(key, 'visit', key));
  };

  const start = (worker) => fork(import.meta.filename, [worker, cluster.self.address]);
  const [first, ...others] = ['w1', 'w2', 'w3'].map(start);
  await untilWorkers(3);
  console.log('three workers are ready');
  await visitAll();

  console.log('w1 is killed');
  first.kill('SIGKILL');
  const { ownerBefore } = await untilWorkers(2);
  const moved = keys.filter((key) => ownerBefore(key).name !== ring.ownerOf(key).name);
  console.log(`moved: ${moved.join(', ')}`);
  await visitAll();

  await cluster.leave();
  for (const child of others) child.disconnect();
}
