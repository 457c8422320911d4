/**
 * Handles events from other members: stores each one once, delivers it in order, and forwards it.
 * Prunes links that deliver duplicates.
 */
import { PACKET_BYTES_MAX, type Peer } from '../../core/index.ts';
import type { TopicEnv } from './wire/env.ts';
import { eventCount } from './events/event-pack.ts';
import { BATCH_AHEAD_MAX } from './events/publisher-event-log.ts';
import type { PublishedEvent } from './events/published-event.ts';
import type { EventRun, LinkNote, TopicDirect, TopicFetchReply } from './wire/messages.ts';
import type { EventFetcher } from './repair/event-fetcher.ts';
import type { StartFinder } from './start/start-finder.ts';
import { HAVE_DELAY_MS, type LinkSender } from './sending/link-sender.ts';
import type { OriginLog } from './origins/origin-log.ts';
import type { OverlayLink } from './overlay/overlay-link.ts';
import type { TopicContext } from './store/topic-context.ts';

/** How events have arrived. Undefined if they were fetched. */
type Path = OverlayLink | 'fan-out' | 'direct' | undefined;

export class EventReceiver {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  readonly #fetcher: EventFetcher;
  readonly #starts: StartFinder;

  constructor(
    topics: TopicContext,
    sender: LinkSender,
    fetcher: EventFetcher,
    starts: StartFinder,
  ) {
    this.#starts = starts;
    this.#topics = topics;
    this.#sender = sender;
    this.#fetcher = fetcher;
  }

  /** A `have` announces events. `prune` and `graft` change what this node sends on the link. */
  handleLinkNotes(env: TopicEnv, link: OverlayLink, notes: readonly LinkNote[]): void {
    for (const [i, note] of notes.entries()) {
      const origin = this.#topics.origins.get(note.nodeId);
      if (note.type === 'have') {
        const hasParent = origin !== undefined && origin.tree.parent >= 0;
        this.#fetcher.noteAvailable(env, link.peer, note, hasParent ? HAVE_FETCH_DELAY_MS : 0);
      } else if (origin !== undefined) {
        const isResumed = note.type === 'graft' && !origin.tree.forwardsOn(link.index, true);
        origin.tree.setEager(link.index, note.type === 'graft');
        // A `have` before a graft says where the link must go on.
        const before = notes[i - 1];
        if (!isResumed || before?.type !== 'have' || before.nodeId !== note.nodeId) continue;
        for (const event of origin.log.peek(before.last + 1, Infinity))
          this.#sender.queueEvent(env, link, origin, event);
      }
    }
  }

  handleDirect(env: TopicEnv, from: Peer, { runs, wantsAnnouncement }: TopicDirect): void {
    const { origins, view } = this.#topics;
    for (const run of runs) this.handleRun(env, run, from, 'direct', true);
    const origin = origins.get(view.book.nodeIdOf(from));
    if (origin === undefined) return;
    origin.isUnannounced = !wantsAnnouncement;
    if (wantsAnnouncement) this.#sender.announce(env, origin, from, HAVE_DELAY_MS);
  }

  handleFetchReply(env: TopicEnv, from: Peer, { runs, ranges }: TopicFetchReply): void {
    const { origins } = this.#topics;
    for (const run of runs) this.handleRun(env, run, from, undefined);
    for (const { nodeId, first, last } of ranges) {
      const origin = origins.get(nodeId);
      if (last === 0) origin?.claims.delete(from);
      else origin?.addClaim(from, first, last, runs.length > 0);
    }
    const publishers = [...ranges, ...runs.map(({ origin }) => origin)];
    for (const nodeId of new Set(publishers.map((publisher) => publisher.nodeId))) {
      const origin = origins.get(nodeId);
      if (origin === undefined) continue;
      const replayTo = origin.replay?.last ?? 0;
      const isOfReplay = runs.some((run) => run.events.at(-1)!.last <= replayTo);
      if (!isOfReplay) this.#fetcher.handleFetchReply(env, origin, from, runs);
    }
  }

  /**
   * Handles events of one publisher. Returns true if one of them is new.
   *
   * @param isBatch true if they came in a channel
   */
  handleRun(
    env: TopicEnv,
    { origin: publisher, events }: EventRun,
    from: Peer,
    by: Path,
    isBatch = false,
  ): boolean {
    const link = typeof by === 'string' ? undefined : by;
    const { counters, origins } = this.#topics;
    const origin = origins.getOrCreate(publisher.nodeId, publisher.name);
    if (origin === undefined) {
      counters.rejected += events.length;
      return false;
    }
    if (by !== undefined && origin.start !== 'known')
      this.#starts.handlePush(env, origin, events[0]!.seq);
    else if (origin.openFetch?.peer !== from && events.at(-1)!.last > origin.replayedTo)
      this.#starts.handleUnasked(origin);
    this.#starts.find(env, origin);
    const { highest, next } = origin.log;
    const newEvents = events.filter((event) =>
      this.#acceptEvent(env, origin, event, from, link, isBatch),
    );
    if (link !== undefined) origin.usesLinks = true;
    if (link !== undefined && newEvents.length > 0) this.#notePush(env, origin, newEvents, isBatch);
    // A parent with a backlog stays, even if fetches overtake it. Otherwise a slow member would
    // move from link to link, and hold publishers up on each of them.
    if (link?.index === origin.tree.parent && mayBeBacklog(events)) origin.fetchesSincePush = 0;
    // A link that is ahead of all others must stay, or two members could wait for each other.
    const isAhead = link !== undefined && origin.isBusy(env.now) && origin.log.highest > highest;
    if (isAhead && !origin.tree.isUnpruned(link.index)) {
      origin.tree.graft(link.index);
      link.treeUpdates.add(origin);
    }
    const isForwarded = this.#forward(env, origin, newEvents, from, by);
    origins.deliverEvents(env, origin);
    counters.delivered += origin.log.next - next;
    const isLagging = origin.isFarBehind && (isBatch || origin === this.#topics.laggingLog);
    if (isLagging && newEvents.length > 0) {
      this.#topics.laggingLog = origin;
      this.#topics.catchingUpMs = env.now;
    }
    if (link !== undefined && (isForwarded || isLagging)) link.reportUntilMs = env.now + REPORT_MS;
    if (origin.claimedLast >= origin.log.next)
      this.#fetcher.scheduleFetch(env, origin, isLagging ? 0 : GAP_FETCH_DELAY_MS);
    return newEvents.length > 0;
  }

  /** Notes how busy the parent is. */
  #notePush(
    { now }: TopicEnv,
    origin: OriginLog,
    events: readonly PublishedEvent[],
    isBatch: boolean,
  ): void {
    const { last, bytes } = events.at(-1)!;
    const isBusy = last > events[0]!.seq || bytes > PACKET_BYTES_MAX;
    if (isBusy && isBatch) origin.busyMs = now;
    origin.patientUntilMs = now + (isBusy ? BUSY_PATIENCE_MS : isBatch ? TCP_PATIENCE_MS : 0);
  }

  /** Forwards or announces new events. Returns true if one is queued on a link. */
  #forward(
    env: TopicEnv,
    origin: OriginLog,
    events: readonly PublishedEvent[],
    from: Peer,
    by: Path,
  ): boolean {
    if (by === 'direct') return false;
    // A member takes a pushed first event as new, but a fetched one may be of any age.
    const isOld =
      events[0]?.seq === 1 || (events.length > FORWARDED_MAX && !origin.isBusy(env.now));
    // Forwarding a fetched event of a fan-out tree would start a flood.
    if (by === 'fan-out' || (by === undefined && (isOld || this.#topics.usesFanOut(origin)))) {
      this.#sender.announce(env, origin, from, by === 'fan-out' ? HAVE_DELAY_MS : 0);
      return false;
    }
    return events.filter((item) => this.#sender.forward(env, origin, item, from)).length > 0;
  }

  /** Stores an event. Returns true if it is new and must be forwarded. */
  #acceptEvent(
    env: TopicEnv,
    origin: OriginLog,
    event: PublishedEvent,
    from: Peer,
    link: OverlayLink | undefined,
    isBatch: boolean,
  ): boolean {
    const { log, tree } = origin;
    const { form, last, seq } = event;
    origin.addToReplay(event);
    if (last <= (origin.replay?.last ?? 0)) return false;
    const isBodyMissing = form === 'named' && seq >= log.next && log.get(seq) === undefined;
    if (isBodyMissing) {
      origin.addClaim(from, log.next, seq);
      if (link !== undefined) tree.handleNewPayload(link.index);
      this.#fetcher.scheduleFetch(env, origin, 0);
      return false;
    }
    switch (form === 'named' ? 'known' : log.add(event, isBatch ? BATCH_AHEAD_MAX : undefined)) {
      case 'known':
        this.#topics.counters.duplicates += Math.max(1, eventCount(event));
        if (link !== undefined && tree.handleDuplicate(link.index)) link.treeUpdates.add(origin);
        return false;
      case 'far':
        this.#topics.counters.rejected++;
        origin.addClaim(from, log.next, last);
        return false;
      case 'new':
        origin.timeline.add(last, env.now);
        this.#topics.traces.record(env, origin.publisher, event);
        if (link !== undefined) {
          tree.handleNewPayload(link.index);
          origin.fetchesSincePush = 0;
        }
        return last > origin.replayedTo;
    }
  }
}

/** True for several events, and for one that may leave no room in its packet for a second. */
function mayBeBacklog(events: readonly PublishedEvent[]): boolean {
  return events.length > 1 || events.some(({ bytes }) => bytes > PACKET_BYTES_MAX / 3);
}

/**
 * If a fetch brings more events, other members probably missed them too. They are announced instead
 * of forwarded, so that each member fetches them once.
 */
const FORWARDED_MAX = 4;
/** An announced event is probably on its way along the tree. */
const HAVE_FETCH_DELAY_MS = 120;
/** Wait for a busy parent before a fetch. It outlasts a slow round trip, and pauses under load. */
const BUSY_PATIENCE_MS = 1000;
/** Wait for a parent on a channel before a fetch. It outlasts the first retransmission of TCP. */
const TCP_PATIENCE_MS = 300;
/** Time after a forwarded event in which its sender learns how full the queues here are. */
const REPORT_MS = 1000;
/** Most missing events are retransmitted within this time. */
const GAP_FETCH_DELAY_MS = 200;
