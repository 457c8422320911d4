/**
 * The `lostAfterMs` option. It tells a lost machine from a paused process, whose kernel still
 * accepts connections, and declares only the first one dead early.
 *
 * 1. A node whose ping or message goes unanswered pings once more, and then reports the silence to
 *    the member's observers (`observers.ts`).
 * 2. They ping and dial it, and vote after `lostAfterMs` without any answer (`machine-checks.ts`).
 * 3. Their verdict goes to all members immediately (`verdict.ts`).
 *
 * If the kernel answers, nothing here touches the suspicion, so a pause is judged as by default.
 */
import type { Peer } from '../../core/index.ts';
import type { MembershipEnv, SilenceReports } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';
import type { Prober } from '../swim/prober.ts';
import type { Ack, BaseMessage } from '../wire/messages.ts';
import { LOST_VERDICT_SEQ, LOST_VOTE_SEQ, SILENCE_REPORT_SEQ } from '../wire/sequence-numbers.ts';
import { MachineChecks, ROUND_SHARE } from './machine-checks.ts';
import { noticeAbout, sendToObservers } from './notices.ts';
import { observersOf } from './observers.ts';
import { handleVerdict } from './verdict.ts';

/** `settled`: the member has replied, or has been reported. */
type ReplyState = 'asked' | 'asked-again' | 'settled';

export class LostMachineDetector implements SilenceReports {
  readonly checks: MachineChecks;
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  /** By slot. Each has exactly one timer pending, and only that timer removes it. */
  readonly #awaited = new Map<number, ReplyState>();

  constructor(view: MembershipView, prober: Prober, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
    this.checks = new MachineChecks(view, prober, pingSender);
  }

  expectReply(env: MembershipEnv, peer: Peer): void {
    const { condition, roster } = this.#view;
    const slot = roster.slotOfPeer(peer);
    // Replies are late anyway on a node that is short of CPU, and more pings would add to that.
    if (!this.#awaited.has(slot) && condition.lagFactor === 1) this.#wait(env, slot, 'asked');
  }

  /** Call it for every message, before its updates are applied. */
  handleMessage(env: MembershipEnv, from: Peer, message: BaseMessage): void {
    const slot = this.#view.roster.slotOfPeer(from);
    if (this.#awaited.has(slot)) this.#awaited.set(slot, 'settled');
    this.checks.handleSignOfLife(slot);
    if (message.type === 'ack') this.#handleNotice(env, from, message);
  }

  handleReplyTimeout(env: MembershipEnv, slot: number): void {
    const { config, roster } = this.#view;
    const state = this.#awaited.get(slot);
    if (state === 'settled' || !roster.isLive(slot)) {
      this.#awaited.delete(slot);
    } else if (state === 'asked') {
      // Otherwise every lost packet would cost a check.
      this.#pingSender.repeatPing(env, roster.info(slot)!.peer, this.#view.nextSeq());
      this.#wait(env, slot, 'asked-again');
    } else {
      this.#report(env, slot);
      this.#wait(env, slot, 'settled', config.probeIntervalMs);
    }
  }

  #wait(
    env: MembershipEnv,
    slot: number,
    state: ReplyState,
    delayMs = this.#view.config.probeTimeoutMs * ROUND_SHARE,
  ): void {
    this.#awaited.set(slot, state);
    env.after(delayMs, Timer.ReplyTimeout, slot);
  }

  #report(env: MembershipEnv, slot: number): void {
    if (this.#view.massFailure.census.isAbsent(slot)) return;
    const notice = noticeAbout(this.#view, env.now, slot, SILENCE_REPORT_SEQ);
    sendToObservers(env, this.#view, observersOf(this.#view, slot), notice);
    this.checks.handleReport(env, env.self, slot, false);
  }

  #handleNotice(env: MembershipEnv, from: Peer, { seq, updates }: Ack): void {
    const info = updates[0]?.info;
    if (info === undefined || !this.#view.isOtherMember(info.peer)) return;
    if (seq === LOST_VERDICT_SEQ) return handleVerdict(env, this.#view, from, info);
    if (seq !== SILENCE_REPORT_SEQ && seq !== LOST_VOTE_SEQ) return;
    const slot = this.#view.roster.slotOfPeer(info.peer);
    this.checks.handleReport(env, from, slot, seq === LOST_VOTE_SEQ);
  }
}
