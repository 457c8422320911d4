/** Traffic of processes that could use locks and do not, beside that of named nodes. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Application } from '../../test/kernel/lock-sites.ts';
import { monotonicMs } from '../../test/recipes/history.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { withSites } from '../support/with-sites.ts';

const NODES = 10;
/** The traffic of joining has ended by then, and the first leader has freed the record. */
const SETTLE_MS = 20_000;
const RATIO_MAX = 1.1;

export async function* lockIdle(options: BenchOptions): AsyncIterable<Measurement> {
  const lengthMs = 1000 * (options.seconds ?? (options.quick ? 10 : 60));
  const [rates] = await withSites(['one machine'], async (site) => {
    const both = [await site.deploy('lock-idler.mjs'), await site.deploy('lock-idler.mjs')];
    await start(both[0]!, () => undefined);
    const secret = randomBytes(32).toString('base64');
    await start(both[1]!, (i) => ({
      name: `node-${i}`,
      bind: `127.0.0.1:${7946 + i}`,
      seeds: i === 0 ? [] : ['127.0.0.1:7946'],
      secret,
    }));
    await sleep(SETTLE_MS);
    return Promise.all(both.map(async (application) => bytesPerSecond(application, lengthMs)));
  });
  const [plain = NaN, named = NaN] = rates!;
  yield {
    what: `bytes sent by each of ${NODES} idle processes of \`joinCluster()\``,
    on: `one machine, UDP and TCP payload, ${seconds(lengthMs, 0)}`,
    measured: `${count(plain)} B/s, named nodes ${count(named)}: ${(plain / named).toFixed(2)} ×`,
    target: `≤ ${RATIO_MAX} ×`,
    met: plain / named <= RATIO_MAX,
  };
}

async function start(
  { history, replicas }: Application,
  optionsOf: (index: number) => object | undefined,
): Promise<void> {
  const { program } = replicas;
  for (let i = 0; i < NODES; i++) {
    const OPTIONS = JSON.stringify(optionsOf(i));
    replicas.program = { ...program, env: { ...program.env, OPTIONS } };
    await replicas.add();
    await history.until('the join', () => history.matching(/^is idle/).length > i);
  }
}

async function bytesPerSecond(application: Application, lengthMs: number): Promise<number> {
  const before = await totalBytes(application);
  await sleep(lengthMs);
  const after = await totalBytes(application);
  return (after.bytes - before.bytes) / NODES / ((after.atMs - before.atMs) / 1000);
}

/** Waits for a report from each process that knows all others. */
async function totalBytes({ history, replicas }: Application) {
  const atMs = monotonicMs();
  const pattern = new RegExp(`^has sent (\\d+) to ${NODES}$`);
  for (const slot of replicas.all) replicas.signal(slot, 'SIGUSR2');
  await history.until('the counters', () => history.matching(pattern, atMs).length === NODES);
  const counts = history.matching(pattern, atMs).map(({ text }) => Number(pattern.exec(text)![1]));
  return { atMs, bytes: counts.reduce((sum, each) => sum + each) };
}
