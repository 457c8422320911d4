/**
 * Watches the overlay links: brings new links up to date, handles acknowledgements and timeouts,
 * and closes links that no longer answer.
 *
 * Publishers do not wait for a stalled link, so soon only its queue has the events. Packets would
 * merely announce large ones. So the queue is held until the member shows that it is not paused:
 * then the channel takes it, or packets do if TCP stays blocked.
 */
import { ACK_DELAY_MS } from './send-window.ts';
import { coverageMark, ROUNDING_MS, type Peer } from '../../../core/index.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { TopicEnv } from '../env.ts';
import type { TopicFlow } from '../messages.ts';
import { updateIsSlow } from '../backpressure.ts';
import type { LinkSender } from './link-sender.ts';
import type { OriginLogs } from '../origin-logs.ts';
import type { Overlay, OverlayListener } from './overlay.ts';
import type { OverlayLink } from './overlay-link.ts';
import type { TopicContext } from '../topic-context.ts';

export class LinkMonitor implements OverlayListener {
  readonly #view: TopicContext['view'];
  readonly #channels: Channels;
  readonly #origins: OriginLogs;
  readonly #overlay: Overlay;
  readonly #sender: LinkSender;

  constructor({ channels, origins, overlay, view }: TopicContext, sender: LinkSender) {
    this.#view = view;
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
    link.endSilence(env.now + CHANNEL_RETURN_MS);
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

  handleChannelChange({ now }: TopicEnv, link: OverlayLink): void {
    link.inChannel.trimTo(this.#channels.queuedBytes(link.peer));
    if (!this.#channels.isOpen(link.peer)) return;
    link.isStalled = false;
    link.endSilence(now);
  }

  handleSendTimer(env: TopicEnv, link: OverlayLink): void {
    const { sendWindow } = link;
    // Ignores a timer that an earlier one has replaced.
    if (env.now >= link.timerMs - ROUNDING_MS) link.timerMs = Infinity;
    // If the timer is late, this node was paused, so missing acknowledgements mean nothing.
    if (env.now - sendWindow.timeoutAtMs > LATE_MS) sendWindow.lastAckMs = env.now;
    const lost = sendWindow.takeTimedOut(env.now);
    if (lost.length > 0) this.#sender.requeueLost(link, lost);
    this.#sender.flush(env, link);
  }

  /** Called once a second. Hosts deliver received packets before timers, so silence is real. */
  checkLink(env: TopicEnv, link: OverlayLink): void {
    const silentMs = link.sendWindow.silentMs(env.now);
    const isSilent = Math.max(silentMs, this.#channels.silentMs(link.peer, env.now)) > STALLED_MS;
    const usesChannel = this.#view.config.channels && env.now < link.channelUntilMs;
    const isHeld =
      link.silentChecks > 0 || (usesChannel && (isSilent || this.#isUnanswered(env, link)));
    link.isStalled = isSilent || isHeld;
    this.#checkPace(env, link);
    if (isHeld ? ++link.silentChecks > HELD_CHECKS_MAX : silentMs > BROKEN_MS) {
      coverageMark('link-broken');
      this.#overlay.endLink(env, link);
    } else if (isHeld) {
      link.heldUntilMs = Infinity;
      this.#sender.requestAck(env, link);
    } else if (env.now - link.lastReceivedMs > IDLE_MS && link.sendWindow.inFlight === 0) {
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
    for (const origin of this.#origins.all()) {
      origin.tree.reset(link.index);
      const { log } = origin;
      if (log.next === log.first) continue;
      const pushedFrom = origin === own ? Math.max(log.first, origin.offeredTo + 1) : log.next;
      for (const event of log.between(pushedFrom, origin.last)) {
        this.#sender.queueEvent(env, link, origin, event);
      }
      if (pushedFrom > log.first) this.#sender.queueHave(env, link, origin, 0);
    }
    this.#noteOffered(env);
    if (link.queued === 0) this.#sender.requestAck(env, link);
  }

  /** Repairs the trees in which this link led to the publisher. */
  handleLinkClosed(env: TopicEnv, link: OverlayLink): void {
    for (const origin of this.#origins.all()) {
      origin.claims.delete(link.peer);
      const wasParent = origin.tree.reset(link.index);
      if (!wasParent || env.now - origin.lastEventMs > ACTIVE_MS) continue;
      coverageMark('tree-orphan');
      const unprunedLinks = origin.tree.unpruneAll();
      for (const other of this.#overlay.links()) {
        if (((unprunedLinks >>> other.index) & 1) === 1) other.treeUpdates.add(origin);
      }
    }
  }

  #checkPace(env: TopicEnv, link: OverlayLink): void {
    const { hasOverflowed, isSlow: wasSlow } = link;
    updateIsSlow(link, env.now);
    if (wasSlow || !(link.isSlow || hasOverflowed)) return;
    const { roster } = this.#view;
    const name = roster.info(roster.slotOfPeer(link.peer))?.name;
    if (name !== undefined) env.emit({ type: 'receiver-lags', name });
  }

  /** True if a link without a channel has been full since the last check, and nothing has come. */
  #isUnanswered({ now }: TopicEnv, link: OverlayLink): boolean {
    const isFull = link.wasFull && link.slowChecks > 0;
    return isFull && now - link.lastReceivedMs > STALLED_MS && !this.#channels.isOpen(link.peer);
  }

  #noteOffered({ now }: TopicEnv): void {
    const { own } = this.#origins;
    if (own !== undefined && !this.#overlay.isIncomplete(now)) own.offeredTo = own.last;
  }

  #handleAck(env: TopicEnv, link: OverlayLink, ack: NonNullable<TopicFlow['ack']>): void {
    const { arrived, lost } = link.sendWindow.handleAck(env.now, ack);
    if (arrived.length > 0) link.isStalled = false;
    if (lost.length > 0) this.#sender.requeueLost(link, lost);
  }
}

/** Bits of the three packets before the last: after three later packets one counts as lost. */
const RECENT_PACKETS = 0b111;
/** A healthy node answers within this time, even on a busy machine. */
const STALLED_MS = 1000;
/** Longer than membership needs to detect most failures. */
const BROKEN_MS = 3000;
/** Seconds. By then the channel has dropped what it carried. */
const HELD_CHECKS_MAX = 10;
/** After a pause, packets are answered first, because the channel may need a new connection. */
const CHANNEL_RETURN_MS = 500;
/** A link without traffic is tested after this time. */
const IDLE_MS = 30_000;
const LATE_MS = 500;
/** Trees of publishers that were silent for longer are repaired by their next event. */
const ACTIVE_MS = 30_000;
