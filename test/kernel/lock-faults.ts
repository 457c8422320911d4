/** Processes that use locks, in containers with real partitions, pauses, SIGKILL and deploys. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Xoshiro128, type Random } from '../../src/core/random.ts';
import { PostgresServer } from '../adapters/postgres-server.ts';
import { monotonicMs, type History } from '../recipes/history.ts';
import { BRIDGE_IP, ContainerNetwork, type Container } from './container-network.ts';
import { Replicas, type IsCut } from './replicas.ts';

/** The first four are the short run: each ends a lease or replaces all voters. */
export const FAULTS = [
  'cut off the holder',
  'pause the holder',
  'kill all',
  'rolling deploy',
  'cut off the leader',
  'kill the leader',
  'split',
  'most lose power',
  'one-way cut',
  'pause the leader',
  'blue-green deploy',
  'blackout',
  'rolling deploy with SIGKILL',
  'scale',
] as const;
const DATABASE_FAULTS = ['crash the database', 'empty the table', 'drop the table'] as const;
export type Fault = (typeof FAULTS | typeof DATABASE_FAULTS)[number];

/** Variables of `lock-user.mjs` for processes that use Postgres instead of DNS. */
export interface PostgresUse {
  readonly POSTGRES: 'referee' | 'seeds';
  readonly RELEASE?: string | undefined;
}

const NETWORK_FAULTS = FAULTS.filter((fault) => /cut|split|blackout/.test(fault));
const PROCESS_FAULTS = FAULTS.filter((fault) => !NETWORK_FAULTS.some((each) => each === fault));

/** Log lines of a node that has become the leader. */
export const ELECTION = /leads the locks/;
export const FOUNDING = /leads the locks.*all listed/;

export class LockFaults {
  readonly network: ContainerNetwork;
  readonly replicas: Replicas;
  /** Time from the end of each round to the next grant and job. */
  readonly recoveriesMs: number[] = [];
  /** Undefined with DNS. */
  postgres: PostgresServer | undefined;
  readonly #history: History;
  readonly #random: Random;

  constructor(folder: string, history: History, seed: number) {
    this.#history = history;
    this.#random = new Xoshiro128(seed);
    this.network = new ContainerNetwork(folder, 'web');
    this.replicas = new Replicas(this.network, history, {
      args: [resolve('test/kernel/lock-user.mjs')],
      cwd: process.cwd(),
      env: {
        HEARSAY_SECRET: randomBytes(32).toString('base64'),
        HEARSAY_JOIN: 'web',
        HEARSAY_JOIN_STALE: `${DECLARED_STALE_MS / 1000}s`,
      },
    });
  }

  async start(size = SIZE, use?: PostgresUse): Promise<void> {
    await this.network.open();
    if (use !== undefined) {
      this.postgres = await PostgresServer.create({ namespace: this.network.host });
      this.deployNext(use);
    }
    await this.#add(size);
    await this.#recover();
  }

  /** Sets how the processes of new containers use Postgres. */
  deployNext(use: PostgresUse): void {
    const { program } = this.replicas;
    const login = { PGHOST: BRIDGE_IP, PGPORT: `${this.postgres!.port}`, PGUSER: 'postgres' };
    const env = { HEARSAY_SECRET: program.env['HEARSAY_SECRET'], ...login, ...use };
    this.replicas.program = { ...program, env };
  }

  async close(): Promise<void> {
    await this.postgres?.remove();
    await this.replicas.close();
  }

  /** Runs each fault alone, then random pairs: an outage, and a fault of the processes. */
  async runFor(ms: number): Promise<void> {
    const ofDatabase = this.postgres ? DATABASE_FAULTS : [];
    const [all, outages] = [
      [...FAULTS, ...ofDatabase],
      [...NETWORK_FAULTS, ...ofDatabase],
    ];
    for (let i = 0, endMs = monotonicMs() + ms; monotonicMs() < endMs; i++) {
      const pair = () => [this.#pick(outages), this.#pick(PROCESS_FAULTS)];
      await this.round(i < all.length ? [all[i]!] : pair());
    }
  }

  /** Applies faults at once. Resolves when they are over, and locks and jobs work again. */
  async round(faults: readonly Fault[]): Promise<void> {
    await Promise.all(
      faults.map(async (fault) => {
        this.#history.note(`fault: ${fault}`);
        await this.#apply(fault);
      }),
    );
    this.recoveriesMs.push(await this.#recover());
  }

  async #apply(fault: Fault): Promise<unknown> {
    const { all } = this.replicas;
    const holder = this.#lastToLog(/^holds importer/);
    const leader = this.#lastToLog(ELECTION);
    const some = new Set(all.filter(() => this.#random.below(2) === 0));
    switch (fault) {
      case 'cut off the holder':
        return this.#cut((from, to) => from === holder || to === holder, LONG_MS);
      case 'cut off the leader':
        return this.#cut((from, to) => from === leader || to === leader);
      case 'split':
        return this.#cut((from, to) => some.has(from) !== some.has(to));
      case 'one-way cut':
        return this.#cut((_, to) => to === leader || some.has(to));
      case 'blackout':
        return this.#cut(() => true);
      case 'pause the holder':
        return this.#pause(holder, LONG_MS);
      case 'pause the leader':
        return this.#pause(leader, this.#lengthMs());
      case 'kill the leader':
        return this.replicas.signal(leader, 'SIGKILL');
      case 'kill all':
        return all.forEach((each) => this.replicas.signal(each, 'SIGKILL'));
      case 'most lose power': {
        const most = all.slice(0, (all.length >> 1) + 1);
        await this.#remove(most, 'SIGKILL', this.#lengthMs());
        return this.#add(most.length);
      }
      case 'rolling deploy':
        return this.#roll('SIGTERM');
      case 'rolling deploy with SIGKILL':
        return this.#roll('SIGKILL');
      case 'blue-green deploy':
        await this.#add(SIZE);
        return this.#remove(all, 'SIGTERM');
      case 'crash the database':
        await this.postgres!.crash();
        await sleep(this.#lengthMs());
        return this.postgres!.start();
      case 'empty the table':
        return this.postgres!.run('psql', '-c', 'DELETE FROM hearsay_processes');
      case 'drop the table':
        return this.postgres!.run('psql', '-c', 'DROP TABLE hearsay_processes');
      case 'scale': {
        const size = this.#pick(SIZES.filter((each) => each !== all.length));
        return size > all.length
          ? this.#add(size - all.length)
          : this.#remove(all.slice(size), 'SIGTERM');
      }
    }
  }

  async #cut(isCut: IsCut, ms = this.#lengthMs()): Promise<void> {
    await this.replicas.cut(isCut);
    await sleep(ms);
    await this.replicas.cut(() => false);
  }

  async #pause(container: Container, ms: number): Promise<void> {
    this.replicas.signal(container, 'SIGSTOP');
    await sleep(ms);
    this.replicas.signal(container, 'SIGCONT');
  }

  async #roll(signal: NodeJS.Signals): Promise<void> {
    for (const old of this.replicas.all) {
      await this.#add(1);
      await this.replicas.remove(old, signal);
    }
  }

  /** Resolves when the new processes have joined. */
  async #add(count: number): Promise<void> {
    const adding = Array.from({ length: count }, async () => {
      const container = await this.replicas.add(this.#random.below(STALE_MS_MAX));
      await this.#history.until(`the join of ${container.hostname}`, () =>
        this.#history
          .matching(/^has joined/)
          .some(({ pid }) => pid === this.replicas.pidOf(container)),
      );
    });
    await Promise.all(adding);
  }

  async #remove(containers: Container[], signal: NodeJS.Signals, listedForMs = 0): Promise<void> {
    await Promise.all(
      containers.map(async (each) => this.replicas.remove(each, signal, listedForMs)),
    );
  }

  /** Waits until each lock and the job are granted. Returns how long that took. */
  async #recover(): Promise<number> {
    const fromMs = monotonicMs();
    const granted = await this.#history.next(/^holds account/, fromMs);
    const ran = await this.#history.next(/^runs job/, fromMs);
    const importer = await this.#history.until('a live importer', () => {
      const last = this.#history.matching(/^holds importer/).at(-1);
      const isEnded = this.#history
        .matching(/^frees importer|^gets SIGKILL/, last?.atMs)
        .some(({ pid }) => pid === last?.pid);
      return !isEnded && last;
    });
    return Math.max(granted.atMs, ran.atMs, importer.atMs) - fromMs;
  }

  /** Returns the container that has logged this last, or a random one if that has ended. */
  #lastToLog(pattern: RegExp): Container {
    const { all } = this.replicas;
    const pid = this.#history.matching(pattern).at(-1)?.pid;
    return all.find((each) => this.replicas.pidOf(each) === pid) ?? this.#pick(all);
  }

  #lengthMs(): number {
    return 1000 + this.#random.below(LENGTH_MS_MAX - 1000);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)]!;
  }
}

/** Processes at the start, and after `scale`. */
const SIZE = 5;
const SIZES = [1, 2, 3, 5, 8];
/** Less than in the recipes, so that more partitions outlast the wait for a founding. */
const DECLARED_STALE_MS = 10_000;
/** Real age of answers. The rest of the declared age is for a busy machine. */
const STALE_MS_MAX = 7000;
/** Longer than a lease. */
const LONG_MS = 13_000;
/** Twice the wait for a founding. */
const LENGTH_MS_MAX = 24_000;
