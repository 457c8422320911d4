/**
 * Keeps links to six to eight members. Links are requested, granted and ended by packets that can
 * be lost or duplicated. A packet on an unknown link is answered with `end`.
 *
 * A node that does not use topics joins the overlay when another one contacts it. So each node
 * contacts the next member in the ring of nodeIds. Random requests alone miss one node in 1,000.
 */
import { RateLimit, coverageMark, type Peer, type NodeId } from '../../../core/index.ts';
import {
  ActiveViewPolicy,
  degreeMax,
  degreeTarget,
  MESH_MAX,
  shouldBridge,
} from './active-view-policy.ts';
import { type TopicEnv, Timer } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { OverlayLink } from './overlay-link.ts';
import type { LinkStep, TopicLink } from '../wire/messages.ts';
import { LINK_CHECK_MS } from '../events/times.ts';

export interface OverlayListener {
  handleLinkOpened(env: TopicEnv, link: OverlayLink): void;
  handleLinkClosed(env: TopicEnv, link: OverlayLink): void;
}

export class Overlay {
  readonly #view: FeatureView;
  listener: OverlayListener | undefined;
  readonly #activeView = new ActiveViewPolicy();
  readonly #links = new Map<Peer, OverlayLink>();
  /** Members that were asked for a link, with the time. */
  readonly #requested = new Map<Peer, number>();
  /** The next member in the ring, if this node has contacted it. */
  #contactedNext: Peer | undefined;
  /** Version of the member list in which `#contactedNext` was the next one. */
  #ringVersion = -1;
  /** Members that returned from the dead since the last check. */
  #returned: Peer[] = [];
  #isStarted = false;
  /** Until this time, the missing links of a mesh are expected to open. */
  #linkingUntilMs = -Infinity;
  /** Packet numbers never restart, so that late packets of a closed link are recognized. */
  #nextNumber = 1;
  readonly #endLimit = new RateLimit(ENDS_PER_SECOND_MAX);

  constructor(view: FeatureView) {
    this.#view = view;
  }

  get degree(): number {
    return this.#links.size;
  }

  /** True if each member has a link to each other one. */
  get isMesh(): boolean {
    return this.#view.zones === undefined && this.#view.roster.live <= MESH_MAX;
  }

  get requestedCount(): number {
    return this.#requested.size;
  }

  links(): IterableIterator<OverlayLink> {
    return this.#links.values();
  }

  linkAt(index: number): OverlayLink | undefined {
    for (const link of this.#links.values()) if (link.index === index) return link;
    return undefined;
  }

  linkTo(peer: Peer): OverlayLink | undefined {
    return this.#links.get(peer);
  }

  /** True if an event that is queued on all links now would miss a link that is about to open. */
  isIncomplete(now: number): boolean {
    const { roster } = this.#view;
    const isLinking = now < this.#linkingUntilMs && this.isMesh;
    return this.degree < (isLinking ? Math.max(1, degreeTarget(roster.live)) : 1);
  }

  start(env: TopicEnv): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#linkingUntilMs = env.now + LINKING_MS;
    this.handleOverlayCheck(env);
  }

  /** Requests links if there are too few, and sets the timer for the next check. */
  handleOverlayCheck(env: TopicEnv): void {
    this.#dropLostRequests(env.now);
    this.#contactNextInRing(env);
    this.#linkToReturned(env);
    const { roster, selfSlot, zones } = this.#view;
    const bridge = zones && roster.info(zones.bridge);
    if (bridge !== undefined) this.#requestLink(env, bridge.peer, 'urge');
    const target = selfSlot < 0 ? 1 : degreeTarget(roster.live);
    const missing = target - this.degree - this.#requested.size;
    if (selfSlot >= 0 && missing > 0) {
      const peers = this.#view
        .pickNear(missing + this.degree, env.random)
        .map((slot) => roster.info(slot)!.peer)
        .filter((peer) => !this.#links.has(peer) && !this.#requested.has(peer));
      const priority = this.#activeView.priorityFor(this.degree);
      for (const peer of peers.slice(0, missing)) this.#requestLink(env, peer, priority);
    }
    const isSearching = this.degree < target || this.#requested.size > 0;
    env.after(isSearching ? SEARCH_INTERVAL_MS : LINK_CHECK_MS, Timer.OverlayCheck);
  }

  handleLinkMessage(env: TopicEnv, from: Peer, { step }: TopicLink): void {
    switch (step) {
      case 'ask':
      case 'urge':
        return this.#handleRequest(env, from, step);
      case 'grant':
        return this.#handleGrant(env, from);
      case 'refuse':
        this.#requested.delete(from);
        return;
      case 'end':
        this.closeLinkTo(env, from);
    }
  }

  /**
   * Handles a packet on a link that this node does not have. If the link was requested, the grant
   * was lost and the link opens now.
   */
  handleUnknownLink(env: TopicEnv, from: Peer): OverlayLink | undefined {
    if (this.#requested.has(from)) {
      this.#handleGrant(env, from);
      return this.#links.get(from);
    }
    coverageMark('link-unknown');
    this.#sendEnd(env, from);
    return undefined;
  }

  /** Closes a link and notifies the other side. */
  endLink(env: TopicEnv, link: OverlayLink): void {
    this.#sendEnd(env, link.peer);
    this.#closeLink(env, link);
  }

  /** Closes a link without a notice, because the other side has closed it or has ended. */
  closeLinkTo(env: TopicEnv, peer: Peer): void {
    this.#requested.delete(peer);
    const link = this.#links.get(peer);
    if (link !== undefined) this.#closeLink(env, link);
  }

  noteJoined(env: TopicEnv, peer: Peer): void {
    this.#linkingUntilMs = env.now + LINKING_MS;
    const isMissed = this.#isStarted && this.degree > 0 && this.isIncomplete(env.now);
    if (isMissed) this.#requestLink(env, peer, 'ask');
  }

  /** A dead member returned, so the overlay may have been partitioned. */
  noteReturned(peer: Peer): void {
    if (this.#isStarted && this.#returned.length < RETURNED_MAX) this.#returned.push(peer);
  }

  #dropLostRequests(now: number): void {
    for (const [peer, requestedMs] of this.#requested) {
      if (now - requestedMs < REQUEST_TIMEOUT_MS) continue;
      this.#requested.delete(peer);
      if (peer === this.#contactedNext) this.#contactedNext = undefined; // It is contacted again.
    }
  }

  #contactNextInRing(env: TopicEnv): void {
    const { roster, self, selfSlot, zones } = this.#view;
    const isUnchanged = roster.version === this.#ringVersion;
    if (selfSlot < 0 || (isUnchanged && this.#contactedNext !== undefined)) return;
    this.#ringVersion = roster.version;
    const members = this.#view.liveMembers();
    const ring = zones ? [...members].filter(({ slot }) => zones.isLocal(slot)) : members;
    const next = nextInRing(self.info.nodeId, ring)?.peer;
    if (next === undefined || next === this.#contactedNext) return;
    this.#contactedNext = next;
    this.#requestLink(env, next, this.#activeView.priorityFor(this.degree));
  }

  #linkToReturned(env: TopicEnv): void {
    const returned = this.#returned;
    if (returned.length === 0) return;
    this.#returned = [];
    const { roster } = this.#view;
    if (!shouldBridge(returned.length, roster.live, env.random)) return;
    const peer = returned[env.random.below(returned.length)];
    if (peer === undefined || !this.#isLive(peer)) return;
    coverageMark('link-bridge');
    this.#requestLink(env, peer, 'urge');
  }

  #requestLink(env: TopicEnv, peer: Peer, step: 'ask' | 'urge'): void {
    if (this.#links.has(peer) || this.#requested.has(peer)) return;
    this.#requested.set(peer, env.now);
    this.#sendStep(env, peer, step);
  }

  #handleRequest(env: TopicEnv, from: Peer, step: 'ask' | 'urge'): void {
    const known = this.#links.get(from);
    if (known !== undefined) this.#closeLink(env, known); // The other side has lost it.
    const { live } = this.#view.roster;
    const canLink = this.degree < LINKS_MAX && this.#isLive(from);
    const decision = canLink && this.#activeView.decide(env.now, this.degree, live, step);
    if (decision === false || decision === 'refuse') {
      this.#sendStep(env, from, 'refuse');
      return;
    }
    if (decision === 'swap') this.#endRandomLink(env);
    this.#requested.delete(from);
    this.#sendStep(env, from, 'grant');
    this.#openLink(env, from, undefined);
  }

  #handleGrant(env: TopicEnv, from: Peer): void {
    const requestedMs = this.#requested.get(from);
    this.#requested.delete(from);
    if (this.#links.has(from)) return;
    if (requestedMs === undefined || this.degree >= LINKS_MAX || !this.#isLive(from)) {
      this.#sendEnd(env, from);
      return;
    }
    if (this.degree >= degreeMax(this.#view.roster.live)) this.#endRandomLink(env);
    this.#openLink(env, from, env.now - requestedMs);
  }

  /** Ends a random link, but not the newest. */
  #endRandomLink(env: TopicEnv): void {
    const links = [...this.#links.values()];
    const link = links[env.random.below(Math.max(1, links.length - 1))];
    if (link === undefined) return;
    coverageMark('link-swap');
    this.endLink(env, link);
  }

  #openLink(env: TopicEnv, peer: Peer, roundTripMs: number | undefined): void {
    let index = 0;
    while (this.linkAt(index) !== undefined) index++;
    const link = new OverlayLink(peer, index, this.#nextNumber, env.now);
    if (roundTripMs !== undefined) link.sendWindow.rtt.addSample(roundTripMs);
    this.#links.set(peer, link);
    this.start(env);
    this.listener?.handleLinkOpened(env, link);
  }

  #closeLink(env: TopicEnv, link: OverlayLink): void {
    this.#nextNumber = Math.max(this.#nextNumber, link.sendWindow.next);
    this.#links.delete(link.peer);
    this.listener?.handleLinkClosed(env, link);
  }

  #isLive(peer: Peer): boolean {
    return this.#view.roster.isLivePeer(peer);
  }

  /** Notifies a node that there is no link. Rate-limited, because any sender can trigger it. */
  #sendEnd(env: TopicEnv, peer: Peer): void {
    if (this.#endLimit.allow(env.now)) this.#sendStep(env, peer, 'end');
  }

  #sendStep(env: TopicEnv, peer: Peer, step: LinkStep): void {
    env.send(peer, { type: 'topic-link', step, degree: this.degree });
  }
}

/** A full mesh has 8. Requests and grants that cross can add a few more. */
export const LINKS_MAX = 16;
/** After this time a request counts as lost. */
const REQUEST_TIMEOUT_MS = 400;
/** Time between checks while links or replies are missing. */
const SEARCH_INTERVAL_MS = 200;
/** Publishers wait this long for a new link. Two checks also end the wait for a paused member. */
const LINKING_MS = 2 * LINK_CHECK_MS;
/** When a partition heals, many members return at once. A sample of them is enough. */
const RETURNED_MAX = 256;
const ENDS_PER_SECOND_MAX = 32;

/** Returns the member after `own` in the order of nodeIds; after the last one follows the first. */
export function nextInRing<M extends { readonly nodeId: NodeId }>(
  own: NodeId,
  members: Iterable<M>,
): M | undefined {
  let first: M | undefined;
  let next: M | undefined;
  for (const member of members) {
    const { nodeId } = member;
    if (nodeId === own) continue;
    if (first === undefined || nodeId < first.nodeId) first = member;
    if (nodeId > own && (next === undefined || nodeId < next.nodeId)) next = member;
  }
  return next ?? first;
}
