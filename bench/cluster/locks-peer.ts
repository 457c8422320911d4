/** A process for `locks.ts`. It takes locks of hearsay or of redlock, as its parent says. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { Redlock } from '../support/redlock.ts';

export interface LockRun {
  readonly system: 'hearsay' | 'redlock';
  readonly ms: number;
  /** `contended`: report the time of each grant. `many`: 64 at once, each with a new name. */
  readonly kind: 'single' | 'contended' | 'many';
}

export interface LockRunResult {
  readonly msPerLock: number;
  readonly isLeader: boolean;
  /** By the steady clock of the machine, which all processes share. */
  readonly grantsNs: number[];
}

const [size = '', redisUrl = ''] = process.argv.slice(2);
const cluster = await joinCluster({ cluster: `locks-${size}`, oneMachine: true });
// By default redlock pauses for 200 ms, and gives up after ten tries.
const retries = { retryCount: -1, retryDelay: 1, retryJitter: 0 };
const redlock = new Redlock([new Redis(redisUrl)], retries);

const SYSTEMS = {
  hearsay: async (name: string, run: () => void) => cluster.lock(name, run),
  async redlock(name: string, run: () => void) {
    const lock = await redlock.lock(name, 10_000);
    run();
    await lock.unlock();
  },
};

let orders = 0;

async function measure({ system, ms, kind }: LockRun): Promise<LockRunResult> {
  const grantsNs: number[] = [];
  const run =
    kind === 'contended' ? () => void grantsNs.push(Number(process.hrtime.bigint())) : () => {};
  const startMs = performance.now();
  let locks = 0;
  const loop = async (): Promise<void> => {
    for (; performance.now() - startMs < ms; locks++) {
      await SYSTEMS[system](kind === 'many' ? `order/${process.pid}/${orders++}` : 'bench', run);
    }
  };
  await Promise.all(Array.from({ length: kind === 'many' ? 64 : 1 }, loop));
  const msPerLock = (performance.now() - startMs) / locks;
  return { msPerLock, isLeader: cluster.lockStatus.leader === cluster.name, grantsNs };
}

while (cluster.members.size < Number(size)) await sleep(100);
process.stdout.write('ready\n');
for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(`result ${JSON.stringify(await measure(JSON.parse(line) as LockRun))}\n`);
}
process.exit();
