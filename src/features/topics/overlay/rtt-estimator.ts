/**
 * Estimates the round trip time and the retransmission timeout of a link (RFC 6298). The minimum
 * timeout is shorter than there, because links acknowledge within a few milliseconds.
 */
export class RttEstimator {
  /** Undefined before the first sample. */
  smoothedMs: number | undefined;
  #variationMs = 0;

  addSample(sampleMs: number): void {
    const sample = Math.max(0, sampleMs);
    if (this.smoothedMs === undefined) {
      this.smoothedMs = sample;
      this.#variationMs = sample / 2;
      return;
    }
    const error = sample - this.smoothedMs;
    this.#variationMs += (Math.abs(error) - this.#variationMs) / 4;
    this.smoothedMs += error / 8;
  }

  /** Timeout without the variation, which is far too high on a link with few samples. */
  get shortTimeoutMs(): number {
    return (this.smoothedMs ?? INITIAL_TIMEOUT_MS) + VARIATION_MS_MIN;
  }

  get timeoutMs(): number {
    if (this.smoothedMs === undefined) return INITIAL_TIMEOUT_MS;
    return this.smoothedMs + Math.max(VARIATION_MS_MIN, 4 * this.#variationMs);
  }
}

/** Longer than most round trips. RFC 6298 has 1 s. */
const INITIAL_TIMEOUT_MS = 250;
/** Timers and schedulers are late by a few milliseconds. */
const VARIATION_MS_MIN = 10;
