/** An application process of `LoadCluster`, which calls its steps. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { cpuMs } from '../support/cpu-load.ts';
import { heldBytes } from '../support/held-bytes.ts';
import { nowMs, PROFILE_STEPS, serve } from '../support/steps.ts';
import { Deliveries, type Faults } from './deliveries.ts';
import { Progress } from './progress.ts';
import type { Client, ClientOptions, Message, Receiver, Send } from './systems/client.ts';
import { KEYS, WINDOWS, type Pause } from './works.ts';

export type PeerSteps = typeof steps;

/** A process loads only its own client, because other code would add to its heap. */
const CLIENTS = {
  hearsay: () => import('./systems/hearsay.ts'),
  released: () => import('./systems/hearsay.ts'),
  bare: () => import('./systems/bare.ts'),
  redis: () => import('./systems/redis.ts'),
  nats: () => import('./systems/nats.ts'),
};
/** JSON of a message without its text. */
const ENVELOPE_BYTES = 36;
/** A sender without backpressure lets the event loop run this often in each window. */
const TURNS_PER_WINDOW = 32;

process.on('disconnect', () => process.exit());
const options = JSON.parse(process.argv[2]!) as ClientOptions;
const { work, index, processes } = options;
const client: Client = await (
  await CLIENTS[options.system as keyof typeof CLIENTS]()
).connect(options);
const text = 'x'.repeat(work.bytes - ENVELOPE_BYTES);
const keys = work.kind === 'writes' ? KEYS : 1;
const bySender = Array.from({ length: processes }, () => new Deliveries(keys));
const delaysMs: number[] = [];
/** Messages of this process that all receivers have. Known only if the work has a window. */
const confirmed = new Progress();
let send: Send;
/** It counts on through all rounds, so that no value repeats one that a store already knows. */
let sent = 0;

const receiver: Receiver = {
  receive({ from, number, sentMs }) {
    if (sentMs !== undefined) delaysMs.push(nowMs() - sentMs);
    bySender[from]!.add(heardOf(number));
  },
  receiveGap: (from, first, last) => bySender[from]!.addGap(first, last),
};

const steps = {
  ...PROFILE_STEPS,
  address: (): string => client.address,

  /** Resolves when this process receives, and knows the others. */
  async open(): Promise<void> {
    if (work.kind === 'emits') {
      const { emits } = await import('./systems/socket-io.ts');
      send = await emits(await client.socketAdapter!(), options, receiver);
    } else send = await client[work.kind]!(receiver);
  },

  /** Resolves with the number of messages since the start. */
  async send(seconds: number, pause: Pause): Promise<number> {
    const endMs = performance.now() + seconds * 1000;
    await Promise.all(Array.from({ length: work.parallel ?? 1 }, () => sendUntil(endMs, pause)));
    return sent;
  },

  /** Waits for a number of messages of each sender. Resolves with the new delays. */
  async receive(counts: readonly number[]): Promise<number[]> {
    for (const [from, count] of counts.entries())
      await bySender[from]!.progress.reach(heardOf(count));
    return delaysMs.splice(0);
  },

  /** Like `receive` for the first sender, but keeps the delays. */
  reach: (count: number): Promise<void> => bySender[0]!.progress.reach(count),
  confirm: (count: number): void => confirmed.advanceTo(count),

  counts() {
    const sum = (fault: keyof Faults): number =>
      bySender.reduce((total, { faults }) => total + faults[fault], 0);
    return {
      cpuMs: cpuMs(),
      sent,
      received: bySender.reduce((total, { progress }) => total + progress.count, 0),
      inGaps: sum('inGaps'),
      skipped: sum('skipped'),
      repeated: sum('repeated'),
      suspicions: client.suspicions?.() ?? 0,
    };
  },

  memory: () => ({ rssBytes: process.memoryUsage.rss(), heldBytes: heldBytes() }),
};

serve(steps);

/** Number of the first `count` messages of a sender that this process listens to. */
function heardOf(count: number): number {
  return work.kind === 'topics' ? Math.ceil((count - (index % 2)) / 2) : count;
}

async function sendUntil(endMs: number, pause: Pause): Promise<void> {
  const window = WINDOWS[work.kind];
  const end = sent + (work.burst ?? 0);
  while (work.burst === undefined ? performance.now() < endMs : sent < end) {
    if (window !== undefined && sent % (window / TURNS_PER_WINDOW) === 0) {
      await nextTurn();
      await confirmed.reach(sent + window / TURNS_PER_WINDOW - window);
    }
    const number = sent++;
    const sentMs = pause !== 0 ? nowMs() : undefined;
    const reply = await send({ from: index, number, sentMs, text });
    if (work.kind === 'calls' && (reply as Message).number !== number)
      throw new Error(`call ${number} got the reply to call ${(reply as Message).number}`);
    if (pause !== 0) await (pause === 'turn' ? nextTurn() : sleep(pause));
  }
}
