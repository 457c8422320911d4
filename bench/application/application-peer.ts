/** One process of the ordinary application. `Deployment` calls its steps. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Xoshiro128 } from '../../src/core/random.ts';
import { until } from '../../test/systems/live/program-process.ts';
import type { Message } from '../load/systems/client.ts';
import { nowMs, PROFILE_STEPS, serve } from '../support/steps.ts';
import { joinAll, onHearsay, onRedis } from './services.ts';

export interface PeerOptions {
  readonly index: number;
  readonly processes: number;
  /** Folder of the package of hearsay. */
  readonly folder: string;
  readonly home: string;
  /** Without it, the process uses hearsay. */
  readonly redisAddress: string | undefined;
}

export type PeerSteps = typeof steps;
export type Report = typeof report;
export type Kind = keyof typeof PER_SECOND;

/** Calls of each process. */
const PER_SECOND = { event: 5, write: 1.5, read: 20, delete: 0.25, lock: 1, job: 1 };
const TOPICS = ['orders', 'chat', 'prices', 'audit'];
const CACHE_KEYS = 500;
/** Keys of the map that each process writes in turn. */
const MAP_KEYS = 100;
const LOCKS = 10;
/** Duration of a load, and of the work under a lock. */
const DATABASE_MS = 5;

process.on('disconnect', () => process.exit());
const { index, processes, folder, home, redisAddress } = JSON.parse(
  process.argv[2]!,
) as PeerOptions;
const cluster = redisAddress === undefined ? await joinAll(folder, home, processes) : undefined;
const report = {
  delays: [] as { kind: Kind; atMs: number; ms: number }[],
  holds: [] as { name: string; fromMs: number; toMs: number }[],
  jobs: [] as number[],
  loads: 0,
};
const setPerProcess = () => Array.from({ length: processes }, () => new Set<number>());
/** Numbers of the messages that have arrived from each process. */
const received = { event: setPerProcess(), write: setPerProcess() };
/** Repeated or reordered messages. A listener cannot throw, because hearsay would catch it. */
const faults: string[] = [];
let calls: Record<Kind, (number: number, draw: number, due: number) => Promise<unknown>>;
let isSingleton = false;

const steps = {
  ...PROFILE_STEPS,
  ready: (): void => {},

  async open(): Promise<void> {
    const services = await (cluster ? onHearsay(cluster) : onRedis(`redis://${redisAddress}`));
    const topics = await Promise.all(TOPICS.map((name) => services.topic(name, listener('event'))));
    const write = await services.map(listener('write'));
    const { cache } = services;
    calls = {
      event: (number, draw) => topics[number % topics.length]!(messageOf(number, 200 * 40 ** draw)),
      write: (number) => write(`session/${index}/${number % MAP_KEYS}`, messageOf(number, 200)),
      read: (_, draw) =>
        timed('read', async () => assert((await cache.getOrLoad(popularKey(draw), load)).atMs)),
      delete: (_, draw) => timed('delete', () => cache.delete(popularKey(draw))),
      lock(_, draw) {
        const [name, askedMs] = [`account/${Math.floor(draw * LOCKS)}`, nowMs()];
        return services.lock(name, async () => {
          const fromMs = nowMs();
          record('lock', fromMs - askedMs);
          await sleep(DATABASE_MS);
          report.holds.push({ name, fromMs, toMs: nowMs() });
        });
      },
      job: (number, _, due) =>
        services.runOnce(`tick/${due}`, due, () => {
          record('job', Date.now() - due);
          report.jobs.push(number);
        }),
    };
  },

  /** Makes all calls, from the date `start` on. Resolves when all messages have arrived. */
  async work(start: number, seconds: number, seed: number): Promise<void> {
    const countOf = (kind: Kind): number => Math.floor(seconds * PER_SECOND[kind]);
    const repeat = async (kind: Kind): Promise<void> => {
      const random = new Xoshiro128(seed, `${kind}/${index}`);
      const intervalMs = 1000 / PER_SECOND[kind];
      const begun: Promise<unknown>[] = [];
      for (let number = 0; number < countOf(kind); number++) {
        // A job has the same date in all processes, and waits for that date itself.
        const due = start + intervalMs * (number + (kind === 'job' ? 0.5 : random.float()));
        // Other calls do not wait for earlier ones, just as the requests of users do not.
        await (kind === 'job' ? begun.at(-1) : sleep(Math.max(0, due - Date.now())));
        begun.push(calls[kind](number, random.float(), due));
      }
      await Promise.all(begun);
    };
    await Promise.all((Object.keys(PER_SECOND) as Kind[]).map(repeat));
    for (const kind of ['event', 'write'] as const)
      await until(`each ${kind} arrives`, () =>
        received[kind].every(({ size }) => size >= countOf(kind)),
      );
    assert.deepEqual(faults, []);
  },

  report: (): Report => report,

  async useCacheAndSingleton(): Promise<void> {
    await (await onHearsay(cluster!)).cache.getOrLoad(`user/${index}`, load);
    cluster!.singleton('poller', {
      start: () => void (isSingleton = true),
      stop: () => void (isSingleton = false),
    });
  },

  status: () => ({ members: cluster!.members.size, isSingleton }),
};

serve(steps);

function listener(kind: 'event' | 'write') {
  return ({ from, number, sentMs }: Message): void => {
    const numbers = received[kind][from]!;
    // Only events have an order: a write can overtake one to another key.
    const isWrong = kind === 'event' ? number !== numbers.size : numbers.has(number);
    if (isWrong) faults.push(`${kind} ${number} of process ${from}`);
    numbers.add(number);
    if (from !== index) record(kind, nowMs() - sentMs!);
  };
}

function messageOf(number: number, bytes: number): Message {
  return { from: index, number, sentMs: nowMs(), text: 'x'.repeat(bytes) };
}

/** Key number k has a share of about 1 / k. */
function popularKey(draw: number): string {
  return `user/${Math.floor((CACHE_KEYS + 1) ** draw)}`;
}

function load() {
  report.loads++;
  return sleep(DATABASE_MS, { atMs: nowMs(), profile: 'x'.repeat(500) });
}

async function timed(kind: Kind, call: () => Promise<unknown>): Promise<void> {
  const startMs = nowMs();
  await call();
  record(kind, nowMs() - startMs);
}

function record(kind: Kind, ms: number): void {
  report.delays.push({ kind, atMs: nowMs(), ms });
}
