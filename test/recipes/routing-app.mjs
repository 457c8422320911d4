// A worker, or the gateway that calls workers by key and by `pick`. It prints what happens as JSON.
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const [folder, name, ...seeds] = process.argv.slice(2);
const { joinCluster } = await import(pathToFileURL(`${folder}/dist/entries/hearsay.js`).href);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
const ring = cluster.ring('jobs', { where: { role: 'worker' } });
const print = (record) => console.log(JSON.stringify({ ...record, name, atMs: Date.now() }));
const options = { timeoutMs: 12_000 };

if (name === 'gateway') process.stdin.once('data', callWorkers);
else work();
print({ type: 'ready', address: cluster.self.address });

function work() {
  let open = 0;
  cluster.receive('work', async ({ payload }) => {
    const fromMs = Date.now();
    offer.setLoad(++open);
    await sleep(payload.ms);
    offer.setLoad(--open);
    print({ type: 'handled', ...payload, fromMs });
  });
  const offer = cluster.services.offer('work', { port: 0 });
  cluster.setTags({ role: 'worker' });
  process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));
}

async function callWorkers() {
  while (ring.members.length < 8 || cluster.services.list('work').length < 8) await sleep(20);
  print({ type: 'calling' });
  const requests = [];
  for (let i = 0; !process.stdin.readableEnded; i++) {
    const [key, ms, exclude] = [`key ${i % 31}`, (i * 1237) % 4000, []];
    const byKey = () => ring.send(key, 'work', { key, ms }, options);
    const byPick = () => {
      exclude.push(cluster.services.pick('work', { exclude }));
      return cluster.send(exclude.at(-1).member, 'work', { ms }, options);
    };
    requests.push(request('key', byKey), request('pick', byPick));
    await sleep(40);
  }
  await Promise.all(requests);
  print({ type: 'done' });
}

function request(by, attempt) {
  return attempt()
    .catch(attempt)
    .catch(attempt)
    .then(
      () => print({ type: 'answered', by }),
      ({ code }) => print({ type: 'failed', by, code }),
    );
}
