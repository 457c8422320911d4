/** An application goes through each kind of deploy under traffic, and reports no false success. */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test, type TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { skipWithout } from '../support/required-tool.ts';
import { awaitedEventsOf, falseSuccessesOf, NO_FALSE_SUCCESS } from './check-shop.ts';
import { monotonicMs } from './history.ts';
import { Site, type Replica } from './site.ts';

const APP = resolve('test/recipes/shop.mjs');
const SIZE = 3;
/** Many times what a run takes, because a busy machine is slow at starting processes. */
const timeout = 500_000;
/** The join of a new process ends while the old ones are still blocked. */
const JOIN_TIMEOUT_MS = 3000;
/** Time after that join in which a process would set its default, if `synced` resolved early. */
const BLOCKED_MS = 3000;

test.concurrent('on one machine', { timeout }, async (context) => {
  await new Shop(context, new Site(context), {}).runDeploys();
});

test.concurrent('in containers, with Postgres as referee', { timeout }, async (context) => {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const site = new Site(context);
  await site.useContainers();
  await new Shop(context, site, await site.startPostgres()).runDeploys();
});

class Shop {
  readonly #expect: TestContext['expect'];
  readonly #site: Site;
  readonly #env: NodeJS.ProcessEnv;
  /** The oldest one is first. */
  readonly #running: Replica[] = [];

  constructor({ expect }: TestContext, site: Site, env: NodeJS.ProcessEnv) {
    const database = join(site.machine.home, 'database');
    mkdirSync(database);
    this.#expect = expect;
    this.#site = site;
    this.#env = { ...env, DATABASE: database };
  }

  async runDeploys(): Promise<void> {
    const { history } = this.#site;
    await this.#start(SIZE);
    await this.#settle('first start');
    history.signal(this.#running[0]!.pid, 'SIGUSR2');
    await history.next(/^has chosen the plan/, 0);

    for (let i = 0; i < SIZE; i++) {
      await this.#start(1);
      await this.#stop(1);
    }
    await this.#settle('one by one');

    await this.#start(SIZE);
    await this.#stop(SIZE);
    await this.#settle('all new processes first');

    const blocked = [...this.#running];
    for (const { pid } of blocked) history.signal(pid, 'SIGSTOP');
    await this.#start(1, { JOIN_TIMEOUT_MS: `${JOIN_TIMEOUT_MS}` });
    await sleep(BLOCKED_MS);
    for (const { pid } of blocked) history.signal(pid, 'SIGCONT');
    await this.#settle('a start beside blocked processes');

    // It comes last, because a container that has vanished stays `unconfirmed` for ten minutes.
    await Promise.all([this.#stop(1, 'SIGKILL'), this.#start(1)]);
    await this.#settle('a crash', [/^sees the plan/, /^reads/]);

    await this.#stop(this.#running.length);
    this.#check('the end');
  }

  /** Resolves as soon as each new process has joined, which is when a platform stops old ones. */
  async #start(count: number, env = {}): Promise<void> {
    const starts = Array.from({ length: count }, async () => {
      const replica = await this.#site.start(APP, { ...this.#env, ...env });
      this.#site.history.note('is started', replica.pid);
      this.#running.push(replica);
      await this.#site.untilLogged(replica, /^listens/);
    });
    await Promise.all(starts);
  }

  async #stop(count: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const stops = this.#running.splice(0, count).map(async (replica) => {
      this.#site.history.signal(replica.pid, signal);
      if (signal === 'SIGTERM') await this.#site.untilLogged(replica, /^has left/);
      await replica.remove();
    });
    await Promise.all(stops);
  }

  /** Waits until all kinds of work go on and no earlier event is awaited. Checks the history. */
  async #settle(
    step: string,
    works = [/^sees the plan/, /^reads/, /^has invalidated/],
  ): Promise<void> {
    const { history } = this.#site;
    const fromMs = monotonicMs();
    for (const replica of this.#running) {
      for (const work of works) await this.#site.untilLogged(replica, work, fromMs);
    }
    await history.next(/^runs tick/, fromMs);
    const awaited = (): string[] =>
      this.#running.flatMap(({ pid }) => awaitedEventsOf(history.entries, pid, fromMs));
    await this.#expect.poll(awaited, { timeout: 60_000, interval: 500, message: step }).toEqual([]);
    this.#check(step);
  }

  #check(step: string): void {
    const { history } = this.#site;
    this.#expect(falseSuccessesOf(history.entries), step).toEqual(NO_FALSE_SUCCESS);
    this.#expect(history.matching(/^throws|^exits with code [^0]/), step).toEqual([]);
  }
}
