/**
 * Failure detection: this node probes one member each period.
 *
 * - SWIM (Das, Gupta, Motivala 2002): a ping; after a timeout, ping requests to k helpers; without
 *   an ack until the end of the period, a suspicion.
 * - Lifeguard (Dadgar, Phillips, Currey 2017): period and timeout grow with the local health score;
 *   helpers send a nack, which shows that the helper itself is reachable.
 * - memberlist: a ping over a stream, in parallel with the helpers.
 * - A second ping goes with it, because the kernel repeats a lost SYN only after the period.
 * - A refused stream is evidence of a crash, because the host answers and the process does not. If
 *   a helper is refused too, the suspicion starts before the end of the period.
 * - The end of a watch starts a probe at once. After an orderly close, enough refusals make the
 *   suspicion very short. A firewall that rejects gives refusals, too, but never such a close.
 * - After a failure, more members are probed at once, because many may have crashed together.
 */
import { hasOnlyTimeouts, isConclusive } from '../members/accusation.ts';
import type { ProbeFailure } from '../members/accusation.ts';
import { coverageMark, ROUNDING_MS, isStreamed } from '../../core/index.ts';
import type { Peer, SendFailure } from '../../core/index.ts';
import type { Probe, ProbeHelper } from './probe.ts';
import { accusersOf, expectsTimeout, isCrashEvident } from '../crash-evidence/crash-detector.ts';
import { isRefusalConfirmed, isSettled, provenFailure } from '../crash-evidence/crash-detector.ts';
import { OpenProbes } from './open-probes.ts';
import type { PingSender } from './ping-sender.ts';
import type { ProtocolCounters } from '../contract/counters.ts';
import type { Nack } from '../wire/messages.ts';
import type { ProbeAnswer, ProbeRecord, ProbeRecords } from './probe-records.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { STREAM_AFTER, type PingRequestHandler } from './ping-request-handler.ts';
import { CONCLUSIVE_ACCUSERS } from './suspicion.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from './membership-view.ts';

export class Prober {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  readonly #pingRequests: PingRequestHandler;
  readonly #probes: OpenProbes;
  /** The last failed probe without any reply, until the pings that follow it time out. */
  #unexplained: Probe | undefined;
  #pingsSent = 0;
  #pingsAnswered = 0;
  /** Created on the first failed ping. */
  #rare: ReturnType<typeof newRareProbeCounters> | undefined;
  #records: ProbeRecords | undefined;

  constructor(view: MembershipView, pingSender: PingSender, pingRequests: PingRequestHandler) {
    this.#view = view;
    this.#pingSender = pingSender;
    this.#pingRequests = pingRequests;
    this.#probes = new OpenProbes(view);
  }

  get counts(): ProtocolCounters['probes'] {
    const direct = { sent: this.#pingsSent, answered: this.#pingsAnswered };
    const { indirect, stream, failed } = this.#rareCounters;
    return {
      direct,
      indirect: { ...indirect },
      stream: { ...stream },
      failed: { ...failed },
      roundTrips: this.#records?.roundTrips,
    };
  }

  enableRecords(records: ProbeRecords): void {
    this.#records ??= records;
  }

  recordFor(slot: number, peer: Peer): ProbeRecord | undefined {
    return this.#records?.get(slot, peer);
  }

  /** Starts at a random phase, so that nodes started together do not probe together. */
  start(env: MembershipEnv): void {
    this.#schedulePeriod(env, env.random.float() * this.#view.config.probeIntervalMs);
  }

  cancelProbes(): void {
    this.#probes.clear();
  }

  /** Ends one period and begins the next. */
  startPeriod(env: MembershipEnv): void {
    const { config, health } = this.#view;
    const lateMs = env.now - this.#view.beatMs;
    const paused = config.pauseGuard && lateMs > config.probeTimeoutMs;
    if (paused) {
      coverageMark('pause-guard');
      this.#view.counters.held.paused++;
      this.#view.quality.handlePause(env, lateMs);
    } else {
      this.#finishProbe(env);
    }
    this.#probes.endPeriod(env.now - EXTRA_PROBE_PERIODS * config.probeIntervalMs);
    this.#view.broadcasts.noteLag(lateMs, this.#view.roster.live);
    const multiplier = Math.max(health.multiplier, this.#lagFactor);
    this.#startProbe(env, this.#probes.open(env), multiplier);
    this.#schedulePeriod(env, config.probeIntervalMs * multiplier);
  }

  /** Probes the successor in the ring, if a member was suspected a moment ago. */
  sweep(env: MembershipEnv): void {
    if (this.#lagFactor > 1) return;
    this.#startProbe(env, this.#probes.openSweep(env));
  }

  /** Probes a member whose watch has ended. `isOrderly`: the other side has closed it. */
  probeDisconnected(env: MembershipEnv, peer: Peer, isOrderly: boolean): void {
    const probe = this.#probes.openExtra(env, peer);
    if (probe === undefined) return;
    coverageMark('disconnected');
    probe.followsClose = isOrderly;
    this.#startProbe(env, probe);
    if (isOrderly) this.sendStreamPing(env, probe.seq);
  }

  /** Asks helpers after the ping timeout; a stream ping follows soon. */
  startIndirectProbe(env: MembershipEnv, seq: number): void {
    const probe = this.#probes.find(seq);
    if (probe === undefined || !probe.isOpen) return;
    if (probe.stage !== 'direct' && !probe.isExtra) return;
    const { config, roster } = this.#view;
    const { peer } = probe.info;
    if (roster.info(probe.slot)?.peer !== peer) return; // It restarted or moved.
    if (probe.isExtra) this.#widenSearch(env, probe);
    // A node that receives nothing at all does not bother others with its extra probes.
    if (probe.isExtra && probe.receivedBefore === this.#view.receivedCount) return;
    if (isSettled(this.#view, probe)) return this.#probes.drop(probe);
    coverageMark('indirect-probe');
    probe.stage = 'indirect';
    const asked: ProbeHelper[] = [];
    probe.helpers = asked;
    const needsMore = probe.followsClose && config.helpers > 0;
    const count = Math.max(config.helpers, needsMore ? CONCLUSIVE_ACCUSERS - 1 : 0);
    const slots = this.#view.pickNear(count, env.random, probe.slot);
    this.#view.includeLastSender(slots, probe.slot);
    for (const slot of slots) {
      const helper = roster.info(slot);
      if (helper === undefined) continue;
      this.#rareCounters.indirect.sent++;
      const { name, peer: to } = helper;
      asked.push({ name, peer: to, askedAtMs: env.now, failure: undefined, tookMs: undefined });
      const updates = this.#view.takeBroadcasts('ping-request');
      env.send(to, { type: 'ping-request', seq, target: peer, updates });
    }
    if (config.streamProbe) env.after(config.probeTimeoutMs * STREAM_AFTER, Timer.StreamPing, seq);
    // A lost NACK would end an extra probe without a result.
    if (probe.isExtra) env.after(config.probeIntervalMs, Timer.PingTimeout, seq);
  }

  /**
   * Sends a stream ping, for a probe of this node or of another one. It waits until most helpers
   * would have answered, so that packet loss alone opens few streams.
   */
  sendStreamPing(env: MembershipEnv, seq: number): void {
    const probe = this.#probes.find(seq);
    if (probe === undefined) {
      this.#pingRequests.sendStreamPing(env, seq);
      return;
    }
    if (probe.isAnswered || this.#view.roster.info(probe.slot)?.peer !== probe.info.peer) return;
    coverageMark('stream-probe');
    this.#rareCounters.stream.sent++;
    if (probe.stage === 'indirect' && !probe.isExtra) this.#sendSecondPing(env, probe);
    probe.stage = 'stream';
    this.#pingSender.sendStreamPing(env, probe.info.peer, probe.streamSeq);
  }

  handleRefusalTimeout(env: MembershipEnv, seq: number): void {
    const probe = this.#probes.find(seq);
    if (probe === undefined || probe.isAnswered) return;
    coverageMark('refusal');
    this.#suspectTarget(env, probe);
  }

  /** Returns false if the ack belongs to neither a probe nor an indirect ping. */
  handleAck(env: MembershipEnv, from: Peer, seq: number): boolean {
    const probe = this.#probes.find(seq);
    if (probe !== undefined) {
      if (!probe.isAnswered) this.#completeProbe(env, probe, from, seq);
      return true;
    }
    return this.#pingRequests.handleAck(env, seq);
  }

  handleNack(env: MembershipEnv, from: Peer, nack: Nack): void {
    const probe = this.#probes.find(nack.seq);
    const helper = probe?.helpers.find(({ peer }) => peer === from);
    if (probe === undefined || helper === undefined) return;
    coverageMark('nack');
    helper.tookMs ??= env.now - helper.askedAtMs;
    if (helper.failure === undefined || isConclusive(nack.failure)) helper.failure = nack.failure;
    this.#checkProof(env, probe);
  }

  /** Returns false if the failed send belongs to neither a probe nor an indirect ping. */
  handleSendFailure(env: MembershipEnv, peer: Peer, token: number, why: SendFailure): boolean {
    const probe = token === 0 ? this.#probes.findByPeer(peer) : this.#probes.find(token);
    const isHandled = probe !== undefined || token === 0 || this.#pingRequests.has(token);
    const failure = FAILURE_BY_REASON[why];
    if (failure === undefined) return isHandled; // It says nothing about the member.
    if (failure === 'refused' && isStreamed(this.#view.book.addressOf(peer))) {
      // A helper has no time for a second attempt.
      if (probe !== undefined) this.#handleRefusal(env, probe);
    } else if (probe?.followsClose === true && probe.helpers.length === 0) {
      this.#handleFailureAfterClose(env, probe, failure);
    } else if (token !== 0 && probe !== undefined) {
      probe.failure = failure;
      this.#checkProof(env, probe);
    } else if (token !== 0) {
      this.#pingRequests.handleStreamFailure(env, token, failure);
    } else {
      if (probe !== undefined && !probe.isAnswered && failure === 'gone') {
        coverageMark('gone');
        probe.failure = failure;
        // Only once: helpers may be gone and probed too, so each request would cause several more.
        if (probe.stage === 'direct') this.startIndirectProbe(env, probe.seq);
        this.#checkProof(env, probe);
      }
      this.#pingRequests.handlePacketFailure(env, peer, failure);
    }
    return isHandled;
  }

  /**
   * Handles a refusal by a member that only TCP reaches. It counts after a second refusal, because
   * the member cannot answer in another way, and its listener may be closed for a moment.
   */
  #handleRefusal(env: MembershipEnv, probe: Probe): void {
    const { refusal, streamProbe } = this.#view.config;
    if (probe.isAnswered || !refusal || !streamProbe) return;
    probe.firstRefusedAtMs ??= env.now;
    if (env.now - probe.firstRefusedAtMs >= SECOND_REFUSAL_MS - ROUNDING_MS) {
      coverageMark('refused-twice');
      probe.failure = 'refused';
      this.#checkProof(env, probe);
    } else {
      env.after(probe.firstRefusedAtMs + SECOND_REFUSAL_MS - env.now, Timer.StreamPing, probe.seq);
    }
  }

  /** Asks helpers only after a refusal, because proxies close watches, too. */
  #handleFailureAfterClose(env: MembershipEnv, probe: Probe, failure: ProbeFailure): void {
    const before = probe.failure;
    probe.failure = failure;
    // The new instance announces itself, so a quick restart is no failure.
    if (failure === 'gone') probe.isAnswered = true;
    else if (failure === 'refused') {
      if (before !== 'refused') this.startIndirectProbe(env, probe.seq);
      this.#checkProof(env, probe);
    } else if (env.now - probe.sentAtMs < LISTENER_CLOSE_MS) {
      env.after(LISTENER_CLOSE_MS / 5, Timer.StreamPing, probe.seq);
    }
  }

  #sendSecondPing(env: MembershipEnv, probe: Probe): void {
    this.#pingsSent++;
    probe.secondPing = { seq: this.#view.nextSeq(), sentAtMs: env.now };
    this.#pingSender.repeatPing(env, probe.info.peer, probe.secondPing.seq);
  }

  #schedulePeriod(env: MembershipEnv, delayMs: number): void {
    this.#view.beatMs = env.now + delayMs;
    env.after(delayMs, Timer.ProbePeriod);
  }

  /** Returns false if there is no member to probe. */
  #startProbe(env: MembershipEnv, probe: Probe | undefined, multiplier = 1): boolean {
    if (probe === undefined) return false;
    this.#pingsSent++;
    this.#pingSender.sendPing(env, probe.info.peer, probe.seq);
    env.after(this.#view.config.probeTimeoutMs * multiplier, Timer.PingTimeout, probe.seq);
    return true;
  }

  /**
   * Probes more members after a failure. If more than a quarter of the members have crashed, each
   * failure leads to more than one other, so the number of probes grows quickly. Without any reply,
   * probably most members have crashed, or this node is cut off: the pings find a live helper.
   */
  #followUp(env: MembershipEnv, cause: Probe): void {
    const hasReply = isConclusive(cause.failure ?? 'silence') || cause.hasNack;
    this.#unexplained = hasReply ? undefined : cause;
    // Only relays probe other zones, so each must find out by itself if the zone is lost.
    const isRemote = this.#view.zones?.isWatchedByRelay(cause.slot) === true;
    const count = hasReply ? EXTRA_PROBES : SEARCH_PROBES;
    this.#startExtraProbes(env, cause, isRemote ? EXTRA_PROBES_MAX : count);
  }

  /** Probes many more members if few of the first ones answered, because few share the work. */
  #widenSearch(env: MembershipEnv, timedOut: Probe): void {
    const cause = this.#unexplained;
    if (cause?.receivedBefore !== timedOut.receivedBefore) return;
    this.#unexplained = undefined;
    if (this.#probes.extraCount >= SEARCH_PROBES * SEARCH_FAILED_SHARE)
      this.#startExtraProbes(env, cause, EXTRA_PROBES_MAX);
  }

  #startExtraProbes(env: MembershipEnv, cause: Probe, count: number): void {
    if (this.#lagFactor > 1) return;
    for (let left = Math.min(count, EXTRA_PROBES_MAX - this.#probes.extraCount); left > 0; left--) {
      if (!this.#startProbe(env, this.#probes.open(env, cause))) return;
    }
  }

  #completeProbe(env: MembershipEnv, probe: Probe, from: Peer, seq: number): void {
    // Many extra probes at once would reset the score of a slow node.
    if (!probe.isExtra) this.#view.health.applyDelta(-1);
    probe.isAnswered = true;
    let path: ProbeAnswer = 'direct';
    let via: string | undefined;
    if (probe.streamSeq === seq) {
      path = 'stream';
      this.#rareCounters.stream.answered++;
    } else if (from !== probe.info.peer) {
      path = 'indirect';
      via = probe.helpers.find(({ peer }) => peer === from)?.name;
      this.#rareCounters.indirect.answered++;
    } else {
      this.#pingsAnswered++;
    }
    const { sentAtMs } = probe.secondPing?.seq === seq ? probe.secondPing : probe;
    this.#recordResult(env, probe, path, env.now - sentAtMs, via);
    if (path === 'stream') this.#view.packetChecks?.check(env, probe.info.peer);
    if (path === 'indirect') this.#view.packetChecks?.handleLostPing(env, probe.info.peer);
  }

  #recordResult(
    env: MembershipEnv,
    probe: Probe,
    path: ProbeAnswer | ProbeFailure,
    tookMs: number,
    via?: string,
  ): void {
    this.#records?.add(probe.slot, probe.info.peer, { at: env.wallMs, path, via, tookMs });
    this.#view.roster.onChange?.(probe.slot);
  }

  /** Suspects the member if the period ended without an ack. */
  #finishProbe(env: MembershipEnv): void {
    const probe = this.#probes.regular;
    if (probe === undefined || probe.isAnswered) return;
    const { config, health, roster } = this.#view;
    // A suspected helper has probably crashed.
    const asked = probe.helpers.filter(
      ({ failure, peer }) =>
        failure !== undefined || roster.status(roster.slotOfPeer(peer)) === 'alive',
    ).length;
    // Helpers without any reply indicate that this node is the one with the problem.
    health.applyDelta(config.nacks && asked > 0 ? asked - probe.nackCount : 1);
    this.#suspectTarget(env, probe);
  }

  /** Schedules the suspicion as soon as there is enough evidence. */
  #checkProof(env: MembershipEnv, probe: Probe): void {
    if (probe.isAnswered) return;
    if (isCrashEvident(this.#view, env.now, probe)) return this.#suspectTarget(env, probe);
    if (probe.hasProof) return;
    const isRefused = isConclusive(provenFailure(this.#view, env.now, probe, probe.failure));
    probe.hasProof =
      probe.isExtra && !probe.followsClose
        ? isRefused || probe.hasNack
        : isRefused && isRefusalConfirmed(this.#view, env.now, probe);
    if (probe.hasProof) env.after(REFUSAL_GRACE_MS, Timer.RefusalTimeout, probe.seq);
  }

  #suspectTarget(env: MembershipEnv, probe: Probe): void {
    const { config, health, roster, suspicions } = this.#view;
    if (probe.hasSuspected || roster.info(probe.slot)?.peer !== probe.info.peer) return;
    probe.hasSuspected = true;
    const accusers = accusersOf(this.#view, env.now, probe);
    const [{ met }] = accusers;
    this.#rareCounters.failed[met]++;
    const rttMs = this.recordFor(probe.slot, probe.info.peer)?.rttMs;
    const path = probe.path(env.now, rttMs, health.score);
    this.#recordResult(env, probe, met, path.tookMs);
    // A refusal, or the known fault of the target, explains a single failure.
    const isExplained = isConclusive(met) ? suspicions.size < 2 : roster.isUnsound(probe.slot);
    if (!isExplained) this.#view.quality.handleFailedProbe(env, probe);
    if (hasOnlyTimeouts(accusers) && expectsTimeout(this.#view, env.now, probe)) return;
    this.#view.suspectMember(env, probe.slot, accusers, path);
    if (probe.followsClose && met === 'refused') {
      const factor = Math.max(health.multiplier, this.#lagFactor);
      suspicions.shorten(env, probe.slot, config.probeTimeoutMs * CLOSED_SUSPICION_SHARE * factor);
    }
    if (probe === this.#probes.sweep) this.#startProbe(env, this.#probes.openSuccessor(env));
    this.#followUp(env, probe);
  }

  /** Probes slow down half as much as gossip, so one late timer does not affect them. */
  get #lagFactor(): number {
    return this.#view.broadcasts.lagFactor >> 1;
  }

  get #rareCounters(): ReturnType<typeof newRareProbeCounters> {
    return (this.#rare ??= newRareProbeCounters());
  }
}

/** Counters that mostly stay zero. */
function newRareProbeCounters() {
  return {
    indirect: { sent: 0, answered: 0 },
    stream: { sent: 0, answered: 0 },
    failed: { silence: 0, refused: 0, gone: 0 },
  };
}

const FAILURE_BY_REASON: Readonly<Record<SendFailure, ProbeFailure | undefined>> = {
  refused: 'refused',
  gone: 'gone',
  lost: 'silence',
  local: undefined,
};
/** Extra probes after a failure with a reply. */
const EXTRA_PROBES = 4;
/** The same without a reply. In an even partition, an eighth of all probes fail that way. */
const SEARCH_PROBES = 12;
/** In an even partition, one search in 50 leaves this share of its pings unanswered. */
const SEARCH_FAILED_SHARE = 0.8;
/** Extra probes at a time. */
const EXTRA_PROBES_MAX = 128;
/** Time for an extra probe to ask helpers twice. */
const EXTRA_PROBE_PERIODS = 3;
/** Time between two attempts: longer than a process needs to open its listener again. */
const SECOND_REFUSAL_MS = 500;
/** An ending process closes its sockets in any order, so its listener may accept for a moment. */
const LISTENER_CLOSE_MS = 50;
/** Share of the probe timeout for a suspicion after a close: as long as the helpers have waited. */
const CLOSED_SUSPICION_SHARE = STREAM_AFTER;
/** Time for a live member with a closed port to answer the pings of helpers. */
const REFUSAL_GRACE_MS = 150;
