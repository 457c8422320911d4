/**
 * Fetches missing events from members that claim to have them, one member at a time. The first
 * fetch waits a little, because most lost events are retransmitted on their link.
 *
 * If no reachable member has an event any more, it becomes a gap: at once if the publisher or two
 * members confirm it, after ten seconds if the publisher has ended and no member is absent, and
 * otherwise after two minutes.
 */
import { Alarm, RateLimit, coverageMark, type Peer, ROUNDING_MS } from '../../../core/index.ts';
import type { SeqRange } from '../events/publisher-event-log.ts';
import { type TopicEnv, Timer } from '../wire/env.ts';
import type { EventRange, EventRun, TopicFetch } from '../wire/messages.ts';
import { isLarge } from '../events/published-event.ts';
import { RANGE_EVENTS_MAX, RANGES_MAX } from './fetch-responder.ts';
import type { LinkSender } from '../sending/link-sender.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { PublisherRangeRequests } from './publisher-range-requests.ts';
import type { StartFinder } from '../start/start-finder.ts';
import type { TopicContext } from '../store/topic-context.ts';
import { ANTI_ENTROPY_MS, GAP_MS, REPLY_MS_MAX } from '../events/times.ts';

export class EventFetcher {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  readonly #rangeRequests: PublisherRangeRequests;
  readonly #starts: StartFinder;
  /** Publishers with missing events. */
  readonly #incomplete = new Set<OriginLog>();
  readonly #alarm = new Alarm(Timer.EventFetch);
  /** For publishers that are not live members. A joining node can miss events of thousands. */
  readonly #nonMemberLimit = new RateLimit(NON_MEMBER_FETCHES_PER_SECOND_MAX);
  #endedGapMs = ENDED_GAP_MS;

  constructor(
    topics: TopicContext,
    sender: LinkSender,
    rangeRequests: PublisherRangeRequests,
    starts: StartFinder,
  ) {
    this.#starts = starts;
    this.#topics = topics;
    this.#sender = sender;
    this.#rangeRequests = rangeRequests;
  }

  /** A member announced events. Returns true if some of them are missing here. */
  noteAvailable(env: TopicEnv, from: Peer, range: EventRange, delayMs: number): boolean {
    const { first, last } = range;
    const { origins } = this.#topics;
    const origin = last === 0 ? undefined : origins.getIfNew(range);
    if (origin === undefined) return false;
    origin.addClaim(from, first, last);
    this.#starts.handleClaim(env, origin, range);
    // A publisher has all of its own events.
    if (origin === origins.own || origin.log.next > last) return false;
    this.scheduleFetch(env, origin, delayMs);
    return true;
  }

  /** Fetches missing events of a publisher after a delay, if there are any. */
  scheduleFetch(env: TopicEnv, origin: OriginLog, delayMs: number): void {
    if (origin.claimedLast < origin.log.next) return this.#stopFetching(origin);
    this.#incomplete.add(origin);
    origin.missingSinceMs ??= env.now;
    const atMs = Math.max(env.now + delayMs, origin.openFetch?.deadlineMs ?? 0);
    if (origin.nextFetchMs <= atMs) return;
    origin.nextFetchMs = atMs;
    this.#setTimer(env, atMs);
  }

  /** A node that leaves cannot wait for lost events, and must still tell its listeners of them. */
  handleLeave(env: TopicEnv): void {
    this.#endedGapMs = GAP_MS_MIN;
    for (const origin of this.#incomplete)
      if (this.#chooseSource(origin) === undefined) this.#fetch(env, origin);
  }

  handleFetchTimer(env: TopicEnv): void {
    this.#alarm.handleTimer(env.now);
    let nextMs = Infinity;
    // With many publishers the timer fires less often, because each call visits all of them.
    const pauseMs = Math.floor(this.#incomplete.size / ORIGINS_PER_MS);
    for (const origin of this.#incomplete) {
      if (origin.nextFetchMs <= env.now + ROUNDING_MS) this.#fetch(env, origin);
      nextMs = Math.min(nextMs, origin.nextFetchMs);
    }
    this.#setTimer(env, Math.max(nextMs, env.now + pauseMs));
  }

  /** Call it after the events of a reply were stored. Fetches the rest at once. */
  handleFetchReply(env: TopicEnv, origin: OriginLog, from: Peer, runs: readonly EventRun[]): void {
    const { openFetch } = origin;
    if (openFetch?.peer !== from) return;
    const hasProgress = origin.log.next > openFetch.next;
    // If each page of an earlier request caused a new one, their replies would multiply.
    const isLate = !hasProgress && (runs.length > 0 || openFetch.latePages > 0);
    if (isLate && ++openFetch.latePages <= LATE_PAGES_MAX) {
      coverageMark('fetch-late-page');
      openFetch.deadlineMs = Math.max(openFetch.deadlineMs, env.now + openFetch.timeoutMs);
      origin.nextFetchMs = Infinity;
      return this.scheduleFetch(env, origin, 0);
    }
    openFetch.latePages = 0;
    // A reply without progress counts as a failure, so that another member is asked next.
    if (!hasProgress) this.#noteFailure(origin);
    const isOnlyPage = runs.some(({ events }) => events.some(isLarge));
    const hasMore = hasProgress && !isOnlyPage && origin.log.next <= openFetch.to;
    openFetch.next = origin.log.next;
    if (hasMore) openFetch.deadlineMs = env.now + REPLY_MS_MAX; // The next page is on its way.
    else origin.openFetch = undefined;
    origin.nextFetchMs = Infinity;
    // A member at its rate limit replies at once, and would soon count as failed for good.
    const pauses = Math.max(0, origin.failedFetches - FAILURES_BEFORE_CHECK);
    this.scheduleFetch(env, origin, Math.min(RETRY_MS, pauses * PAUSE_MS));
  }

  #fetch(env: TopicEnv, origin: OriginLog): void {
    const { origins } = this.#topics;
    origin.nextFetchMs = Infinity;
    const missing = origin.log.missing(origin.claimedLast, RANGES_MAX);
    const isStored = origins.get(origin.nodeId) === origin;
    if (missing.length === 0 || !isStored || origin.start === 'open')
      return this.#stopFetching(origin);
    const patienceMs = origin.patientUntilMs - env.now;
    // Announcements overtake the events that wait on a busy link.
    const hasNoHole = origin.log.highest <= origin.last;
    if (patienceMs > 1 && hasNoHole && origin.tree.parent >= 0)
      return this.scheduleFetch(env, origin, patienceMs);
    if (this.#mayBeArriving(env, origin)) return this.scheduleFetch(env, origin, RETRY_MS);
    if (!origins.publishers.isMember(origin.publisher) && !this.#nonMemberLimit.allow(env.now)) {
      coverageMark('fetch-postponed');
      const delayMs = (1000 * this.#incomplete.size) / NON_MEMBER_FETCHES_PER_SECOND_MAX;
      return this.scheduleFetch(env, origin, delayMs);
    }
    if (origin.openFetch !== undefined) this.#noteFailure(origin); // It timed out.
    origin.openFetch = undefined;
    const source = this.#chooseSource(origin);
    if (source === undefined) this.#skipGapOrRetry(env, origin);
    else if (this.#starts.trusts(env, origin, source))
      this.#sendFetch(env, origin, source, missing);
    else origin.claims.get(source)!.failures++; // The source may never report a start.
  }

  /** True while a large message arrives that is probably the next event. */
  #mayBeArriving({ now }: TopicEnv, origin: OriginLog): boolean {
    const { channels, overlay } = this.#topics;
    const { log, missingSinceMs = now, openFetch, tree } = origin;
    const parent = log.highest <= origin.last ? overlay.linkAt(tree.parent) : undefined;
    const source = (openFetch ?? parent)?.peer;
    if (source === undefined || now - missingSinceMs >= ARRIVING_MS_MAX) return false;
    return channels.isReceivingLarge(source, now);
  }

  #sendFetch(env: TopicEnv, origin: OriginLog, to: Peer, missing: readonly SeqRange[]): void {
    const { channels, counters } = this.#topics;
    const { next } = origin.log;
    const { failures, last } = origin.claims.get(to)!;
    const ranges = rangesToFetch(missing, last);
    const count = ranges.reduce((sum, range) => sum + range.to - range.from + 1, 0);
    const fitsPacket = count <= EVENTS_PER_PACKET;
    const timeoutMs = this.#replyTimeoutMs(origin, to, fitsPacket);
    const deadlineMs = env.now + timeoutMs;
    const end = ranges.at(-1)?.to ?? next;
    origin.openFetch = { peer: to, next, to: end, timeoutMs, deadlineMs, latePages: 0 };
    counters.fetches++;
    const { nodeId } = origin;
    const message: TopicFetch = {
      type: 'topic-want',
      ranges: ranges.map((range) => ({ nodeId, ...range })),
    };
    channels.request(env, to, message, failures, !fitsPacket);
    if (origin.failedFetches >= FAILURES_BEFORE_CHECK)
      this.#rangeRequests.requestRange(env, origin);
    if (next > origin.replayedTo) this.#graftLink(env, origin, to);
    origin.nextFetchMs = deadlineMs;
    this.#setTimer(env, deadlineMs);
  }

  /**
   * Grafts the link to a member that has events which did not arrive over the tree. The first time
   * it does nothing if the tree has a parent, because that retransmits lost events.
   */
  #graftLink(env: TopicEnv, origin: OriginLog, peer: Peer): void {
    const link = this.#topics.overlay.linkTo(peer);
    if (link === undefined || link.index === origin.tree.parent) return;
    // A busy parent has been silent for long, or the missing events lie before those that it sends.
    if (origin.isBusy(env.now) && origin.tree.parent >= 0 && env.now < origin.patientUntilMs)
      return;
    if (
      origin.tree.parent >= 0 &&
      !origin.isBusy(env.now) &&
      ++origin.fetchesSincePush < FETCHES_BEFORE_GRAFT
    )
      return;
    origin.fetchesSincePush = 0;
    coverageMark('graft');
    origin.tree.graft(link.index);
    link.treeUpdates.add(origin);
    this.#sender.flush(env, link);
  }

  /** Doubles with each failure. A small fetch over a link has a short timeout. */
  #replyTimeoutMs(origin: OriginLog, peer: Peer, fitsPacket: boolean): number {
    const { failures } = origin.claims.get(peer)!;
    const rtt = fitsPacket ? this.#topics.overlay.linkTo(peer)?.sendWindow.rtt : undefined;
    const maxMs = REPLY_MS_MAX * (1 + Math.min(failures, BACKOFF_STEPS_MAX));
    // No link retransmits an event of a fan-out tree, and a second copy costs only one packet.
    const isUrgent = this.#topics.usesFanOut(origin) && origin.log.next > origin.replayedTo;
    const firstMs =
      LINK_TIMEOUT_FACTOR * ((isUrgent ? rtt?.shortTimeoutMs : rtt?.timeoutMs) ?? maxMs);
    return Math.min(firstMs * (1 << Math.min(failures, 8)), maxMs);
  }

  #noteFailure(origin: OriginLog): void {
    coverageMark('fetch-failed');
    origin.failedFetches++;
    const claim = origin.openFetch && origin.claims.get(origin.openFetch.peer);
    if (claim !== undefined) claim.failures++;
  }

  /**
   * The live member that claims to have the next event and has failed least. Among equals, an event
   * of a fan-out tree is fetched over a link, because only there a loss is noticed soon.
   */
  #chooseSource(origin: OriginLog): Peer | undefined {
    const { claims, log, publisherFirst } = origin;
    const { overlay, view } = this.#topics;
    const prefersLink = this.#topics.usesFanOut(origin);
    let least = publisherFirst > log.next ? FAILURES_MAX_EXPIRED : FAILURES_MAX;
    let best: Peer | undefined;
    for (const [peer, { failures, first, last }] of claims) {
      const hasNext = first <= log.next && last >= log.next;
      const rank = failures + (prefersLink && overlay.linkTo(peer) === undefined ? 0.5 : 0);
      if (!hasNext || rank >= least || !view.roster.isLivePeer(peer)) continue;
      best = peer;
      least = rank;
    }
    return best;
  }

  /** No reachable member has the next event. Skips it if that is certain enough. */
  #skipGapOrRetry(env: TopicEnv, origin: OriginLog): void {
    const { counters, origins } = this.#topics;
    const { log, missingSinceMs = env.now, publisherFirst } = origin;
    const laterStarts = this.#laterStarts(origin);
    let resumeAt = Math.min(lowestStored(origin), ...laterStarts);
    // Without later events, only the end of the publisher makes a gap of its last ones.
    if (resumeAt === Infinity && !origins.publishers.hasEnded(origin))
      return this.#stopFetching(origin);
    resumeAt = Math.min(resumeAt, origin.claimedLast + 1);
    const waitedMs = env.now - missingSinceMs;
    const isConfirmed = publisherFirst > log.next;
    if (isConfirmed) resumeAt = Math.min(resumeAt, publisherFirst);
    if (!isConfirmed && !this.#isLost(env, origin, laterStarts.length, waitedMs)) {
      const delayMs = Math.min(RETRY_MS_MAX, RETRY_MS + waitedMs / 4);
      return this.scheduleFetch(env, origin, delayMs);
    }
    if (!this.#starts.trusts(env, origin, undefined)) return;
    counters.gaps++;
    if (isConfirmed && log.next > origin.replayedTo) this.#reportGap(env, origin);
    origins.skipGap(env, origin, resumeAt);
    this.scheduleFetch(env, origin, 0);
    // Events behind the gap have been missing for as long.
    if (this.#incomplete.has(origin)) origin.missingSinceMs = missingSinceMs;
  }

  /** Shows the publisher where this node stands, so that it can name whom it has left behind. */
  #reportGap(env: TopicEnv, origin: OriginLog): void {
    const { channels, origins } = this.#topics;
    const peer = origins.publishers.peerOf(origin);
    const digest = { type: 'topic-digest', purpose: 'answer', checksum: 0 } as const;
    if (peer !== undefined) channels.post(env, peer, { ...digest, ranges: [origin.range] }, 'rare');
  }

  /** The first events of all live members that have only events after the next one. */
  #laterStarts({ claims, log }: OriginLog): number[] {
    const { roster } = this.#topics.view;
    return [...claims].flatMap(([peer, { first }]) =>
      first > log.next && roster.isLivePeer(peer) ? [first] : [],
    );
  }

  /**
   * True if the next event is probably lost, without a report of its publisher.
   *
   * @param witnesses number of members that have only later events
   */
  #isLost(env: TopicEnv, origin: OriginLog, witnesses: number, waitedMs: number): boolean {
    const isPublisherLive = this.#rangeRequests.requestRange(env, origin);
    if (waitedMs >= GAP_MS) return witnesses > 0 || !isPublisherLive;
    const { origins, view } = this.#topics;
    if (
      waitedMs >= this.#endedGapMs &&
      origins.publishers.hasEnded(origin) &&
      !origins.publishers.hasAbsentMember
    )
      return true;
    const others = view.roster.live - 1;
    const hasEnoughWitnesses = witnesses > 0 && witnesses >= Math.min(WITNESSES_MIN, others);
    return !isPublisherLive && hasEnoughWitnesses && waitedMs >= GAP_MS_MIN;
  }

  #stopFetching(origin: OriginLog): void {
    this.#incomplete.delete(origin);
    origin.openFetch = undefined;
    origin.nextFetchMs = Infinity;
    origin.missingSinceMs = undefined;
  }

  #setTimer(env: TopicEnv, atMs: number): void {
    this.#alarm.set(env, Math.max(0, atMs - env.now));
  }
}

/** The missing events up to `last`, as many as one fetch may request. */
function rangesToFetch(missing: readonly SeqRange[], last: number): SeqRange[] {
  const ranges: SeqRange[] = [];
  let left = RANGE_EVENTS_MAX;
  for (const { from, to: end } of missing) {
    const to = Math.min(end, last, from + left - 1);
    if (to < from) break;
    ranges.push({ from, to });
    left -= to - from + 1;
  }
  return ranges;
}

function lowestStored({ log }: OriginLog): number {
  for (const { seq } of log.peek(log.next, Infinity)) return seq;
  return Infinity;
}

/** Times the acknowledgement timeout of the link, because the other side may be busy. */
const LINK_TIMEOUT_FACTOR = 1.5;
/** The pages of six replies. A member that repeats old ones for ever must not block a fetch. */
const LATE_PAGES_MAX = 30;
/** A large event takes this long at 1 Mbit/s. Other large messages must not delay a fetch more. */
const ARRIVING_MS_MAX = 10_000;
const PAUSE_MS = 20;
const RETRY_MS = 500;
const RETRY_MS_MAX = 5000;
/** A joining node needs the events of all departed publishers. There are rarely more than this. */
const NON_MEMBER_FETCHES_PER_SECOND_MAX = 256;
const ORIGINS_PER_MS = 16;
/** Most events are small enough that five fit a packet. */
const EVENTS_PER_PACKET = 5;
/** Failed fetches after which a member is no longer asked. They take about ten minutes. */
const FAILURES_MAX = 150;
/** Replaces `FAILURES_MAX` for events that the publisher itself no longer has. */
const FAILURES_MAX_EXPIRED = 8;
const FAILURES_BEFORE_CHECK = 2;
const FETCHES_BEFORE_GRAFT = 2;
const BACKOFF_STEPS_MAX = 3;
const WITNESSES_MIN = 2;
const GAP_MS_MIN = 500;
/** Wait for a missing event whose publisher has ended. Anti-entropy may still find a holder. */
const ENDED_GAP_MS = 2 * ANTI_ENTROPY_MS;
