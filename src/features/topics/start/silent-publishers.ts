/**
 * The members that may have published before this node started, and have not said what.
 *
 * Other members know only when an event has reached them, which is late if they or its publisher
 * were slow or cut off. So nobody can vouch that an event of a silent publisher is new.
 *
 * A member that appears in a whole cluster has just started. One that appears while this node
 * meets a cluster may be of any age, and may have ended long ago.
 *
 * Eight of them are asked immediately. The others wait until the member list stops growing, because
 * every cluster looks small to the first members of a mass start.
 */
import {
  isLive,
  BoundedMap,
  type NodeId,
  ROUNDING_MS,
  type Peer,
  type Random,
} from '../../../core/index.ts';
import type { Member } from '../../../membership/contract/events.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';

export class SilentPublishers {
  readonly #view: FeatureView;
  readonly #nodeIds = new BoundedMap<NodeId, true>(MEMBERS_MAX);
  /** Time at which this node last met a member after being alone. */
  #metMs = -Infinity;
  /** Time at which it met its first member, or a silent one returned. */
  #metElderMs = -Infinity;
  /** Members that are yet to be asked. */
  readonly #unasked = new Set<NodeId>();
  /** When the member list last grew, and when it is next checked while questions wait. */
  #grewMs = -Infinity;
  #checkMs = -Infinity;
  /** Checks since it grew. They stretch in an overloaded process, where gossip is slow too. */
  #steadyChecks = 0;
  /** Questions since the member list began to grow. */
  #earlyQuestions = 0;
  /** True from `start`. */
  isStarted = false;

  constructor(view: FeatureView) {
    this.#view = view;
  }

  /** When `takeDue` must be called again. Infinity if nobody is left to ask. */
  get dueMs(): number {
    return this.#unasked.size > 0 ? this.#checkMs : Infinity;
  }

  has(nodeId: NodeId): boolean {
    return this.#nodeIds.has(nodeId);
  }

  add(nodeId: NodeId): void {
    this.#nodeIds.setNewest(nodeId, true);
  }

  delete(nodeId: NodeId): void {
    this.#nodeIds.delete(nodeId);
    this.#unasked.delete(nodeId);
  }

  /** True if this node has joined, or met a cluster, within this time. */
  isNew(now: number, withinMs = MEETING_MS): boolean {
    return now < Math.max(this.#metMs, this.#pastMs(now)) + withinMs;
  }

  /** Adds the dead and missing members, and the live ones that must be asked. */
  start(now: number, random: Random): void {
    const { candidates, roster } = this.#view;
    this.isStarted = true;
    const departed = [...roster.slots()].filter((slot) => !roster.isLive(slot));
    const asked = this.#view.pickNear(
      roster.live <= ASKING_MEMBERS_MAX ? roster.live : ASKED_MAX,
      random,
    );
    for (const slot of [...departed, ...asked]) this.add(roster.info(slot)!.nodeId);
    for (const { nodeId } of candidates?.missing ?? []) if (nodeId !== undefined) this.add(nodeId);
    for (const slot of asked) this.#unasked.add(roster.info(slot)!.nodeId);
    this.#noteGrowth(now);
  }

  /** Returns the members to ask now. */
  takeDue(now: number): Peer[] {
    if (this.#unasked.size === 0) return [];
    if (now >= this.#checkMs - ROUNDING_MS) {
      this.#steadyChecks++;
      this.#checkMs = now + CHECK_MS;
    }
    const isSteady = this.#steadyChecks >= STEADY_CHECKS;
    const isSmall = this.#view.roster.live <= ASKING_MEMBERS_MAX;
    const live = new Map(Array.from(this.#view.liveMembers(), (one) => [one.nodeId, one.peer]));
    const due: Peer[] = [];
    for (const nodeId of this.#unasked) {
      if (this.#earlyQuestions >= ASKED_MAX && !(isSteady && isSmall)) break;
      this.#unasked.delete(nodeId);
      const peer = live.get(nodeId);
      if (peer === undefined) continue;
      due.push(peer);
      this.#earlyQuestions++;
    }
    if (!isSmall) this.#unasked.clear();
    return due;
  }

  /** Returns true if the member must be asked, see `takeDue`. */
  handleMemberChange(now: number, before: Member | undefined, after: Member): boolean {
    const { roster, self, selfSlot } = this.#view;
    const { nodeId } = after;
    if (selfSlot < 0 || nodeId === self.info.nodeId) return false;
    const isUnknown = nodeId !== before?.nodeId;
    const hasCome = isLive(after.status) && (isUnknown || !isLive(before.status));
    const wasAlone = before === undefined && roster.live === 2;
    const isFirst =
      wasAlone && this.#metMs === -Infinity && this.#view.progress.greeter === undefined;
    const isElder = hasCome && (isFirst || this.has(nodeId));
    if (this.isStarted && isUnknown && now < this.#pastMs(now) + MEETING_MS) this.add(nodeId);
    if (isElder) this.#metElderMs = now;
    if (hasCome && wasAlone) this.#metMs = now;
    if (!hasCome || !this.has(nodeId) || roster.live > ASKING_MEMBERS_MAX) return false;
    this.#noteGrowth(now);
    this.#unasked.add(nodeId);
    return true;
  }

  #noteGrowth(now: number): void {
    if (now >= this.#grewMs + MEETING_MS) this.#earlyQuestions = 0;
    this.#grewMs = now;
    this.#checkMs = now + CHECK_MS;
    this.#steadyChecks = 0;
  }

  /** The last time at which this node has learned of members from before its start. */
  #pastMs(now: number): number {
    const { candidates, progress } = this.#view;
    return Math.max(
      progress.firstJoinedMs ?? now,
      this.#metElderMs,
      candidates?.metAllMs ?? -Infinity,
    );
  }
}

/** Time in which a node that has met a cluster gets its member list, and opens its first links. */
export const MEETING_MS = 5000;
/** A round of gossip. During a mass start, most rounds bring new members. */
const CHECK_MS = 200;
const STEADY_CHECKS = 5;
/** All other members of a mesh. */
export const ASKED_MAX = 8;
/** A member that is forgotten is asked again. */
export const MEMBERS_MAX = 1024;
/** In a larger cluster a node asks only some members, because all may start at once. */
export const ASKING_MEMBERS_MAX = 32;
