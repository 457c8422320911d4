/**
 * Finds the members that only TCP reaches, and lets the host send their packets over a stream.
 *
 * A check alternates pings by UDP with stream pings, see {@link STEPS}. The first ack by UDP ends
 * it. The last step is an ack by stream, so a member that is dead, paused or cut off is never
 * marked. A check tests a round trip, so both nodes stop using UDP if one direction is blocked.
 *
 * Its messages are ordinary pings with reserved sequence numbers.
 */
import { coverageMark, isStreamed, NOBODY, type Peer } from '../../core/index.ts';
import type { MembershipEnv, PacketChecks } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';
import { Timer } from '../contract/timers.ts';
import { STREAM_CHECK_SEQ, UDP_CHECK_SEQ } from '../wire/sequence-numbers.ts';

interface Check {
  /** Index in {@link STEPS}. */
  step: number;
  /** Timers since the start of the step. */
  ticks: number;
}

export class UdpFallback implements PacketChecks {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  /** Members without UDP, in the order of their next pings. Undefined until it is reported. */
  #blocked: Set<Peer> | undefined;
  /** Undefined while the timer does not run. */
  #checks: Map<Peer, Check> | undefined;
  /** Slot of the last member that was checked because another one is blocked. */
  #sweepSlot: number | undefined;
  /** Members that UDP has reached again in this period. */
  #recovered = 0;
  /** Time at which a check has last shown that UDP works, so the network only loses packets. */
  #passedMs = -Infinity;
  /** The other end of the last lost ping. */
  #lastLost = NOBODY;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  get isBlocked(): boolean {
    return this.#blocked !== undefined;
  }

  /** True if UDP does not reach the peer, or may not carry so many bytes. */
  needsStream(to: Peer, bytes: number): boolean {
    if (this.#blocked?.has(to) === true) return true;
    const { config } = this.#view;
    if (bytes <= config.packetBytesMax + config.signedBytes) return false;
    const { roster } = this.#view;
    return roster.info(roster.slotOfPeer(to))?.streams !== 'no';
  }

  check(env: MembershipEnv, peer: Peer): void {
    if (!this.#mayCheck(env, peer)) return;
    coverageMark('udp-check');
    if (this.#checks === undefined) this.#setTimer(env);
    const check = { step: 0, ticks: 0 };
    (this.#checks ??= new Map()).set(peer, check);
    this.#sendStep(env, peer, check);
  }

  handleLostPing(env: MembershipEnv, peer: Peer): void {
    const isLossy = env.now - this.#passedMs < LOSSY_PERIODS * this.#view.config.probeIntervalMs;
    if (!isLossy || this.isBlocked || peer === this.#lastLost) this.check(env, peer);
    this.#lastLost = peer;
  }

  /** Answers the ping of a check. */
  handlePing(env: MembershipEnv, from: Peer): void {
    env.send(from, { type: 'ack', seq: UDP_CHECK_SEQ, updates: [] }, 'udp');
  }

  handleTimer(env: MembershipEnv): void {
    const checks = this.#checks!;
    for (const [peer, check] of checks) {
      if (!this.#view.isOtherMember(peer) || ++check.ticks > STREAM_TICKS_MAX) checks.delete(peer);
      else if (STEPS[check.step] !== 'stream') this.#advance(env, peer, check);
    }
    if (checks.size > 0) this.#setTimer(env);
    else this.#checks = undefined;
  }

  /** Tries UDP again: with one blocked member each period, and with more after a success. */
  handlePeriod(env: MembershipEnv): void {
    const blocked = this.#blocked;
    if (blocked === undefined) return;
    const count = Math.min(1 + SWEEP_FACTOR * this.#recovered, CHECKS_MAX, blocked.size);
    this.#recovered = 0;
    for (let i = 0; i < count; i++) {
      const peer = blocked.values().next().value!;
      blocked.delete(peer);
      if (!this.#view.isOtherMember(peer)) continue;
      blocked.add(peer);
      sendPing(env, peer);
    }
    // All blocked members have ended. The report ends when another member answers.
    const other = blocked.size === 0 ? this.#view.pickPeer(env.random) : undefined;
    if (other !== undefined && this.#mayUseUdp(env, other)) sendPing(env, other);
  }

  handleUdpAck(env: MembershipEnv, from: Peer): void {
    if (this.#checks?.delete(from) === true) this.#passedMs = env.now;
    if (this.#blocked?.delete(from) === true) this.#recovered++;
    if (this.#blocked?.size !== 0) return;
    coverageMark('udp-returned');
    this.#blocked = undefined;
    env.emit({ type: 'packets-blocked', blocked: false, address: this.#view.book.addressOf(from) });
  }

  handleStreamAck(env: MembershipEnv, from: Peer): void {
    const check = this.#checks?.get(from);
    if (check === undefined || STEPS[check.step] !== 'stream') return;
    if (check.step < STEPS.length - 1) return this.#advance(env, from, check);
    coverageMark('udp-blocked');
    this.#checks?.delete(from);
    if (this.#blocked === undefined) {
      const address = this.#view.book.addressOf(from);
      env.emit({ type: 'packets-blocked', blocked: true, address });
    }
    (this.#blocked ??= new Set()).add(from);
    this.#sweep(env);
  }

  /** Checks the next members, because a firewall rarely blocks only one. */
  #sweep(env: MembershipEnv): void {
    const { roster, selfSlot } = this.#view;
    const checks = this.#checks!;
    const sizeMax = Math.min(checks.size + SWEEP_FACTOR, CHECKS_MAX);
    for (let left = roster.capacity; left > 0 && checks.size < sizeMax; left--) {
      this.#sweepSlot = ((this.#sweepSlot ?? selfSlot) + 1) % roster.capacity;
      const info = roster.info(this.#sweepSlot);
      if (info !== undefined) this.check(env, info.peer);
    }
  }

  #mayCheck(env: MembershipEnv, peer: Peer): boolean {
    if (this.#blocked?.has(peer) === true || this.#checks?.has(peer) === true) return false;
    if (!this.#view.config.streamProbe || (this.#checks?.size ?? 0) >= CHECKS_MAX) return false;
    return this.#view.isOtherMember(peer) && this.#mayUseUdp(env, peer);
  }

  /** False if one of the two nodes has no UDP socket. */
  #mayUseUdp(env: MembershipEnv, peer: Peer): boolean {
    const { book } = this.#view;
    return !isStreamed(book.addressOf(env.self)) && !isStreamed(book.addressOf(peer));
  }

  #advance(env: MembershipEnv, peer: Peer, check: Check): void {
    check.step++;
    check.ticks = 0;
    this.#sendStep(env, peer, check);
  }

  #sendStep(env: MembershipEnv, peer: Peer, { step }: Check): void {
    const pings = STEPS[step]!;
    if (pings === 'stream') this.#pingSender.sendStreamPing(env, peer, STREAM_CHECK_SEQ);
    else for (let i = 0; i < pings; i++) sendPing(env, peer);
  }

  #setTimer(env: MembershipEnv): void {
    env.after(this.#view.config.probeTimeoutMs * TICK_SHARE, Timer.UdpCheck);
  }
}

function sendPing(env: MembershipEnv, to: Peer): void {
  env.send(to, { type: 'ping', seq: UDP_CHECK_SEQ, updates: [] }, 'udp');
}

/**
 * Numbers of pings, one step for each timer. A stream ping waits for its ack. With half of all
 * packets lost, one check in 7,000 loses all 31 round trips; with 30 %, one in a billion.
 */
const STEPS = [1, 2, 4, 'stream', 8, 8, 8, 'stream'] as const;

/** Share of the probe timeout between two steps: a whole check takes 1.5 s by default. */
const TICK_SHARE = 0.5;

/** Five seconds by default, as long as a host waits for a connection. */
const STREAM_TICKS_MAX = 20;

/** At 5 % loss, a check after each lost ping would add 7 % to the packets. */
const LOSSY_PERIODS = 30;

/** Checks at a time. Each may open a connection. */
const CHECKS_MAX = 32;

/** Members tried after each change. The tries grow if more than a quarter are affected. */
const SWEEP_FACTOR = 4;
