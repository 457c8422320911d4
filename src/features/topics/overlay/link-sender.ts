/**
 * Sends events over overlay links: batches them, retransmits lost ones, and sends only sequence
 * numbers (IHAVE in Plumtree) over pruned links.
 *
 * As in Nagle's algorithm (RFC 896), a packet that is not full is sent at once if no other packet
 * is in flight. Otherwise it waits a few milliseconds for more events.
 */
import { coverageMark, NOBODY, ROUNDING_MS, type Peer } from '../../../core/index.ts';
import { type TopicEnv, Timer } from '../env.ts';
import { runBytes } from '../event-codec.ts';
import { FLOW_BYTES, NOTE_BYTES } from '../codec.ts';
import type { LinkNote, EventRun, TopicFlow } from '../messages.ts';
import { withoutBody } from '../published-event.ts';
import type { EventPath, Origin, PublishedEvent } from '../published-event.ts';
import { backpressureFor } from '../backpressure.ts';
import type { OriginLog } from '../origin-log.ts';
import type { Overlay } from './overlay.ts';
import type { OverlayLink, PacketContent, QueuedEvent } from './overlay-link.ts';
import type { TopicContext } from '../topic-context.ts';
import type { TopicCounters } from '../topic-counters.ts';
import type { TracedEvents } from '../trace/traced-events.ts';

export class LinkSender {
  readonly #packetBytesMax: number;
  readonly #overlay: Overlay;
  readonly #traces: TracedEvents;
  readonly #counters: TopicCounters;

  constructor({ counters, overlay, traces, view }: TopicContext) {
    this.#packetBytesMax = view.config.packetBytesMax;
    this.#overlay = overlay;
    this.#traces = traces;
    this.#counters = counters;
  }

  /**
   * Queues an event on each link: the event itself on eager links, its number on pruned ones. Skips
   * the link that it arrived on.
   */
  forward(env: TopicEnv, origin: OriginLog, event: PublishedEvent, from: Peer = NOBODY): void {
    const haveDelayMs = HAVE_DELAY_MS * (0.5 + env.random.float());
    for (const link of this.#overlay.links()) {
      if (link.peer === from) continue;
      if (origin.tree.isEager(link.index)) this.queueEvent(link, origin, event, 'eager');
      else this.queueHave(env, link, origin, haveDelayMs);
    }
    if (this.#overlay.degree > 0) origin.offeredTo = event.last;
  }

  /** Forwards all delivered events of a publisher from a number on. */
  forwardSince(env: TopicEnv, origin: OriginLog, seq: number): void {
    for (const event of origin.log.between(seq, origin.last)) this.forward(env, origin, event);
  }

  /** Queues only the sequence numbers of a publisher's events on each link. */
  announce(env: TopicEnv, origin: OriginLog, from: Peer, delayMs = 0): void {
    for (const link of this.#overlay.links()) {
      if (link.peer !== from) this.queueHave(env, link, origin, delayMs);
    }
  }

  /** Queues an event on a link. Call `flush` afterwards. */
  queueEvent(link: OverlayLink, origin: OriginLog, event: PublishedEvent, path: EventPath): void {
    if (link.queued >= QUEUE_MAX) {
      // The member is so far behind that fetching by stream is cheaper for it.
      coverageMark('link-lags');
      this.#counters.clearedQueues++;
      link.hasOverflowed = true;
      for (const queued of link.clear()) link.haves.add(queued.origin);
    }
    link.push({ origin, seq: event.seq, path, bytes: Math.min(event.bytes, this.#packetBytesMax) });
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
    while (link.sendWindow.hasRoom && this.#isPacketDue(env, link)) this.#sendPacket(env, link);
    if (env.now >= link.haveDueMs - ROUNDING_MS) this.#sendHaves(env, link);
    const isAckDue = env.now >= link.ackDueMs - ROUNDING_MS;
    if (isAckDue || link.unacked >= PACKETS_PER_ACK) this.#sendUnnumbered(env, link, []);
    const dueMs = nextDueMs(link);
    if (dueMs >= link.timerMs) return;
    link.timerMs = dueMs;
    env.after(Math.max(0, dueMs - env.now), Timer.LinkSend, link.index);
  }

  /** Sends an empty packet that must be acknowledged. */
  requestAck(env: TopicEnv, link: OverlayLink): void {
    const number = link.sendWindow.addSent(env.now, { events: [], treeUpdates: [] });
    this.#sendMessage(env, link, number, [], []);
  }

  #isPacketDue(env: TopicEnv, link: OverlayLink): boolean {
    if (link.queued === 0 && link.treeUpdates.size === 0) {
      link.sendDueMs = Infinity;
      return false;
    }
    if (link.queued > 0 && link.sendWindow.inFlight === 0) return true;
    if (link.queuedBytes + link.treeUpdates.size * NOTE_BYTES >= this.#packetBytesMax) return true;
    link.sendDueMs = Math.min(link.sendDueMs, env.now + BATCHING_MS);
    return env.now >= link.sendDueMs - ROUNDING_MS;
  }

  #sendPacket(env: TopicEnv, link: OverlayLink): void {
    let room = this.#packetBytesMax - FLOW_BYTES;
    const notes: LinkNote[] = [];
    const treeUpdates: OriginLog[] = [];
    for (const origin of link.treeUpdates) {
      if (room < NOTE_BYTES) break;
      room -= NOTE_BYTES;
      treeUpdates.push(origin);
      link.treeUpdates.delete(origin);
      const type = origin.tree.isUnpruned(link.index) ? 'graft' : 'prune';
      this.#counters[type === 'graft' ? 'grafts' : 'prunes']++;
      notes.push({ type, nodeId: origin.nodeId });
    }
    const { events, runs } = this.#takeEvents(env, link, room);
    link.sendDueMs = Infinity;
    if (notes.length === 0 && runs.length === 0) return; // All events were expired or pruned.
    const number = link.sendWindow.addSent(env.now, { events, treeUpdates });
    this.#sendMessage(env, link, number, notes, runs);
  }

  /** Takes the queued events that fit a packet. */
  #takeEvents(
    env: TopicEnv,
    link: OverlayLink,
    packetRoom: number,
  ): { readonly events: readonly QueuedEvent[]; readonly runs: readonly EventRun[] } {
    const taken: QueuedEvent[] = [];
    const runs: { readonly origin: Origin; readonly events: PublishedEvent[] }[] = [];
    let room = packetRoom;
    for (let head = link.head; head !== undefined; head = link.head) {
      const { publisher } = head.origin;
      const event = this.#eventToSend(env, link, head, packetRoom);
      if (event === undefined) {
        link.shift();
        continue;
      }
      const run = runs.at(-1);
      const before = run?.events.at(-1);
      const isSameRun =
        run?.origin === publisher && before !== undefined && before.last < event.seq;
      const bytes = event.bytes + (isSameRun ? 0 : runBytes(publisher));
      if (bytes > room) break;
      room -= bytes;
      if (isSameRun) run.events.push(event);
      else runs.push({ origin: publisher, events: [event] });
      taken.push(head);
      link.shift();
      if (event.form === 'whole') this.#counters.payloads[head.path]++;
    }
    return { events: taken, runs };
  }

  /** The queued event as it is sent. Undefined if the link no longer needs it. */
  #eventToSend(
    env: TopicEnv,
    link: OverlayLink,
    head: QueuedEvent,
    room: number,
  ): PublishedEvent | undefined {
    const { origin, seq, path } = head;
    if (!origin.tree.isEager(link.index)) {
      link.haves.add(origin); // The link was pruned after the event was queued.
      if (link.haveDueMs === Infinity) link.haveDueMs = env.now + HAVE_DELAY_MS;
      return undefined;
    }
    const stored = origin.log.get(seq);
    if (stored === undefined) return undefined; // Expired: the other side will report a gap.
    const event = this.#traces.addHop(env, origin.nodeId, stored, path);
    const bytes = event.bytes + runBytes(origin.publisher);
    return event.form === 'whole' && bytes > room ? withoutBody(seq) : event;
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
    const pressure = backpressureFor(this.#overlay.links(), link, env.now);
    const message: TopicFlow = { type: 'topic-flow', number, ack, pressure, notes, runs };
    env.send(link.peer, message);
  }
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
