/** Failure detection of memberlist: SWIM with Lifeguard's local health and nacks. */
import type { LocalHealth } from '../../membership/swim/local-health.ts';
import { ProbeOrder } from '../../membership/swim/probe-order.ts';
import type { Peer } from '../../core/index.ts';
import type { SerfConfig } from './config.ts';
import { Timer, type SerfEnv } from './env.ts';
import { isLive, type SerfMember } from './member-list.ts';
import type { SerfMessage, SerfUpdate } from './messages.ts';

/** The parts of the node that failure detection needs. */
export interface ProbeContext {
  readonly config: SerfConfig;
  readonly health: LocalHealth;
  /** Returns random live members other than this node. */
  pickMembers(env: SerfEnv, count: number, excluded?: SerfMember): readonly SerfMember[];
  takeUpdates(): readonly SerfUpdate[];
  /** Returns the suspicion against a member, if there is one. */
  accusationOf(member: SerfMember): readonly SerfUpdate[];
  suspect(env: SerfEnv, member: SerfMember): void;
}

interface Probe {
  readonly seq: number;
  readonly member: SerfMember;
  isAnswered: boolean;
  /** Number of helpers, and of their nacks. */
  asked: number;
  nacks: number;
}

export class SwimProber {
  readonly #node: ProbeContext;
  #probe: Probe | undefined;
  readonly #order = new ProbeOrder();
  #seq = 0;
  /** Pings for others: their node and sequence number, by that of this node. */
  readonly #requests = new Map<number, { readonly from: Peer; readonly seq: number }>();

  constructor(node: ProbeContext) {
    this.#node = node;
  }

  /** Ends one period and begins the next. Returns true if all members have had their turn. */
  startPeriod(env: SerfEnv, members: readonly SerfMember[]): boolean {
    const { health } = this.#node;
    const last = this.#probe;
    if (last?.isAnswered === false) {
      health.applyDelta(last.asked > 0 ? last.asked - last.nacks : 1);
      this.#node.suspect(env, last.member);
    }
    const { name: own } = this.#node.config;
    const isTarget = (slot: number) => isLive(members[slot]!) && members[slot]!.name !== own;
    const { passes } = this.#order;
    const member = members[this.#order.next(members.length, env.random, isTarget)];
    this.#probe = undefined;
    if (member !== undefined) {
      this.#probe = { seq: ++this.#seq, member, isAnswered: false, asked: 0, nacks: 0 };
      this.#ping(env, member.peer);
      env.after(this.#node.config.probeTimeoutMs, Timer.PingTimeout, this.#seq);
    }
    return this.#order.passes > passes;
  }

  /** Pings through helpers, and over TCP. */
  askHelpers(env: SerfEnv, seq: number): void {
    const probe = this.#probe;
    if (probe?.seq !== seq || probe.isAnswered) return;
    const { name, peer: target } = probe.member;
    const helpers = this.#node.pickMembers(env, this.#node.config.indirectChecks, probe.member);
    probe.asked = helpers.length;
    for (const helper of helpers)
      env.send(helper.peer, { type: 'ping-request', seq, target, name });
    env.sendReliably(target, { type: 'stream-ping', seq, name }, 0);
  }

  handleAck(env: SerfEnv, seq: number): void {
    const request = this.#requests.get(seq);
    if (request !== undefined) {
      this.#requests.delete(seq);
      env.send(request.from, { type: 'ack', seq: request.seq, updates: [] });
      env.forget(request.from);
    } else if (this.#probe?.seq === seq && !this.#probe.isAnswered) {
      this.#probe.isAnswered = true;
      this.#node.health.applyDelta(-1);
    }
  }

  handleNack(seq: number): void {
    if (this.#probe?.seq === seq) this.#probe.nacks++;
  }

  handlePingRequest(
    env: SerfEnv,
    from: Peer,
    { seq, target, name }: Extract<SerfMessage, { type: 'ping-request' }>,
  ): void {
    if (!env.keep(from)) return; // It may not be a member yet.
    const own = ++this.#seq;
    this.#requests.set(own, { from, seq });
    env.send(target, { type: 'ping', seq: own, name, updates: this.#node.takeUpdates() });
    env.after(this.#node.config.probeTimeoutMs, Timer.Nack, own);
  }

  sendNack(env: SerfEnv, seq: number): void {
    const request = this.#requests.get(seq);
    if (request === undefined) return;
    this.#requests.delete(seq);
    env.send(request.from, { type: 'nack', seq: request.seq });
    env.forget(request.from);
  }

  /** Pings the instance that has replaced the probed one. */
  handleReplaced(env: SerfEnv, peer: Peer, anyone: Peer): void {
    if (this.#probe?.member.peer === peer && !this.#probe.isAnswered) this.#ping(env, anyone);
  }

  /** A suspect member learns of it with the ping. */
  #ping(env: SerfEnv, to: Peer): void {
    const { seq, member } = this.#probe!;
    const updates = [...this.#node.accusationOf(member), ...this.#node.takeUpdates()];
    env.send(to, { type: 'ping', seq, name: member.name, updates });
  }
}
