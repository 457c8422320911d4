/**
 * Five real processes count in the map under a lock, through a rolling upgrade, kills and pauses.
 * `INCREMENTS=10000` makes it a soak test.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test, type TestContext } from 'vitest';
import { buildWith, LOCK_IGNORES_MAP } from '../mutations/controls.ts';
import { Machine } from '../recipes/machine.ts';
import type { AppProcess } from '../support/app-process.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const INCREMENTS = Number(process.env.INCREMENTS ?? 600);
const APP = resolve('test/released/counting-app.mjs');
const SIZE = 5;
/** Each is a kill and a pause. Several, so that they hit the lock leader and its successor. */
const ROUNDS = Math.max(3, Math.ceil(INCREMENTS / 500));
/** The last one outlasts the lock leader's mandate, and all are shorter than the lease. */
const PAUSES_MS = [200, 1000, 4500];
const timeout = 120_000 + 20_000 * ROUNDS;

requireRelease();

test('no increment is lost during and after an upgrade', { timeout }, async (context) => {
  const counters = new Counters(context);
  await counters.start({ RELEASE: LAST_RELEASE.build() });
  for (let i = 0; i < SIZE; i++) await counters.replaceOldest('SIGTERM');
  const upgraded = counters.increments.at(-1)!.token;
  const since = (): Increment[] => counters.increments.filter(({ token }) => token > upgraded);
  for (let round = 0; round < ROUNDS; round++) {
    await counters.pause(round % SIZE, PAUSES_MS[round % PAUSES_MS.length]!);
    await counters.replaceOldest('SIGKILL');
    await counters.until(() => since().length >= (INCREMENTS * (round + 1)) / ROUNDS);
  }
  context.expect(lostOf(counters.increments)).toEqual([]);
  process.stdout.write(`${since().length} increments, through ${ROUNDS} kills and pauses\n`);
});

test('a lock that ignores the map loses increments, even without a fault', async (context) => {
  const counters = new Counters(context);
  await counters.start({ RELEASE: buildWith(context, LOCK_IGNORES_MAP) });
  await counters.until(() => lostOf(counters.increments).length > 0);
});

interface Increment {
  readonly count: number;
  readonly token: number;
}

/** Those that the next holder didn't build on. A gap is the write of a holder that was killed. */
function lostOf(increments: readonly Increment[]): Increment[] {
  return increments.filter(({ count }, i) => (increments[i + 1]?.count ?? Infinity) <= count);
}

class Counters {
  readonly #machine = new Machine();
  readonly #all: AppProcess[] = [];
  /** Oldest first. */
  readonly #running: AppProcess[] = [];

  /** They end with the test. */
  constructor({ onTestFinished }: TestContext) {
    onTestFinished(async () => {
      await Promise.all(this.#all.map(async (one) => one.kill()));
      await this.#machine.close();
    });
  }

  /** In the order of their holders. */
  get increments(): Increment[] {
    return this.#all
      .flatMap(({ lines }) => lines.map((line) => CONFIRMED.exec(line)).filter((one) => !!one))
      .map(([, count, token]) => ({ count: Number(count), token: Number(token) }))
      .sort((a, b) => a.token - b.token);
  }

  async start(env: NodeJS.ProcessEnv): Promise<void> {
    await Promise.all(Array.from({ length: SIZE }, async () => this.#add(env)));
  }

  /** The new process runs this build. */
  async replaceOldest(signal: NodeJS.Signals): Promise<void> {
    await this.#running.shift()!.kill(signal);
    await this.#add({});
  }

  async pause(index: number, ms: number): Promise<void> {
    const { child } = this.#running[index]!;
    child.kill('SIGSTOP');
    await sleep(ms);
    child.kill('SIGCONT');
  }

  /** Rejects if a process has ended by itself. */
  async until(isDone: () => boolean): Promise<void> {
    await this.#machine.history.until(String(isDone), () => {
      const ended = this.#running.find(({ child }) => child.exitCode !== null);
      if (ended !== undefined) throw new Error(ended.lines.slice(-20).join('\n'));
      return isDone();
    });
  }

  async #add(env: NodeJS.ProcessEnv): Promise<void> {
    const added = this.#machine.start([APP], env);
    this.#all.push(added);
    this.#running.push(added);
    await added.line(CONFIRMED);
  }
}

const CONFIRMED = /^confirmed (\d+) with token (\d+)$/;
