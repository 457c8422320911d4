/**
 * Sends events over overlay links: batches them, retransmits lost ones, and sends only sequence
 * numbers (IHAVE in Plumtree) over pruned links.
 *
 * A link sends rare events in packets, and all others in the channel to its member. Packets also
 * carry events while the channel is not open, for example where TCP is blocked.
 *
 * As in Nagle's algorithm (RFC 896), a packet that is not full is sent at once if no other packet
 * is in flight. Otherwise it waits a few milliseconds for more events.
 */
import { coverageMark, NOBODY, ROUNDING_MS, type Peer } from '../../../core/index.ts';
import type { TopicEnv } from '../wire/env.ts';
import { RunList } from '../wire/run-list.ts';
import { runBytes } from '../wire/event-codec.ts';
import { eventCount, PACK_BYTES_MAX, sliceOf, unpack } from '../events/event-pack.ts';
import { FLOW_BYTES, NOTE_BYTES } from '../wire/codec.ts';
import type { LinkNote, EventRun, TopicFlow } from '../wire/messages.ts';
import { isLarge, LARGE_LIFETIME_MS, withoutBody } from '../events/published-event.ts';
import type { PublishedEvent } from '../events/published-event.ts';
import { backpressureFor, loadOf, notePressure } from './backpressure.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { Overlay } from '../overlay/overlay.ts';
import type { OverlayLink, SentContent } from '../overlay/overlay-link.ts';
import type { TopicContext } from '../store/topic-context.ts';
import type { TopicCounters } from '../store/topic-counters.ts';
import type { TracedEvents } from '../trace/traced-events.ts';
import { LINK_CHECK_MS } from '../events/times.ts';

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
    const jitter = 0.5 + env.random.float();
    // In a mesh the publisher sends to all, so announcements matter only after a broken link.
    const pauseMs = isDirect ? MESH_HAVE_MS * jitter : 0;
    for (const link of this.#overlay.links()) {
      if (link.peer === from) continue;
      const delayMs = Math.max(HAVE_DELAY_MS * jitter, link.havesSentMs + pauseMs - env.now);
      const isEager = origin.tree.forwardsOn(link.index, isDirect);
      if (isEager) this.queueEvent(env, link, origin, event);
      else if (isDirect && link.haveDueMs < Infinity) link.haves.add(origin);
      else this.queueHave(env, link, origin, delayMs);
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
    if (link.backlog.firstOf(origin) < origin.log.first) this.#leaveBehind(env, link, origin);
    link.backlog.add(origin, event);
    link.traffic.noteItem(env.now, event.bytes <= this.#packetBytesMax, this.#overlay.isMesh);
  }

  /** Queues the sequence numbers of a publisher's events on a link. */
  queueHave(env: TopicEnv, link: OverlayLink, origin: OriginLog, delayMs: number): void {
    link.haves.add(origin);
    link.haveDueMs = Math.min(link.haveDueMs, env.now + delayMs);
  }

  /** Queues the content of lost messages again, as far as the logs have it. */
  requeueLost(link: OverlayLink, lost: readonly SentContent[]): void {
    for (const { runs, treeUpdates = [] } of lost) {
      for (const origin of treeUpdates) link.treeUpdates.add(origin);
      for (const run of runs) {
        const origin = this.#topics.origins.get(run.origin.nodeId);
        for (const sent of run.events) {
          const stored = origin?.log.get(sent.seq);
          if (stored !== undefined) link.backlog.add(origin!, stored, sent, true);
        }
      }
    }
  }

  flushAll(env: TopicEnv): void {
    for (const link of this.#overlay.links()) this.flush(env, link);
  }

  /** Sends what is due and fits the send window, and sets a timer for the rest. */
  flush(env: TopicEnv, link: OverlayLink): void {
    const { channels } = this.#topics;
    const { backlog, inChannel, peer } = link;
    const { sendsPackets } = link.progress.rules;
    // Packets repeat what a closed channel holds, because fetching many events needs TCP, too.
    if (sendsPackets && inChannel.length > 0 && !channels.statusOf(peer).isOpen)
      this.requeueLost(link, inChannel.clear());
    const carrier = backlog.isEmpty ? undefined : link.traffic.chooseCarrier(env, channels, peer);
    if (carrier === 'channel') this.#sendBatches(env, link);
    const hasEvents = carrier === 'packet' && sendsPackets;
    while (link.sendWindow.hasRoom && this.#isPacketDue(env, link, hasEvents))
      this.#sendPacket(env, link, hasEvents);
    notePressure(this.#topics, link, env.now);
    if (env.now >= link.haveDueMs - ROUNDING_MS) this.#sendHaves(env, link);
    const isAckDue = env.now >= link.ackDueMs - ROUNDING_MS;
    if (isAckDue || link.unacked >= PACKETS_PER_ACK) this.#sendUnnumbered(env, link, []);
    link.alarm.set(env, Math.max(0, nextDueMs(link) - env.now));
  }

  /** Sends an empty packet that must be acknowledged. */
  requestAck(env: TopicEnv, link: OverlayLink): void {
    const number = link.sendWindow.addSent(env.now, { runs: [] });
    this.#sendMessage(env, link, number, [], []);
  }

  /** The log no longer has the next event of a link. Its member fetches what it can. */
  #leaveBehind(env: TopicEnv, link: OverlayLink, origin: OriginLog): void {
    coverageMark('link-lags');
    link.backlog.remove(origin);
    this.queueHave(env, link, origin, HAVE_DELAY_MS);
    if (origin === this.#topics.origins.own) this.#topics.warnOf(env, link.peer, 'behind');
  }

  #sendBatches(env: TopicEnv, link: OverlayLink): void {
    const { channels } = this.#topics;
    while (!link.backlog.isEmpty && channels.statusOf(link.peer).hasRoom) {
      const list = this.#takeEvents(env, link, PACK_BYTES_MAX, 'channel');
      const runs = list.packed();
      if (runs.length === 0) continue;
      // No spread, because V8 would make a new hidden class for each message.
      const flow: TopicFlow = {
        type: 'topic-flow',
        number: 0,
        ack: undefined,
        pressure: 0,
        notes: [],
        runs,
      };
      const deadlineMs = list.hasLarge ? env.now + LARGE_LIFETIME_MS : undefined;
      link.inChannel.push({ runs, delivery: channels.send(env, link.peer, flow, deadlineMs) });
    }
  }

  /** True if the next event is too large for a packet, and must not be announced yet. */
  #isHeldBack(env: TopicEnv, { backlog, fetchedMs, peer }: OverlayLink): boolean {
    const { channels } = this.#topics;
    const { origin, ranges } = backlog.head!;
    const item = origin.log.get(ranges[0]!.from);
    if (item === undefined || item.bytes <= this.#packetBytesMax * (item.last - item.seq + 1))
      return false;
    if (isLarge(item)) channels.open(env, peer, 'any');
    const status = channels.statusOf(peer);
    const isDecided = status.isOpen || status.isRelayed || status.isBlocked;
    if (isLarge(item) && !isDecided) return true;
    if (status.staysBlocked(env.now)) return false;
    return fetchedMs > env.now + FETCH_LEAD_MS || status.isOpening(env.now);
  }

  #isPacketDue(env: TopicEnv, link: OverlayLink, carriesEvents: boolean): boolean {
    const hasEvents = carriesEvents && !link.backlog.isEmpty && !this.#isHeldBack(env, link);
    if (!hasEvents && link.treeUpdates.size === 0) {
      link.sendDueMs = Infinity;
      return false;
    }
    if (hasEvents && link.sendWindow.inFlight === 0) return true;
    const eventBytes = hasEvents ? link.backlog.bytes : 0;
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
    const runs = carriesEvents ? this.#takeEvents(env, link, room, 'packet').runs : [];
    link.sendDueMs = Infinity;
    if (notes.length === 0 && runs.length === 0) return; // All events were expired or pruned.
    const number = link.sendWindow.addSent(env.now, { runs, treeUpdates });
    this.#sendMessage(env, link, number, notes, runs);
  }

  /** Takes the unsent events that fit a message. A channel takes the first one of any size. */
  #takeEvents(env: TopicEnv, link: OverlayLink, room: number, carrier: Carrier): RunList {
    const { backlog } = link;
    const list = new RunList();
    while (!backlog.isEmpty) {
      if (carrier === 'packet' && this.#isHeldBack(env, link)) break;
      const { origin, ranges } = backlog.head!;
      const item = origin.log.get(ranges[0]!.from);
      if (!origin.tree.isEager(link.index)) {
        backlog.remove(origin); // The link was pruned after the events were queued.
        this.queueHave(env, link, origin, HAVE_DELAY_MS);
      } else if (item === undefined) this.#leaveBehind(env, link, origin);
      else if (!this.#takeItem(env, link, item, list, room, carrier)) {
        if (list.runs.at(-1)?.origin === origin.publisher) backlog.endTurn(origin);
        break;
      }
    }
    return list;
  }

  /** Takes events from the item at the head of the backlog. Returns false if the list is full. */
  #takeItem(
    env: TopicEnv,
    link: OverlayLink,
    item: PublishedEvent,
    list: RunList,
    room: number,
    carrier: Carrier,
  ): boolean {
    const { lostTo, origin, ranges } = link.backlog.head!;
    const { from } = ranges[0]!;
    const to = Math.min(ranges[0]!.to, item.last);
    const mayExceed = carrier === 'channel' && list.bytes === 0;
    if (carrier === 'channel' && !mayExceed && list.bytes + item.bytes > room) return false;
    const stored = origin.log.lasting(item);
    const parts =
      carrier === 'packet' && item.form === 'packed'
        ? unpack(stored, from, Math.min(to, from + UNPACKED_MAX))
        : [sliceOf(stored, from, to)];
    for (const part of parts) {
      const path = part.seq <= lostTo ? 'retransmit' : 'eager';
      const traced = this.#traces.addHop(env, origin.nodeId, part, path);
      const event = this.#canCarry(link, origin, traced, carrier) ? traced : withoutBody(part.seq);
      if (!list.add(origin.publisher, event, mayExceed ? Infinity : room)) return false;
      link.backlog.advance(origin, item, part.last);
      link.progress.noteSent(loadOf(part, carrier));
      this.#counters.payloads[path] += eventCount(event);
      // Publishers do not wait for a member that has no way to fetch the event.
      const isFetched = event.form === 'named' && this.#canCarry(link, origin, part, 'channel');
      if (isFetched && !this.#topics.channels.statusOf(link.peer).staysBlocked(env.now))
        link.fetchedMs = Math.max(link.fetchedMs, env.now) + part.bytes / FETCH_BYTES_PER_MS;
    }
    return true;
  }

  #canCarry(link: OverlayLink, origin: OriginLog, event: PublishedEvent, by: Carrier): boolean {
    if (by === 'packet')
      return FLOW_BYTES + runBytes(origin.publisher) + event.bytes <= this.#packetBytesMax;
    return !isLarge(event) || this.#topics.channels.statusOf(link.peer).hasOpened;
  }

  /** Sends the sequence numbers of events that this link does not carry. */
  #sendHaves(env: TopicEnv, link: OverlayLink): void {
    link.haveDueMs = Infinity;
    link.havesSentMs = env.now;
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

type Carrier = 'packet' | 'channel';

function nextDueMs({ ackDueMs, haveDueMs, progress, sendWindow, sendDueMs }: OverlayLink): number {
  const packetDueMs = sendWindow.hasRoom ? sendDueMs : Infinity;
  return Math.min(packetDueMs, ackDueMs, haveDueMs, sendWindow.timeoutAtMs, progress.dueMs);
}

/** At 3,000 events/s a packet is full after 2 ms. */
const BATCHING_MS = 4;
/** RFC 9000, 13.2.2. */
const PACKETS_PER_ACK = 2;
/** An announcement waits for most retransmissions, so that a lost event is not fetched as well. */
export const HAVE_DELAY_MS = 100;
/** Mean pause between announcements in a mesh. With jitter it reaches about `STALL_MS`. */
const MESH_HAVE_MS = 1400;
/** About the events of a packet, so that few are taken out of their pack in vain. */
const UNPACKED_MAX = 16;
/** Pace of large events without a channel. A member answers fetches with 8 MiB/s for all links. */
const FETCH_BYTES_PER_MS = 1000;
/** Large events are announced one check ahead. With a full queue, the log would not hold more. */
const FETCH_LEAD_MS = LINK_CHECK_MS;
