/**
 * Backpressure: how full the send queues are, here and on the nodes behind each link.
 *
 * A node that forwards events reports to their sender its fullest queue, or the highest pressure
 * that other links report, reduced by a tenth for each hop. So a report fades even in a cycle.
 */
import { eventCount } from '../events/event-pack.ts';
import type { BroadcastTree } from '../origins/broadcast-tree.ts';
import type { OverlayLink } from '../overlay/overlay-link.ts';
import type { PublishedEvent } from '../events/published-event.ts';
import type { TopicContext } from '../store/topic-context.ts';

/** A share of the limits of a queue, with its own limit for bytes. */
export interface FillLevel {
  readonly share: number;
  readonly bytesMax: number;
}

/** The pressure to report on a link, 0 to 255. */
export function backpressureFor(topics: TopicContext, receiver: OverlayLink, now: number): number {
  if (!needsReports(receiver, now)) return 0;
  // Fetching is slower than a channel, so publishers wait until this node has caught up.
  if (topics.isFarBehind(now)) return 255;
  let pressure = 0;
  for (const link of topics.overlay.links()) {
    if (link === receiver || !link.progress.rules.holdsPublishers) continue;
    pressure = Math.max(pressure, localPressure(link), remotePressure(link, now) * HOP_FACTOR);
  }
  return Math.floor(pressure);
}

/**
 * Call it when queues may have changed. A channel brings no acknowledgements of the link, which
 * would carry the pressure, so this asks for one if the pressure has changed.
 */
export function notePressure(topics: TopicContext, link: OverlayLink, now: number): void {
  if (!link.backlog.isEmpty) link.progress.noteFullness(fullness(link, WAITING_BYTES_MAX));
  if (!needsReports(link, now)) return;
  const pressure = backpressureFor(topics, link, now);
  const { reportedPressure: reported } = link;
  // A small fall counts, too, because that is how an echo in a cycle fades.
  const hasFallen = reported >= PRESSURE_MAX / 2 && pressure < (reported * (1 + HOP_FACTOR)) / 2;
  const hasChanged = hasFallen || pressure >= reported + PRESSURE_MAX / 4;
  if (!hasChanged && pressure < PRESSURE_MAX / 2) return;
  link.ackDueMs = Math.min(link.ackDueMs, now + (hasChanged ? REPORT_DELAY_MS : FADE_MS / 5));
}

/** True if a link or a queue behind it is full, and its member is neither slow nor stalled. */
export function holdsPublishers(link: OverlayLink, level: FillLevel, now: number): boolean {
  const share = Math.max(fullness(link, level.bytesMax), remoteFullness(link, now));
  return share >= level.share && link.progress.rules.holdsPublishers;
}

/**
 * True if more than half of the links are full that carry the events of this node. Slow and stalled
 * links count, because the cause may be this node.
 */
export function areMostFull(
  links: Iterable<OverlayLink>,
  ownTree: BroadcastTree,
  { share, bytesMax }: FillLevel,
): boolean {
  let majority = 0;
  for (const link of links)
    if (ownTree.isEager(link.index)) majority += fullness(link, bytesMax) >= share ? 1 : -1;
  return majority > 0;
}

/** True if only queues behind the other side make publishers wait. */
export function isHeldByRemote(link: OverlayLink): boolean {
  return link.pressure > 0 && link.backlog.isEmpty && link.sendWindow.inFlight === 0;
}

/** The share of the limits of a queue that these events take. */
export function queueShare(events: number, bytes: number, bytesMax = QUEUED_BYTES_MAX): number {
  return Math.max(events / QUEUED_EVENTS_MAX, bytes / bytesMax);
}

/** The share of a second that a healthy link needs at most for an event or a pack. */
export function loadOf(event: PublishedEvent, carrier: 'packet' | 'channel'): number {
  return (event.bytes + eventCount(event) * EVENT_LOAD_BYTES) / HEALTHY_BYTES_PER_SECOND[carrier];
}

/** The share of their limit that the queues behind the other side take. */
export function remoteFullness(link: OverlayLink, now: number): number {
  return remotePressure(link, now) / PRESSURE_MAX;
}

/** True if this node passes on the events of a link, or has asked the other side to wait. */
function needsReports(link: OverlayLink, now: number): boolean {
  return now < link.reportUntilMs || link.reportedPressure >= PRESSURE_MAX / 2;
}

/** The reported pressure, which fades within a second: without traffic no new report arrives. */
function remotePressure({ pressureMs, pressure }: OverlayLink, now: number): number {
  return pressure * Math.max(0, 1 - (now - pressureMs) / FADE_MS);
}

function localPressure(link: OverlayLink): number {
  return Math.min(255, 255 * fullness(link));
}

function fullness({ backlog }: OverlayLink, bytesMax?: number): number {
  return queueShare(backlog.events, backlog.bytes, bytesMax);
}

/**
 * Events queued on one link. A quarter of the events that a log keeps, because queues along a path
 * add up, and a member that misses an event must still find it in a log.
 */
const QUEUED_EVENTS_MAX = 1024;
/** Together with the window of a channel, less than a log keeps. */
const QUEUED_BYTES_MAX = 6 * 2 ** 20;
/** Twice the window of a channel. More gains no speed, and burdens the garbage collector. */
const WAITING_BYTES_MAX = 2 * 2 ** 20;
/** Levels at which `publish` rejects, at which it waits, and below which it goes on. */
export const FILL_LEVELS = {
  refuse: { share: 1, bytesMax: QUEUED_BYTES_MAX },
  wait: { share: 1, bytesMax: WAITING_BYTES_MAX },
  resume: { share: 1 / 2, bytesMax: WAITING_BYTES_MAX },
} as const satisfies Record<string, FillLevel>;
/** An eighth of what a busy process reads on loopback, or less. */
const HEALTHY_BYTES_PER_SECOND = { packet: 500_000, channel: 4_000_000 };
/** The delivery of an event takes about as long as that of this many bytes. */
const EVENT_LOAD_BYTES = 56;
const HOP_FACTOR = 0.9;
const FADE_MS = 1000;
/** Limits the number of reports. */
const REPORT_DELAY_MS = 1;
/** The pressure of a full queue six hops away. */
const PRESSURE_MAX = 128;
