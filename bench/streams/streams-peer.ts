/** The producer or the reader of `streams.ts`, which calls its steps. */
import { Xoshiro128 } from '../../src/core/index.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { nowMs, PROFILE_STEPS, serve } from '../support/steps.ts';
import { STREAM_MS_MAX } from './tokens.ts';
import type { Client, ClientOptions, Prompt, Read } from './tokens.ts';

export interface PeerOptions {
  readonly system: 'hearsay' | 'sse' | 'nats';
}

export type PeerSteps = typeof steps;

process.on('disconnect', () => process.exit());
const { system } = JSON.parse(process.argv[2]!) as PeerOptions;
// A process loads only its own client, because other code would add to its heap.
const CLIENTS = {
  hearsay: () => import('./hearsay.ts'),
  sse: () => import('./sse.ts'),
  nats: () => import('./nats.ts'),
};
const client: Client = (await CLIENTS[system]()).client;
let read: Read;

const steps = {
  ...PROFILE_STEPS,
  becomeProducer: (options: ClientOptions): Promise<string> => client.produce(options),

  async becomeReader(options: ClientOptions): Promise<void> {
    read = await client.connect(options);
  },

  /** Returns the items per second, from the request to the end of the stream. */
  async burst(count: number): Promise<number> {
    const beginMs = nowMs();
    await readChecked({ count });
    return (1000 * count) / (nowMs() - beginMs);
  },

  /** Reads concurrent streams with random phases. Returns the median delay of an item. */
  async slow(streams: number, count: number, gapMs: number, seed: number): Promise<number> {
    const random = new Xoshiro128(seed, 'phases');
    const readOne = () => readChecked({ count, pace: { firstMs: gapMs * random.float(), gapMs } });
    return median(sorted((await Promise.all(Array.from({ length: streams }, readOne))).flat()));
  },
};

serve(steps);

/** Returns the delays. Crashes the process if an item is wrong, which the parent reports. */
async function readChecked(prompt: Prompt): Promise<number[]> {
  const delaysMs: number[] = [];
  let received = 0;
  const fail = (why: string): never => {
    throw new Error(`${system}: ${why} after ${received} of ${prompt.count} items`);
  };
  const timer = setTimeout(fail, STREAM_MS_MAX, 'timeout');
  await read(prompt, ({ index, madeMs }) => {
    if (madeMs !== undefined) delaysMs.push(nowMs() - madeMs);
    if (index !== received) fail(`got item ${index}`);
    received++;
  });
  clearTimeout(timer);
  return received === prompt.count ? delaysMs : fail('the stream ended');
}
