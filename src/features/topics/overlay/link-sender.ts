/**
 * Sends events over overlay links: batches them, retransmits lost ones, and sends only sequence
 * numbers (IHAVE in Plumtree) over pruned links.
 *
 * A link sends rare events in packets, and all others in the channel to its member. Packets also
 * carry events while the channel is not open: to older releases, and where TCP is blocked.
 *
 * As in Nagle's algorithm (RFC 896), a packet that is not full is sent at once if no other packet
 * is in flight. Otherwise it waits a few milliseconds for more events.
 */
import { coverageMark, NOBODY, ROUNDING_MS, type Peer } from '../../../core/index.ts';
import { type TopicEnv, Timer } from '../env.ts';
import { runBytes } from '../event-codec.ts';
import { eventCount, PACK_BYTES_MAX, unpack } from '../event-pack.ts';
import { FLOW_BYTES, NOTE_BYTES } from '../codec.ts';
import type { LinkNote, EventRun, TopicFlow } from '../messages.ts';
import { withoutBody } from '../published-event.ts';
import type { Origin, PublishedEvent } from '../published-event.ts';
import { backpressureFor, loadOf, notePressure } from '../backpressure.ts';
import type { OriginLog } from '../origin-log.ts';
import type { Overlay } from './overlay.ts';
import { currentEvent } from './overlay-link.ts';
import type { OverlayLink, PacketContent, QueuedEvent } from './overlay-link.ts';
import type { TopicContext } from '../topic-context.ts';
import type { TopicCounters } from '../topic-counters.ts';
import type { TracedEvents } from '../trace/traced-events.ts';

export class LinkSender {
  readonly #topics: TopicContext;
  readonly #packetBytesMax: number;
  readonly #overlay: Overlay;
  readonly #traces: TracedEvents;
  readonly #counters: TopicCounters;

  constructor(topics: TopicContext) {
    const { counters, overlay, traces, view } = topics;
    this.#topics = topics;
    this.#packetBytesMax = view.config.packetBytesMax;
    this.#overlay = overlay;
    this.#traces = traces;
    this.#counters = counters;
  }

  /**
   * Queues an event on each link: the event itself on eager links, its number on pruned ones. Skips
   * the link that it arrived on. Returns true if it is queued on a link.
   */
  forward(env: TopicEnv, origin: OriginLog, event: PublishedEvent, from: Peer = NOBODY): boolean {
    const { roster } = this.#topics.view;
    const isDirect =
      this.#overlay.isMesh && roster.info(roster.slotOfPeer(from))?.nodeId === origin.nodeId;
    let isQueued = false;
    const haveDelayMs = HAVE_DELAY_MS * (0.5 + env.random.float());
    for (const link of this.#overlay.links()) {
      if (link.peer === from) continue;
      const isEager = origin.tree.forwardsOn(link.index, isDirect);
      if (isEager) this.queueEvent(env, link, origin, event);
      else this.queueHave(env, link, origin, haveDelayMs);
      isQueued ||= isEager;
    }
    if (!this.#overlay.isIncomplete(env.now)) origin.offeredTo = event.last;
    return isQueued;
  }

  /** Queues only the sequence numbers of a publisher's events on each link. */
  announce(env: TopicEnv, origin: OriginLog, from: Peer, delayMs = 0): void {
    for (const link of this.#overlay.links()) {
      if (link.peer !== from) this.queueHave(env, link, origin, delayMs);
    }
  }

  /** Queues an event on a link. Call `flush` afterwards. */
  queueEvent(env: TopicEnv, link: OverlayLink, origin: OriginLog, event: PublishedEvent): void {
    if (link.queued >= QUEUE_MAX || link.queuedBytes >= QUEUE_BYTES_MAX) {
      // The member is so far behind that fetching by stream is cheaper for it.
      coverageMark('link-lags');
      this.#counters.clearedQueues++;
      link.hasOverflowed = true;
      for (const queued of link.clear()) link.haves.add(queued.origin);
    }
    link.push({ origin, event, path: 'eager' });
    // In a large cluster, connections are only worth it for events that packets would delay.
    const pauseMs = env.now - link.queuedMs;
    link.followers = pauseMs < FREQUENT_MS ? link.followers + 1 : 0;
    const isFrequent = this.#overlay.isMesh
      ? pauseMs < CHANNEL_MS
      : link.followers >= FOLLOWERS_MIN;
    if (isFrequent || event.bytes > this.#packetBytesMax)
      link.channelUntilMs = env.now + CHANNEL_MS;
    link.queuedMs = env.now;
  }

  /** Queues the sequence numbers of a publisher's events on a link. */
  queueHave(env: TopicEnv, link: OverlayLink, origin: OriginLog, delayMs: number): void {
    link.haves.add(origin);
    link.haveDueMs = Math.min(link.haveDueMs, env.now + delayMs);
  }

  /** Queues the content of lost packets before everything else. */
  requeueLost(link: OverlayLink, lost: readonly PacketContent[]): void {
    const events: QueuedEvent[] = [];
    for (const content of lost) {
      for (const queued of content.events) events.push({ ...queued, path: 'retransmit' });
      for (const origin of content.treeUpdates) link.treeUpdates.add(origin);
    }
    link.pushFirst(events);
  }

  flushAll(env: TopicEnv): void {
    for (const link of this.#overlay.links()) this.flush(env, link);
  }

  /** Sends what is due and fits the send window, and sets a timer for the rest. */
  flush(env: TopicEnv, link: OverlayLink): void {
    const isHeld = env.now < link.heldUntilMs - ROUNDING_MS;
    // Packets repeat what a closed channel holds, because fetching many events needs TCP, too.
    if (!isHeld && !link.inChannel.isEmpty && !this.#topics.channels.isOpen(link.peer)) {
      this.requeueLost(link, [{ events: link.inChannel.events(), treeUpdates: [] }]);
      link.inChannel.trimTo(0);
    }
    const hasEvents = link.queued > 0 && this.#sendBatches(env, link) && !isHeld;
    while (link.sendWindow.hasRoom && this.#isPacketDue(env, link, hasEvents))
      this.#sendPacket(env, link, hasEvents);
    notePressure(this.#topics, link, env.now);
    if (env.now >= link.haveDueMs - ROUNDING_MS) this.#sendHaves(env, link);
    const isAckDue = env.now >= link.ackDueMs - ROUNDING_MS;
    if (isAckDue || link.unacked >= PACKETS_PER_ACK) this.#sendUnnumbered(env, link, []);
    const dueMs = Math.min(nextDueMs(link), isHeld ? link.heldUntilMs : Infinity);
    if (dueMs >= link.timerMs) return;
    link.timerMs = dueMs;
    env.after(Math.max(0, dueMs - env.now), Timer.LinkSend, link.index);
  }

  /** Sends an empty packet that must be acknowledged. */
  requestAck(env: TopicEnv, link: OverlayLink): void {
    const number = link.sendWindow.addSent(env.now, { events: [], treeUpdates: [] });
    this.#sendMessage(env, link, number, [], []);
  }

  /** Sends events in the channel. Returns true if packets must carry them instead. */
  #sendBatches(env: TopicEnv, link: OverlayLink): boolean {
    const { channels } = this.#topics;
    if (env.now >= link.channelUntilMs) return true;
    if (!channels.isOpen(link.peer)) {
      channels.open(env, link.peer);
      return true;
    }
    link.channelUntilMs = Math.max(link.channelUntilMs, env.now + CHANNEL_MS / 2);
    while (link.queued > 0 && channels.hasRoom(link.peer)) {
      const { bytes, events, runs } = this.#takeEvents(env, link, PACK_BYTES_MAX, 'channel');
      if (runs.length === 0) continue;
      link.inChannel.add(events, bytes);
      // No spread, because V8 would make a new hidden class for each message.
      const flow: TopicFlow = {
        type: 'topic-flow',
        number: 0,
        ack: undefined,
        pressure: 0,
        notes: [],
        runs,
      };
      channels.send(env, link.peer, flow);
    }
    return false;
  }

  /** True if the next event is too large for a packet, and must not be announced yet. */
  #isHeldBack({ now }: TopicEnv, { fetchedMs, head, peer }: OverlayLink): boolean {
    if (head?.event.form !== 'whole' || head.event.bytes <= this.#packetBytesMax) return false;
    const { channels } = this.#topics;
    // It can no longer be fetched, but a stalled channel may return until its messages expire.
    if (head.event.seq < head.origin.log.first && channels.queuedBytes(peer) > 0) return true;
    return fetchedMs > now + FETCH_LEAD_MS || channels.isOpening(peer, now);
  }

  #isPacketDue(env: TopicEnv, link: OverlayLink, carriesEvents: boolean): boolean {
    const hasEvents = carriesEvents && link.queued > 0 && !this.#isHeldBack(env, link);
    if (!hasEvents && link.treeUpdates.size === 0) {
      link.sendDueMs = Infinity;
      return false;
    }
    if (hasEvents && link.sendWindow.inFlight === 0) return true;
    const eventBytes = hasEvents ? link.queuedBytes : 0;
    if (eventBytes + link.treeUpdates.size * NOTE_BYTES >= this.#packetBytesMax) return true;
    link.sendDueMs = Math.min(link.sendDueMs, env.now + BATCHING_MS);
    return env.now >= link.sendDueMs - ROUNDING_MS;
  }

  #sendPacket(env: TopicEnv, link: OverlayLink, carriesEvents: boolean): void {
    let room = this.#packetBytesMax - FLOW_BYTES;
    const notes: LinkNote[] = [];
    const treeUpdates: OriginLog[] = [];
    for (const origin of link.treeUpdates) {
      if (room < 2 * NOTE_BYTES) break;
      room -= NOTE_BYTES;
      treeUpdates.push(origin);
      link.treeUpdates.delete(origin);
      const type = origin.tree.isUnpruned(link.index) ? 'graft' : 'prune';
      this.#counters[type === 'graft' ? 'grafts' : 'prunes']++;
      if (type === 'graft' && origin.isBusy(env.now)) {
        room -= NOTE_BYTES;
        notes.push({ type: 'have', ...origin.range }); // The link goes on from there.
      }
      notes.push({ type, nodeId: origin.nodeId });
    }
    const { events, runs } = carriesEvents
      ? this.#takeEvents(env, link, room, 'packet')
      : NO_EVENTS;
    link.sendDueMs = Infinity;
    if (notes.length === 0 && runs.length === 0) return; // All events were expired or pruned.
    const number = link.sendWindow.addSent(env.now, { events, treeUpdates });
    this.#sendMessage(env, link, number, notes, runs);
  }

  /** Takes the queued events that fit a message. A channel takes the first one of any size. */
  #takeEvents(
    env: TopicEnv,
    link: OverlayLink,
    bytesMax: number,
    carrier: 'packet' | 'channel',
  ): TakenEvents {
    const taken: QueuedEvent[] = [];
    const runs: { readonly origin: Origin; readonly events: PublishedEvent[] }[] = [];
    let room = bytesMax;
    for (let head = link.head; head !== undefined; head = link.head) {
      const { publisher } = head.origin;
      if (carrier === 'packet' && this.#isHeldBack(env, link)) break;
      if (carrier === 'packet' && head.event.form === 'packed') {
        link.shift();
        link.pushFirst(unpack(head.event).map((event) => ({ ...head, event })));
        continue;
      }
      const event = this.#eventToSend(env, link, head, carrier);
      if (event === undefined) {
        link.shift();
        continue;
      }
      const run = runs.at(-1);
      const before = run?.events.at(-1);
      const isSameRun =
        run?.origin === publisher && before !== undefined && before.last < event.seq;
      const bytes = event.bytes + (isSameRun ? 0 : runBytes(publisher));
      if (bytes > room && (carrier === 'packet' || taken.length > 0)) break;
      room -= bytes;
      if (isSameRun) run.events.push(event);
      else runs.push({ origin: publisher, events: [event] });
      taken.push(head);
      link.shift();
      this.#counters.payloads[head.path] += eventCount(event);
      link.sentLoad += loadOf(head.event, carrier);
      if (event.form === 'named')
        link.fetchedMs = Math.max(link.fetchedMs, env.now) + head.event.bytes / FETCH_BYTES_PER_MS;
    }
    return { events: taken, runs, bytes: bytesMax - room };
  }

  /** The queued event as it is sent. Undefined if the link no longer needs it. */
  #eventToSend(
    env: TopicEnv,
    link: OverlayLink,
    head: QueuedEvent,
    carrier: 'packet' | 'channel',
  ): PublishedEvent | undefined {
    const { origin, path } = head;
    if (!origin.tree.isEager(link.index)) {
      link.haves.add(origin); // The link was pruned after the event was queued.
      if (link.haveDueMs === Infinity) link.haveDueMs = env.now + HAVE_DELAY_MS;
      return undefined;
    }
    const event = this.#traces.addHop(env, origin.nodeId, currentEvent(head), path);
    if (carrier === 'channel') return event;
    const bytes = FLOW_BYTES + runBytes(origin.publisher) + event.bytes;
    return bytes > this.#packetBytesMax ? withoutBody(event.seq) : event;
  }

  /** Sends the sequence numbers of events that this link does not carry. */
  #sendHaves(env: TopicEnv, link: OverlayLink): void {
    link.haveDueMs = Infinity;
    let notes: LinkNote[] = [];
    let room = this.#packetBytesMax - FLOW_BYTES;
    for (const origin of link.haves) {
      const { range } = origin;
      const known = origin.claims.get(link.peer)?.last ?? 0;
      if (range.last < 1 || known >= range.last) continue; // The other side has them.
      if (room < NOTE_BYTES) {
        this.#sendUnnumbered(env, link, notes);
        notes = [];
        room = this.#packetBytesMax - FLOW_BYTES;
      }
      room -= NOTE_BYTES;
      notes.push({ type: 'have', ...range });
      this.#counters.haves++;
    }
    link.haves.clear();
    if (notes.length > 0) this.#sendUnnumbered(env, link, notes);
  }

  #sendUnnumbered(env: TopicEnv, link: OverlayLink, notes: readonly LinkNote[]): void {
    if (notes.length === 0) this.#counters.acks++;
    else this.#counters.announcements++;
    this.#sendMessage(env, link, 0, notes, []);
  }

  #sendMessage(
    env: TopicEnv,
    link: OverlayLink,
    number: number,
    notes: readonly LinkNote[],
    runs: readonly EventRun[],
  ): void {
    const ack = link.receiveWindow.ack(env.now - link.lastArrivalMs);
    link.unacked = 0;
    link.ackDueMs = Infinity;
    const pressure = backpressureFor(this.#topics, link, env.now);
    link.reportedPressure = pressure;
    const message: TopicFlow = { type: 'topic-flow', number, ack, pressure, notes, runs };
    env.send(link.peer, message);
  }
}

interface TakenEvents {
  readonly events: readonly QueuedEvent[];
  /** The same events as they are sent, and their size. */
  readonly runs: readonly EventRun[];
  readonly bytes: number;
}

function nextDueMs({ ackDueMs, haveDueMs, sendWindow, sendDueMs }: OverlayLink): number {
  const packetDueMs = sendWindow.hasRoom ? sendDueMs : Infinity;
  return Math.min(packetDueMs, ackDueMs, haveDueMs, sendWindow.timeoutAtMs);
}

/** At 3,000 events/s a packet is full after 2 ms. */
const BATCHING_MS = 4;
/** RFC 9000, 13.2.2. */
const PACKETS_PER_ACK = 2;
/** Longer than most retransmissions take, so that a lost event is not fetched as well. */
export const HAVE_DELAY_MS = 100;
/** Three quarters of the events that a log keeps, so that the rest can still be fetched. */
const QUEUE_MAX = 3072;
/** All links share the queued events. A member that is stopped for a moment misses nothing. */
export const QUEUE_BYTES_MAX = 32 * 2 ** 20;
/** A link uses its channel this long after frequent events: half the idle time of a connection. */
const CHANNEL_MS = 10_000;
/** An event that follows another within this time would wait for its acknowledgement. */
const FREQUENT_MS = 10;
/** Fewer come together after a loss, and with loss packets are faster than TCP. */
const FOLLOWERS_MIN = 8;
/** Pace of large events without a channel. A member answers fetches with 8 MiB/s for all links. */
const FETCH_BYTES_PER_MS = 1000;
/** The links are checked once a second. With a full queue, more would not be in the log. */
const FETCH_LEAD_MS = 1000;
const NO_EVENTS = { events: [], runs: [] } as const;
