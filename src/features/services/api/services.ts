import { badArgument, checkFunction, checkOptionNames } from '../../../core/arguments.ts';
import { notRunningError, Xoshiro128 } from '../../../core/index.ts';
import type { LiveMembers } from '../../../membership/api/live-members.ts';
import { preferSound, type Member } from '../../../membership/api/member.ts';
import { MEMBER_EVENTS, type NodeHandle } from '../../../membership/api/node-handle.ts';
import { checkTags } from '../../../membership/config.ts';
import { hasTags, type Tags } from '../../../membership/members/member-info.ts';
import { EventStream } from '../../kit/event-stream.ts';
import { healthChanges, SERVICE_EVENTS, type ServiceEvent } from '../health-changes.ts';
import { instancesIn, pickInstance, SERVICE_PREFIX, type ServiceInstance } from '../instance.ts';
import { checkServiceName, type Offer, type OfferOptions, type Offers } from './offers.ts';
import {
  onlySignalOf,
  untilAborted,
  type Unsubscribe,
  onAbort,
  runningSetup,
  signalOf,
  type SubscribeOptions,
} from '../../../membership/api/subscription.ts';

/** Selects instances in `list`, `pick` and `watch`. */
export interface ServiceFilter {
  /** Only instances with all of these tags. */
  readonly where?: Tags | undefined;
}

type WatchFilter = ServiceFilter & SubscribeOptions;
type Lists = AsyncIterableIterator<ServiceInstance[]>;

/** The state of all live members. */
interface States {
  get(key: string): readonly { readonly member: Member; readonly value: unknown }[];
  entries(prefix: string): Iterable<{ readonly key: string }>;
  has(member: string, key: string): boolean;
  /** Adds a listener for changes of any member's state. Returns a function that removes it. */
  onChange(listener: (change: { readonly key: string; readonly name: string }) => void): () => void;
}

/**
 * Service discovery: the services that members offer, with their health. Reads use local memory.
 *
 * @example
 * cluster.services.offer('search', { port: 8080, check: () => index.isLoaded });
 * await fetch(`http://${cluster.services.pick('search')?.address}/find`);
 */
export class Services {
  readonly #node: NodeHandle;
  readonly #live: LiveMembers;
  readonly #offers: Offers;
  readonly #states: States;
  /** Instances by their key in the state, for the members of `#cachedFor`. */
  readonly #cache = new Map<string, readonly ServiceInstance[]>();
  #cachedFor: readonly Member[] | undefined;
  #random: Xoshiro128 | undefined;

  /** @internal */
  constructor(node: NodeHandle, live: LiveMembers, offers: Offers, states: States) {
    this.#node = node;
    this.#live = live;
    this.#offers = offers;
    this.#states = states;
    states.onChange((change) => {
      this.#cache.delete(change.key);
      offers.handleChange(change);
    });
  }

  /**
   * Offers an instance of a service. With `check`, it is listed only while that passes.
   *
   * @param name text of 1 to 128 bytes
   * @throws HearsayError BAD_OPTION, DATA_FULL or NOT_PERMITTED
   */
  offer<Use = Disposable>(name: string, options: OfferOptions): Offer & NoInfer<Use>;
  // The compiler ignores `Use` when it compares a mock with overloads, so a mock needs no disposal.
  /** @internal */
  offer<_Use = Disposable>(name: string, options: OfferOptions): Offer;
  offer(name: string, options: OfferOptions): Offer {
    const offer = this.#offers.add(name, options);
    onAbort(runningSetup.signal?.(), () => offer.withdraw());
    return Object.assign(offer, { [Symbol.dispose]: () => offer.withdraw() });
  }

  /** Returns the healthy instances of a service, sorted by member. */
  list(name: string, filter: ServiceFilter = {}): ServiceInstance[] {
    checkServiceName(name);
    checkOptionNames('services', filter, ['where']);
    const { where = {} } = filter;
    checkTags(where, undefined, 'where');
    return this.#read(SERVICE_PREFIX + name).filter(
      ({ isHealthy, tags }) => isHealthy && hasTags(tags, where),
    );
  }

  /**
   * Returns a healthy instance, for load balancing; undefined if there is none. It draws two
   * instances by weight, and takes the one with less load.
   */
  pick(name: string, filter: ServiceFilter = {}): ServiceInstance | undefined {
    const { last, name: own } = this.#node;
    this.#random ??= new Xoshiro128(0, last?.member(own)?.nodeId ?? own);
    return pickInstance(this.list(name, filter), this.#random);
  }

  /**
   * Yields `list(name, filter)` now, and after each change apart from loads, until the node leaves.
   * A slow reader gets only the latest list.
   *
   * @throws HearsayError NOT_RUNNING or BAD_OPTION
   */
  watch<Use = Disposable>(name: string, filter?: WatchFilter): Lists & NoInfer<Use>;
  /** @internal */
  watch<_Use = Disposable>(name: string, filter?: WatchFilter): Lists;
  watch(name: string, options: WatchFilter = {}): Lists {
    checkOptionNames('services.watch', options, ['where', 'signal']);
    const [filter, signal] = [{ where: options.where }, signalOf('services.watch', options)];
    this.list(name, filter); // Throws before anything listens.
    const { events, phase, wrapPromise } = this.#node;
    if (phase === 'stopped') throw notRunningError('services.watch');
    let [last, isUnread] = ['', false];
    let offering = new Set<string>();
    const update = (): void => {
      const present = JSON.stringify(this.list(name, filter).map((each) => ({ ...each, load: 0 })));
      offering = new Set(this.#read(SERVICE_PREFIX + name).map(({ member }) => member));
      const isNews = present !== last && !isUnread;
      last = present;
      if (!isNews) return;
      isUnread = true;
      stream.pushLazily(() => {
        isUnread = false;
        return this.list(name, filter);
      });
    };
    const stops = [
      this.#states.onChange(({ key }) => key === SERVICE_PREFIX + name && update()),
      events.on(MEMBER_EVENTS, ({ member }) => {
        if (offering.has(member.name) || this.#states.has(member.name, SERVICE_PREFIX + name))
          update();
      }),
      events.on(['slept', 'joined'], update),
      events.on('instance-ended', () => stream.end()),
    ];
    const onEnd = (): void => stops.forEach((stop) => stop());
    const stream = new EventStream<ServiceInstance[]>({ bufferMax: 1, wrapPromise, onEnd, signal });
    update();
    // At most one list is unread, so there is no overflow.
    return stream as Lists;
  }

  /**
   * Calls `listener` when an instance of any service fails, or becomes healthy. Returns a function
   * that removes the listener.
   *
   * @param type `service-failed` or `service-healthy`
   * @throws UsageError BAD_OPTION
   */
  on(
    type: ServiceEvent['type'],
    listener: (event: ServiceEvent) => unknown,
    options?: SubscribeOptions,
  ): Unsubscribe {
    if (!SERVICE_EVENTS.includes(type))
      throw badArgument('services.on: type', `expected ${SERVICE_EVENTS.join(' or ')}`);
    checkFunction('services.on: listener', listener);
    const signal = onlySignalOf('services.on', options);
    const stop = this.#followHealth((event) => {
      if (event.type === type) this.#node.listeners.call(type, listener, event);
    });
    return untilAborted(signal, stop);
  }

  /** Returns the instances of all services on live members, also those that are not healthy. */
  all(): ServiceInstance[] {
    return this.#keys().flatMap((key) => this.#read(key));
  }

  #keys(): string[] {
    return [...new Set(Array.from(this.#states.entries(SERVICE_PREFIX), ({ key }) => key))].sort();
  }

  /** Compares in a microtask, because a listener may call any method of the cluster. */
  #followHealth(report: (event: ServiceEvent) => void): () => void {
    const node = this.#node;
    const known = new Map(this.#keys().map((key) => [key, this.#read(key)]));
    const changed = new Set<string>();
    let [isStopped, haveMembersChanged] = [false, false];
    const isDead = (name: string): boolean => node.last?.member(name)?.status === 'dead';
    const compare = (): void => {
      const keys = new Set(haveMembersChanged ? [...known.keys(), ...this.#keys()] : changed);
      changed.clear();
      haveMembersChanged = false;
      for (const key of keys) {
        const [before, after] = [known.get(key) ?? [], this.#read(key)];
        if (after.length > 0) known.set(key, after);
        else known.delete(key);
        for (const event of healthChanges(before, after, isDead)) if (!isStopped) report(event);
      }
    };
    const handleChange = (key?: string): void => {
      const isFirst = changed.size === 0 && !haveMembersChanged;
      if (isFirst) void node.detach(() => Promise.resolve().then(compare));
      if (key === undefined) haveMembersChanged = true;
      else changed.add(key);
    };
    const stops = [
      this.#states.onChange(({ key }) => key.startsWith(SERVICE_PREFIX) && handleChange(key)),
      node.events.on([...MEMBER_EVENTS, 'joined'], () => handleChange()),
      () => (isStopped = true),
    ];
    return () => stops.forEach((stop) => stop());
  }

  #read(key: string): readonly ServiceInstance[] {
    if (this.#cachedFor !== this.#live.list) this.#cache.clear();
    this.#cachedFor = this.#live.list;
    const instances = this.#cache.get(key) ?? this.#decode(key);
    if (instances.length > 0) this.#cache.set(key, instances);
    return instances;
  }

  #decode(key: string): ServiceInstance[] {
    const offers = this.#states.get(key).map(({ member, value }) => {
      const instances = instancesIn(key.slice(SERVICE_PREFIX.length), member, value);
      if (instances === undefined) {
        const advice = `use \`services.offer\` for keys that start with ${SERVICE_PREFIX}`;
        this.#node.warnOfUse(`ignoring a malformed service from ${member.name}: ${advice}`);
      }
      return { member, instances: instances ?? [] };
    });
    const passing = offers.filter(({ instances }) => instances.some(({ isHealthy }) => isHealthy));
    const usable = new Set(preferSound(passing.map(({ member }) => member)));
    return offers.flatMap(({ member, instances }) =>
      usable.has(member)
        ? instances
        : instances.map((each) =>
            Object.freeze({
              ...each,
              isHealthy: false,
              why: each.why ?? 'its member is unsound',
            }),
          ),
    );
  }
}
