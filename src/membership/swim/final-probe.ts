/**
 * Turns a suspicion into a death at its deadline.
 *
 * Before that, the member gets a final probe. The death is postponed if this node itself was paused
 * or cut off, or if accusers are missing.
 */
import { hasConclusiveAccusers } from './suspicion.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import { coverageMark, ROUNDING_MS } from '../../core/index.ts';
import type { PingSender } from './ping-sender.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { Suspicion } from './suspicions.ts';
import type { MembershipView } from './membership-view.ts';

export class SuspicionTimeoutHandler {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  /**
   * Sends the final probe, one probe timeout before the deadline. Repeats its ping while suspicions
   * are doubtful: a broken member causes so many false ones that a single ping would be lost.
   */
  handleFinalProbe(env: MembershipEnv, slot: number): void {
    const { suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    const dueMs = suspicion === undefined ? -Infinity : this.#nextPingMs(suspicion);
    if (!suspicions.finalProbes.isDue(env, slot, dueMs) || suspicion === undefined) return;
    const isDoubtful = this.#view.config.doubt && suspicions.areDoubtful(env.now);
    if (suspicion.receivedAtFinalProbe === undefined) {
      if (this.#leavesProbeToOthers(env, slot, suspicion)) {
        const delayMs = (suspicions.minMs / 2) * this.#view.broadcasts.lagFactor;
        return suspicions.defer(env, slot, suspicion, delayMs);
      }
      this.#sendFinalProbe(env, suspicion);
    } else if (isDoubtful && suspicion.repeatedPings < REPEATED_PINGS) {
      coverageMark('final-ping-repeated');
      suspicion.repeatedPings++;
      this.#pingSender.repeatPing(env, suspicion.update.info.peer, this.#view.nextSeq());
    }
    if (isDoubtful && suspicion.repeatedPings < REPEATED_PINGS)
      suspicions.finalProbes.set(env, slot, this.#nextPingMs(suspicion));
  }

  handleSuspicionTimeout(env: MembershipEnv, slot: number): void {
    const { suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    if (!suspicions.timeouts.isDue(env, slot, suspicion?.deadlineMs ?? -Infinity)) return;
    if (suspicion === undefined) return;
    const delayMs = this.#necessaryDelayMs(env, slot, suspicion);
    if (delayMs === 0) {
      this.#view.declareDead(env, slot);
    } else {
      suspicion.deadlineMs = env.now + delayMs;
      suspicions.timeouts.set(env, slot, suspicion.deadlineMs);
    }
  }

  /** In a partition, a few members probe each suspect. The others wait for their verdict, once. */
  #leavesProbeToOthers({ random }: MembershipEnv, slot: number, suspicion: Suspicion): boolean {
    const { suspicions } = this.#view;
    if (suspicion.deferredMs > 0 || suspicion.isReportedDead) return false;
    return suspicions.isPartitioned(slot) && random.below(suspicions.live) >= PROBERS;
  }

  #nextPingMs({ deadlineMs, receivedAtFinalProbe, repeatedPings }: Suspicion): number {
    const sent = receivedAtFinalProbe === undefined ? 0 : 1 + repeatedPings;
    return deadlineMs - this.#view.config.probeTimeoutMs * (1 - sent * REPEAT_SHARE);
  }

  /** Returns by how much the death must be postponed, 0 if not. */
  #necessaryDelayMs(env: MembershipEnv, slot: number, suspicion: Suspicion): number {
    const { broadcasts, config, counters, roster, suspicions } = this.#view;
    if (config.pauseGuard && env.now - suspicion.deadlineMs > config.probeTimeoutMs) {
      // This node was paused at the deadline, and may have missed a refutation.
      coverageMark('pause-guard');
      counters.held.paused++;
      this.#sendFinalProbe(env, suspicion);
      suspicion.followsSilence = false; // This wait is long enough.
      return 2 * config.probeTimeoutMs;
    }
    const mayBeCutOff = config.lastQuestion && roster.live > 2;
    const cutOffMs = mayBeCutOff ? this.#cutOffDelayMs(env, suspicion) : 0;
    if (cutOffMs > 0) {
      coverageMark('deaf');
      counters.held.deaf++;
      this.#sendFinalProbe(env, suspicion);
      this.#pingLastSender(env);
      return cutOffMs;
    }
    const dueMs = suspicion.sinceMs + suspicions.durationMs(env.now, suspicion.update);
    if (suspicions.isFirewallSuspected(env.now) && env.now < dueMs - ROUNDING_MS) {
      coverageMark('mass-refusal');
      return dueMs - env.now;
    }
    if (suspicions.lacksAccusers(suspicion)) {
      coverageMark('too-few-accusers');
      suspicion.awaitsAccusers = true;
      // Broadcasts again, because accusers may have been lost with members that are dead now.
      broadcasts.push(env, slot, suspicion.update);
      return config.probeIntervalMs;
    }
    return 0;
  }

  /**
   * Returns a delay if this node was probably cut off or starved during the final probe.
   *
   * - Nothing was received since: the death waits, at most for as long as the suspicion has lasted.
   * - A silence has ended since: the ping may have left only now, so its ack needs more time.
   */
  #cutOffDelayMs(env: MembershipEnv, suspicion: Suspicion): number {
    const { config, receivedCount } = this.#view;
    if (suspicion.receivedAtFinalProbe !== receivedCount) {
      const { followsSilence, update } = suspicion;
      return followsSilence && hasOnlyTimeouts(update.accusers) ? config.probeTimeoutMs : 0;
    }
    suspicion.postponedUntilMs ??= env.now + (env.now - suspicion.sinceMs);
    return env.now < suspicion.postponedUntilMs ? config.probeIntervalMs : 0;
  }

  /** If other members are few, only a ping shows quickly that this node is not cut off. */
  #pingLastSender(env: MembershipEnv): void {
    const { lastSender, roster } = this.#view;
    if (roster.isLivePeer(lastSender)) {
      this.#pingSender.sendPing(env, lastSender, this.#view.nextSeq());
    }
  }

  #sendFinalProbe(env: MembershipEnv, suspicion: Suspicion): void {
    coverageMark('last-question');
    const { receivedCount } = this.#view;
    const receivedBefore = suspicion.receivedAtFinalProbe ?? suspicion.receivedAtStart;
    suspicion.followsSilence = receivedCount === receivedBefore;
    suspicion.receivedAtFinalProbe = receivedCount;
    const { peer } = suspicion.update.info;
    const seq = this.#view.nextSeq();
    this.#pingSender.sendPing(env, peer, seq);
    // Enough accusers found the port closed: another stream would be refused, too.
    const isRefused = hasConclusiveAccusers(suspicion.update.accusers, this.#view.suspicions.live);
    // In a very short suspicion, only that refusal shows that this node is not cut off.
    const needsStream = suspicion.followsClose || (!isRefused && this.#isDialler(env));
    if (this.#view.config.streamProbe && needsStream)
      this.#pingSender.sendStreamPing(env, peer, seq);
  }

  /**
   * Every member sends a final probe, so a connection from each would flood a paused process. One
   * is enough to make a suspect that only TCP reaches refute.
   */
  #isDialler({ random }: MembershipEnv): boolean {
    const others = this.#view.roster.live - 1;
    return others <= DIALLERS || random.below(others) < DIALLERS;
  }
}

/** Expected number of members whose final probe opens a connection. None does in 1 of 3,000. */
const DIALLERS = 8;
/** Expected number of members that send a final probe across a partition without waiting. */
const PROBERS = 8;
/** At 5 % loss, one final probe in a million loses all six round trips. */
const REPEATED_PINGS = 5;
/** Share of the probe timeout between two pings. It leaves half of the timeout for the last ack. */
const REPEAT_SHARE = 0.1;
