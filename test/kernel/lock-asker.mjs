// Asks for locks all the time, and logs each grant. At SIGUSR2 it starts a singleton.
// It uses a name of its own and one that all use. With MANY_NAMES, its own name is new each time.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { join, report } from './lock-member.mjs';

/** Pause between a grant and the next call. */
const PAUSE_MS = 100;

const cluster = await join();
let calls = 0;
repeat('own', () => `${cluster.self.name}/${process.env.MANY_NAMES ? calls++ : 0}`);
repeat('shared', () => 'shared');
process.once('SIGUSR2', () =>
  cluster.singleton('importer', async ({ signal }) => {
    console.log('gets importer');
    await once(signal, 'abort');
  }),
);

async function repeat(kind, nameOf) {
  for (; cluster.phase === 'running'; await sleep(PAUSE_MS)) {
    await cluster.lock(nameOf(), () => console.log('gets', kind)).catch(report);
  }
}
