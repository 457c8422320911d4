/**
 * Decides how many symbols to request, so that a sync takes few round trips and few extra symbols.
 *
 * The counts of the first symbols give an estimate of the number of differences d. Symbol 0 has the
 * surplus e of the remote set. Symbol i has mean e·ρ(i) and variance d·ρ(i)·(1 − ρ(i)), so
 * d ≈ Σ (count − e·ρ)² / Σ ρ·(1 − ρ). With m symbols the standard error is √(2/m) of d.
 */
import { density } from './symbol-positions.ts';

/** `counts` are the counts of symbols 0, 1, … after subtraction of the local symbols. */
export function estimateDifferences(counts: readonly number[]): number {
  const excess = counts[0] ?? 0;
  let squares = 0;
  let variance = 0;
  for (let position = 1; position < counts.length; position++) {
    const share = density(position);
    squares += (counts[position]! - excess * share) ** 2;
    variance += share * (1 - share);
  }
  return Math.max(Math.abs(excess), variance === 0 ? 0 : squares / variance);
}

/** Total number of symbols to request if the first `taken` ones were not enough. */
export function symbolsToRequest(taken: number, estimate: number): number {
  if (taken === 0) return SYMBOLS_FIRST;
  const uncertainty = Math.sqrt(2 / taken);
  const caution = uncertainty < UNCERTAINTY_SMALL ? 1 : 1 - CAUTION_FACTOR * uncertainty;
  const likely = estimate * SYMBOLS_PER_DIFFERENCE * caution;
  return Math.ceil(Math.max(likely, taken * STEP, taken + STEP_MIN));
}

/**
 * Maximum number of symbols that are worth sending. With more of them, sending all entries, which
 * take `entryBytes`, costs less. The minimum lets an empty set find a few differences.
 */
export function symbolsWorthSending(entryBytes: number): number {
  return Math.ceil(entryBytes / SYMBOL_BYTES) + SYMBOLS_MIN;
}

/** Digest and mark take 24 bytes, the count one or two. */
const SYMBOL_BYTES = 26;
const SYMBOLS_MIN = 64;
/** These fit into one packet, and are usually enough for up to 8 differences. */
export const SYMBOLS_FIRST = 16;
/** Slightly above the paper's limit of 1.35, which only very large differences reach. */
const SYMBOLS_PER_DIFFERENCE = 1.4;
/*
 * Requests rather too few symbols while the estimate is rough, and later rather too many instead of
 * another round trip. Smaller steps would save few symbols, and cost several more round trips.
 */
const UNCERTAINTY_SMALL = 0.2;
const CAUTION_FACTOR = 1.2;
const STEP = 1.2;
/** The first two replies then have 26 symbols: enough for ten differences in 19 of 20 cases. */
const STEP_MIN = 10;
