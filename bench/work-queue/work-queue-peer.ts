/** A worker or the caller of `work-queue.ts`, which calls its steps. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Xoshiro128 } from '../../src/core/index.ts';
import { nowMs, PROFILE_STEPS, serve } from '../support/steps.ts';
import { CALL_MS_MAX, WORKERS, WORKLOADS } from './workloads.ts';
import type { Call, Client, ClientOptions, Payload, Result, Workload } from './workloads.ts';

export interface PeerOptions extends ClientOptions {
  readonly system: 'hearsay' | 'bullmq';
}

export type PeerSteps = typeof steps;

/** Makes about 200 B of JSON, as in the other groups. */
const TEXT = 'x'.repeat(175);
/** Keeps calls waiting for a few slots, even while results are on their way back. */
const IN_FLIGHT_MIN = 64;

process.on('disconnect', () => process.exit());
const options = JSON.parse(process.argv[2]!) as PeerOptions;
// A process loads only its own client, because other code would add to its heap.
const { connect } = await (options.system === 'hearsay'
  ? import('./hearsay.ts')
  : import('./bullmq.ts'));
const client: Client = await connect(options);
const calls = new Map<string, Call>();
let sent = 0;

const steps = {
  ...PROFILE_STEPS,
  address: (): string => client.address,

  async becomeWorker(): Promise<void> {
    for (const workload of WORKLOADS)
      await client.serve(workload, (payload) => handle(workload, payload));
  },

  async becomeCaller(): Promise<void> {
    for (const workload of WORKLOADS) calls.set(workload.name, await client.open(workload));
  },

  /**
   * Sends calls at Poisson arrival times, without waiting for results. Returns each call's wait,
   * counted from its scheduled time so that a stalled caller can't hide a delay.
   */
  async openLoop(workload: Workload, seconds: number, seed: number): Promise<number[]> {
    const random = new Xoshiro128(seed, workload.name);
    const gapMs = (): number => (-1000 * Math.log(1 - random.float())) / workload.perSecond;
    const beginMs = nowMs();
    const waitsMs: Promise<number>[] = [];
    for (let dueMs = beginMs + gapMs(); dueMs < beginMs + 1000 * seconds; dueMs += gapMs()) {
      while (nowMs() < dueMs) await sleep(dueMs - nowMs());
      waitsMs.push(call(workload).then(({ startMs }) => startMs - dueMs));
    }
    return drained(waitsMs, 0);
  },

  /** Keeps at least two calls per slot in flight, and times them up to the last result. */
  async saturate(workload: Workload, seconds: number): Promise<{ calls: number; ms: number }> {
    const [beginMs, sentBefore] = [nowMs(), sent];
    const loop = async (): Promise<void> => {
      while (nowMs() < beginMs + 1000 * seconds) await call(workload);
    };
    const length = Math.max(IN_FLIGHT_MIN, 2 * WORKERS * workload.concurrency);
    await drained(Array.from({ length }, loop), seconds);
    return { calls: sent - sentBefore, ms: nowMs() - beginMs };
  },
};

serve(steps);

async function handle({ handlerMs }: Workload, { number }: Payload): Promise<Result> {
  const startMs = nowMs();
  if (handlerMs > 0) await sleep(handlerMs);
  return { number, startMs };
}

async function call({ name }: Workload): Promise<Result> {
  const number = sent++;
  const result = await calls.get(name)!({ number, text: TEXT });
  if (result.number === number) return result;
  throw new Error(`call ${number} got the result of call ${result.number}`);
}

/** Crashes the process if a result is lost, which the parent reports. */
function drained<T>(running: readonly Promise<T>[], sendingSeconds: number): Promise<T[]> {
  const fail = (): never => {
    throw new Error(`${options.system}: a call got no result within ${CALL_MS_MAX} ms`);
  };
  const timer = setTimeout(fail, 1000 * sendingSeconds + CALL_MS_MAX);
  return Promise.all(running).finally(() => clearTimeout(timer));
}
