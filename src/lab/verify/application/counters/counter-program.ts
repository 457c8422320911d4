/**
 * The program that each counting process runs. It uses only the public API.
 *
 * The commands `lock`, `acquire`, `singleton`, `last-tick`, `job` and `pace` take the names of
 * their counters, the style of their writes and the milliseconds of their work, as in
 * `a+b large 50`. A fourth word is a `holdMsMax`. `put` writes a key without a lock, and `audit`
 * reads all counters once the other commands have finished.
 */
import type { Io } from '../../../../cluster/io.ts';
import type { DiscoveryOptions } from '../../../../cluster/options/join-cluster-options.ts';
import { UsageError } from '../../../../core/index.ts';
import type { Lease } from '../../../../features/locks/api/lock-queue.ts';
import type { Singleton } from '../../../../features/locks/api/locks.ts';
import type { Command } from '../program.ts';
import type { WorldRun } from '../world-run.ts';
import { codeOf, type Counter } from './counter.ts';
import { lockOf, type Turn, type WriteKind } from './history.ts';
import { watchOpening } from './opening.ts';
import type { Setup } from './setup.ts';
import { SETTING, type WriteChecker } from './write-checker.ts';

/** What the programs of one run share. */
export interface Stage {
  readonly run: WorldRun;
  readonly checker: WriteChecker;
  readonly counters: readonly Counter[];
  readonly setup: Setup;
}

interface Task {
  readonly names: readonly string[];
  readonly style: string;
  readonly workMs: number;
  readonly holdMsMax: number | undefined;
}

export class CounterProgram {
  readonly #stage: Stage;
  readonly #io: Io;
  readonly #self: Counter;
  /** A process has one singleton of a name at a time. */
  #hasSingleton = false;

  constructor(stage: Stage, io: Io, self: Counter) {
    this.#stage = stage;
    this.#io = io;
    this.#self = self;
  }

  /** Joins, and starts each command at its time. Resolves when the process has left. */
  async run(options: DiscoveryOptions, commands: readonly Command[]): Promise<void> {
    const [self, { run }] = [this.#self, this.#stage];
    for (const command of commands) self.pending.add(command);
    const cluster = (self.cluster = await this.#io.joinCluster(options));
    const calls: Promise<unknown>[] = [];
    await new Promise<void>((exit, fail) => {
      const obey = async (): Promise<void> => {
        for (const one of commands) {
          if (one.atMs > run.now()) await this.#io.sleep(one.atMs - run.now());
          if (one.command === 'leave') {
            // A script awaits its calls. A server is stopped in the middle of them.
            if (self.isGuest) await Promise.all(calls);
            self.leaveMs = run.now();
            await cluster.leave();
            self.hasLeft = true;
            return exit();
          }
          calls.push(this.#call(one).then(() => self.pending.delete(one), fail));
        }
      };
      if (!self.isGuest) watchOpening(this.#stage, this.#io, self).catch(fail);
      obey().catch(fail);
    });
  }

  async #call({ argument = '', atMs, command }: Command): Promise<void> {
    const task = parseTask(argument);
    // Work that exceeds its limit never succeeds.
    const times = task.holdMsMax === undefined ? TURNS : 0;
    if (command === 'lock') await this.#repeat(() => this.#lock(task), times);
    else if (command === 'acquire') await this.#repeat(() => this.#acquire(task), times);
    else if (command === 'singleton') await this.#alone(() => this.#singleton(task), TURNS);
    else if (command === 'last-tick') await this.#alone(() => this.#lastTick(task), 0);
    else if (command === 'job') await this.#attempt(() => this.#job(task, atMs));
    else if (command === 'put') await this.#put(argument);
    else if (command === 'pace') await this.#pace(task);
    else if (command === 'audit') await this.#audit();
    else if (command !== 'lose-referee')
      throw new UsageError('BAD_OPTION', `counters don't support the command "${command}"`);
  }

  /** Only successes count, so a call that fails forever is a hang. With 0, it's tried once. */
  async #repeat(call: () => Promise<void>, times: number): Promise<void> {
    if (times === 0) await this.#attempt(call, 'overrun');
    for (let left = times; left > 0 && !this.#self.isLeaving;) {
      if (await this.#attempt(call)) left--;
      else await this.#io.sleep(RETRY_MS);
    }
  }

  async #alone(call: () => Promise<void>, times: number): Promise<void> {
    if (this.#hasSingleton || this.#self.isLeaving) return;
    this.#hasSingleton = true;
    await this.#repeat(call, times);
    this.#hasSingleton = false;
  }

  /** Returns false if the call fails in a way that faults explain. */
  async #attempt(call: () => Promise<void>, what = 'call'): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      const code = codeOf(error) ?? '';
      if (!EXPECTED.has(code) && !(code === 'NOT_RUNNING' && this.#self.isLeaving)) throw error;
      this.#stage.run.mark(`${what} rejected: ${code}`);
      return false;
    }
  }

  async #lock(task: Task): Promise<void> {
    const { holdMsMax, names } = task;
    const turn = await this.#self.cluster!.lock(names, { holdMsMax }, (lease) =>
      this.#count(task, this.#begin('lock', names, lease)),
    );
    this.#stage.checker.handleReleased(turn);
  }

  async #acquire(task: Task): Promise<void> {
    const [self, { holdMsMax, names }] = [this.#self, task];
    const handle = await self.cluster!.acquire(names, { holdMsMax });
    const turn = this.#begin('acquire', names, handle);
    self.handles.add(handle);
    try {
      await this.#count(task, turn);
    } finally {
      const released = handle.release();
      await released.catch(() => (self.handleLostMs = this.#stage.run.now()));
      self.handles.delete(handle);
      await released;
    }
    this.#stage.checker.handleReleased(turn);
  }

  async #singleton(task: Task): Promise<void> {
    let singleton!: Singleton;
    const counted = new Promise((resolve, reject) => {
      singleton = this.#self.cluster!.singleton(task.names[0]!, async (lease) => {
        await this.#count(task, this.#begin('singleton', task.names, lease)).then(resolve, reject);
        await this.#io.sleep(1); // Until it is stopped.
      });
    });
    await counted.catch(() => {});
    await singleton.stop();
    await counted;
  }

  /** Stops a singleton whose `stop` doesn't wait for the tick that is in progress. */
  async #lastTick(task: Task): Promise<void> {
    let stoppedMs = Infinity;
    const isFenced = (): boolean => this.#stage.run.now() < stoppedMs + FENCE_MS;
    const { promise, resolve } = Promise.withResolvers<{ readonly tick: Promise<Turn> }>();
    const singleton = this.#self.cluster!.singleton(task.names[0]!, {
      start: (lease) => {
        const tick = this.#count(task, this.#begin('singleton', task.names, lease), isFenced);
        tick.catch(() => {}); // It's awaited below.
        resolve({ tick });
      },
      stop: () => (stoppedMs = Math.min(stoppedMs, this.#stage.run.now())),
    });
    const { tick } = await promise;
    await this.#io.sleep(task.workMs / 4);
    await singleton.stop();
    await tick;
  }

  async #job(task: Task, atMs: number): Promise<void> {
    const cluster = this.#self.cluster!;
    // Jobs can overlap, so only the writes before the call are those of an earlier holder.
    const turn = this.#begin('job', task.names);
    const due = Math.round(cluster.wallMs);
    await cluster.runOnce(`job/${atMs}`, { due }, () => this.#count(task, turn));
  }

  async #put(key: string): Promise<void> {
    await this.#attempt(() => this.#write(this.#begin('plain', []), key, 'awaited'), 'plain write');
  }

  /** Counts at a steady rate, which processes that take no locks must not slow down. */
  async #pace(task: Task): Promise<void> {
    const { counters, run } = this.#stage;
    const firstMs = run.now();
    let slowCount = 0;
    for (let left = PACED_TURNS; left > 0; left--) {
      const startMs = run.now();
      await this.#attempt(() => this.#lock(task));
      if (run.now() - startMs > SLOW_MS) slowCount++;
      await this.#io.sleep(RETRY_MS);
    }
    const takesLocks = (one: Counter): boolean =>
      this.#stage.checker.history.turns.some((turn) => turn.holder === one && turn.lease);
    // Nothing keeps such a process from being the lock leader.
    if (counters.some((one) => one.ledMs > firstMs && !takesLocks(one))) return;
    const text = `${slowCount} of ${PACED_TURNS} counts took more than ${SLOW_MS} ms`;
    if (slowCount > PACED_TURNS / 2) run.report('slow-write', this.#self, text);
    else run.mark('steady counts beside busy members');
  }

  async #audit(): Promise<void> {
    const { checker, counters } = this.#stage;
    const isBusy = ({ pending, runs }: Counter): boolean =>
      runs && [...pending].some(({ command }) => command !== 'audit');
    while (counters.some(isBusy)) await this.#io.sleep(RETRY_MS);
    const locks = new Set(checker.history.writes.keys().map(lockOf));
    const names = [...locks.difference(new Set([lockOf(SETTING), 'job']))];
    const cluster = this.#self.cluster!;
    const read = (lease: Lease): void => checker.checkReads(this.#begin('lock', names, lease));
    if (names.length > 0) await this.#repeat(() => cluster.lock(names, read), 1);
  }

  #begin(kind: Turn['kind'], names: readonly string[], lease?: Lease): Turn {
    return this.#stage.checker.history.begin(this.#self, kind, names, lease);
  }

  /** Ignores the signal of its lease, as a careless or frozen holder does. */
  async #count({ names, style, workMs }: Task, turn: Turn, mayWrite = () => true): Promise<Turn> {
    this.#stage.checker.checkReads(turn);
    if (workMs > 0) await this.#io.sleep(workMs);
    if (!mayWrite()) return turn;
    const indexes = Array.from({ length: style === 'many' ? MANY_KEYS : 1 }, (_, i) => i);
    const keys = names.flatMap((name) => indexes.map((i) => `${name}/${i}`));
    const writes = Promise.all(keys.map((key) => this.#write(turn, key, style)));
    if (waitOf(style) === 'awaited') await writes;
    else void this.#attempt(async () => void (await writes));
    return turn;
  }

  async #write(turn: Turn, key: string, style: string): Promise<void> {
    const [{ map }, { checker, setup }] = [this.#self.cluster!, this.#stage];
    const wait = waitOf(style);
    const isDeletion = style === 'delete' && map.has(key);
    const isDurable = setup.disk === 'durable' && !this.#self.isGuest && wait !== 'prompt';
    const options = wait === 'prompt' ? { replicas: 0 } : { durable: isDurable };
    await checker.write(turn, key, { wait, isDeletion, isDurable }, (count) =>
      isDeletion
        ? map.delete(key, options)
        : map.set(key, `${count}`.padEnd(BYTES_BY_STYLE[style] ?? 0), options),
    );
  }
}

function parseTask(argument: string): Task {
  const [names = '', style = '', workMs, holdMsMax] = argument.split(' ');
  const limit = holdMsMax === undefined ? undefined : Number(holdMsMax);
  return { names: names.split('+'), style, workMs: Number(workMs), holdMsMax: limit };
}

function waitOf(style: string): WriteKind['wait'] {
  return style === 'prompt' || style === 'unawaited' ? style : 'awaited';
}

const EXPECTED = new Set([
  'JOIN_TIMEOUT',
  'LOCK_LOST',
  'MAP_UNAVAILABLE',
  'WRITE_TIMEOUT',
  'WRITE_UNCONFIRMED',
]);
/** Several per command, so that locks are contended. */
const TURNS = 3;
const RETRY_MS = 500;
/** Work that outlives its singleton by 10 s isn't fenced, so the program stays below that. */
const FENCE_MS = 9500;
const PACED_TURNS = 12;
/** Many round trips, and less than the wait for a copy that is late. */
const SLOW_MS = 200;
const MANY_KEYS = 30;
/** A large value travels beside its entry or in a batch, and a huge one in chunks. */
const BYTES_BY_STYLE: Readonly<Record<string, number>> = { large: 20_000, huge: 200_000 };
