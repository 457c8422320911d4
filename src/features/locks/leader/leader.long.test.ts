import { expect, test } from 'vitest';
import { runningProcesses, withLocks } from '../../../lab/designs/hearsay/audits/lock-audit.ts';
import { convergedCluster } from '../../../lab/experiments/converged-cluster.ts';
import { hearsayAdapter } from '../../../lab/designs/hearsay.ts';

test('a free lock waits for no tick, although some requests are overtaken by a renewal', () => {
  const run = convergedCluster(hearsayAdapter, { nodes: 3, loss: 0, seed: 1 });
  for (const host of run.hosts) {
    withLocks(host, (locks, env) => locks.start(env, { list: runningProcesses(run) }));
  }
  run.run(60_000);
  const waiting = new Set<number>();
  run.on((_, event) => event.type === 'lock-granted' && waiting.delete(event.id));
  for (let id = 1; id <= 3000; id++) {
    const host = run.host(id % 3);
    waiting.add(id);
    withLocks(host, (locks, env) => locks.acquire(env, { id, names: [`lock-${id}`] }));
    run.run(200);
    withLocks(host, (locks, env) => locks.release(env, id));
  }
  expect([...waiting]).toEqual([]);
});
