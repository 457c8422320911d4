/** The program that each process of the application runs. It uses only the public API. */
import type { Io } from '../../../cluster/io.ts';
import type { DiscoveryOptions } from '../../../cluster/options/join-cluster-options.ts';
import { HearsayError, UsageError } from '../../../core/index.ts';
import type { Cache } from '../../../features/cache/api/cache.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { AppProcess, Observed } from './app-process.ts';
import { CacheChecker, type Row } from './cache-checker.ts';
import { EventChecker } from './event-checker.ts';
import { SyncedChecker } from './synced-checker.ts';

export type Command = Extract<ScenarioFault, { readonly type: 'command' }>;

export class Application {
  readonly #observed: Observed;
  readonly #events: EventChecker;
  readonly #synced: SyncedChecker;
  readonly #cache: CacheChecker;

  constructor(observed: Observed) {
    this.#observed = observed;
    this.#events = new EventChecker(observed);
    this.#synced = new SyncedChecker(observed);
    this.#cache = new CacheChecker(observed);
  }

  /** True if the running processes are one cluster, and none waits for anything. */
  get isSettled(): boolean {
    const running = this.#observed.processes.filter(({ runs }) => runs);
    const members = running.filter(({ isGuest }) => !isGuest).length;
    const isWhole = running.every((one) => one.isAtWork && one.cluster!.members.size === members);
    return isWhole && this.#events.isComplete;
  }

  /** Call it before a process is added to `processes`. */
  noteStart(): void {
    this.#synced.noteStart();
  }

  /**
   * Joins, and runs each command at its time, or as soon as the process can. Resolves when the
   * process has left; without that command, never.
   */
  async run(
    io: Io,
    self: AppProcess,
    options: DiscoveryOptions,
    commands: readonly Command[],
  ): Promise<void> {
    const cluster = await io.joinCluster(options);
    self.cluster = cluster;
    cluster.topic(TOPIC).on((notice) => this.#events.handleNotice(self, notice));
    cacheOf(self);
    const calls: Promise<unknown>[] = [];
    await new Promise<void>((exit, fail) => {
      const next = async (): Promise<void> => {
        for (const { atMs, command, argument = '' } of commands) {
          if (atMs > this.#observed.now()) await io.sleep(atMs - this.#observed.now());
          // A script awaits its calls. A server is stopped in the middle of them.
          if (command === 'leave' && self.isGuest) await Promise.all(calls);
          if (command === 'leave') return exit(await this.#leave(self));
          calls.push(this.#call(io, self, command, argument).catch(fail));
        }
      };
      this.#awaitSynced(self).catch(fail);
      next().catch(fail);
    });
  }

  /** Call it when the cluster has been calm for long. */
  async checkEnd(): Promise<void> {
    this.#synced.checkEnd();
    this.#events.checkEnd();
    await Promise.all(Array.from(this.#cache.keys, (key) => this.#readEverywhere(key)));
  }

  async #awaitSynced(self: AppProcess): Promise<void> {
    await self.cluster!.synced;
    if (self.isLeaving) return; // A leave resolves it, too.
    self.isSynced = true;
    this.#synced.handleSynced(self);
  }

  async #call(io: Io, self: AppProcess, command: string, key: string): Promise<void> {
    const cluster = self.cluster!;
    try {
      if (command === 'publish') {
        this.#events.notePublish(self);
        await cluster.topic(TOPIC).publish(0);
      } else if (command === 'set') {
        this.#synced.noteWrite(key);
        await cluster.map.set(key, key === 'large' ? 'x'.repeat(LARGE_BYTES) : 'real');
      } else if (command === 'read') {
        const read = () => cacheOf(self).getOrLoad(key, () => this.#load(io, self, key));
        await this.#cache.checkRead(self, key, read);
      } else if (command === 'invalidate') {
        await this.#invalidate(self, key);
      } else {
        throw new UsageError('BAD_OPTION', `applications don't support the command "${command}"`);
      }
    } catch (error) {
      const code = error instanceof HearsayError ? error.code : undefined;
      if (code === 'WRITE_UNCONFIRMED' && self.isGuest)
        return this.#observed.mark('guest without a member');
      if (code !== 'LOAD_TIMEOUT' && !(code === 'NOT_RUNNING' && self.isLeaving)) throw error;
    }
  }

  /** The answer of the database can be old when it arrives. */
  async #load(io: Io, self: AppProcess, key: string): Promise<Row> {
    const row = this.#cache.load(self, key);
    await io.sleep(io.random() * io.random() * LOAD_MS_MAX);
    return row;
  }

  async #invalidate(self: AppProcess, key: string): Promise<void> {
    const value = this.#cache.change(key);
    const { unconfirmed } = await cacheOf(self).delete(key);
    this.#observed.mark(`invalidation ${unconfirmed.length > 0 ? 'unconfirmed' : 'complete'}`);
    if (unconfirmed.length > 0) return;
    this.#cache.noteComplete(self, key, value);
    // Not awaited, because a read never ends if its process is killed.
    void this.#readEverywhere(key);
  }

  /** Uses `get`, because a load would fill the place into which an old copy could still come. */
  async #readEverywhere(key: string): Promise<void> {
    const reads = this.#observed.processes
      .filter((one) => one.cluster?.phase === 'running' && one.runs && !one.isBlocked)
      .filter((one) => !one.isGuest && !one.isLeaving)
      .map((one) => this.#cache.checkRead(one, key, () => cacheOf(one).get(key)));
    await Promise.allSettled(reads);
  }

  async #leave(self: AppProcess): Promise<void> {
    self.isLeaving = true;
    const { undelivered } = await self.cluster!.leave();
    self.exitMs = this.#observed.now();
    if (!undelivered?.events) this.#events.noteHandOver(self);
  }
}

function cacheOf({ cluster, version }: AppProcess): Cache<Row> {
  return cluster!.cache<Row>('rows', { ttlMs: TTL_MS, version });
}

const TOPIC = 'orders';
/** Longer than any run, so that only an invalidation removes a value. */
const TTL_MS = 3_600_000;
const LOAD_MS_MAX = 300;
/** Such a value is fetched in chunks, after the entries of the map. */
const LARGE_BYTES = 20_000;
