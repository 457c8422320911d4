/** Three processes of `deployed-app.mjs`, which rolling deploys replace one by one. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import type { TestContext } from 'vitest';
import { PostgresServer } from '../adapters/postgres-server.ts';
import { BRIDGE_IP, ContainerNetwork } from '../kernel/container-network.ts';
import { holdsOf, longestGapMs, NO_VIOLATIONS, violationsOf } from '../recipes/check-history.ts';
import { monotonicMs, type Entry, type History } from '../recipes/history.ts';
import { Machine } from '../recipes/machine.ts';
import type { AppProcess } from '../support/app-process.ts';

export interface Version {
  readonly name: string;
  readonly env: NodeJS.ProcessEnv;
  /** What chooses the leader when all processes have this version. */
  readonly by: 'voters' | 'referee';
}

interface Replica {
  readonly process: AppProcess;
  /** Removes what is left after the process has ended. */
  readonly remove?: () => Promise<void>;
}

export class Deployment {
  readonly machine = new Machine();
  readonly #context: TestContext;
  readonly #replicas: Replica[] = [];
  readonly #refused = new Set<number>();
  readonly #secret = randomBytes(32).toString('base64');
  /** Undefined on one machine. */
  #network: ContainerNetwork | undefined;
  #postgres: PostgresServer | undefined;

  /** It ends with the test. */
  constructor(context: TestContext) {
    this.#context = context;
    context.onTestFinished(async () => {
      await Promise.all(this.#replicas.map(async ({ process }) => process.kill()));
      await this.#postgres?.remove();
      await this.#network?.close();
      await this.machine.close();
    });
  }

  get history(): History {
    return this.machine.history;
  }

  /** Gives each process a container, which the DNS name `web` lists. */
  async useContainers(): Promise<void> {
    this.#network = new ContainerNetwork(this.machine.home, 'web');
    await this.#network.open();
  }

  /** Returns the variables by which a container reaches the new server. */
  async startPostgres(): Promise<NodeJS.ProcessEnv> {
    this.#postgres = await PostgresServer.create({ namespace: this.#network!.host });
    return { PGHOST: BRIDGE_IP, PGPORT: `${this.#postgres.port}`, PGUSER: 'postgres' };
  }

  async start(version: Version): Promise<void> {
    await Promise.all(Array.from({ length: SIZE }, async () => this.#add(version)));
    await this.#untilServed(this.#replicas, version.by);
  }

  /** Stops an old process when a new one works. Prints the longest time without a new lock. */
  async rollTo(version: Version): Promise<void> {
    const fromMs = monotonicMs();
    this.history.note(`deploy of ${version.name}`);
    for (let i = 0; i < SIZE; i++) {
      await this.#untilServed([await this.#add(version)]);
      await this.#removeOldest();
    }
    await this.#untilServed(this.#replicas, version.by);
    const holds = holdsOf(this.history.entries).filter(({ untilMs }) => untilMs > fromMs);
    const gaps = ['account', 'to'].map((name) => (longestGapMs(holds, name) / 1000).toFixed(1));
    const { name } = this.#context.task;
    process.stdout.write(`${name}, to ${version.name}: ${gaps.join(' and ')} s without a lock\n`);
  }

  /** Starts a process that must fail. Returns its output. */
  async refusalOf(version: Version): Promise<string> {
    const { process, remove } = await this.#add(version);
    await this.#untilLogged(process, /^(exits with code 1|holds)/, 0);
    await process.kill();
    this.#replicas.pop();
    await remove?.();
    this.#refused.add(process.child.pid!);
    const own = this.history.entries.filter(({ pid }) => pid === process.child.pid);
    return own.map(({ text }) => text).join('\n');
  }

  /** Stops all processes, and checks the history. */
  async finish(): Promise<void> {
    const { expect } = this.#context;
    while (this.#replicas.length > 0) await this.#removeOldest();
    expect(violationsOf(this.history.entries)).toEqual(NO_VIOLATIONS);
    const failures = this.history.matching(/^(throws|is refused|has rejected)/);
    // DNS also lists a refused process, for a moment.
    const isOfRefused = ({ pid, text }: Entry): boolean =>
      this.#refused.has(pid) || (this.#refused.size > 0 && text.endsWith('wrong-cluster'));
    expect(failures.filter((entry) => !isOfRefused(entry))).toEqual([]);
  }

  async #add({ env }: Version): Promise<Replica> {
    const { history, machine } = this;
    const container = await this.#network?.add(0);
    const all = { ...history.env, HEARSAY_SECRET: this.#secret, ...env };
    const replica = {
      process: container?.start([APP], machine.app, all) ?? machine.start([APP], env),
      ...(container && { remove: async () => this.#network!.remove(container) }),
    };
    this.#replicas.push(replica);
    return replica;
  }

  async #removeOldest(): Promise<void> {
    const { process, remove } = this.#replicas[0]!;
    this.history.signal(process.child.pid!, 'SIGTERM');
    await this.#untilLogged(process, /^has finished all calls/, 0);
    await process.ended();
    this.#replicas.shift();
    await remove?.();
  }

  /** Waits until each of these processes has finished a further call of each kind. */
  async #untilServed(replicas: readonly Replica[], by = ''): Promise<void> {
    const fromMs = monotonicMs();
    for (const { process } of replicas) {
      for (const call of ['account', 'transfer', 'tick'])
        await this.#untilLogged(process, new RegExp(`^has done ${call} by ${by}`), fromMs);
    }
    await this.history.next(/^runs tick/, fromMs);
    await this.history.until('a running importer', () =>
      holdsOf(this.history.entries).some(
        ({ name, untilMs }) => name === 'importer' && untilMs === Infinity,
      ),
    );
  }

  async #untilLogged({ child, lines }: AppProcess, pattern: RegExp, fromMs: number): Promise<void> {
    const what = `${String(pattern)} of process ${child.pid}`;
    await this.history.until(what, () => {
      const hasEnded = child.exitCode !== null;
      if (this.history.matching(pattern, fromMs).some(({ pid }) => pid === child.pid)) return true;
      if (hasEnded) throw new Error(`ended without ${what}:\n${lines.join('\n')}`);
      return false;
    });
  }
}

const APP = resolve('test/released/deployed-app.mjs');
const SIZE = 3;
