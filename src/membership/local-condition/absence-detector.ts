/**
 * Detects that this node was absent for longer than tombstones are kept. The other members have
 * then dropped their tombstones, so old entries of this node could resurrect dead members.
 *
 * - A paused process: a gap of the monotonic clock, checked at each event.
 * - A suspended machine: a jump of the wall clock, checked once a period.
 * - A long time without a message, once a period. Refused connections do not count as messages,
 *   because a firewall sends them, too.
 *
 * The check runs at each event, so it counts in small integers, which create no garbage.
 */
import type { MembershipEnv } from '../contract/env.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { HEALTH_SCORE_MAX } from '../swim/local-health.ts';
import type { ConditionMonitor } from './condition-monitor.ts';

export class AbsenceDetector {
  readonly #view: MembershipView;
  readonly #condition: ConditionMonitor;
  /** Time of the last event, in sixteenths of the limit. */
  #lastInterval = -1;
  /** Duration of an absence after which this node must rejoin; 0 without one. */
  #absentMs = 0;
  /** Number of messages at the last change, and its time in seconds. */
  #messagesSeen = 0;
  #lastMessageAt = 0;
  /** Wall clock minus monotonic clock, in seconds. */
  #wallClockLead = 0;

  constructor(view: MembershipView, condition: ConditionMonitor) {
    this.#view = view;
    this.#condition = condition;
  }

  start(env: MembershipEnv): void {
    this.checkGap(env);
    this.#lastMessageAt = seconds(env.now);
    this.#wallClockLead = seconds(env.wallMs - env.now);
  }

  /**
   * Returns the duration of a gap between events, if this node must rejoin because of it, else 0.
   */
  checkGap({ now }: MembershipEnv): number {
    const intervalMs = intervalMsFor(this.#view.config);
    const interval = (now / intervalMs) | 0;
    const intervals = interval - this.#lastInterval;
    if (intervals === 0) return this.#absentMs;
    const isFirst = this.#lastInterval < 0;
    this.#lastInterval = interval;
    if (!isFirst && intervals >= INTERVALS) this.#absentMs = (intervals - 1) * intervalMs;
    return this.#absentMs;
  }

  /** Returns the duration of a clock jump or of a silence, if it is too long, else 0. */
  checkSilence(env: MembershipEnv): number {
    const now = seconds(env.now);
    const lead = seconds(env.wallMs - env.now);
    const clockJump = (lead - this.#wallClockLead) | 0;
    this.#wallClockLead = lead;
    const { config, messagesReceived, roster } = this.#view;
    if (messagesReceived !== this.#messagesSeen || roster.live <= 1) {
      this.#messagesSeen = messagesReceived;
      this.#lastMessageAt = now;
    }
    const silence = (now - this.#lastMessageAt) | 0;
    if (silence > 1 && silence * 1000 >= CUT_OFF_PERIODS * config.probeIntervalMs) {
      this.#condition.quality.noteSilence(env.now, silence * 1000);
    }
    const absentMs = (Math.max(clockJump, silence) - 1) * 1000;
    return absentMs > config.tombstoneMs ? absentMs : 0;
  }

  /** Called when the node has cleared its member list and rejoins. */
  reset(env: MembershipEnv): void {
    this.#absentMs = 0;
    this.#lastMessageAt = seconds(env.now);
  }
}

function intervalMsFor({ tombstoneMs, probeIntervalMs }: SharedConfig): number {
  return Math.max(tombstoneMs, probeIntervalMs * QUIET_PERIODS, QUIET_MS) / INTERVALS;
}

/** Wraps around; differences stay correct. */
function seconds(ms: number): number {
  return Math.floor(ms / 1000) | 0;
}

/** Resolution: an absence is detected after 16 intervals, at the latest after 17. */
const INTERVALS = 16;
/** Longest pause between two events of a lone node, in probe periods. */
const QUIET_PERIODS = HEALTH_SCORE_MAX + 2;
/** Far above the longest pause of a node that has not joined yet. */
const QUIET_MS = 60_000;
/** A connected node receives two messages in each period. */
const CUT_OFF_PERIODS = 5;
