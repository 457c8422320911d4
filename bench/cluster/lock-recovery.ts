/** For how long starts, crashes and deploys stop new locks, in real processes with each referee. */
import { cpSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { ELECTION } from '../../test/kernel/lock-faults.ts';
import type { Application, Site, SiteName } from '../../test/kernel/lock-sites.ts';
import type { Replicas, Slot } from '../../test/kernel/replicas.ts';
import { monotonicMs, type History } from '../../test/recipes/history.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { withSites } from '../support/with-sites.ts';

/** Goals in seconds, on one machine and with a server as the referee. */
const GOALS = {
  'first start ever': [1, 11],
  'start after a clean stop': [1, 1],
  'rolling deploy': [0.5, 0.5],
  'a follower that holds no lock is killed': [0.5, 0.5],
  'a lock holder is killed: the lock it held': [1, 11],
  'the leader is killed': [1, 4],
  'the leader of two processes is killed': [1, 4],
  'the leader is killed: a lock it also used': [1, 11],
  'the leader is killed after using many locks': [1, 11],
  'all are killed, and restart after 1 s': [3, 12],
} as const;
type Event = keyof typeof GOALS;
type Gaps = Partial<Record<Event, number>>;
/** The locks of `lock-asker.mjs`. */
type Kind = 'own' | 'shared';

const SITES: readonly SiteName[] = ['one machine', 'Postgres', 'Kubernetes'];
const SIZE = 3;
/** Trials of one site that run side by side. More would wait for the CPU. */
const LANES = 3;
/** Longer than a lease, so that a late effect of a crash is seen. */
const WATCH_MS = 12_000;
/** Lets new processes become callers of the leader, and claim their names. */
const SETTLE_MS = 2000;

export async function* lockRecovery(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, rounds = quick ? 1 : LANES } = options;
  const sites = options.sites?.filter((name) => SITES.includes(name)) ?? SITES;
  const columns: Gaps[][] = [];
  // One site at a time, because the processes of all sites would overload two cores.
  for (const name of sites)
    columns.push(...(await withSites([name], async (site) => trialsAt(site, rounds))));
  for (const [what, [alone, withServer]] of Object.entries(GOALS)) {
    const cells = sites.map((site, i) => {
      const times = sorted(columns[i]!.map((gaps) => gaps[what as Event]! / 1000));
      const [goal, worst] = [site === 'one machine' ? alone : withServer, times.at(-1)!];
      return { text: `${site}: ${median(times).toFixed(2)}, ${worst.toFixed(2)}`, goal, worst };
    });
    yield {
      what,
      on: `seconds without a new lock, median and worst of ${rounds}`,
      measured: cells.map(({ text }) => text).join('; '),
      target: cells.map(({ goal }) => goal).join('; '),
      met: cells.every(({ goal, worst }) => worst <= goal),
    };
  }
}

async function trialsAt(site: Site, count: number): Promise<Gaps[]> {
  const turns = new Turns();
  const results: Gaps[] = [];
  let begun = 0;
  const lane = async (): Promise<void> => {
    while (begun < count) {
      const name = `${site.name.toLowerCase().replace(' ', '-')}-${++begun}`;
      const application = await site.deploy('lock-asker.mjs');
      try {
        results.push(await new Trial(application, turns).run());
      } finally {
        cpSync(application.history.file, `.cache/lock-recovery/${name}.jsonl`);
      }
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return results;
}

/** Starting Node.js takes much CPU time, so only one trial at a time starts processes. */
class Turns {
  #last: Promise<unknown> = Promise.resolve();

  async take<T>(run: () => Promise<T>): Promise<T> {
    const result = this.#last.then(run);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** One cluster, which lives through all events. */
class Trial {
  readonly #history: History;
  readonly #replicas: Replicas;
  readonly #turns: Turns;
  readonly #gaps: Gaps = {};

  constructor({ history, replicas }: Application, turns: Turns) {
    this.#history = history;
    this.#replicas = replicas;
    this.#turns = turns;
  }

  async run(): Promise<Gaps> {
    const replicas = this.#replicas;
    await this.#start('first start ever');
    await this.#killFollowers();
    await this.#refill();
    const fromMs = await this.#kill('the leader is killed', this.#leader);
    await this.#record('the leader is killed: a lock it also used', 'shared', fromMs);
    await this.#kill('the leader of two processes is killed', this.#leader);
    await this.#refill();
    await this.#roll();
    await this.#killAll();
    await Promise.all(replicas.all.map(async (slot) => replicas.remove(slot, 'SIGTERM')));
    replicas.program = { ...replicas.program, env: { ...replicas.program.env, MANY_NAMES: '1' } };
    await this.#start('start after a clean stop');
    await this.#kill('the leader is killed after using many locks', this.#leader);
    await replicas.close();
    return this.#gaps;
  }

  get #leader(): Slot {
    const { pid } = this.#history.matching(ELECTION).at(-1)!;
    return this.#replicas.all.find((slot) => this.#replicas.pidOf(slot) === pid)!;
  }

  get #pids(): number[] {
    return this.#replicas.all.map((slot) => this.#replicas.pidOf(slot));
  }

  /** Each process counts from its call of `joinCluster()`. */
  async #start(event: Event): Promise<void> {
    const fromMs = await this.#refill();
    const waits = this.#pids.map((pid) => {
      const [calledMs] = this.#times(/^joins/, pid, fromMs);
      return this.#times(/^gets shared/, pid, fromMs)[0]! - calledMs!;
    });
    this.#gaps[event] = Math.max(...waits);
  }

  async #killFollowers(): Promise<void> {
    const [history, leader] = [this.#history, this.#leader];
    const [holder, other] = this.#replicas.all.filter((slot) => slot !== leader);
    this.#replicas.signal(holder!, 'SIGUSR2');
    await history.next(/^gets importer/, 0);
    this.#replicas.signal(leader, 'SIGUSR2');
    await this.#kill('a follower that holds no lock is killed', other!);
    const fromMs = monotonicMs();
    await this.#replicas.remove(holder!, 'SIGKILL');
    const { atMs } = await history.next(/^gets importer/, fromMs);
    this.#gaps['a lock holder is killed: the lock it held'] = atMs - fromMs;
  }

  /** The process does not return, and its container vanishes. Returns the time of the kill. */
  async #kill(event: Event, slot: Slot): Promise<number> {
    // A random pause puts the kill at any point between two writes of the leader.
    await sleep(Math.random() * 1000);
    const fromMs = monotonicMs();
    await this.#replicas.remove(slot, 'SIGKILL');
    await sleep(WATCH_MS);
    await this.#record(event, 'own', fromMs);
    return fromMs;
  }

  /** The time counts from the kill, so it includes the restart. */
  async #killAll(): Promise<void> {
    const fromMs = await this.#turns.take(async () => {
      const killedMs = monotonicMs();
      for (const slot of this.#replicas.all) this.#replicas.signal(slot, 'SIGKILL');
      await this.#history.until(
        'the restarts',
        () => this.#history.matching(/^has joined/, killedMs).length >= SIZE,
      );
      return killedMs;
    });
    await this.#untilGranted('shared', fromMs);
    const firsts = this.#pids.map((pid) => this.#times(/^gets shared/, pid, fromMs)[0]!);
    this.#gaps['all are killed, and restart after 1 s'] = Math.max(...firsts) - fromMs;
  }

  /** Each process counts from the end of its join until its SIGTERM. The leader is replaced too. */
  async #roll(): Promise<void> {
    const [fromMs, old] = [monotonicMs(), this.#pids];
    for (const slot of this.#replicas.all) {
      await this.#add(1);
      await this.#replicas.remove(slot, 'SIGTERM');
      await sleep(SETTLE_MS);
    }
    await this.#untilGranted('shared', monotonicMs());
    const gaps = [...old, ...this.#pids].flatMap((pid) => [
      this.#longestGapMs(/^has joined|^gets (own|SIGTERM)/, pid, fromMs),
      this.#longestGapMs(/^has joined|^gets (shared|SIGTERM)/, pid, fromMs),
    ]);
    this.#gaps['rolling deploy'] = Math.max(...gaps);
  }

  /** Starts the missing processes, and waits until all get locks. Returns when it began. */
  async #refill(): Promise<number> {
    const fromMs = monotonicMs();
    await this.#add(SIZE - this.#replicas.all.length);
    await this.#untilGranted('shared', fromMs);
    await sleep(SETTLE_MS);
    return fromMs;
  }

  async #add(count: number): Promise<void> {
    await this.#turns.take(async () => {
      const fromMs = monotonicMs();
      await Promise.all(Array.from({ length: count }, async () => this.#replicas.add()));
      await this.#history.until(
        'the joins',
        () => this.#history.matching(/^has joined/, fromMs).length >= count,
      );
    });
  }

  /** Records the longest gap that one of the running processes has had since this time. */
  async #record(event: Event, kind: Kind, fromMs: number): Promise<void> {
    await this.#untilGranted(kind, monotonicMs());
    const gaps = this.#pids.map((pid) => this.#longestGapMs(grantOf(kind), pid, fromMs));
    this.#gaps[event] = Math.max(...gaps);
  }

  async #untilGranted(kind: Kind, afterMs: number): Promise<void> {
    await this.#history.until('a lock in each process', () =>
      this.#pids.every((pid) => this.#times(grantOf(kind), pid, afterMs).length > 0),
    );
  }

  /** Longest time between two such entries, of which the second is after `fromMs`. */
  #longestGapMs(pattern: RegExp, pid: number, fromMs: number): number {
    const times = this.#times(pattern, pid, 0);
    return Math.max(0, ...times.slice(1).map((ms, i) => (ms > fromMs ? ms - times[i]! : 0)));
  }

  #times(pattern: RegExp, pid: number, afterMs: number): number[] {
    const entries = this.#history.matching(pattern, afterMs);
    return entries.filter((entry) => entry.pid === pid).map(({ atMs }) => atMs);
  }
}

function grantOf(kind: Kind): RegExp {
  return new RegExp(`^gets ${kind}`);
}
