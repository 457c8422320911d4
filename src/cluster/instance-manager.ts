import { bytesOf } from '../features/state/value.ts';
import { HearsayError, type Address } from '../core/index.ts';
import { faultText } from '../membership/identity/trust.ts';
import type { StateFeature } from '../features/state/protocol.ts';
import type { HearsayProtocol } from './protocol/protocol.ts';
import type { Tags } from '../membership/members/member-info.ts';
import { JoinDeadline } from './joining/wait-for-data.ts';
import { waitForMember } from './joining/wait-for-member.ts';
import type { ClusterOptions, JoinRequest } from './options/join-cluster-options.ts';
import { EventTranslator } from './events/event-translator.ts';
import type { Closed, ClusterEvent } from './events/events.ts';
import { JoinAttempt, type JoinAttemptOptions } from './joining/join-attempt.ts';
import { notRunningError, type NodeInstance } from './node-instance.ts';
import { EventListeners } from './events/event-listeners.ts';
import { SILENT } from '../core/logger.ts';
import type { Logger } from './events/logger.ts';
import { isLive } from '../membership/api/member.ts';
import type { AbortSignalLike, HearsayEnv, Platform, WrapPromise } from './platform.ts';
import { ZoneSpelling } from './zone-spelling.ts';

/** Starts and ends the instances of one node. A new one keeps seeds, tags and own state. */
export class InstanceManager {
  readonly listeners: EventListeners;
  readonly wrapPromise: WrapPromise = (promise) => this.#platform.wrapPromise?.(promise) ?? promise;
  readonly #platform: Platform;
  readonly #options: ClusterOptions;
  readonly #logger: Logger;
  readonly #seeds: Set<string>;
  readonly #instanceListeners: ((instance: NodeInstance) => void)[] = [];
  readonly #zoneSpelling: ZoneSpelling;
  #tags: Tags;
  #last: NodeInstance | undefined;
  #attempt:
    | {
        readonly attempt: JoinAttempt;
        readonly joined: Promise<NodeInstance>;
        /** Also waits for the data of the cluster. */
        readonly done: Promise<void>;
      }
    | undefined;
  #closed = new ClosedPromise();

  constructor(platform: Platform, options: ClusterOptions) {
    const { logger = SILENT, onListenerError, seeds, tags } = options;
    this.#platform = platform;
    this.#options = options;
    this.#logger = logger;
    const local = { name: options.name, hasZones: () => this.#last?.zones !== undefined };
    this.listeners = new EventListeners(logger, onListenerError, local);
    this.#zoneSpelling = new ZoneSpelling(logger);
    this.#seeds = new Set(seeds);
    this.#tags = tags;
  }

  /** The running instance, or else the last one. Undefined before the first `join`. */
  get last(): NodeInstance | undefined {
    return this.#last;
  }

  get phase(): 'joining' | 'running' | 'leaving' | 'stopped' {
    if (this.#attempt !== undefined) return 'joining';
    return this.#last?.phase ?? 'stopped';
  }

  /** State and map. Still readable after the node has left; undefined before it first starts. */
  get data(): StateFeature | undefined {
    return this.#last?.data;
  }

  /** Resolves when the running instance has ended, or else the next one. */
  get closed(): Promise<Closed> {
    return this.#closed.promise;
  }

  /** Resolves when the running instance has the state and the map of the cluster. */
  get synced(): Promise<void> {
    return this.#last?.synced ?? Promise.resolve();
  }

  /** Calls `listener` with each new instance of the node before its first event. */
  onInstance(listener: (instance: NodeInstance) => void): void {
    this.#instanceListeners.push(listener);
  }

  /** @throws HearsayError NOT_RUNNING */
  runningInstance(what: string): NodeInstance {
    const instance = this.#last;
    if (instance?.phase !== 'running') throw notRunningError(what);
    return instance;
  }

  /** @throws HearsayError NOT_RUNNING before the first `join` */
  lastInstance(what: string): NodeInstance {
    if (this.#last === undefined) throw notRunningError(what);
    return this.#last;
  }

  /** @throws HearsayError NOT_RUNNING, or any error of `run` */
  command<R>(what: string, run: (protocol: HearsayProtocol, env: HearsayEnv) => R): R {
    return this.runningInstance(what).command(what, run);
  }

  /**
   * Calls `listener` with every event. Returns a function that removes it.
   *
   * @param skipsQueued see {@link EventListeners.listenToAll}
   * @throws HearsayError NOT_RUNNING
   */
  listenToAll(
    what: string,
    listener: (event: ClusterEvent) => void,
    skipsQueued = false,
  ): () => void {
    if (this.phase === 'stopped') throw notRunningError(what);
    return this.listeners.listenToAll(listener, skipsQueued);
  }

  /** Also sets the tags of later instances. */
  setTags(tags: Tags): void {
    this.command('setTags', (protocol, env) => protocol.setTags(env, tags));
    this.#tags = { ...tags };
    this.#zoneSpelling.check(this.lastInstance('setTags'), { tags });
  }

  async join(request: JoinRequest): Promise<void> {
    const newSeeds = (request.seeds ?? []).filter((seed) => !this.#seeds.has(seed));
    for (const seed of newSeeds) this.#seeds.add(seed);
    try {
      await this.#join(request);
    } catch (error) {
      if (request.keepSeeds === false) {
        for (const seed of newSeeds) this.#seeds.delete(seed);
        this.#attempt?.attempt.forgetSeeds(newSeeds);
      }
      throw error;
    }
  }

  async #join(request: JoinRequest): Promise<void> {
    if (this.#attempt !== undefined) {
      const { attempt, done } = this.#attempt;
      attempt.addSeeds(request.seeds ?? []);
      const { keepSeeds, signal } = request;
      // Without the caller, the attempt continues with the other seeds.
      return keepSeeds === false && signal ? Promise.race([done, rejectOnAbort(signal)]) : done;
    }
    if (this.#last?.phase === 'running') return this.#joinMoreSeeds(this.#last, request);
    const timeoutMs = request.timeoutMs ?? this.#options.joinTimeoutMs;
    const retry = request.retry ?? this.#options.retry;
    const liveAddresses = this.#last?.liveAddresses() ?? [];
    const leaving = this.#last?.leave(); // Waits for a leave that is in progress.
    const attempt = new JoinAttempt(
      this.#platform,
      {
        seeds: [...this.#seeds],
        knownAddresses: liveAddresses.slice(0, KNOWN_ADDRESSES_MAX),
        tags: this.#tags,
        timeoutMs,
        startAloneAfterMs: this.#options.startAloneAfterMs,
        retry,
        signal: request.signal,
        logger: this.#logger,
      },
      (instance) => this.#handleInstanceOpened(instance),
    );
    const joined = this.#runAttempt(attempt, leaving);
    const done = this.#waitForData(joined, { timeoutMs, retry, signal: request.signal });
    this.#attempt = { attempt, joined, done };
    return done;
  }

  async leave(): Promise<Closed> {
    if (this.#attempt !== undefined) {
      const { attempt, joined } = this.#attempt;
      attempt.cancel('leave() was called');
      const hasJoined = await joined.then(
        () => true,
        () => false,
      );
      if (!hasJoined) return { reason: 'left' };
    }
    return this.#last?.leave(this.#options.leaveTimeoutMs) ?? { reason: 'left' };
  }

  /** After a failed attempt, the member list of the previous instance stays readable. */
  async #runAttempt(
    attempt: JoinAttempt,
    leaving: Promise<unknown> | undefined,
  ): Promise<NodeInstance> {
    const before = this.#last;
    try {
      await leaving;
      const instance = await attempt.run();
      if (before !== undefined) this.#copyState(before, instance);
      void this.#handleInstanceClosed(instance);
      return instance;
    } catch (error) {
      this.#last = before;
      throw error;
    } finally {
      this.#attempt = undefined;
    }
  }

  /** Without `retry`, joining and loading the data share the timeout. */
  async #waitForData(
    joined: Promise<NodeInstance>,
    { timeoutMs, retry, signal }: Pick<JoinAttemptOptions, 'timeoutMs' | 'retry' | 'signal'>,
  ): Promise<void> {
    let deadline = retry ? undefined : new JoinDeadline(this.#platform, timeoutMs);
    try {
      const instance = await joined;
      if (instance.phase !== 'running') return;
      instance.command('join', (protocol, env) => protocol.syncWithServer(env));
      deadline ??= new JoinDeadline(this.#platform, timeoutMs);
      await deadline.waitForData(instance, signal, this.#logger);
    } finally {
      deadline?.cancel();
    }
  }

  /** Copies the own state of the previous instance. Keys that are set already stay. */
  #copyState(before: NodeInstance, instance: NodeInstance): void {
    for (const { key, value } of before.data.entries(this.#options.name)) {
      if (instance.data.get(this.#options.name, key) !== undefined) continue;
      const own = { kind: value.kind, bytes: bytesOf(value) };
      instance.command('state.set', (protocol, env) => protocol.data.set(env, key, own));
    }
  }

  #handleInstanceOpened(instance: NodeInstance): void {
    this.#last = instance;
    instance.listen(new EventTranslator(this.#options.name, this.listeners).handleEvent);
    instance.listen((event) => {
      if (event.type === 'joined') this.#zoneSpelling.check(instance, instance.self);
      else if ('member' in event && isLive(event.member))
        this.#zoneSpelling.check(instance, event.member);
    });
    instance.listen((event) => {
      if (event.type !== 'identity-refused') return;
      const why = faultText(event.fault);
      if (event.by === undefined) this.#logger.error(`this node is cut off: ${why}`);
      // A join reports its seeds itself.
      else if (this.phase !== 'joining') this.#logger.warn(`${event.by} refuses this node: ${why}`);
    });
    for (const listener of this.#instanceListeners) listener(instance);
  }

  async #handleInstanceClosed(instance: NodeInstance): Promise<void> {
    if (this.#closed.isResolved) this.#closed = new ClosedPromise();
    const closedPromise = this.#closed;
    const unwatch = this.#platform.watch?.(
      () => [...this.#seeds],
      (addresses) => {
        if (instance.phase !== 'running') return;
        this.#logger.info(`seeds are now at ${addresses.join(', ')}`);
        instance.command('reseed', (protocol, env) => protocol.replaceSeeds(env, addresses));
      },
      () => instance.phase === 'running' && instance.liveAddresses().length === 0,
    );
    const closed = await instance.closed;
    unwatch?.();
    this.listeners.emit({ type: 'closed', ...closed });
    closedPromise.resolve(closed);
  }

  async #joinMoreSeeds(instance: NodeInstance, request: JoinRequest): Promise<void> {
    const { keepSeeds = true, seeds = [], signal } = request;
    const { timeoutMs = this.#options.joinTimeoutMs } = request;
    if (seeds.length === 0) return;
    const newSeeds: Address[] = [];
    const ask = (addresses: readonly Address[]): void => {
      const added = instance.command('join', (protocol, env) => protocol.join(env, addresses));
      newSeeds.push(...added);
    };
    const options = { seeds, ask, keepSeeds, timeoutMs, signal, logger: this.#logger };
    try {
      await waitForMember(this.#platform, instance, options);
    } catch (error) {
      if (!keepSeeds && instance.phase === 'running') {
        instance.command('join', (protocol) => protocol.forgetSeeds(newSeeds));
      }
      throw error;
    }
  }
}

async function rejectOnAbort(signal: AbortSignalLike): Promise<never> {
  return new Promise((_resolve, reject) => {
    const abort = (): void =>
      reject(new HearsayError('ABORTED', 'the join was cancelled by its signal'));
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort);
  });
}

/** Resolves when an instance ends. Created before the instance. */
class ClosedPromise {
  readonly promise: Promise<Closed>;
  isResolved = false;
  #resolve: (closed: Closed) => void = () => {};

  constructor() {
    this.promise = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  resolve(closed: Closed): void {
    this.isResolved = true;
    this.#resolve(closed);
  }
}

/** One running member is enough to find the others. */
const KNOWN_ADDRESSES_MAX = 16;
