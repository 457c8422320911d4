/**
 * Pings for other nodes that got no ack themselves (SWIM's ping-req).
 *
 * This node sends a ping, and soon after it a stream ping. The requester gets an `ack`, or a `nack`
 * with the failure. A nack also shows that this node is reachable (Lifeguard).
 */
import { isConclusive, type ProbeFailure } from '../members/accusation.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import type { Peer } from '../../core/index.ts';
import type { PingSender } from './ping-sender.ts';
import type { RequestCounts } from '../contract/counters.ts';
import type { PingRequest } from '../wire/messages.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from './membership-view.ts';

interface IndirectPing {
  readonly requester: Peer;
  /** Sequence number of the requester. */
  readonly seq: number;
  readonly target: Peer;
}

export class PingRequestHandler {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  readonly #open = new Map<number, IndirectPing>();
  /** Requests rejected because too many were open. */
  rejectedCount = 0;
  #sent = 0;
  #answered = 0;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  get openCount(): number {
    return this.#open.size;
  }

  get counts(): RequestCounts {
    return { sent: this.#sent, answered: this.#answered };
  }

  has(seq: number): boolean {
    return this.#open.has(seq);
  }

  handlePingRequest(
    env: MembershipEnv,
    from: Peer,
    { seq: requestSeq, target }: PingRequest,
  ): void {
    if (this.#open.size >= INDIRECT_PINGS_MAX || !env.keep(from)) {
      this.rejectedCount++;
      return;
    }
    if (!env.keep(target)) {
      this.rejectedCount++;
      env.forget(from);
      return;
    }
    const seq = this.#view.nextSeq();
    this.#sent++;
    this.#open.set(seq, { requester: from, seq: requestSeq, target });
    this.#pingSender.sendTimedPing(env, target, seq);
    const { condition, config } = this.#view;
    env.after(condition.stretch(config.probeTimeoutMs * STREAM_AFTER), Timer.StreamPing, seq);
  }

  sendStreamPing(env: MembershipEnv, seq: number): void {
    const indirectPing = this.#open.get(seq);
    if (indirectPing === undefined) return;
    const { config } = this.#view;
    const { target } = indirectPing;
    if (config.streamProbe && config.refusal && !this.#pingSender.isSlow(env.now, target))
      this.#pingSender.sendStreamPing(env, target, seq);
    env.after(config.probeTimeoutMs * (NACK_AFTER - STREAM_AFTER), Timer.Nack, seq);
  }

  /** Returns false if the ack belongs to no indirect ping. */
  handleAck(env: MembershipEnv, seq: number): boolean {
    const indirectPing = this.#open.get(seq);
    if (indirectPing === undefined) return false;
    this.#answered++;
    env.send(indirectPing.requester, { type: 'ack', seq: indirectPing.seq, updates: [] });
    this.remove(env, seq);
    return true;
  }

  /** Reports a timeout. A late ack is still forwarded until the request expires. */
  sendNack(env: MembershipEnv, seq: number): void {
    const indirectPing = this.#open.get(seq);
    if (indirectPing === undefined) return;
    const { config } = this.#view;
    if (config.nacks) nackRequester(env, indirectPing, 'silence');
    env.after(
      config.probeIntervalMs - config.probeTimeoutMs * NACK_AFTER,
      Timer.IndirectPingExpiry,
      seq,
    );
  }

  handlePacketFailure(env: MembershipEnv, peer: Peer, failure: ProbeFailure): void {
    for (const indirectPing of this.#open.values())
      if (indirectPing.target === peer) nackRequester(env, indirectPing, failure);
  }

  handleStreamFailure(env: MembershipEnv, seq: number, failure: ProbeFailure): void {
    const indirectPing = this.#open.get(seq);
    if (indirectPing === undefined || !isConclusive(failure)) return;
    // A member that has left refuses, too. The requester may not know yet.
    const known = this.#view.updateFor(this.#view.roster.slotOfPeer(indirectPing.target), env.now);
    const hasLeft = known?.status === 'left' && this.#view.fitsPacket('nack', [known]);
    nackRequester(env, indirectPing, failure, hasLeft ? [known] : []);
  }

  remove(env: MembershipEnv, seq: number): void {
    const indirectPing = this.#open.get(seq);
    if (indirectPing === undefined) return;
    this.#open.delete(seq);
    env.forget(indirectPing.requester);
    env.forget(indirectPing.target);
  }
}

function nackRequester(
  env: MembershipEnv,
  { requester, seq }: IndirectPing,
  failure: ProbeFailure,
  updates: readonly MemberUpdate[] = [],
): void {
  env.send(requester, { type: 'nack', seq, failure, updates });
}

/**
 * Share of the probe timeout before a stream ping. At 5 % loss, only one failed ping in 150 needs
 * it.
 */
export const STREAM_AFTER = 0.2;
/** Share of the probe timeout before a nack, as in memberlist: it must arrive within the period. */
const NACK_AFTER = 0.8;
/** Far above the average, which is `helpers` each period. */
export const INDIRECT_PINGS_MAX = 1024;
