/** A process that calls its own worker process with one build, and prints the costs as JSON. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type * as Library from '../../src/entries/hearsay.ts';
import { StepProcess } from '../../test/support/step-process.ts';
import { until } from '../../test/systems/live/program-process.ts';
import { cpuMs } from '../support/cpu-load.ts';
import type { WorkerSteps } from './worker-peer.ts';

/** The larger load runs first, because the other is too short to warm up V8. */
const LOADS = [
  { what: '100 in flight', inFlight: 100, calls: 50_000 },
  { what: 'sequential', inFlight: 1, calls: 5000 },
];
const PAYLOAD = { id: 7, text: 'hello' };

const [url = '', share] = process.argv.slice(2);
const { joinCluster } = (await import(url)) as typeof Library;
const common = { secret: randomBytes(32).toString('base64'), bind: '127.0.0.1:0' };
const worker = new StepProcess<WorkerSteps>(join(import.meta.dirname, 'worker-peer.js'), {});
const seeds = [await worker.ask('join', url, { ...common, name: 'worker' })];
const cluster = await joinCluster({ ...common, name: 'caller', seeds });
await until('the service is listed', () => cluster.services.list('echo').length > 0);
const SENDS = {
  'sync handler': () => cluster.send('worker', 'sync', PAYLOAD),
  'async handler': () => cluster.send('worker', 'async', PAYLOAD),
  '`services.send`': () => cluster.services.send('echo', PAYLOAD),
};

const costs: Record<string, number> = {};
for (const { what, inFlight, calls } of LOADS) {
  const count = calls * Number(share);
  for (const [kind, send] of Object.entries(SENDS)) {
    await call(send, count, inFlight); // Lets V8 optimize the code.
    const begunMs = await totalCpuMs();
    await call(send, count, inFlight);
    const tookMs = (await totalCpuMs()) - begunMs;
    costs[`CPU time per call, ${kind}, ${what}, µs`] = (1000 * tookMs) / count;
  }
}
await worker.kill();
process.stdout.write(JSON.stringify(costs), () => process.exit());

async function call(send: () => Promise<unknown>, count: number, inFlight: number): Promise<void> {
  let left = count;
  const loop = async (): Promise<void> => {
    while (left-- > 0) await send();
  };
  await Promise.all(Array.from({ length: inFlight }, loop));
}

async function totalCpuMs(): Promise<number> {
  return (await worker.ask('cpuMs')) + cpuMs();
}
