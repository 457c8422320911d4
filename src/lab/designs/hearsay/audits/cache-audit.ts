/**
 * Checks the guarantees of caches. Each load and each `set` makes a new value. A value is *old* for
 * an invalidation if its load had begun, or its `set` had ended, before that invalidation was
 * called. A read that starts after the invalidation has ended must not return an old value:
 *
 * - on its caller, and on the members that have confirmed it;
 * - on any member after 5 s, if half of all have confirmed it, and no members were replaced;
 * - on any member that is in contact with one of those, once the faults are over.
 *
 * Besides, each call ends, no value outlives its time or reaches another version, and a result
 * names all live members.
 */
import { coverageMark, isOnMachineOf, Xoshiro128, type NodeId } from '../../../../core/index.ts';
import type { CallEnded } from '../../../../features/cache/env.ts';
import { isHit } from '../../../../features/cache/store.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import {
  CacheUser,
  tagsOf,
  type CacheCall,
  type CacheHabits,
  type CacheRecord,
  type Moment,
} from './cache-user.ts';
import type { AuditedEvent } from './call-commands.ts';
import { contactOf } from './call-log.ts';
import { Program } from './programs.ts';
import { ViolationBuffer } from './violation-buffer.ts';

interface AuditedValue {
  readonly call: CacheCall;
  readonly start: Moment;
  readonly ttlMs: number;
  /** End of its load. */
  loaded?: Moment;
}

interface Invalidation {
  readonly call: CacheCall;
  readonly end: Moment;
  /** The instances that have confirmed it, and its caller. */
  readonly informed: ReadonlySet<NodeId>;
  readonly isComplete: boolean;
}

/** What one user has seen of the other members. */
interface Sight {
  /** The time since which it knows each instance. */
  readonly knownMs: Map<NodeId, number>;
  /** The last time at which each instance seemed to have ended. */
  readonly endedMs: Map<NodeId, number>;
  /** False once it cannot know how many members run. */
  countsRightly: boolean;
  changedMs: number;
}

class CacheAudit implements Checker, CacheRecord {
  readonly name = 'cache';
  readonly #simulation: HearsaySimulation;
  readonly #users = new Map<NodeId, CacheUser>();
  readonly #sights = new Map<NodeId, Sight>();
  readonly #values: AuditedValue[] = [];
  /** Those that have ended, in that order. */
  readonly #invalidations: Invalidation[] = [];
  readonly #sets = new Map<CacheCall, Invalidation>();
  readonly #violations = new ViolationBuffer();
  /** Reads of old values, until it is clear whether a fault excuses them. */
  #doubts: { readonly call: CacheCall; readonly text: string }[] = [];
  #step = 0;

  constructor(simulation: HearsaySimulation) {
    this.#simulation = simulation;
    simulation.on((host, event) => this.#handleEvent(host, event));
  }

  observe({ elapsedMs, quietSinceMs = Infinity }: Observed, report: Report): void {
    this.#violations.flush(report);
    for (const { call, text } of this.#doubts)
      if (call.start.atMs - quietSinceMs > HEALED_MS) report(call.user.host.name, text);
    this.#doubts = [];
    for (const user of this.#users.values()) {
      const [oldest] = user.open.values();
      if (oldest === undefined || !user.isUp) continue;
      if (elapsedMs - Math.max(quietSinceMs, oldest.call.start.atMs) > CALL_MS_MAX)
        report(user.host.name, `a call to ${oldest.call.kind} is hanging`);
    }
  }

  now(): Moment {
    return { step: ++this.#step, atMs: this.#simulation.elapsedMs };
  }

  newValue(call: CacheCall, ttlMs: number): string {
    return String(this.#values.push({ call, start: this.now(), ttlMs }) - 1);
  }

  handleLoaded(value: string): void {
    this.#values[Number(value)]!.loaded = this.now();
  }

  handleRead(call: CacheCall, text: unknown, staleMs = 0): void {
    if (text === undefined && call.kind === 'get') return;
    const { start, target, user } = call;
    const value = this.#values[Number(text)];
    if (value?.call.target.name !== target.name)
      return this.#add(
        user,
        `a read of ${target.name} returned a value that was never stored under that key`,
      );
    if (value.call.user !== user) coverageMark('cache-value-shared');
    if (value.call.user.version !== user.version)
      this.#add(user, `a read of ${target.name} returned a value from another version`);
    const set = this.#sets.get(value.call);
    const made = value.loaded ?? set?.end;
    if (made === undefined) return;
    if (start.atMs - made.atMs > (value.ttlMs + staleMs) / RATE_MIN + DELAY_MS_MAX)
      this.#add(user, `a read of ${target.name} returned an expired value`);
    const { step } = set?.end ?? value.start;
    for (let i = this.#invalidations.length - 1; i >= 0; i--) {
      const invalidation = this.#invalidations[i]!;
      const { call: write, end } = invalidation;
      if (end.step < step) break;
      if (write.start.step < step || end.step > start.step) continue;
      // A `set` that has not reached all members may still replace the value of a later one.
      if (write.kind === 'set' && set?.isComplete === false) continue;
      if (isHit(write.target, target.name, tagsOf(target.name)))
        this.#handleOldRead(call, invalidation, start.atMs - Math.max(end.atMs, made.atMs));
    }
  }

  handleWriting(call: CacheCall): (event: CallEnded & { type: 'cache-written' }) => void {
    const { start, user } = call;
    const members = [...user.host.protocol.allMembers(true)];
    return ({ confirmed, unconfirmed }) => {
      const informed = new Set([user.instance]);
      const { endedMs } = this.#sights.get(user.instance)!;
      for (const { name, nodeId } of members) {
        if (user.host.protocol.member(name)?.nodeId !== nodeId) continue;
        if (confirmed.includes(name)) informed.add(nodeId);
        if (informed.has(nodeId) || unconfirmed.includes(name) || !this.#users.has(nodeId))
          continue;
        // The event about the end of a member follows this one.
        this.#simulation.after(0, () => {
          if ((endedMs.get(nodeId) ?? -1) < start.atMs)
            this.#add(user, `an invalidation's result omits ${name}`);
        });
      }
      const isComplete = [...this.#users.values()].every(
        (one) => !one.isUp || informed.has(one.instance),
      );
      const invalidation = { call, end: this.now(), informed, isComplete };
      this.#invalidations.push(invalidation);
      if (call.kind === 'set') this.#sets.set(call, invalidation);
    };
  }

  #handleOldRead(call: CacheCall, { call: write, informed }: Invalidation, ageMs: number): void {
    const { start, target, user } = call;
    const cause = `${write.user.host.name} had invalidated at ${Math.round(write.start.atMs)} ms`;
    const read = `a read at ${Math.round(start.atMs)} ms`;
    const text = `${read} returned a value of ${target.name} that ${cause}`;
    if (informed.has(user.instance))
      return this.#add(user, `${text}, although this node had confirmed the invalidation`);
    coverageMark('cache-unconfirmed-old-read');
    const { hosts } = this.#simulation;
    const { changedMs, countsRightly, knownMs } = this.#sights.get(user.instance)!;
    const witnesses = hosts.filter(({ isUp, nodeId }) => isUp && informed.has(nodeId));
    const known = witnesses.filter(
      ({ nodeId }) => (knownMs.get(nodeId) ?? Infinity) < write.start.atMs,
    );
    if (
      countsRightly &&
      2 * known.length >= hosts.length &&
      ageMs > BOUND_MS / RATE_MIN + DELAY_MS_MAX
    )
      return this.#add(user, `${text}, although half the members had confirmed the invalidation`);
    const hasContact = witnesses.some((one) => contactOf([one], user.host, one.protocol.info.name));
    if (hasContact && Math.min(ageMs, start.atMs - changedMs) > HEALED_MS)
      this.#doubts.push({ call, text: `${text}, long after the last fault` });
  }

  #handleEvent(host: HearsaySimulationHost, event: AuditedEvent): void {
    if (event.type === 'cache-wanted') return this.#startCalls(host, event);
    const user = this.#users.size > 0 && host.isUp ? this.#users.get(host.nodeId) : undefined;
    if (user === undefined) return;
    if (!event.type.startsWith('cache-')) return this.#updateSight(user, event);
    if (event.type === 'cache-cut-off') return;
    const { id } = event as CallEnded;
    const open = user.open.get(id);
    if (!user.open.delete(id)) this.#add(user, 'a call completed twice');
    open?.end(event as CallEnded);
  }

  #updateSight({ host, instance }: CacheUser, event: AuditedEvent): void {
    const sight = this.#sights.get(instance)!;
    const { elapsedMs, hosts } = this.#simulation;
    const { type } = event;
    if (type === 'slept') {
      sight.countsRightly = false;
      for (const nodeId of sight.knownMs.keys()) sight.endedMs.set(nodeId, elapsedMs);
    } else if (type === 'member-joined' || type === 'member-rejoined') {
      const { name, nodeId } = event.member;
      sight.changedMs = elapsedMs;
      if (!sight.knownMs.has(nodeId)) sight.knownMs.set(nodeId, elapsedMs);
      // A newcomer takes the place of a member that has failed, or of one with the same name.
      const hasNamesake = hosts.some(
        (one) => one.isUp && one.nodeId !== nodeId && one.protocol.info.name === name,
      );
      if (hasNamesake || (type === 'member-joined' && sight.endedMs.size > 0))
        sight.countsRightly = false;
    } else if (type === 'member-failed' || type === 'member-left' || type === 'member-evicted') {
      const { nodeId } = event.member;
      // On its own machine, a node takes a refused connection for the end of a process.
      const seemsEnded =
        type !== 'member-failed' ||
        (event.accusers.some(({ met }) => met === 'refused') &&
          isOnMachineOf(host.address, event.member.address));
      sight.endedMs.set(nodeId, seemsEnded ? elapsedMs : (sight.endedMs.get(nodeId) ?? -1));
      if (seemsEnded && hosts.some((one) => one.isUp && one.nodeId === nodeId))
        sight.countsRightly = false;
    }
  }

  /** The calls go on after a restart, as soon as the node has joined. */
  #startCalls(host: HearsaySimulationHost, wanted: AuditedEvent & { type: 'cache-wanted' }): void {
    const { calls, spanMs, writesPercent } = wanted;
    const random = new Xoshiro128(Math.floor(this.#simulation.elapsedMs), host.name);
    const act = (left: number): void => {
      if (left > 1)
        this.#simulation.after((random.float() * 2 * spanMs) / calls, () => act(left - 1));
      if (!host.isRunning || host.protocol.isLeaving) return;
      if (host.protocol.member(host.protocol.info.name)?.nodeId !== host.nodeId) return;
      (this.#users.get(host.nodeId) ?? this.#addUser(host, wanted)).act(writesPercent);
    };
    if (calls > 0) act(calls);
  }

  #addUser(host: HearsaySimulationHost, habits: CacheHabits): CacheUser {
    const { elapsedMs } = this.#simulation;
    const members = [...host.protocol.allMembers(true)];
    const knownMs = new Map(members.map(({ nodeId }) => [nodeId, elapsedMs]));
    this.#sights.set(host.nodeId, {
      knownMs,
      endedMs: new Map(),
      countsRightly: true,
      changedMs: elapsedMs,
    });
    const user = new CacheUser(
      new Program(this.#simulation, host),
      new Xoshiro128(1, host.nodeId),
      this,
      habits,
    );
    this.#users.set(host.nodeId, user);
    return user;
  }

  #add({ host }: CacheUser, text: string): void {
    this.#violations.add({ node: host.name }, text);
  }
}

/** Subscribes to a run, and makes the calls of the command `cache`. */
export function auditCaches(simulation: HearsaySimulation): Checker {
  return new CacheAudit(simulation);
}

/** What the manual promises for a member that is cut off, by its own clock. */
const BOUND_MS = 5000;
/** The slowest clock of the search. */
const RATE_MIN = 0.9;
/** A value that has just expired still serves the calls that have waited for it. */
const DELAY_MS_MAX = 500;
/** Time in which connections recover, and a sync shows what a member has missed. */
const HEALED_MS = 15_000;
/** Enough to wait for a sync, for two owners and for two loads. */
const CALL_MS_MAX = 20_000;
