/**
 * Watches the overlay links: brings new links up to date, handles acknowledgements and timeouts,
 * and closes links that no longer answer.
 */
import { ACK_DELAY_MS } from '../wire/send-window.ts';
import { coverageMark, type Peer } from '../../../core/index.ts';
import type { Channels } from '../../channel/protocol.ts';
import { ANSWER_MS } from '../../channel/way.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { TopicFlow } from '../wire/messages.ts';
import { remoteFullness } from './backpressure.ts';
import type { LinkSender } from './link-sender.ts';
import type { OriginLogs } from '../store/origin-logs.ts';
import type { Overlay, OverlayListener } from '../overlay/overlay.ts';
import type { OverlayLink } from '../overlay/overlay-link.ts';
import type { TopicContext } from '../store/topic-context.ts';
import { BROKEN_MS, LINK_CHECK_MS, WAITED_MS_MAX } from '../events/times.ts';

export class LinkMonitor implements OverlayListener {
  readonly #topics: TopicContext;
  readonly #channels: Channels;
  readonly #origins: OriginLogs;
  readonly #overlay: Overlay;
  readonly #sender: LinkSender;

  constructor(topics: TopicContext, sender: LinkSender) {
    const { channels, origins, overlay } = topics;
    this.#topics = topics;
    this.#channels = channels;
    this.#origins = origins;
    this.#overlay = overlay;
    this.#sender = sender;
    overlay.listener = this;
  }

  /** Handles the header of a packet. Returns false if the packet is a duplicate. */
  handlePacket(env: TopicEnv, link: OverlayLink, { ack, number, pressure }: TopicFlow): boolean {
    link.pressure = pressure;
    link.pressureMs = env.now;
    link.progress.handlePacket(env.now);
    if (ack !== undefined) this.#handleAck(env, link, ack);
    if (number === 0) return true;
    const isNew = link.receiveWindow.record(number);
    link.unacked++;
    link.lastArrivalMs = env.now;
    link.ackDueMs = Math.min(link.ackDueMs, env.now + ACK_DELAY_MS);
    // A duplicate means that the acknowledgement was lost; a gap, that a packet was lost.
    const hasGap = (link.receiveWindow.missing & RECENT_PACKETS) !== 0;
    if (!isNew || hasGap) link.ackDueMs = env.now;
    return isNew;
  }

  handleChannelChange({ inChannel, peer, progress }: OverlayLink): void {
    while (inChannel.head?.delivery.isPast === true) inChannel.shift();
    if (this.#channels.statusOf(peer).isOpen) progress.handleChannelProgress();
  }

  handleSendTimer(env: TopicEnv, link: OverlayLink): void {
    const { sendWindow } = link;
    link.alarm.handleTimer(env.now);
    link.progress.handleTimer(env.now);
    // If the timer is late, this node was paused, so missing acknowledgements mean nothing.
    if (env.now - sendWindow.timeoutAtMs > LATE_MS) sendWindow.lastAckMs = env.now;
    this.#sender.requeueLost(link, sendWindow.takeTimedOut(env.now));
    this.#sender.flush(env, link);
  }

  /** Acts once a second. Hosts deliver received packets before timers, so silence is real. */
  checkLink(env: TopicEnv, link: OverlayLink): void {
    // The overlay checks more often while it seeks links, but `LinkProgress` counts seconds.
    if (env.now - link.checkedMs < CHECK_MS_MIN) return;
    link.checkedMs = env.now;
    const { progress, sendWindow } = link;
    const silentCarrier = this.#silentCarrier(env, link);
    progress.noteFullness(remoteFullness(link, env.now));
    if (progress.checkPace()) this.#topics.warnOf(env, link.peer, 'slow');
    // A link that is still held since the last check will have to catch up, so renew the grace.
    if (progress.state === 'held') this.#topics.grace = 1;
    progress.checkSilence(silentCarrier);
    const isHeld = progress.state === 'held';
    if (isHeld ? progress.isHeldTooLong : sendWindow.silentMs(env.now) > BROKEN_MS) {
      coverageMark('link-broken');
      this.#overlay.endLink(env, link);
    } else if (isHeld || (env.now - link.lastReceivedMs > IDLE_MS && sendWindow.inFlight === 0)) {
      this.#sender.requestAck(env, link);
    }
  }

  /** The link to a new member gets the own events from now on. */
  handleMemberJoined(env: TopicEnv, peer: Peer): void {
    this.#noteOffered(env);
    this.#overlay.noteJoined(env, peer);
  }

  /** Sends own events that waited for a link, and the sequence numbers of all others. */
  handleLinkOpened(env: TopicEnv, link: OverlayLink): void {
    const { own } = this.#origins;
    const oldMs = env.now - WAITED_MS_MAX;
    for (const origin of this.#origins.all()) {
      origin.tree.reset(link.index);
      const { log } = origin;
      if (origin.last === 0) continue;
      const waitingFrom = () => Math.max(origin.offeredTo, origin.timeline.lastAt(oldMs)) + 1;
      const pushedFrom = origin === own ? Math.max(log.first, waitingFrom()) : log.next;
      for (const event of log.peek(pushedFrom, origin.last)) {
        this.#sender.queueEvent(env, link, origin, event);
      }
      if (pushedFrom > 1) this.#sender.queueHave(env, link, origin, 0);
    }
    this.#noteOffered(env);
    if (link.backlog.isEmpty) this.#sender.requestAck(env, link);
  }

  /** Repairs the trees in which this link led to the publisher. */
  handleLinkClosed(env: TopicEnv, link: OverlayLink): void {
    for (const origin of this.#origins.all()) {
      // The claim of a member that is gone shows which events must become a gap.
      if (this.#topics.view.roster.isLivePeer(link.peer)) origin.claims.delete(link.peer);
      const wasParent = origin.tree.reset(link.index);
      if (!wasParent || env.now - origin.lastEventMs > ACTIVE_MS) continue;
      coverageMark('tree-orphan');
      const unprunedLinks = origin.tree.unpruneAll();
      for (const other of this.#overlay.links()) {
        if (((unprunedLinks >>> other.index) & 1) === 1) other.treeUpdates.add(origin);
      }
    }
  }

  /** The carrier that the link should use, if the member does not answer. */
  #silentCarrier({ now }: TopicEnv, link: OverlayLink): 'channel' | 'packet' | undefined {
    const { lastReceivedMs, peer, progress, sendWindow, traffic } = link;
    const isSilent =
      sendWindow.silentMs(now) > ANSWER_MS || this.#channels.statusOf(peer).isLate(now);
    // Nothing is in flight while events wait for a channel that does not open.
    const isUnanswered =
      progress.staysFull &&
      now - lastReceivedMs > ANSWER_MS &&
      !this.#channels.statusOf(peer).isOpen;
    if (!isSilent && !isUnanswered) return undefined;
    return traffic.wantsChannel(now) ? 'channel' : 'packet';
  }

  #noteOffered({ now }: TopicEnv): void {
    const { own } = this.#origins;
    if (own !== undefined && !this.#overlay.isIncomplete(now)) own.offeredTo = own.last;
  }

  #handleAck(env: TopicEnv, link: OverlayLink, ack: NonNullable<TopicFlow['ack']>): void {
    const { arrived, lost } = link.sendWindow.handleAck(env.now, ack);
    if (arrived.length > 0) link.progress.handleAck();
    this.#sender.requeueLost(link, lost);
  }
}

/** Bits of the three packets before the last: after three later packets one counts as lost. */
const RECENT_PACKETS = 0b111;
/** A link without traffic is tested after this time. */
const IDLE_MS = 30_000;
const LATE_MS = 500;
/** Allows for a timer that fires a little early. */
const CHECK_MS_MIN = 0.9 * LINK_CHECK_MS;
/** Trees of publishers that were silent for longer are repaired by their next event. */
const ACTIVE_MS = 30_000;
