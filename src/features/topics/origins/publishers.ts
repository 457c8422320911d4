import { BoundedMap, isLive, type NodeId, type Peer } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { OriginLog } from './origin-log.ts';
import type { Origin } from '../events/published-event.ts';

/** What the member list says of the publishers of logs. */
export class Publishers {
  /** Instances that are listed as dead, and whose port has refused a connection. */
  readonly crashed = new BoundedMap<NodeId, true>(ENDED_MAX);
  readonly #view: FeatureView;

  constructor(view: FeatureView) {
    this.#view = view;
  }

  /** True if this is the current instance of a live member. */
  isMember({ name, nodeId }: Origin): boolean {
    const { roster, self } = this.#view;
    if (nodeId === self.info.nodeId) return true;
    const slot = roster.slot(name);
    return roster.isLive(slot) && roster.info(slot)?.nodeId === nodeId;
  }

  /** True if the member list has the publisher, also as dead or left. */
  isListed(origin: OriginLog): boolean {
    return this.#slotOf(origin) >= 0;
  }

  /** The route to a publisher. Undefined if it is this node or not a live member. */
  peerOf(origin: OriginLog): Peer | undefined {
    const { roster, selfSlot } = this.#view;
    const slot = this.#slotOf(origin);
    return slot !== selfSlot && roster.isLive(slot) ? roster.info(slot)?.peer : undefined;
  }

  /** True if a publisher has left, crashed or been replaced, so that it cannot come back. */
  hasEnded(origin: OriginLog): boolean {
    const { nodeId, publisher } = origin;
    const { roster } = this.#view;
    const slot = this.#slotOf(origin);
    if (slot < 0) return roster.slot(publisher.name) >= 0;
    const status = roster.status(slot);
    return status === 'dead' ? this.crashed.has(nodeId) : !isLive(status);
  }

  /** Time of the tombstone of a publisher, or of the start of its successor. */
  endedMs(env: TopicEnv, origin: OriginLog, slot: number): number | undefined {
    const { roster, tombstones } = this.#view;
    if (slot >= 0) return tombstones.get(slot);
    const successor = roster.info(roster.slot(origin.publisher.name));
    if (successor !== undefined)
      return (origin.replacedMs ??= env.now - Math.max(0, env.wallMs - successor.generation));
    // It has only published before this node joined, and even its tombstone has expired.
    return origin.last > 0 && origin.last <= origin.replayedTo ? -Infinity : undefined;
  }

  /** True if a member may be paused or cut off. One that died before this node joined is not. */
  get hasAbsentMember(): boolean {
    const { progress, roster, tombstones } = this.#view;
    return [...roster.slots()].some((slot) => {
      const status = roster.status(slot);
      if (status !== 'dead') return status === 'suspect';
      const isEarlier = (tombstones.get(slot) ?? Infinity) < (progress.firstJoinedMs ?? -Infinity);
      return !isEarlier && !this.crashed.has(roster.info(slot)!.nodeId);
    });
  }

  /** The name is empty if neither an event nor the member list has brought it. */
  nameOf(origin: OriginLog): string {
    return origin.publisher.name || (this.#view.roster.info(this.#slotOf(origin))?.name ?? '');
  }

  /** Slot of a publisher in the member list, or −1. */
  #slotOf(origin: OriginLog): number {
    const { roster } = this.#view;
    const isOwn = (slot: number): boolean => roster.info(slot)?.nodeId === origin.nodeId;
    if (isOwn(origin.slot)) return origin.slot;
    for (const slot of roster.slots()) if (isOwn(slot)) return (origin.slot = slot);
    return -1;
  }
}

/** A node remembers as many ended publishers as tombstones by default, with 100 bytes for each. */
export const ENDED_MAX = 16_384;
