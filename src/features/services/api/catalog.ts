/**
 * The decoded offers of all live members, shared by every reader and watcher.
 *
 * An event only marks the offers that it concerns as stale. They are decoded when their service is
 * next read, or right after the current batch of events if a follower needs to know.
 */
import { isLive } from '../../../membership/api/member.ts';
import { MEMBER_EVENTS, type NodeHandle } from '../../../membership/api/node-handle.ts';
import type { ServiceChange } from '../health-changes.ts';
import { instancesIn, isLoadReport, SERVICE_PREFIX, type ServiceInstance } from '../instance.ts';
import { ServiceTable } from '../service-table.ts';

/** The state of all members. */
export interface States {
  get(member: string, key: string): unknown;
  has(member: string, key: string): boolean;
  entries(member: string): Iterable<{ readonly key: string }>;
  onChange(listener: (change: StateChange) => void): void;
}

interface StateChange {
  readonly name: string;
  readonly key: string;
  /** The old and the new value, if they are short JSON. */
  readonly json: () => readonly (string | undefined)[];
}

/** Runs a function after the current batch of events. */
export type Defer = (run: () => void) => void;

interface Follower {
  /** Undefined for all services. */
  readonly service: string | undefined;
  readonly listener: (change: ServiceChange) => void;
  /** Instances before their first unreported change, by service and member. */
  readonly unreported: Map<string, Map<string, readonly ServiceInstance[]>>;
}

export class Catalog {
  readonly #node: NodeHandle;
  readonly #states: States;
  readonly #defer: Defer;
  readonly #tables = new Map<string, ServiceTable>();
  /** Names of members, by service. */
  readonly #stale = new Map<string, Set<string>>();
  readonly #followers = new Set<Follower>();
  /** True if any offer may be stale. Until the first read, events therefore cost nothing. */
  #needsScan = true;
  /** It can change without an event, and is the default host of this node's offers. */
  #ownAddress: string | undefined;
  #isReportDue = false;

  constructor(node: NodeHandle, states: States, defer: Defer) {
    this.#node = node;
    this.#states = states;
    this.#defer = defer;
    states.onChange(({ json, key, name }) => {
      if (this.#needsScan || !key.startsWith(SERVICE_PREFIX)) return;
      this.#markOffer(name, key);
      if (this.#followers.size > 0 && !isLoadReport(...json())) this.#reportSoon();
    });
    node.events.on(MEMBER_EVENTS, ({ member }) => {
      if (!this.#needsScan) this.#markMember(member.name);
      this.#reportSoon();
    });
    node.events.on(SCAN_EVENTS, () => {
      this.#needsScan = true;
      this.#reportSoon();
    });
  }

  /** Sorted by member. */
  instancesOf(service: string): readonly ServiceInstance[] {
    this.#refresh(service);
    return this.#tables.get(service)?.instances ?? NONE;
  }

  /** Sorted by service, then by member. */
  all(): ServiceInstance[] {
    this.#refresh(undefined);
    return [...this.#tables.keys()].sort().flatMap((service) => this.instancesOf(service));
  }

  /** Reports changes other than loads, of one service or all. Returns a function that ends this. */
  follow(service: string | undefined, listener: Follower['listener']): () => void {
    this.#refresh(service);
    const follower = { service, listener, unreported: new Map() };
    this.#followers.add(follower);
    return () => void this.#followers.delete(follower);
  }

  #markMember(member: string): void {
    for (const { key } of this.#states.entries(member)) {
      if (key.startsWith(SERVICE_PREFIX)) this.#markOffer(member, key);
    }
  }

  /** Applies a removal immediately, so that a service that nobody reads doesn't collect names. */
  #markOffer(member: string, key: string): void {
    const service = key.slice(SERVICE_PREFIX.length);
    const stale = this.#stale.get(service) ?? new Set();
    this.#stale.set(service, stale.add(member));
    if (!this.#states.has(member, key)) this.#update(service, member);
  }

  #refresh(service: string | undefined): void {
    const address = this.#node.last?.member(this.#node.name)?.address;
    if (this.#needsScan || address !== this.#ownAddress) this.#scan();
    this.#ownAddress = address;
    for (const each of service === undefined ? this.#stale.keys() : [service]) {
      for (const member of this.#stale.get(each) ?? []) this.#update(each, member);
    }
  }

  #scan(): void {
    this.#needsScan = false;
    for (const [service, { instances }] of this.#tables) {
      for (const { member } of instances) this.#markOffer(member, SERVICE_PREFIX + service);
    }
    for (const { name } of this.#node.last?.allMembers(true) ?? []) this.#markMember(name);
  }

  #update(service: string, name: string): void {
    const stale = this.#stale.get(service);
    if (stale?.delete(name) === true && stale.size === 0) this.#stale.delete(service);
    const member = this.#isStopped ? undefined : this.#node.last?.member(name);
    const value =
      member && isLive(member) ? this.#states.get(name, SERVICE_PREFIX + service) : undefined;
    const instances = value === undefined ? [] : instancesIn(service, member!, value);
    const table = this.#tables.get(service) ?? this.#addTable(service);
    table.set(name, instances ?? [], member?.quality !== 'unsound');
    if (table.isEmpty) this.#tables.delete(service);
    if (instances !== undefined) return;
    const advice = `use \`services.offer\` for keys that start with ${SERVICE_PREFIX}`;
    this.#node.warnOfUse(`ignoring a malformed service from ${name}: ${advice}`);
  }

  #addTable(service: string): ServiceTable {
    const table = new ServiceTable((member, before) => {
      for (const { service: followed = service, unreported } of this.#followers) {
        if (followed !== service) continue;
        const members = unreported.get(service) ?? new Map<string, typeof before>();
        if (!members.has(member)) unreported.set(service, members.set(member, before));
      }
    });
    this.#tables.set(service, table);
    return table;
  }

  #reportSoon(): void {
    if (this.#isReportDue || this.#followers.size === 0) return;
    this.#isReportDue = true;
    this.#defer(() => {
      this.#isReportDue = false;
      for (const follower of this.#followers) if (!this.#isStopped) this.#report(follower);
    });
  }

  #report({ service: followed, listener, unreported }: Follower): void {
    this.#refresh(followed);
    for (const [service, members] of unreported) {
      unreported.delete(service);
      const [names, table] = [[...members.keys()].sort(), this.#tables.get(service)];
      listener({
        before: names.flatMap((name) => members.get(name)!),
        after: names.flatMap((name) => table?.of(name) ?? []),
        healthy: table?.healthy ?? 0,
      });
    }
  }

  get #isStopped(): boolean {
    return this.#node.last?.phase === 'stopped';
  }
}

/** Always the same list, because readers compare lists by identity. */
const NONE: readonly ServiceInstance[] = [];
/** These change members or their state without an event for each. */
const SCAN_EVENTS = ['joined', 'slept', 'instance-opened', 'instance-ended'] as const;
