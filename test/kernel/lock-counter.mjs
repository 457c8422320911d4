// Counts in the map under a lock without a break, and logs it for check-counts.ts.
// After SIGUSR2, it stops itself between its next read and the write.
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from './lock-member.mjs';

const RETRY_MS = 100;

let mustStop = false;
process.on('SIGUSR2', () => (mustStop = true));

const cluster = await join({ dataDir: `${process.env.HOME}/data` });

while (cluster.phase === 'running') {
  try {
    await cluster.lock('count', increment);
    console.log('resolves');
    await new Promise(setImmediate);
  } catch (error) {
    console.log('rejects with', error.code, error.message);
    await sleep(RETRY_MS);
  }
}

function increment() {
  console.log('holds');
  const count = cluster.map.get('count') ?? 0;
  console.log('reads', count);
  if (mustStop) stop();
  return cluster.map.set('count', count + 1, { durable: true });
}

function stop() {
  mustStop = false;
  console.log('gets SIGSTOP');
  process.kill(process.pid, 'SIGSTOP');
}
