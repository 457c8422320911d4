/** Processes that use locks, in containers with real partitions, pauses, SIGKILL and deploys. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Xoshiro128, type Random } from '../../src/core/random.ts';
import { monotonicMs, type History } from '../recipes/history.ts';
import type { Verdict } from './container-network.ts';
import type { Application, SiteName } from './lock-sites.ts';
import type { IsCut, Replicas, Slot } from './replicas.ts';

const NETWORKS: readonly SiteName[] = ['Postgres', 'Kubernetes', 'DNS'];
const REFEREES: readonly SiteName[] = ['one machine', 'Postgres', 'Kubernetes'];
/** Voters take a refusal for the end of a process, so their firewalls must not reject. */
const SERVERS: readonly SiteName[] = ['Postgres', 'Kubernetes'];

/** Each fault, with the sites that can have it. */
const OUTAGES = {
  'cut off the holder': NETWORKS,
  'crash the referee': SERVERS,
  'reject the packets of the holder': SERVERS,
  'cut off the leader': NETWORKS,
  'delete the record': REFEREES,
  'cut the leader from the referee': SERVERS,
  split: NETWORKS,
  'reject in a split': SERVERS,
  'one-way cut': NETWORKS,
  'cut all from the referee': SERVERS,
  blackout: NETWORKS,
};
const PROCESS_FAULTS = [
  'pause the holder',
  'kill all',
  'rolling deploy',
  'kill the leader',
  'most lose power',
  'pause the leader',
  'blue-green deploy',
  'kill the holder',
  'rolling deploy with SIGKILL',
  'scale',
] as const;
type Outage = keyof typeof OUTAGES;
export type Fault = Outage | (typeof PROCESS_FAULTS)[number];

/** Log lines of a node that has become the leader. */
export const ELECTION = /is the lock leader/;
export const FOUNDING = /is the lock leader.*all listed/;

/** The processes must run `lock-user.mjs`. */
export class LockFaults {
  readonly replicas: Replicas;
  /** Time from the end of each round to the next grant and job. */
  readonly recoveriesMs: number[] = [];
  readonly #application: Application;
  readonly #history: History;
  readonly #random: Random;

  constructor(application: Application, seed: number) {
    this.replicas = application.replicas;
    this.#application = application;
    this.#history = application.history;
    this.#random = new Xoshiro128(seed);
  }

  async start(size = SIZE): Promise<void> {
    await this.#add(size);
    await this.#recover();
  }

  /** Runs each fault alone, then random pairs: an outage, and a fault of the processes. */
  async runFor(ms: number): Promise<void> {
    const outages = (Object.keys(OUTAGES) as Outage[]).filter((outage) =>
      OUTAGES[outage].includes(this.#application.site.name),
    );
    const alone = Array.from({ length: Math.max(outages.length, PROCESS_FAULTS.length) })
      .flatMap((_, i) => [outages[i], PROCESS_FAULTS[i]])
      .filter((fault) => fault !== undefined);
    for (const endMs = monotonicMs() + ms; monotonicMs() < endMs;) {
      await this.round(alone.length > 0 ? alone.splice(0, 1) : this.#pair(outages));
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

  #pair(outages: readonly Outage[]): Fault[] {
    const [outage, other] = [this.#pick(outages), this.#pick(PROCESS_FAULTS)];
    // A deletion is safe only for the default lease, and a paused process may have a longer one.
    if (outage === 'delete the record' && other.startsWith('pause')) return [other];
    return [outage, other];
  }

  async #apply(fault: Fault): Promise<unknown> {
    const holder = this.#lastToLog(/^holds importer/);
    const leader = this.#lastToLog(ELECTION);
    const isOutage = (each: Fault): each is Outage => each in OUTAGES;
    return isOutage(fault)
      ? this.#applyOutage(fault, holder, leader)
      : this.#applyToProcesses(fault, holder, leader);
  }

  async #applyOutage(fault: Outage, holder: Slot, leader: Slot): Promise<unknown> {
    const { all } = this.replicas;
    const { site } = this.#application;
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
      case 'reject the packets of the holder':
        return this.#cut((from, to) => from === holder || to === holder, LONG_MS, 'reject');
      case 'reject in a split':
        return this.#cut((from, to) => some.has(from) !== some.has(to), undefined, 'reject');
      case 'cut the leader from the referee':
        return site.cutOff([leader], async () => sleep(LONG_MS));
      case 'cut all from the referee':
        return site.cutOff(all, async () => sleep(this.#lengthMs()));
      case 'crash the referee':
        return site.crash!(async () => sleep(this.#lengthMs()));
      case 'delete the record':
        return this.#application.deleteRecord!();
    }
  }

  async #applyToProcesses(
    fault: Exclude<Fault, Outage>,
    holder: Slot,
    leader: Slot,
  ): Promise<unknown> {
    const { all } = this.replicas;
    switch (fault) {
      case 'kill the holder':
        return this.replicas.signal(holder, 'SIGKILL');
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
      case 'scale': {
        const size = this.#pick(SIZES.filter((each) => each !== all.length));
        return size > all.length
          ? this.#add(size - all.length)
          : this.#remove(all.slice(size), 'SIGTERM');
      }
    }
  }

  async #cut(isCut: IsCut, ms = this.#lengthMs(), verdict?: Verdict): Promise<void> {
    await this.replicas.cut(isCut, verdict);
    await sleep(ms);
    await this.replicas.cut(() => false);
  }

  async #pause(container: Slot, ms: number): Promise<void> {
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

  async #remove(containers: Slot[], signal: NodeJS.Signals, listedForMs = 0): Promise<void> {
    await Promise.all(
      containers.map(async (each) => this.replicas.remove(each, signal, listedForMs)),
    );
  }

  /** Waits until a lock, the job and the singleton are granted. Returns how long that took. */
  async #recover(): Promise<number> {
    const fromMs = monotonicMs();
    const granted = await this.#history.next(/^holds account /, fromMs);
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
  #lastToLog(pattern: RegExp): Slot {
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
/** Real age of the answers of DNS. The rest of the declared age is for a busy machine. */
const STALE_MS_MAX = 7000;
/** Longer than a lease. */
const LONG_MS = 13_000;
/** Twice the wait for a founding. */
const LENGTH_MS_MAX = 24_000;
