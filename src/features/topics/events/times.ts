/** The times of topics from which several files derive their own. */

/** Interval at which a node checks its links. */
export const LINK_CHECK_MS = 1000;
/** Silence after which a link is broken. Membership detects most failures sooner. */
export const BROKEN_MS = 3000;
/** Time by which a check has closed a broken link, with one check to spare. */
export const CLOSED_MS = BROKEN_MS + 2 * LINK_CHECK_MS;
/** A new link only announces older events, because its member may have started after them. */
export const WAITED_MS_MAX = 5000;

/** Timeout of a fetch: a round trip around the world, with a stream that must be opened first. */
export const REPLY_MS_MAX = 1000;
/** Longest wait for a missing event. It outlasts the partitions in which no event may be lost. */
export const GAP_MS = 120_000;
/** Interval of anti-entropy while events are being published. */
export const ANTI_ENTROPY_MS = 5000;
