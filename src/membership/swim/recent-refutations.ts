/** Remembers who has refuted lately. That shows an intermittent fault, so verdicts need care. */
import type { SharedConfig } from '../contract/process-shared-data.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import { qualityOf } from '../members/quality.ts';

export class RecentRefutations {
  readonly #config: SharedConfig;
  #latestMs = -Infinity;
  /** Time of each alive member's last refutation, by slot. */
  #refutedAtMs: Map<number, number> | undefined;

  constructor(config: SharedConfig) {
    this.#config = config;
  }

  /** @param wasAccused true if the same instance was suspect or dead before */
  handleChange(now: number, slot: number, update: MemberUpdate, wasAccused: boolean): void {
    if (update.status !== 'alive') this.#refutedAtMs?.delete(slot);
    else if (wasAccused || qualityOf(update.info) === 'unsound') {
      this.#latestMs = now;
      (this.#refutedAtMs ??= new Map()).set(slot, now);
    }
  }

  /** True if any other member has refuted lately, so new suspicions may be false too. */
  castDoubt(now: number): boolean {
    return now - this.#latestMs < DOUBT_PERIODS * this.#config.probeIntervalMs;
  }

  /** True if this member has just refuted. */
  includes(slot: number, now: number): boolean {
    const sinceMs = now - (this.#refutedAtMs?.get(slot) ?? -Infinity);
    return sinceMs < HOLD_DOWN_PERIODS * this.#config.probeIntervalMs;
  }
}

/** A third of the shortest stable time, so that a lasting fault keeps its member unsound. */
const HOLD_DOWN_PERIODS = 20;
/** Two minutes by default, as long as a node counts its own refutations. */
const DOUBT_PERIODS = 120;
