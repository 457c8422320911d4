/**
 * Handles events from other members: stores each one once, delivers it in order, and forwards it.
 * Prunes links that deliver duplicates.
 */
import { PACKET_BYTES_MAX, type Peer } from '../../core/index.ts';
import type { TopicEnv } from './env.ts';
import { eventCount } from './event-pack.ts';
import type { PublishedEvent } from './published-event.ts';
import type { EventRun, LinkNote, TopicFetchReply } from './messages.ts';
import type { EventFetcher } from './repair/event-fetcher.ts';
import { HAVE_DELAY_MS, type LinkSender } from './overlay/link-sender.ts';
import type { OriginLog } from './origin-log.ts';
import type { OverlayLink } from './overlay/overlay-link.ts';
import type { TopicContext } from './topic-context.ts';

export class EventReceiver {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  readonly #fetcher: EventFetcher;

  constructor(topics: TopicContext, sender: LinkSender, fetcher: EventFetcher) {
    this.#topics = topics;
    this.#sender = sender;
    this.#fetcher = fetcher;
  }

  /** A `have` announces events. `prune` and `graft` change what this node sends on the link. */
  handleLinkNote(env: TopicEnv, link: OverlayLink, note: LinkNote): void {
    const known = this.#topics.origins.get(note.nodeId);
    if (note.type !== 'have') {
      known?.tree.setEager(link.index, note.type === 'graft');
      return;
    }
    const hasParent = known !== undefined && known.tree.parent >= 0;
    this.#fetcher.noteAvailable(env, link.peer, note, hasParent ? HAVE_FETCH_DELAY_MS : 0);
  }

  handleFetchReply(env: TopicEnv, from: Peer, { runs, ranges }: TopicFetchReply): void {
    const { origins } = this.#topics;
    for (const run of runs) this.handleRun(env, run, from, undefined);
    for (const { nodeId, first, last } of ranges) {
      const origin = origins.get(nodeId);
      if (last < first) origin?.claims.delete(from);
      else origin?.addClaim(from, first, last, runs.length > 0);
    }
    const publishers = [...ranges, ...runs.map(({ origin }) => origin)];
    for (const nodeId of new Set(publishers.map((publisher) => publisher.nodeId))) {
      const origin = origins.get(nodeId);
      if (origin !== undefined) this.#fetcher.handleFetchReply(env, origin, from);
    }
  }

  /**
   * Handles events of one publisher. Returns true if one of them is new.
   *
   * @param by undefined if they were fetched
   * @param isBatch true if they came in the channel of the link
   */
  handleRun(
    env: TopicEnv,
    { origin: publisher, events }: EventRun,
    from: Peer,
    by: OverlayLink | 'fan-out' | undefined,
    isBatch = false,
  ): boolean {
    const link = by === 'fan-out' ? undefined : by;
    const { counters, origins } = this.#topics;
    const origin = origins.getOrCreate(publisher.nodeId, publisher.name);
    if (origin === undefined) {
      counters.rejected += events.length;
      return false;
    }
    const newEvents = events.filter((event) => this.#acceptEvent(env, origin, event, from, link));
    if (link !== undefined) origin.usesLinks = true;
    // Forwarding a fetched event of a fan-out tree would start a flood.
    const isAnnounced = newEvents.length > FORWARDED_MAX || this.#topics.usesFanOut(origin);
    let isForwarded = false;
    if (by === 'fan-out') {
      this.#sender.announce(env, origin, from, HAVE_DELAY_MS);
    } else if (link === undefined && isAnnounced) {
      this.#sender.announce(env, origin, from);
    } else {
      for (const event of newEvents)
        if (this.#sender.forward(env, origin, event, from)) isForwarded = true;
    }
    if (link !== undefined && newEvents.length > 0) {
      const { last, bytes } = newEvents.at(-1)!;
      const isBusy = last > newEvents[0]!.seq || bytes > PACKET_BYTES_MAX;
      origin.patientUntilMs = env.now + (isBusy ? BUSY_PATIENCE_MS : isBatch ? TCP_PATIENCE_MS : 0);
    }
    const isRefused = isBatch && origin.refusedTo === events.at(-1)!.last;
    if (isRefused) this.#topics.refusedLog = origin;
    const isFetched = by === undefined && newEvents.length > 0;
    if (isRefused || (isFetched && origin === this.#topics.refusedLog))
      this.#topics.catchingUpMs = env.now;
    if (isBatch && link !== undefined && (isForwarded || isRefused))
      link.reportUntilMs = env.now + REPORT_MS;
    const { next } = origin.log;
    origins.deliverEvents(env, origin);
    counters.delivered += origin.log.next - next;
    if (origin.claimedLast >= origin.log.next)
      this.#fetcher.scheduleFetch(
        env,
        origin,
        origin.refusedTo > origin.last ? 0 : GAP_FETCH_DELAY_MS,
      );
    return newEvents.length > 0;
  }

  /** Stores an event. Returns true if it is new and must be forwarded. */
  #acceptEvent(
    env: TopicEnv,
    origin: OriginLog,
    event: PublishedEvent,
    from: Peer,
    link: OverlayLink | undefined,
  ): boolean {
    const { log, tree } = origin;
    const { form, last, seq } = event;
    const isBodyMissing = form === 'named' && seq >= log.next && log.get(seq) === undefined;
    if (isBodyMissing) {
      origin.addClaim(from, log.next, seq);
      if (link !== undefined) tree.handleNewPayload(link.index);
      this.#fetcher.scheduleFetch(env, origin, 0);
      return false;
    }
    switch (form === 'named' ? 'known' : log.add(event)) {
      case 'known':
        this.#topics.counters.duplicates += Math.max(1, eventCount(event));
        if (link !== undefined && tree.handleDuplicate(link.index)) link.treeUpdates.add(origin);
        return false;
      case 'far':
        this.#topics.counters.rejected++;
        origin.addClaim(from, log.next, last);
        origin.refusedTo = last;
        return false;
      case 'new':
        this.#topics.traces.record(env, origin.publisher, event);
        if (link !== undefined) {
          tree.handleNewPayload(link.index);
          origin.fetchesSincePush = 0;
        }
        return last > origin.replayedTo;
    }
  }
}

/**
 * If a fetch brings more events, other members probably missed them too. They are announced instead
 * of forwarded, so that each member fetches them once.
 */
const FORWARDED_MAX = 4;
/** An announced event is probably on its way along the tree. */
const HAVE_FETCH_DELAY_MS = 120;
/** Longer than a slow round trip, and than the pauses of an overloaded machine. */
const BUSY_PATIENCE_MS = 1000;
/** Longer than the first retransmission of TCP. */
const TCP_PATIENCE_MS = 300;
/** Time after a batch in which its sender learns how full the queues here are. */
const REPORT_MS = 1000;
/** Most missing events are retransmitted within this time. */
const GAP_FETCH_DELAY_MS = 200;
