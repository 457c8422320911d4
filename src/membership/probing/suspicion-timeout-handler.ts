/**
 * Turns a suspicion into a death at its deadline.
 *
 * Before that, the member gets a final probe. The death is postponed if this node itself was paused
 * or cut off, or if accusers are missing.
 */
import { hasConclusiveAccusers } from './suspicion-timeout.ts';
import { coverageMark, ROUNDING_MS } from '../../core/index.ts';
import type { PingSender } from './ping-sender.ts';
import type { MembershipEnv } from '../env.ts';
import type { Suspicion } from '../members/suspicions.ts';
import type { MembershipView } from '../members/membership-view.ts';

export class SuspicionTimeoutHandler {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  /** Sends the final probe, one probe timeout before the deadline. */
  handleFinalProbe(env: MembershipEnv, slot: number): void {
    const { config, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    const dueMs = (suspicion?.deadlineMs ?? -Infinity) - config.probeTimeoutMs;
    if (!suspicions.finalProbes.isDue(env, slot, dueMs)) return;
    if (suspicion !== undefined && suspicion.receivedAtFinalProbe === undefined) {
      this.#sendFinalProbe(env, suspicion);
    }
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

  /** Returns by how much the death must be postponed, 0 if not. */
  #necessaryDelayMs(env: MembershipEnv, slot: number, suspicion: Suspicion): number {
    const { broadcasts, config, counters, roster, suspicions } = this.#view;
    if (config.pauseGuard && env.now - suspicion.deadlineMs > config.probeTimeoutMs) {
      // This node was paused at the deadline, and may have missed a refutation.
      coverageMark('pause-guard');
      counters.held.paused++;
      this.#sendFinalProbe(env, suspicion);
      return 2 * config.probeTimeoutMs;
    }
    if (config.lastQuestion && roster.live > 2 && this.#isCutOff(env, suspicion)) {
      coverageMark('deaf');
      counters.held.deaf++;
      this.#sendFinalProbe(env, suspicion);
      this.#pingLastSender(env);
      return config.probeIntervalMs;
    }
    const { accusers } = suspicion.update;
    const dueMs = suspicion.sinceMs + suspicions.durationMs(env.now, suspicion.update);
    if (suspicions.isFirewallSuspected(env.now) && env.now < dueMs - ROUNDING_MS) {
      coverageMark('mass-refusal');
      return dueMs - env.now;
    }
    // Does not wait for suspected members, because their accusations may not arrive.
    if (accusers.length < Math.min(config.accusers, roster.live - suspicions.size)) {
      coverageMark('too-few-accusers');
      suspicion.awaitsAccusers = true;
      // Broadcasts again, because accusers may have been lost with members that are dead now.
      broadcasts.push(env, slot, suspicion.update);
      return config.probeIntervalMs;
    }
    return 0;
  }

  /**
   * True if nothing was received since the final probe. This node is then probably cut off, so the
   * death is postponed, at most for as long as the suspicion has lasted.
   */
  #isCutOff(env: MembershipEnv, suspicion: Suspicion): boolean {
    if (suspicion.receivedAtFinalProbe !== this.#view.receivedCount) return false;
    suspicion.postponedUntilMs ??= env.now + (env.now - suspicion.sinceMs);
    return env.now < suspicion.postponedUntilMs;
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
    suspicion.receivedAtFinalProbe = this.#view.receivedCount;
    const { peer } = suspicion.update.info;
    const seq = this.#view.nextSeq();
    this.#pingSender.sendPing(env, peer, seq);
    // Enough accusers found the port closed: another stream would be refused, too.
    const isConclusive = hasConclusiveAccusers(
      suspicion.update.accusers,
      this.#view.suspicions.live,
    );
    // In a very short suspicion, only that refusal shows that this node is not cut off.
    if (this.#view.config.streamProbe && (!isConclusive || suspicion.followsClose))
      this.#pingSender.sendStreamPing(env, peer, seq);
  }
}
