/// <reference lib="esnext.disposable" preserve="true" />
import { checkTags } from '../membership/contract/config.ts';
import type { Grant } from '../membership/trust/certificate.ts';
import type { ResourceCounts } from '../membership/usage.ts';
import type { RunOnceResult } from '../features/run-once/env.ts';
import type { Tags } from '../membership/members/member-info.ts';
import type { Traced } from '../features/topics/trace/traced-events.ts';
import type { ZoneSummary } from '../membership/zones/zones.ts';
import type { Answers } from '../features/queries/api/answers.ts';
import type { ClusterOptions, JoinRequest } from './options/join-cluster-options.ts';
import type { Content } from '../features/kit/content.ts';
import type { MessageHandler, Receiver, SendOptions } from '../features/send/api.ts';
import type { Everywhere } from '../features/state/api/everywhere.ts';
import type { EventStream } from '../features/kit/event-stream.ts';
import { streamEvents } from './events/stream-events.ts';
import type { Closed, ClusterEvent, ClusterEventType } from './events/events.ts';
import type { ClusterCounters } from './node-instance.ts';
import type { Listener } from './events/event-listeners.ts';
import { Instances } from './instances.ts';
import type { Member } from '../membership/api/member.ts';
import type { Members } from '../membership/api/members.ts';
import type { Platform } from './platform.ts';
import type { QueryHandler, QueryOptions } from '../features/queries/api/queries.ts';
import { Ring, type RingOptions } from '../features/ring/api.ts';
import type { JobArgument } from '../features/run-once/api.ts';
import type { SharedMap } from '../features/state/api/shared-map.ts';
import { MemberState, type OwnState } from '../features/state/api/state.ts';
import { Topic } from '../features/topics/api/topic.ts';
import { collectTrace, type Trace } from '../features/topics/api/trace.ts';
import { RateLimit } from '../core/limits/rate-limit.ts';
import { noteUnconfirmedWrite, withCaller } from '../membership/api/node-handle.ts';
import type { LockInfo, LockStatus } from '../features/locks/api/lock-node.ts';
import type { Lease } from '../features/locks/api/lock-queue.ts';
import type { Singleton } from '../features/locks/api/locks.ts';
import type {
  SingletonArgument,
  SingletonOptions,
  SingletonWork,
} from '../features/locks/api/singleton-loop.ts';
import type { Cache } from '../features/cache/api/cache.ts';
import type { CacheOptions } from '../features/cache/api/options.ts';
import type { Services } from '../features/services/api/services.ts';
import type { Trouble } from './trouble-causes.ts';
import { checkRole } from '../membership/trust/rights.ts';
import type { SubscribeOptions } from '../membership/api/subscription.ts';
import type { LockHandle } from '../features/locks/api/lock-handle.ts';
import type { LockOptions } from '../features/locks/api/lock-options.ts';
import { FeatureApis } from './feature-apis.ts';

/**
 * The connection of this process to the others, as `joinCluster` returns it. "This node" means the
 * local end of it, and a member is any process that the cluster lists.
 *
 * After `leave()` or an eviction the last known data stays readable, and `join()` starts again.
 */
export class Cluster implements AsyncDisposable {
  /** Name of this node, unique in the cluster. */
  readonly name: string;
  /** Members that this node knows, itself included. */
  readonly members: Members;
  /** Keys and values of this node that all members can read. */
  readonly state: OwnState;
  /** Map that all members can read and write. */
  readonly map: SharedMap;
  /** Looks up a key in the `state` of all live members, for example to see who is online. */
  readonly everywhere: Everywhere;
  /** Services that members offer, with their health. */
  readonly services: Services;
  readonly #node: Instances;
  readonly #apis: FeatureApis;
  readonly #stacks = new RateLimit(STACKS_PER_SECOND_MAX);

  /** @internal Does not open sockets yet; `join()` does. */
  constructor(platform: Platform, options: ClusterOptions) {
    checkTags(options.tags);
    this.#node = new Instances(platform, options);
    this.name = this.#node.name;
    this.#apis = new FeatureApis(this, this.#node, options);
    this.members = this.#apis.members;
    this.state = this.#apis.ownState;
    this.map = this.#apis.map;
    this.everywhere = this.#apis.everywhere;
    this.services = this.#apis.services;
  }

  /**
   * This node as a member of the cluster.
   *
   * @throws HearsayError NOT_RUNNING before the first join
   */
  get self(): Member {
    return this.#node.lastInstance('self').self;
  }

  /** Public key, role and period of validity of this node. Undefined without identities. */
  get identity(): Grant | undefined {
    return this.#node.last?.protocol.grant;
  }

  /** Zones with their live members, sorted by name. Undefined without `tuning.zones`. */
  get zones(): readonly ZoneSummary[] | undefined {
    return this.#node.last?.zones;
  }

  /** Returns the state of a member, read-only. It is empty if the member is unknown. */
  stateOf(member: string | Pick<Member, 'name'>): MemberState {
    return new MemberState(this.#apis.state, typeof member === 'string' ? member : member.name);
  }

  /** Phase of this node. Most methods need `running`; `setTags` also works while `joining`. */
  get phase(): 'joining' | 'running' | 'leaving' | 'stopped' {
    return this.#node.phase;
  }

  // Adapters call the two `private` members with brackets. A `#` name or a WeakMap would not do,
  // because an adapter can come from another bundle than its cluster.

  /** @internal Unlike `phase`, true already while `leave()` waits for locks and jobs. */
  private get isLeaving(): boolean {
    return this.#apis.lockNode.isLeaving;
  }

  /** @internal An adapter has taken a message that an exit of the process would lose. */
  private noteWrite(): void {
    noteUnconfirmedWrite(this.#node);
  }

  /**
   * True if this node can take work, for a readiness probe. False unless it is `running`, and while
   * its certificate or identity is not valid or its process has too many open files. Also false
   * while it waits for the data of an earlier process, for up to 60 s after it starts.
   */
  get isReady(): boolean {
    const { last, troubles } = this.#node;
    return this.phase === 'running' && !troubles.isDisabled && last?.awaitsData !== true;
  }

  /** Reasons why this node cannot do all of its work, each with its `cause` and `why`. */
  get troubles(): Trouble[] {
    return this.#node.troubles.list();
  }

  /**
   * Health score of this node, from 0 (healthy) to 8. It rises if the node is slow or cut off.
   *
   * @throws HearsayError NOT_RUNNING before the first join
   */
  get health(): number {
    return this.#node.lastInstance('health').health;
  }

  /**
   * Number of items that this node has in memory, and of those it refused for lack of room.
   *
   * @throws HearsayError NOT_RUNNING before the first join
   */
  get load(): ResourceCounts {
    return this.#node.lastInstance('load').load;
  }

  /**
   * Counters of the protocol and the network since the last join. For a rate, subtract two results.
   *
   * @throws HearsayError NOT_RUNNING before the first join
   */
  counters(): ClusterCounters {
    const listenerErrors = this.#node.listeners.errors.count;
    return { ...this.#node.lastInstance('counters').counters, listenerErrors };
  }

  /**
   * 32-bit checksum of the live members. Equal on all nodes with the same member list.
   *
   * @throws HearsayError NOT_RUNNING before the first join
   */
  get checksum(): number {
    return this.#node.lastInstance('checksum').checksum;
  }

  /**
   * Wall clock of this node: `Date.now()`, or the simulated time in a test.
   *
   * @throws HearsayError NOT_RUNNING
   */
  get wallMs(): number {
    return this.#node.command('wallMs', (_, env) => Math.floor(env.wallMs));
  }

  /** Resolves when the node has left or stopped and its sockets are closed. Never rejects. */
  get closed(): Promise<Closed> {
    // A guest that waited for its own end would never leave.
    return this.#node.isGuest ? this.#node.closed : this.#node.wrapPromise(this.#node.closed);
  }

  /**
   * Resolves when this node has copied the cluster's state and map, has found that no running
   * process has them, or has left. `joinCluster` waits for it up to `joinTimeoutMs`. Never rejects.
   */
  get synced(): Promise<void> {
    return this.#node.wrapPromise(this.#node.synced);
  }

  /** Adds a listener for one type of event. It may call any method, also `leave()`. */
  on<T extends ClusterEventType>(type: T, listener: Listener<T>, options?: SubscribeOptions): this {
    this.#node.listeners.add(type, listener, false, options);
    return this;
  }

  /** Adds a listener that is removed after the first event. */
  once<T extends ClusterEventType>(
    type: T,
    listener: Listener<T>,
    options?: SubscribeOptions,
  ): this {
    this.#node.listeners.add(type, listener, true, options);
    return this;
  }

  /** Removes a listener. */
  off<T extends ClusterEventType>(type: T, listener: Listener<T>): this {
    this.#node.listeners.remove(type, listener);
    return this;
  }

  /**
   * Returns all events for a `for await` loop, until the node leaves. If more than `bufferMax`
   * events (default: 1,024) or 64 MiB are unread, `overflow` replaces the oldest.
   *
   * @throws HearsayError NOT_RUNNING
   */
  events(
    options: SubscribeOptions & { readonly bufferMax?: number } = {},
  ): EventStream<ClusterEvent> {
    return streamEvents(this.#node, options);
  }

  /**
   * Joins the cluster again after `leave()`, with the same listeners, handlers, tags and own state.
   * Resolves when this node has the member list and, unless the timeout ends first, the state and
   * the map. A running node contacts the given seeds, and resolves when it knows a member there.
   *
   * @throws HearsayError JOIN_TIMEOUT, NAME_TAKEN, STREAM_BLOCKED, WRONG_CLUSTER, WRONG_KEY,
   * IDENTITY_REFUSED, REFEREE_FAILED, ABORTED, PORT_IN_USE or ADDRESS_UNAVAILABLE
   */
  join(request: JoinRequest = {}): Promise<void> {
    return this.#node.wrapPromise(withCaller(this.#apis.arrival.join(request)));
  }

  /**
   * Leaves the cluster, for a graceful shutdown, or cancels a join. It does not end the process.
   *
   * First it aborts the signals of locks, and waits for their functions and for jobs without
   * `voters`. Then it hands over events and writes that only this node has, and its cache entries.
   * Each step takes at most `leaveTimeoutMs`. Then it informs the others, for at most 2 s, and
   * closes its sockets.
   *
   * Never rejects. In the result, `undelivered` names what no other member has received.
   */
  leave(): Promise<void & Closed> {
    // `void` keeps programs valid that return this promise as `Promise<void>`.
    return this.#apis.departure.leave() as Promise<void & Closed>;
  }

  /** Calls `leave()` at the end of a block with `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.leave();
  }

  /**
   * Replaces all tags of this node. They are kept when this object joins again.
   *
   * @throws HearsayError TAGS_TOO_LARGE, BAD_OPTION, NOT_RUNNING
   */
  setTags(tags: Tags): void {
    this.#node.setTags(tags);
    this.#apis.live.handleEvent('member-updated');
  }

  /**
   * Removes a member from the cluster and stops its node. The member can return after a restart.
   * Returns false if the name is unknown.
   *
   * @throws HearsayError NOT_RUNNING, NOT_PERMITTED or BAD_IDENTITY
   */
  evict(name: string): boolean {
    return this.#node.command('evict', (protocol, env) => protocol.evict(env, name));
  }

  /**
   * Sends a query to all members, this node included, and returns their answers as they arrive.
   * `options` can select members.
   *
   * @param name text of 1 to 128 bytes
   * @param payload JSON or a Uint8Array, at most 64 kB
   * @throws HearsayError NOT_RUNNING, QUERY_TOO_LARGE, TOO_MANY_QUERIES, VALUE_UNUSABLE,
   * BAD_OPTION, TAGS_TOO_LARGE or NOT_PERMITTED
   */
  query<T = Content>(name: string, payload?: unknown, options: QueryOptions = {}): Answers<T> {
    return this.#apis.queries.sendQuery(name, payload, options) as Answers<unknown> as Answers<T>;
  }

  /**
   * Adds the handler that answers queries with this name. Returns a function that removes it.
   *
   * @throws UsageError HANDLER_TAKEN, or BAD_OPTION if the name starts with `hearsay:`
   */
  answer<T = Content>(
    name: string,
    handler: QueryHandler<T>,
    options?: SubscribeOptions,
  ): () => void {
    return this.#apis.queries.addHandler(name, handler as QueryHandler<unknown>, options);
  }

  /**
   * Sends a message to one member, which may be this node, and resolves to the result of its
   * handler. Handlers start at most once for each message, in the order of its sender.
   *
   * Rejects with NO_SUCH_MEMBER, MEMBER_UNREACHABLE, MEMBER_LEAVING, SEND_TIMEOUT, NO_HANDLER,
   * HANDLER_FAILED, MESSAGE_TOO_LARGE, QUEUE_FULL, VALUE_UNUSABLE, BAD_OPTION, NOT_PERMITTED or
   * NOT_RUNNING.
   *
   * @param name text of 1 to 128 bytes
   * @param payload JSON or a Uint8Array, at most 1 MiB
   */
  send<R = Content | undefined>(
    member: string | Pick<Member, 'name'> | undefined,
    name: string,
    payload?: unknown,
    options: SendOptions = {},
  ): Promise<R> {
    // A stack trace costs as much as the call. Without one, only an awaited call shows its caller.
    const isRare =
      this.#apis.send.openCalls < STACKS_MAX && this.#stacks.allow(this.#node.platform.now());
    const result = this.#apis.send.send(member, name, payload, options) as Promise<R>;
    return this.#node.wrapPromise(isRare ? withCaller(result) : result);
  }

  /**
   * Sends a message that wants no reply to one member or several. It is encoded once, and keeps its
   * order with `send`. It is lost if a receiver fails, or is out of reach for `timeoutMs`.
   *
   * Returns the names of the members that do not get it: they are not live, or too many messages
   * wait for them.
   *
   * @throws HearsayError MESSAGE_TOO_LARGE, VALUE_UNUSABLE, BAD_OPTION, NOT_PERMITTED or
   * NOT_RUNNING
   */
  notify(
    members: Receiver | Iterable<Receiver>,
    name: string,
    payload?: unknown,
    options: SendOptions = {},
  ): string[] {
    return this.#apis.send.notify(members, name, payload, options);
  }

  /**
   * Adds the handler for `send` and `notify` with this name. Returns a function that removes it.
   *
   * @throws UsageError HANDLER_TAKEN, BAD_OPTION or NOT_PERMITTED
   */
  receive<T = Content | undefined>(
    name: string,
    handler: MessageHandler<T>,
    options?: SubscribeOptions,
  ): () => void {
    const role = this.identity?.role;
    if (role !== undefined && typeof name === 'string') checkRole(role, 'adapters', name);
    return this.#apis.send.addHandler(name, handler as MessageHandler<unknown>, options);
  }

  /**
   * Runs a scheduled job in at most one process. All processes call it with the same `key` and
   * `due`, and the cluster chooses one. A job that is skipped or interrupted is not repeated.
   *
   * Rejects with the error of `run`, which then counts as run, or with VOTERS_DIFFER, JOB_TOO_OLD,
   * QUEUE_FULL, BAD_OPTION, LOCKS_UNAVAILABLE, NOT_PERMITTED or NOT_RUNNING.
   *
   * @param key names one run of a job, such as `report/2026-03-01`; 1 to 256 bytes
   */
  runOnce<Use = 'call'>(
    key: string,
    options: JobArgument<Use>,
    run: () => unknown,
  ): Promise<RunOnceResult> {
    return this.#node.wrapPromise(this.#apis.runOnce.runOnce(key, options, run));
  }

  /**
   * Takes a distributed lock, calls `run`, and releases the lock when `run` has finished. Resolves
   * to the result of `run`. Callers wait in line, without a time limit. Locks are not reentrant.
   *
   * Rejects with the error of `run`, LOCKS_UNAVAILABLE, LOCK_TIMEOUT, LOCK_NESTED, LOCK_LOST,
   * TOO_MANY_LOCKS, ABORTED, QUEUE_FULL, BAD_OPTION, NOT_PERMITTED or NOT_RUNNING.
   *
   * @param name text of 1 to 128 bytes, or a list of up to 256 names that are granted together
   */
  lock<T>(name: string | readonly string[], run: (lease: Lease) => T): Promise<Awaited<T>>;
  /** Calls `run` under a distributed lock, with the options `leaseMs`, `timeoutMs` or `signal`. */
  lock<T>(
    name: string | readonly string[],
    options: LockOptions & { readonly ifAvailable?: false | undefined },
    run: (lease: Lease) => T,
  ): Promise<Awaited<T>>;
  /**
   * Calls `run` under a distributed lock. With `ifAvailable`, resolves to undefined if the lock is
   * taken.
   */
  lock<T>(
    name: string | readonly string[],
    options: LockOptions,
    run: (lease: Lease) => T,
  ): Promise<Awaited<T> | undefined>;
  /** Calls `run` under one distributed lock. `Parameters<Cluster['lock']>` gives this form. */
  lock<T>(
    name: string,
    options: LockOptions,
    run: (lease: Lease) => T,
  ): Promise<Awaited<T> | undefined>;
  lock(name: string | readonly string[], ...rest: readonly unknown[]): Promise<unknown> {
    const [options = {}, run] = rest.length > 1 ? rest : [{}, ...rest];
    return this.#node.wrapPromise(
      this.#apis.locks.lock(name, options as LockOptions, run as () => void),
    );
  }

  /**
   * Takes a distributed lock, and holds it until `release()` or the end of `await using`. It has
   * the options and errors of `lock`, but cannot notice a call that waits for its own handle.
   */
  acquire(
    name: string | readonly string[],
    options?: LockOptions & { readonly ifAvailable?: false | undefined },
  ): Promise<LockHandle>;
  /** Takes a distributed lock. With `ifAvailable`, resolves to undefined if the lock is taken. */
  acquire(name: string | readonly string[], options: LockOptions): Promise<LockHandle | undefined>;
  acquire(name: string | readonly string[], options: LockOptions = {}): Promise<unknown> {
    return this.#node.wrapPromise(this.#apis.locks.acquire(name, options));
  }

  /**
   * Runs `run` in one process at a time (leader election), under the lock of this name. It should
   * work until its `signal` is aborted. If it ends or throws, it runs again here or elsewhere,
   * until `stop()` or `leave()`. For a timer or a consumer, give `{ start, stop }` instead.
   *
   * @throws HearsayError LOCKS_UNAVAILABLE, HANDLER_TAKEN, BAD_OPTION, NOT_PERMITTED,
   * TOO_MANY_LOCKS or NOT_RUNNING
   */
  // oxlint-disable-next-line typescript/no-explicit-any
  singleton<T, Use = AsyncDisposable, By extends 'fake' = any>(
    name: string,
    run: SingletonArgument<T, By>,
    options?: SingletonOptions,
  ): Singleton & NoInfer<Use>;
  // Mocks and `Parameters` take their types from the last form, so that stays as it was released.
  // A fake gets the types of its parameters only if both forms have the same type parameters.
  /** Runs a function in one process at a time. It should work until its `signal` is aborted. */
  // oxlint-disable-next-line typescript/no-explicit-any
  singleton<_T, _Use = AsyncDisposable, _By extends 'fake' = any>(
    name: string,
    run: (lease: Lease) => unknown,
  ): Singleton;
  singleton(name: string, run: SingletonWork, options?: SingletonOptions): Singleton {
    return this.#apis.locks.singleton(name, run, options);
  }

  /**
   * Lists all locks that are held in the cluster, with their holders and waiters. Rejects with
   * LOCKS_UNAVAILABLE, NOT_RUNNING, or LOCK_TIMEOUT if there is no lock leader for 3 s.
   */
  locks(): Promise<LockInfo[]> {
    return this.#node.wrapPromise(this.#apis.lockNode.report());
  }

  /** Says whether locks can be granted, and if not, why. Needs no network request. */
  get lockStatus(): LockStatus {
    return this.#apis.lockNode.status();
  }

  /**
   * Returns the cache of this name, which all members that open it share.
   *
   * @throws UsageError NOT_PERMITTED, or BAD_OPTION, also if it is open with other options
   */
  cache<T = unknown>(name: string, options?: CacheOptions<T>): Cache<T> {
    return this.#apis.caches.open(name, options) as Cache<T>;
  }

  /**
   * Returns a ring, which assigns each key to one live member (sharding by consistent hashing).
   *
   * @throws UsageError BAD_OPTION
   */
  ring(name: string, options: RingOptions = {}): Ring {
    const mayOwn = (member: Member): boolean =>
      this.#node.last?.protocol.permits(member.name, 'rings', name) === true;
    return new Ring(name, options, this.name, this.#apis.live, mayOwn, (text) =>
      this.#node.warnOfUse(text),
    );
  }

  /**
   * Returns a topic for pub/sub: any member publishes events, and the listeners of all get them.
   *
   * @param name text of 1 to 128 bytes
   * @throws UsageError BAD_TOPIC
   */
  topic<T = Content>(name: string): Topic<T> {
    const { topics, topicListeners, publishQueue } = this.#apis;
    return new Topic<T>(name, topics, topicListeners, publishQueue);
  }

  /**
   * Returns the latest events that were published with `trace`, newest first.
   *
   * @throws HearsayError NOT_RUNNING
   */
  traced(): Traced[] {
    return this.#apis.topics.command('traced', (topics) => topics.tracedEvents());
  }

  /**
   * Asks all members how a traced event reached them. Resolves when all have answered, or after
   * `timeoutMs` (default: 5,000). Rejects with NOT_RUNNING.
   */
  trace(traced: Traced, options: { readonly timeoutMs?: number } = {}): Promise<Trace> {
    this.#node.warnOfOptions('trace', options, ['timeoutMs']);
    const query = (name: string, payload: Uint8Array): Answers =>
      this.query(name, payload, { timeoutMs: options.timeoutMs });
    return this.#node.wrapPromise(collectTrace(traced, this.members.all(), query));
  }
}

/** `send` captures no stack trace while this many calls are open. */
const STACKS_MAX = 4;
/** Capturing this many stack traces takes less than 1 % of a core. */
const STACKS_PER_SECOND_MAX = 250;
