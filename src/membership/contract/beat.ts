/**
 * Lets the periodic timers of a node fire together, so that an idle process wakes up less often.
 * The start of a probe period is the *beat*. It has a random phase, so the nodes of a cluster do
 * not act at the same time.
 */

/**
 * Returns the delay of a periodic timer: the time until the beat, or until a whole number of
 * intervals before or after it.
 *
 * @param beatMs time of any beat
 */
export function untilBeat(beatMs: number, now: number, intervalMs: number): number {
  const intervals = Math.floor((now + EARLY_MS - beatMs) / intervalMs) + 1;
  const delayMs = beatMs + intervals * intervalMs + AFTER_MS - now;
  // Two even steps reach the beat after that. So short probe periods do not hurry other timers.
  return delayMs < intervalMs / 2 ? (delayMs + intervalMs) / 2 : delayMs;
}

/** By default, a node wakes up this often anyway: for a ping, and for its timeout. */
export const BEAT_MS = 500;
/** A timer that fires this much before its beat is on time, because Node.js rounds delays. */
const EARLY_MS = 5;
/** The probe comes first, because it sets the next beat. */
const AFTER_MS = 0.05;
