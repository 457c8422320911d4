/** Starts and ends jobs, singletons and the node with the application. */
import type { OnApplicationBootstrap, OnApplicationShutdown } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import type { LazyModuleLoader, ModulesContainer } from '@nestjs/core';
import { setMaxListeners } from 'node:events';
import type { Cluster } from '../../cluster/cluster.ts';
import { departureOf } from '../../cluster/departure.ts';
import { describeError, type TextLogger } from '../../core/logger.ts';
import { LEAVE_TIMEOUT_MS } from '../../membership/contract/config.ts';
import { isGuest } from '../../membership/members/guest.ts';
import { prepareJobs } from '../prepare-jobs.ts';
import { findWork, labelOf, type JobMark, type NestModule, type Work } from './decorators.ts';
import { followLazyLoads } from './lazy-modules.ts';

export interface LifecycleOptions {
  readonly logger: TextLogger;
  readonly leaveTimeoutMs?: number | undefined;
}

export class Lifecycle implements OnApplicationBootstrap, OnModuleDestroy, OnApplicationShutdown {
  readonly #cluster: Cluster;
  readonly #modules: ModulesContainer;
  readonly #options: LifecycleOptions;
  readonly #shutdown = new AbortController();
  /** What the shutdown waits for, each with its label. */
  readonly #unfinished = new Map<Promise<void>, string>();
  /** Labels of the jobs and singletons that have started. */
  readonly #started = new Set<string>();
  /** The modules that they come from. Undefined until the application starts. */
  #scanned: ReadonlySet<NestModule> | undefined;
  #endStay = (): void => {};
  #left: Promise<unknown> | undefined;

  constructor(
    cluster: Cluster,
    modules: ModulesContainer,
    loader: LazyModuleLoader,
    options: LifecycleOptions,
  ) {
    this.#cluster = cluster;
    this.#modules = modules;
    this.#options = options;
    setMaxListeners(0, this.#shutdown.signal);
    followLazyLoads(loader, modules, (loaded) => {
      if (this.#scanned !== undefined) this.#startWorkOf([...this.#scanned, ...loaded]);
    });
  }

  async onApplicationBootstrap(): Promise<void> {
    try {
      this.#startWorkOf(this.#modules.values());
    } catch (error) {
      // NestJS 11 calls no further hook after a failed start, also not in `close()`.
      await this.onModuleDestroy();
      await this.leave();
      throw error;
    }
  }

  /** Ends the work while the providers that it needs are still there. */
  async onModuleDestroy(): Promise<void> {
    const { logger, leaveTimeoutMs = LEAVE_TIMEOUT_MS } = this.#options;
    this.#shutdown.abort();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, leaveTimeoutMs)));
    await Promise.race([Promise.all(this.#unfinished.keys()), timeout]);
    clearTimeout(timer);
    for (const label of new Set(this.#unfinished.values())) {
      const advice = this.#cluster.lockStatus.why ?? UNFINISHED;
      logger.warn(`shutdown is continuing, although ${label} has not finished: ${advice}`);
    }
  }

  /**
   * Gives up locks, lead and row, because the hooks that follow may close the referee's pool. The
   * node stays a member for them, because workers of queues finish their jobs there.
   */
  async onApplicationShutdown(): Promise<void> {
    const departure = departureOf(this.#cluster);
    if (departure === undefined || this.#left !== undefined) return;
    await new Promise<void>((withdrawn) => {
      this.#left = departure.leave(async () => {
        withdrawn();
        await new Promise<void>((resolve) => (this.#endStay = resolve));
      });
    });
  }

  /** Call it after all other hooks. */
  async leave(): Promise<void> {
    this.#endStay();
    await (this.#left ?? this.#cluster.leave());
    this.#left = undefined;
  }

  /** Skips the work that has started already. */
  #startWorkOf(modules: Iterable<NestModule>): void {
    const { signal } = this.#shutdown;
    const scanned = new Set(modules);
    for (const work of findWork(scanned)) {
      if (signal.aborted || isGuest(this.#cluster.self)) break;
      if (this.#started.has(labelOf(work))) continue;
      signal.addEventListener('abort', this.#start(work));
      this.#started.add(labelOf(work));
    }
    this.#scanned = scanned;
  }

  /** Returns the function that stops the work. */
  #start(work: Work): () => void {
    const label = labelOf(work);
    if (work.type === 'singleton') {
      const singleton = this.#cluster.singleton(work.name, work.run);
      return () => this.#track(label, singleton.stop());
    }
    prepareJobs(label, this.#cluster);
    return work.schedule.follow((due, hasMissed) => {
      if (hasMissed)
        this.#options.logger.warn(`this process missed scheduled runs of ${label}${MISSED}`);
      this.#track(label, this.#runJob(work, due));
    });
  }

  async #runJob({ name, timeoutMs, run }: Work<JobMark>, due: Date): Promise<void> {
    const key = `${name}/${due.toISOString()}`;
    const { signal } = this.#shutdown;
    try {
      await this.#cluster.runOnce(key, { due, timeoutMs }, () => run({ due, signal }));
    } catch (error) {
      this.#options.logger.error(`job ${JSON.stringify(key)} has failed: ${describeError(error)}`);
    }
  }

  #track(label: string, finished: Promise<void>): void {
    this.#unfinished.set(finished, label);
    void finished.then(() => this.#unfinished.delete(finished));
  }
}

const UNFINISHED = 'return when its signal is aborted, or raise `leaveTimeoutMs`';
const MISSED = ', which only other processes could have run: check what blocks its event loop';
