/**
 * Answers "Is there better evidence than a timeout?", so that a crash is known within a second.
 *
 * - A refused connection is evidence, because the host answers and the process doesn't. If a helper
 *   is refused too, the probe fails before its period ends.
 * - The end of a watch (`watched-members.ts`) starts a probe immediately. After an orderly close,
 *   enough refusals make the suspicion very short. A firewall can refuse, but never closes so.
 */
import { coverageMark, isStreamed, ROUNDING_MS } from '../../core/index.ts';
import type { Peer, SendFailure } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import { isConclusive, type Accusation, type ProbeFailure } from '../members/accusation.ts';
import type { Accusers, CrashEvidence } from '../swim/advisers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { STREAM_AFTER, type PingRequestHandler } from '../swim/ping-request-handler.ts';
import type { Probe } from '../swim/probe.ts';
import type { Prober } from '../swim/prober.ts';
import { CONCLUSIVE_ACCUSERS, hasConclusiveAccusers } from '../swim/suspicion.ts';
import { FirewallDetector } from './firewall-detector.ts';

export class CrashDetector implements CrashEvidence {
  readonly #view: MembershipView;
  readonly #prober: Prober;
  readonly #pingRequests: PingRequestHandler;
  readonly #firewall: FirewallDetector | undefined;

  constructor(view: MembershipView, prober: Prober, pingRequests: PingRequestHandler) {
    this.#view = view;
    this.#prober = prober;
    this.#pingRequests = pingRequests;
    this.#firewall = view.config.massRefusal ? new FirewallDetector() : undefined;
  }

  // Evidence from the transport.

  /** Probes a member whose watch has ended. `isOrderly`: the other side closed it. */
  handleDisconnection(env: MembershipEnv, peer: Peer, isOrderly: boolean): void {
    if (!this.#view.isOtherMember(peer)) return;
    coverageMark('disconnected');
    const slot = this.#view.roster.slotOfPeer(peer);
    const probe = this.#prober.probes.open(env, slot, isOrderly ? 'after-close' : 'extra');
    this.#prober.ping(env, probe);
    if (isOrderly) this.#prober.sendStreamPing(env, probe.seq);
  }

  /**
   * Returns false if the failed send belongs to neither a probe nor an indirect ping.
   *
   * @param token 0 for a packet, otherwise the sequence number of a stream ping
   */
  handleSendFailure(env: MembershipEnv, peer: Peer, token: number, why: SendFailure): boolean {
    const { probes } = this.#prober;
    const probe = token === 0 ? probes.findByPeer(peer) : probes.find(token);
    const isHandled = probe !== undefined || token === 0 || this.#pingRequests.has(token);
    const failure = FAILURE_BY_REASON[why];
    if (failure === undefined) return isHandled; // It says nothing about the member.
    if (failure === 'refused' && isStreamed(this.#view.book.addressOf(peer))) {
      // A helper has no time for a second attempt.
      if (probe !== undefined) this.#handleRefusalWithoutUdp(env, probe);
    } else if (probe?.kind === 'after-close' && probe.helpers.length === 0) {
      this.#handleFailureAfterClose(env, probe, failure);
    } else if (token === 0) {
      if (probe !== undefined && failure === 'gone') this.#handleOtherInstance(env, probe);
      this.#pingRequests.handlePacketFailure(env, peer, failure);
    } else if (probe === undefined) {
      this.#pingRequests.handleStreamFailure(env, token, failure);
    } else {
      probe.failure = failure;
      this.weighReplies(env, probe);
    }
    return isHandled;
  }

  /** Ends the grace period of a proven probe. */
  handleRefusalTimeout(env: MembershipEnv, seq: number): void {
    const probe = this.#prober.probes.find(seq);
    if (probe === undefined || probe.state === 'acked') return;
    coverageMark('refusal');
    this.#prober.fail(env, probe);
  }

  // Questions from SWIM.

  helperCount({ kind }: Probe): number {
    const { helpers } = this.#view.config;
    const needsWitnesses = kind === 'after-close' && helpers > 0;
    return needsWitnesses ? Math.max(helpers, CONCLUSIVE_ACCUSERS - 1) : helpers;
  }

  weighReplies(env: MembershipEnv, probe: Probe): void {
    if (!probe.isOpen) return;
    const accusers = this.accusersOf(env.now, probe);
    if (this.#isCrashEvident(probe, accusers)) return this.#prober.fail(env, probe);
    if (probe.state === 'proven' || !hasProof(probe, accusers)) return;
    probe.state = 'proven';
    env.after(REFUSAL_GRACE_MS, Timer.RefusalTimeout, probe.seq);
  }

  accusersOf(now: number, probe: Probe): Accusers {
    const own = { by: this.#view.self.name, met: this.#credible(now, probe, probe.failure) };
    const helpers = probe.helpers.map(({ name, failure }) => {
      return { by: name, met: this.#credible(now, probe, failure) };
    });
    return [own, ...helpers.filter(({ met }) => isConclusive(met))];
  }

  handleFailedProbe(env: MembershipEnv, { kind, slot }: Probe, [own]: Accusers): void {
    const { config, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    if (kind !== 'after-close' || own.met !== 'refused' || suspicion === undefined) return;
    const durationMs = config.probeTimeoutMs * CLOSED_SUSPICION_SHARE * this.#prober.multiplier;
    if (env.now + durationMs >= suspicion.deadlineMs) return;
    if (!hasConclusiveAccusers(suspicion.update.accusers, suspicions.live)) return;
    coverageMark('crash-evident');
    suspicions.shorten(env, slot, suspicion, env.now + durationMs);
  }

  noteAccusers(now: number, slot: number, accusers: readonly Accusation[]): void {
    if (accusers.some(({ met }) => met === 'refused')) this.#firewall?.noteRefusal(slot, now);
  }

  distrustsRefusals(now: number): boolean {
    return this.#firewall?.isFirewallSuspected(now, this.#view.roster) ?? false;
  }

  /** True if enough helpers were refused after a close. They have already waited for a UDP ack. */
  #isCrashEvident(probe: Probe, accusers: Accusers): boolean {
    if (probe.kind !== 'after-close' || !probe.hasNack) return false;
    const refused = accusers.filter(({ met }) => met === 'refused');
    return hasConclusiveAccusers(refused, this.#view.suspicions.live);
  }

  /** Counts a refusal as a timeout if the port may never have been open, or a firewall sent it. */
  #credible(now: number, probe: Probe, failure: ProbeFailure | undefined): ProbeFailure {
    const { config, roster } = this.#view;
    if (failure === undefined || !config.refusal) return 'silence';
    if (failure !== 'refused') return failure;
    const streams = roster.info(probe.slot)?.streams;
    if (streams !== 'yes') return 'silence';
    return this.distrustsRefusals(now) ? 'silence' : failure;
  }

  /** Needs a second refusal: the listener may be closed briefly, and there is no other path. */
  #handleRefusalWithoutUdp(env: MembershipEnv, probe: Probe): void {
    const { refusal, streamProbe } = this.#view.config;
    if (probe.state === 'acked' || !refusal || !streamProbe) return;
    probe.firstRefusedAtMs ??= env.now;
    if (env.now - probe.firstRefusedAtMs >= SECOND_REFUSAL_MS - ROUNDING_MS) {
      coverageMark('refused-twice');
      probe.failure = 'refused';
      this.weighReplies(env, probe);
    } else {
      env.after(probe.firstRefusedAtMs + SECOND_REFUSAL_MS - env.now, Timer.StreamPing, probe.seq);
    }
  }

  /** Asks helpers only after a refusal, because proxies close watches too. */
  #handleFailureAfterClose(env: MembershipEnv, probe: Probe, failure: ProbeFailure): void {
    const before = probe.failure;
    probe.failure = failure;
    // The new instance announces itself, so a quick restart isn't a failure.
    if (failure === 'gone') probe.state = 'acked';
    else if (failure === 'refused') {
      if (before !== 'refused') this.#prober.askHelpers(env, probe.seq);
      this.weighReplies(env, probe);
    } else if (env.now - probe.sentAtMs < LISTENER_CLOSE_MS) {
      env.after(LISTENER_CLOSE_MS / 5, Timer.StreamPing, probe.seq);
    }
  }

  #handleOtherInstance(env: MembershipEnv, probe: Probe): void {
    if (probe.state === 'acked') return;
    coverageMark('gone');
    probe.failure = 'gone';
    // Only once: helpers may be gone and probed too, so each request would cause several more.
    if (probe.stage === 'direct') this.#prober.askHelpers(env, probe.seq);
    this.weighReplies(env, probe);
  }
}

/** An extra probe has no period to wait for, so any sign that this node can receive is enough. */
function hasProof(probe: Probe, [own, ...refusedHelpers]: Accusers): boolean {
  if (probe.kind === 'extra') return isConclusive(own.met) || probe.hasNack;
  return isConclusive(own.met) && (probe.helpers.length === 0 || refusedHelpers.length > 0);
}

const FAILURE_BY_REASON: Readonly<Record<SendFailure, ProbeFailure | undefined>> = {
  refused: 'refused',
  gone: 'gone',
  lost: 'silence',
  local: undefined,
};
/** Time between two attempts: longer than a process needs to reopen its listener. */
const SECOND_REFUSAL_MS = 500;
/** An exiting process closes its sockets in any order, so its listener may accept for a moment. */
const LISTENER_CLOSE_MS = 50;
/** Share of the probe timeout for a suspicion after a close: as long as the helpers have waited. */
const CLOSED_SUSPICION_SHARE = STREAM_AFTER;
/** Time for a live member with a closed port to answer the helpers' pings. */
const REFUSAL_GRACE_MS = 150;
