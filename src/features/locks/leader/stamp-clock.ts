/**
 * The time by which holders stamp their writes to the map, so that their own clocks can't put a
 * write ahead of those of later holders.
 *
 * It follows the leader's time and the map's stamps forward, but only with a write of the ledger.
 * So the next leader starts no lower, and a later lease begins after all stamps of an earlier one.
 */
import { SKEW_MS_MAX } from '../../../membership/list/cluster-clock.ts';
import { wholeMs } from '../contract/limits.ts';

export class StampClock {
  /** The time minus the steady clock: as confirmed, and as of the latest write. */
  #offsetMs: number;
  #writtenOffsetMs: number;
  #writtenMs: number;

  /** @param stampMs that of the inherited ledger */
  constructor(stampMs: number, now: number) {
    this.#offsetMs = this.#writtenOffsetMs = stampMs - now;
    this.#writtenMs = now;
  }

  timeMs(now: number): number {
    return wholeMs(now + this.#offsetMs);
  }

  /**
   * Returns the time for the ledger.
   *
   * @param timeMs the leader's time
   * @param mapMs the highest stamp in the map
   */
  beginWrite(now: number, timeMs: number, mapMs: number): number {
    const keptMs = now + this.#writtenOffsetMs - (now - this.#writtenMs) * SLEW;
    const stampMs = Math.min(Math.max(keptMs, timeMs, mapMs), timeMs + LEAD_MS_MAX);
    this.#writtenOffsetMs = stampMs - now;
    this.#writtenMs = now;
    return wholeMs(stampMs);
  }

  confirmWrite(): void {
    this.#offsetMs = this.#writtenOffsetMs;
  }
}

/** The rate at which it gives up a lead. Together with the drift, that's within `CLOCK_MARGIN`. */
const SLEW = 0.005;
/** Members whose clocks are half a minute behind still accept such a stamp. */
const LEAD_MS_MAX = SKEW_MS_MAX - 30_000;
