/** The times and limits of locks. */

/** Mean interval of renewals, and of the writes and polls of voters. */
export const TICK_MS = 500;
/** Four ticks. Then a leader, a voter or a caller counts as silent. */
export const SILENCE_MS = 2000;
/** The same in the worst overload. It leaves a new leader some of the default lease. */
export const SILENCE_MS_MAX = 6000;
/** Default lease. It outlasts a change of leader, so that a holder survives that. */
export const LEASE_MS = 10_000;
/** Four renewals fit into the shortest lease. */
export const LEASE_MS_MIN = 1000;
export const LEASE_MS_MAX = 86_400_000;
/** Time for a function to stop: its signal is aborted this long before its lease ends. */
export const ABORT_MARGIN_MS = 1000;
/** Covers steady clocks that err by 1 % in opposite directions. */
export const CLOCK_MARGIN = 1.03;
/** Difference between the wall clocks of machines that the loss of the ledger tolerates. */
export const SKEW_MS = 1000;
/** A referee without a record starts its terms this far ahead of the clock. */
export const FIRST_TERM_LEAD_MS = 2 * SKEW_MS;

export const LOCK_NAME_BYTES_MAX = 128;
/** Locks that are held at once in a cluster. The leader needs about 500 bytes for each. */
export const LOCKS_MAX = 100_000;
/** Locks with a lease beyond {@link LONG_LEASE_MS}. Each needs a place in the ledger. */
export const LONG_LOCKS_MAX = 128;
export const LONG_LEASE_MS = 60_000;
/** Names in one call. They fit into one message. */
export const NAMES_MAX = 256;
/** Undecided jobs of one node. */
export const JOBS_MAX = 1024;
export const JOB_KEY_BYTES_MAX = 256;
/** Nodes that a leader serves. */
export const CALLERS_MAX = 4096;
/** A term is a time in ms, here of the year 2248. A thousand times as much is still exact. */
export const TERM_MAX = 2 ** 43;

/** A short lease leaves its function four fifths of the time. */
export function abortMarginOf(leaseMs: number): number {
  return Math.min(ABORT_MARGIN_MS, leaseMs / 5);
}

/**
 * Duration of the claim that covers a lease. The last write can be 2 s old, and a long lease must
 * not lose that time. Steps of 5 s let similar leases share a claim.
 */
export function claimMsOf(leaseMs: number): number {
  return leaseMs <= LEASE_MS ? LEASE_MS : Math.ceil((leaseMs + 2000) / 5000) * 5000;
}

/** Clocks and durations travel as whole milliseconds. */
export function wholeMs(ms: number): number {
  return Math.max(0, Math.floor(ms));
}
