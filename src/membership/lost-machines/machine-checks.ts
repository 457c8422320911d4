/**
 * An observer's side: pings a silent member and dials its port, five times per probe timeout.
 *
 * After each unanswered round it tells the other observers, and after `lostAfterMs` that notice
 * becomes a vote. The verdict needs the votes of all, so one answer to any of them prevents it.
 */
import { coverageMark, ROUNDING_MS, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import { isSameVersion } from '../members/merge-order.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';
import type { Prober } from '../swim/prober.ts';
import { LOST_VOTE_SEQ, SILENCE_REPORT_SEQ } from '../wire/sequence-numbers.ts';
import { MachineCheck } from './machine-check.ts';
import { noticeAbout, sendToObservers } from './notices.ts';
import { observersOf } from './observers.ts';
import { declareLost } from './verdict.ts';

export class MachineChecks {
  readonly #view: MembershipView;
  readonly #prober: Prober;
  readonly #pingSender: PingSender;
  /** By slot. Each has exactly one timer pending, and only that timer removes it. */
  readonly #checks = new Map<number, MachineCheck>();

  constructor(view: MembershipView, prober: Prober, pingSender: PingSender) {
    this.#view = view;
    this.#prober = prober;
    this.#pingSender = pingSender;
  }

  /** Starts a check if this node is one of the member's observers. */
  handleReport(env: MembershipEnv, from: Peer, slot: number, isVote: boolean): void {
    const { config, roster, selfSlot } = this.#view;
    const observers = observersOf(this.#view, slot);
    if (!observers.includes(selfSlot)) return;
    if (!this.#checks.has(slot)) {
      coverageMark('machine-check');
      const check = new MachineCheck(roster.info(slot)!, env.now, config.probeTimeoutMs);
      this.#checks.set(slot, check);
      this.#startRound(env, slot, check);
    }
    if (observers.includes(roster.slotOfPeer(from)))
      this.#checks.get(slot)!.handleNotice(env.now, from, isVote);
  }

  /** The member's process has sent something. */
  handleSignOfLife(slot: number): void {
    const check = this.#checks.get(slot);
    if (check !== undefined && check.state !== 'resting') check.state = 'stopped';
  }

  /** The member's kernel has accepted or refused a connection. */
  handleDialAnswer(slot: number): void {
    const check = this.#checks.get(slot);
    if (check?.state !== 'silent') return;
    coverageMark('machine-answered');
    check.state = 'paused';
  }

  /** Ends one round and begins the next. */
  handleTimer(env: MembershipEnv, slot: number): void {
    const { config, roster } = this.#view;
    const check = this.#checks.get(slot)!;
    const isCurrent = roster.isLive(slot) && isSameVersion(roster.info(slot), check.info);
    if (!isCurrent || check.state === 'resting') return void this.#checks.delete(slot);
    if (check.state === 'silent') this.#weighSilence(env, slot, check);
    if (!roster.isLive(slot)) return void this.#checks.delete(slot);
    if (check.state !== 'stopped') return this.#startRound(env, slot, check);
    // Without a rest, the observers' last notices would keep restarting each other's checks.
    check.state = 'resting';
    env.after(config.probeTimeoutMs, Timer.MachineCheck, slot);
  }

  #startRound(env: MembershipEnv, slot: number, { info, state }: MachineCheck): void {
    const { probeIntervalMs, probeTimeoutMs } = this.#view.config;
    this.#pingSender.repeatPing(env, info.peer, this.#view.nextSeq());
    if (state === 'silent') env.dial?.(info.peer, Timer.DialAnswer, slot);
    const delayMs = state === 'silent' ? probeTimeoutMs * ROUND_SHARE : probeIntervalMs;
    env.after(delayMs, Timer.MachineCheck, slot);
  }

  #weighSilence(env: MembershipEnv, slot: number, check: MachineCheck): void {
    const { config, massFailure, roster, selfSlot } = this.#view;
    const observers = observersOf(this.#view, slot);
    const others = observers.flatMap((one) => (one === selfSlot ? [] : roster.info(one)!.peer));
    const isUnanimous =
      observers.includes(selfSlot) && others.every((one) => check.isInTouch(env.now, one));
    if (!isUnanimous || check.probe?.state === 'acked' || massFailure.census.isAbsent(slot)) {
      check.state = 'stopped';
      return;
    }
    const leftMs = check.sinceMs + config.lostAfterMs - env.now;
    const isProbeDue = leftMs <= PROBE_LEAD_PERIODS * config.probeIntervalMs;
    if (isProbeDue && others.every((one) => check.hasReported(one))) this.#probe(env, slot, check);
    const isVote = leftMs <= ROUNDING_MS && this.#isSuspicionRipe(env.now, slot);
    if (isVote && others.every((one) => check.hasVoted(one)))
      return declareLost(env, this.#view, slot, env.self);
    const notice = noticeAbout(
      this.#view,
      env.now,
      slot,
      isVote ? LOST_VOTE_SEQ : SILENCE_REPORT_SEQ,
    );
    sendToObservers(env, this.#view, observers, notice);
  }

  /** Goes straight to the helpers, because direct pings have already failed. */
  #probe(env: MembershipEnv, slot: number, check: MachineCheck): void {
    if (check.probe !== undefined) return;
    check.probe = this.#prober.probes.open(env, slot, 'extra', -1);
    this.#prober.askHelpers(env, check.probe.seq);
  }

  /** True if a member that others can still reach has had time to refute. */
  #isSuspicionRipe(now: number, slot: number): boolean {
    const { config, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    if (suspicion === undefined || suspicions.lacksAccusers(suspicion)) return false;
    return now - suspicion.sinceMs >= config.probeTimeoutMs;
  }
}

/** Share of the probe timeout for one round: 100 ms by default. */
export const ROUND_SHARE = 0.2;
/** Time for the probe to fail, and for the suspicion to reach everyone before the verdict. */
const PROBE_LEAD_PERIODS = 2;
