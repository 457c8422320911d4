/** Servers that run `lock-counter.mjs`. Each keeps its address and its disk through restarts. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { hasPostgres } from '../adapters/postgres-server.ts';
import { monotonicMs, type History } from '../recipes/history.ts';
import type { AppProcess } from '../support/app-process.ts';
import { skipWithout } from '../support/required-tool.ts';
import { blockingRules, type Container, type Verdict } from './container-network.ts';
import { skipWithoutNamespaces } from './kernel-lab.ts';
import { ELECTION } from './lock-faults.ts';
import { createSite, type Application } from './lock-sites.ts';

export const SETUPS = ['Postgres', 'fixed addresses'] as const;
export type Setup = (typeof SETUPS)[number];

/** Increments that a busy machine makes well within one wait of a `History`. */
const STEP = 100;

export class Counters {
  readonly all: readonly Container[];
  readonly history: History;
  /** The folder of the package for processes that start from now on. Default: this build. */
  release: string | undefined;
  readonly #application: Application;
  readonly #env: NodeJS.ProcessEnv;
  readonly #running = new Map<Container, AppProcess>();

  private constructor(setup: Setup, application: Application, all: readonly Container[]) {
    this.all = all;
    this.history = application.history;
    this.#application = application;
    const fixed = { HEARSAY_JOIN: all.map(({ ip }) => ip).join(), HEARSAY_JOIN_STALE: undefined };
    this.#env = setup === 'fixed addresses' ? fixed : {};
  }

  /** Creates servers without processes. They end with the test. */
  static async open(context: TestContext, setup: Setup, size: number): Promise<Counters> {
    skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
    if (setup === 'Postgres') skipWithout(context, 'postgresql', hasPostgres);
    const site = createSite(setup === 'Postgres' ? setup : 'DNS');
    context.onTestFinished(async () => site.close());
    await site.open();
    const application = await site.deploy('lock-counter.mjs');
    const all = await Promise.all(Array.from({ length: size }, async () => site.network.add(0)));
    const counters = new Counters(setup, application, all);
    context.onTestFinished(async () => counters.stop([...counters.#running.keys()], 'SIGKILL'));
    return counters;
  }

  /** The number of calls that have resolved. */
  get increments(): number {
    return this.history.matching(/^resolves$/).length;
  }

  /** The server of the last lock leader is first. */
  get leaderFirst(): Container[] {
    const pid = this.history.matching(ELECTION).at(-1)?.pid;
    const leads = (server: Container): number => Number(this.#pidOf(server) === pid);
    return this.all.toSorted((a, b) => leads(b) - leads(a));
  }

  start(servers: readonly Container[]): void {
    const { args, cwd, env } = this.#application.replicas.program;
    const whole = { ...this.history.env, ...env, ...this.#env, RELEASE: this.release };
    for (const server of servers) {
      this.#running.set(server, server.start(args, cwd, whole));
      this.history.note(`starts in ${server.hostname} at ${server.ip}`, this.#pidOf(server));
    }
  }

  async stop(servers: readonly Container[], signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.signal(servers, signal);
    const ended = servers.map(async (server) => this.#running.get(server)!.ended());
    for (const server of servers) this.#running.delete(server);
    await Promise.all(ended);
  }

  signal(servers: readonly Container[], signal: NodeJS.Signals): void {
    for (const server of servers)
      if (!hasEnded(this.#running.get(server)!)) this.history.signal(this.#pidOf(server)!, signal);
  }

  deleteDisk({ hostname }: Container): void {
    rmSync(join(this.#application.site.folder, hostname, 'data'), { recursive: true });
  }

  /** Separates these servers from the others. An empty list heals the partition. */
  async cut(side: readonly Container[], verdict: Verdict): Promise<void> {
    const across = (to: Container): string[] =>
      this.all.filter((from) => side.includes(from) !== side.includes(to)).map(({ ip }) => ip);
    await Promise.all(this.all.map(async (to) => to.block(across(to), verdict)));
  }

  /** Separates these servers, and no others, from Postgres. */
  async cutFromReferee(side: readonly Container[], verdict: Verdict): Promise<void> {
    const ips = side.map(({ ip }) => ip);
    const { host } = this.#application.site.network;
    await host.filter(blockingRules(ips, verdict), 'input priority 0');
  }

  /** Resolves once a further call has resolved in each process. */
  async untilAllCount(): Promise<void> {
    const fromMs = monotonicMs();
    await this.until('an increment by each process', () => {
      const pids = new Set(this.history.matching(/^resolves$/, fromMs).map(({ pid }) => pid));
      return this.#running.keys().every((server) => pids.has(this.#pidOf(server)!));
    });
  }

  /** Waits for as long as the processes make progress. */
  async countTo(goal: number): Promise<void> {
    for (let count = this.increments; count < goal; count = this.increments) {
      const next = Math.min(goal, count + STEP);
      await this.until(`${next} increments`, () => this.increments >= next);
    }
  }

  /** Rejects if a process has ended by itself. */
  async until(what: string, isDone: () => boolean): Promise<void> {
    await this.history.until(what, () => {
      const ended = this.#running.values().find(hasEnded);
      if (ended !== undefined) throw new Error(`a process has ended:\n${ended.lines.join('\n')}`);
      return isDone();
    });
  }

  #pidOf(server: Container): number | undefined {
    return this.#running.get(server)?.child.pid;
  }
}

function hasEnded({ child }: AppProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}
