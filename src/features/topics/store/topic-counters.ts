/** Counts since this instance started. */
export class TopicCounters {
  published = 0;
  /** Events of other members that the application received. */
  delivered = 0;
  /** Event bodies sent, by path. */
  readonly payloads = { eager: 0, retransmit: 0, fetch: 0, replay: 0 };
  /** Events received again. */
  duplicates = 0;
  /** `have` notes sent, and the packets that carried nothing else. */
  haves = 0;
  announcements = 0;
  /** Packets that carried only an acknowledgement. */
  acks = 0;
  prunes = 0;
  grafts = 0;
  fetches = 0;
  /** Fetches of other members that were cut off by the rate limit. */
  unansweredFetches = 0;
  /** Gaps reported to the application. */
  gaps = 0;
  /** Times that a member needed events of this node that it no longer has. */
  clearedQueues = 0;
  /** Requests for large events by members that cannot take them. */
  unsentLarge = 0;
  /** Calls of `publish` refused because the queue was full. */
  refused = 0;
  /** Received events that were over a limit. */
  rejected = 0;
  /** Requests to publishers for a report of their events. */
  rangeRequests = 0;
}
