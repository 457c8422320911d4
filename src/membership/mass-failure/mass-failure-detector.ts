/** Recognizes network faults that make many members look failed at once. */
import type { SharedConfig } from '../contract/process-shared-data.ts';
import type { MemberTable } from '../members/member-table.ts';

/** Infers a partition from the number of open suspicions. */
export class PartitionDetector {
  readonly #config: SharedConfig;
  /** Last time at which enough suspicions were open. */
  #seenMs = -Infinity;
  #comebackMs = -Infinity;

  constructor(config: SharedConfig) {
    this.#config = config;
  }

  /** Call it when a suspicion starts. */
  noteSuspects(now: number, suspects: number, live: number): void {
    const { adaptivePace, probeIntervalMs } = this.#config;
    const areMany = suspects >= Math.max(PARTITION_MIN, live * PARTITION_SHARE);
    const isCalm = now - this.#comebackMs >= COMEBACK_PERIODS * probeIntervalMs;
    if (adaptivePace && areMany && isCalm) this.#seenMs = now;
  }

  /**
   * Call it when a member refutes its death or a confirmed suspicion. The partition has healed, or
   * the suspects are only overloaded, so each needs a full check.
   */
  noteComeback(now: number): void {
    this.#comebackMs = now;
    this.#seenMs = -Infinity;
  }

  wasSeenSince(sinceMs: number): boolean {
    return this.#seenMs >= sinceMs;
  }

  /** Rounds a time up, so that the timers of many suspicions wake the process only once. */
  batched(atMs: number): number {
    const stepMs = this.#config.probeTimeoutMs;
    return this.#seenMs + Math.ceil((atMs - this.#seenMs) / stepMs) * stepMs;
  }
}

/**
 * The option `massRefusal`: if more than 10 % of the members refuse connections at once, a firewall
 * probably rejects them, so refusals count as timeouts.
 */
export class RejectingFirewallDetector {
  /** Time of the last refusal by slot, oldest first. */
  readonly #refusedAtMs = new Map<number, number>();

  noteRefusal(slot: number, now: number): void {
    this.#refusedAtMs.delete(slot);
    this.#refusedAtMs.set(slot, now);
  }

  isFirewallSuspected(now: number, roster: MemberTable): boolean {
    let members = roster.live;
    for (const [slot, atMs] of this.#refusedAtMs) {
      if (now - atMs > WINDOW_MS) this.#refusedAtMs.delete(slot);
      else if (!roster.isLive(slot)) members++; // It was declared dead because of the refusal.
    }
    return this.#refusedAtMs.size > Math.max(1, members * REFUSED_SHARE);
  }
}

/** Number and share of suspected members that indicate a partition. Fewer are cheap to check. */
export const PARTITION_MIN = 8;
const PARTITION_SHARE = 0.15;
/** Two minutes by default, which outlasts a merge of hundreds of overloaded members. */
const COMEBACK_PERIODS = 120;
const REFUSED_SHARE = 0.1;
/** All nodes notice a cut within this: their first probes across it end after 2 s. */
const WINDOW_MS = 10_000;
