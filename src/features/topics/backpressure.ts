/**
 * Backpressure: how full the send queues are, here and on the nodes behind each link.
 *
 * Each node reports on each link its fullest queue, or the highest pressure that other links
 * report, reduced by a tenth for each hop. So a report fades even in a cycle of nodes. A link that
 * stays full for 10 s no longer counts: the member behind it fetches what it can, and publishers go
 * on.
 */
import type { PublisherEventLog } from './publisher-event-log.ts';
import type { PublishedEvent } from './published-event.ts';
import type { OverlayLink } from './overlay/overlay-link.ts';

/** The pressure to report on a link, 0 to 255. */
export function backpressureFor(
  links: Iterable<OverlayLink>,
  receiver: OverlayLink,
  now: number,
): number {
  let pressure = 0;
  for (const link of links) {
    if (link === receiver || link.isStalled || link.isSlow) continue;
    pressure = Math.max(pressure, localPressure(link), remotePressure(link, now) * HOP_FACTOR);
  }
  return Math.floor(pressure);
}

/** True if a queue is full enough to make publishers wait. `share`: of the limits. */
export function isAnyQueueFull(links: Iterable<OverlayLink>, share: number, now: number): boolean {
  for (const link of links) {
    if (link.isStalled || link.isSlow) continue;
    if (localPressure(link) >= 255 * share || remotePressure(link, now) >= PRESSURE_MAX * share)
      return true;
  }
  return false;
}

/**
 * True if fewer than half of the eager links have acknowledged this node's events up to the last
 * few. Slow and stalled links count here, because the cause may be this node.
 */
export function isPublisherBehind(
  eagerLinks: readonly OverlayLink[],
  ownLog: PublisherEventLog<PublishedEvent>,
  share: number,
): boolean {
  const caughtUp = eagerLinks.filter(({ sendWindow, ownAckedSeq, queued }) => {
    const isIdle = queued === 0 && sendWindow.inFlight === 0;
    return isIdle || ownLog.countAbove(ownAckedSeq) < QUEUED_EVENTS_MAX * share;
  });
  return caughtUp.length * 2 < eagerLinks.length;
}

/** True if only queues behind the other side make publishers wait. */
export function isHeldByRemote(link: OverlayLink): boolean {
  return link.pressure > 0 && link.queued === 0 && link.sendWindow.inFlight === 0;
}

/** Call it regularly: it measures how long a link has been full. */
export function updateIsSlow(link: OverlayLink, now: number): void {
  const isFullNow = localPressure(link) >= 255 / 2 || remotePressure(link, now) >= PRESSURE_MAX / 2;
  link.fullSinceMs = isFullNow ? Math.min(link.fullSinceMs, now) : Infinity;
  link.hasOverflowed = false;
  link.isSlow = now - link.fullSinceMs > SLOW_MS;
}

/** The reported pressure, which fades within a second: without traffic no new report arrives. */
function remotePressure({ lastReceivedMs, pressure }: OverlayLink, now: number): number {
  return pressure * Math.max(0, 1 - (now - lastReceivedMs) / FADE_MS);
}

function localPressure({ hasOverflowed, queued, queuedBytes }: OverlayLink): number {
  if (hasOverflowed) return 255;
  return Math.min(255, 255 * Math.max(queued / QUEUED_EVENTS_MAX, queuedBytes / QUEUED_BYTES_MAX));
}

/**
 * Events queued on one link. A quarter of the events that a log keeps, because queues along a path
 * add up, and an event must stay in the log until all of them have sent it.
 */
export const QUEUED_EVENTS_MAX = 1024;
const QUEUED_BYTES_MAX = 2 * 1024 * 1024;
const HOP_FACTOR = 0.9;
const FADE_MS = 1000;
/** The pressure of a full queue six hops away. */
const PRESSURE_MAX = 128;
/** Longer than a short overload of a member. */
const SLOW_MS = 10_000;
