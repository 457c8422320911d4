/**
 * The program that each counting process runs. It uses only the public API.
 *
 * The commands `lock`, `acquire`, `singleton` and `job` take the names of their counters, the style
 * of their writes and the milliseconds of their work, as in `a+b large 50`.
 */
import type { Io } from '../../../../cluster/io.ts';
import type { DiscoveryOptions } from '../../../../cluster/options/join-cluster-options.ts';
import { UsageError } from '../../../../core/index.ts';
import type { Lease } from '../../../../features/locks/api/lock-queue.ts';
import type { Singleton } from '../../../../features/locks/api/locks.ts';
import type { Command } from '../program.ts';
import type { WorldRun } from '../world-run.ts';
import { codeOf, type Counter } from './counter.ts';
import type { Turn, WriteChecker } from './write-checker.ts';

interface Task {
  readonly names: readonly string[];
  readonly style: string;
  readonly workMs: number;
}

export class CounterProgram {
  readonly #run: WorldRun;
  readonly #checker: WriteChecker;
  readonly #io: Io;
  readonly #self: Counter;
  /** A process has one singleton of a name at a time. */
  #hasSingleton = false;

  constructor(run: WorldRun, checker: WriteChecker, io: Io, self: Counter) {
    this.#run = run;
    this.#checker = checker;
    this.#io = io;
    this.#self = self;
  }

  /** Joins, and starts each command at its time. Resolves when the process has left. */
  async run(options: DiscoveryOptions, commands: readonly Command[]): Promise<void> {
    const self = this.#self;
    for (const command of commands) self.pending.add(command);
    const cluster = (self.cluster = await this.#io.joinCluster(options));
    const calls: Promise<unknown>[] = [];
    await new Promise<void>((exit, fail) => {
      const obey = async (): Promise<void> => {
        for (const one of commands) {
          if (one.atMs > this.#run.now()) await this.#io.sleep(one.atMs - this.#run.now());
          if (one.command === 'leave') {
            // A script awaits its calls. A server is stopped in the middle of them.
            if (self.isGuest) await Promise.all(calls);
            self.isLeaving = true;
            await cluster.leave();
            return exit();
          }
          calls.push(this.#call(one).then(() => self.pending.delete(one), fail));
        }
      };
      obey().catch(fail);
    });
  }

  async #call({ argument = '', atMs, command }: Command): Promise<void> {
    const [names, style, workMs] = argument.split(' ') as [string, string, string];
    const task = { names: names.split('+'), style, workMs: Number(workMs) };
    if (command === 'lock') await this.#repeat(() => this.#lock(task));
    else if (command === 'acquire') await this.#repeat(() => this.#acquire(task));
    else if (command === 'singleton') await this.#singleton(task);
    else if (command === 'job') await this.#attempt(() => this.#job(task, atMs));
    else if (command === 'lose-referee') this.#self.refereeMs = atMs + Number(argument);
    else throw new UsageError('BAD_OPTION', `counters don't support the command "${command}"`);
  }

  /** Only successes count, so a call that fails forever is a hang. */
  async #repeat(call: () => Promise<void>): Promise<void> {
    for (let left = TURNS; left > 0 && !this.#self.isLeaving;) {
      if (await this.#attempt(call)) left--;
      else await this.#io.sleep(RETRY_MS);
    }
  }

  /** Returns false if the call fails in a way that faults explain. */
  async #attempt(call: () => Promise<void>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      const code = codeOf(error) ?? '';
      if (!EXPECTED.has(code) && !(code === 'NOT_RUNNING' && this.#self.isLeaving)) throw error;
      this.#run.mark(`call rejected: ${code}`);
      return false;
    }
  }

  async #lock(task: Task): Promise<void> {
    const turn = await this.#self.cluster!.lock(task.names, (lease) =>
      this.#count(task, this.#begin('lock', task, lease)),
    );
    this.#checker.handleReleased(turn);
  }

  async #acquire(task: Task): Promise<void> {
    const lock = await this.#self.cluster!.acquire(task.names);
    const turn = this.#begin('acquire', task, lock);
    try {
      await this.#count(task, turn);
    } finally {
      await lock.release();
    }
    this.#checker.handleReleased(turn);
  }

  async #singleton(task: Task): Promise<void> {
    if (this.#hasSingleton || this.#self.isLeaving) return;
    this.#hasSingleton = true;
    await this.#repeat(async () => {
      let singleton!: Singleton;
      const counted = new Promise((resolve, reject) => {
        singleton = this.#self.cluster!.singleton(task.names[0]!, async (lease) => {
          await this.#count(task, this.#begin('singleton', task, lease)).then(resolve, reject);
          await this.#io.sleep(1); // Until it is stopped.
        });
      });
      await counted.catch(() => {});
      await singleton.stop();
      await counted;
    });
    this.#hasSingleton = false;
  }

  async #job(task: Task, atMs: number): Promise<void> {
    const cluster = this.#self.cluster!;
    // Jobs can overlap, so only the writes before the call are those of an earlier holder.
    const turn = this.#begin('job', task, undefined);
    const due = Math.round(cluster.wallMs);
    await cluster.runOnce(`job/${atMs}`, { due }, () => this.#count(task, turn));
  }

  #begin(kind: Turn['kind'], { names }: Task, lease: Lease | undefined): Turn {
    return this.#checker.begin(this.#self, kind, names, lease);
  }

  /** Ignores the signal of its lease, as a careless or frozen holder does. */
  async #count({ names, style, workMs }: Task, turn: Turn): Promise<Turn> {
    const { map } = this.#self.cluster!;
    this.#checker.checkReads(turn);
    if (workMs > 0) await this.#io.sleep(workMs);
    // The map cannot tell the work under a handle from other work.
    if (turn.kind === 'acquire' && turn.lease!.remainingMs === 0) return turn;
    const keys = Array.from({ length: style === 'many' ? MANY_KEYS : 1 }, (_, i) => i);
    const isAwaited = style !== 'prompt' && style !== 'unawaited';
    const options = style === 'prompt' ? { replicas: 0 } : undefined;
    const write = (key: string): Promise<void> => {
      const isDeletion = style === 'delete' && map.has(key);
      return this.#checker.write(turn, key, { isAwaited, isDeletion }, (count) =>
        isDeletion
          ? map.delete(key)
          : map.set(key, `${count}`.padEnd(BYTES_BY_STYLE[style] ?? 0), options),
      );
    };
    const writes = Promise.all(names.flatMap((name) => keys.map((i) => write(`${name}/${i}`))));
    if (isAwaited) await writes;
    else void this.#attempt(async () => void (await writes));
    return turn;
  }
}

const EXPECTED = new Set(['LOCK_LOST', 'MAP_UNAVAILABLE', 'WRITE_TIMEOUT', 'WRITE_UNCONFIRMED']);
/** Several per command, so that locks are contended. */
const TURNS = 3;
const RETRY_MS = 500;
const MANY_KEYS = 30;
/** A large value travels beside its entry or in a batch, and a huge one in chunks. */
const BYTES_BY_STYLE: Readonly<Record<string, number>> = { large: 20_000, huge: 200_000 };
