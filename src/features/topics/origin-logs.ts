/**
 * The logs of all publishers, and the delivery of their events to the application.
 *
 * The number of publishers and the total size are limited. If the size is exceeded, the logs of
 * departed publishers go first. Then the largest log loses its oldest events.
 *
 * A log holds a replay, and more while a link needs it. The publisher holds more for all members,
 * because one that was away has no link, and asks the publisher before it reports a gap.
 */
import { BoundedMap } from '../../core/limits/bounded-map.ts';
import { coverageMark, mix32, type NodeId, type Peer } from '../../core/index.ts';
import { BodyStore } from './body-store.ts';
import type { TopicEnv, TopicEvent } from './env.ts';
import type { MembershipView } from '../../membership/members/membership-view.ts';
import type { EventRange } from './messages.ts';
import type { Origin, PublishedEvent } from './published-event.ts';
import { unpack } from './event-pack.ts';
import { OriginLog } from './origin-log.ts';
import type { Overlay } from './overlay/overlay.ts';
import type { OverlayLink } from './overlay/overlay-link.ts';
import { NEEDED_BYTES_MAX } from './publisher-event-log.ts';

export class OriginLogs {
  readonly #view: MembershipView;
  readonly #overlay: Overlay;
  readonly #origins = new Map<NodeId, OriginLog>();
  /** The last delivered event of each removed log. Members that still have the log offer it. */
  readonly #removed = new BoundedMap<NodeId, number>(REMOVED_MAX);
  /** Logs of departed publishers that all members have had time to fetch. */
  readonly #quiet = new Set<OriginLog>();
  /** Without the own log. */
  readonly #total = { bytes: 0 };
  /** All members have had time to fetch the own events up to this one. */
  #releasedTo = 0;
  /** The time since which no member was behind, and the last own event before it. */
  #calm: { readonly sinceMs: number; readonly last: number } | undefined;
  readonly #bodies = new BodyStore();
  /** Incomplete replays and their start. Earlier instances come first, as in the greeting. */
  readonly #replays = new Map<OriginLog, number>();
  /**
   * This node started alone and has met an older cluster, as after the restart of its first member.
   * Until this time, events that others have already are a replay.
   */
  replayUntilMs = -Infinity;
  emitsPacks = false;

  constructor(view: MembershipView, overlay: Overlay) {
    this.#overlay = overlay;
    this.#view = view;
  }

  get size(): number {
    return this.#origins.size;
  }

  get bytes(): number {
    return this.#total.bytes + (this.own?.log.bytes ?? 0);
  }

  all(): IterableIterator<OriginLog> {
    return this.#origins.values();
  }

  get(nodeId: NodeId): OriginLog | undefined {
    return this.#origins.get(nodeId);
  }

  get own(): OriginLog | undefined {
    return this.#origins.get(this.#view.self.info.nodeId);
  }

  /** Undefined if there are too many publishers. Live members replace those that are gone. */
  getOrCreate(nodeId: NodeId, name = ''): OriginLog | undefined {
    const known = this.#origins.get(nodeId);
    if (known !== undefined) {
      if (known.publisher.name === '') known.publisher = { nodeId, name };
      return known;
    }
    const { self } = this.#view;
    const isOwn = nodeId === self.info.nodeId;
    const publisher = { nodeId, name: isOwn ? self.name : name };
    if (this.#origins.size >= ORIGINS_MAX) {
      if (!this.isMember(publisher) || !this.#makeRoom()) return undefined;
    }
    const origin = new OriginLog(publisher, isOwn ? undefined : this.#total, this.#view);
    const delivered = this.#removed.get(nodeId);
    if (delivered !== undefined) origin.log.startAt(delivered + 1);
    this.#origins.set(nodeId, origin);
    return origin;
  }

  /**
   * Marks the events that a publisher has published so far as a replay. Returns false if events of
   * this publisher are known already, because the range may contain newer ones.
   */
  startReplay(env: TopicEnv, { nodeId, first, last }: EventRange): boolean {
    const origin = nodeId === this.#view.self.info.nodeId ? undefined : this.getOrCreate(nodeId);
    if (origin === undefined || origin.replayedTo > 0 || origin.log.next > 1) return false;
    origin.startAt(first, last);
    this.#replays.set(origin, env.now);
    this.deliverEvents(env, origin); // Some may have arrived before.
    return true;
  }

  /**
   * Sends the application all events that are next in order. The replay of a restarted publisher
   * waits for that of its earlier instances, which may be any publisher without a known name.
   */
  deliverEvents(env: TopicEnv, origin: OriginLog): void {
    if (!this.#replays.has(origin)) return this.#deliverNext(env, origin);
    const incomplete = new Set<string>();
    for (const [replay, startMs] of this.#replays) {
      const { name } = replay.publisher;
      if (!incomplete.has(name) && !incomplete.has('')) this.#deliverNext(env, replay);
      const idleMs = env.now - Math.max(startMs, replay.lastEventMs);
      if (replay.last >= replay.replayedTo) this.#replays.delete(replay);
      else if (idleMs < REPLAY_WAIT_MS_MAX) incomplete.add(name);
    }
  }

  #deliverNext(env: TopicEnv, origin: OriginLog): void {
    if (this.emitNext(env, origin)) this.trim(env, origin);
  }

  /** Emits the events that are next in order. Returns true if there are any. */
  emitNext(env: TopicEnv, origin: OriginLog): boolean {
    let event = origin.log.deliver();
    if (event === undefined) return false;
    origin.lastEventMs = env.now;
    origin.missingSinceMs = undefined;
    origin.failedFetches = 0;
    if (origin.unreportedGapTo > 0) this.#emitMissed(env, origin, 1, origin.unreportedGapTo);
    for (; event !== undefined; event = origin.log.deliver()) {
      if (event.form === 'skipped') continue;
      origin.supersedePrevious(event);
      this.#emitEvents(env, origin, event);
    }
    return true;
  }

  /** Call it after new events were delivered and queued on the links. */
  trim(env: TopicEnv, origin: OriginLog): void {
    const { log } = origin;
    // Simulated nodes save more by sharing bodies. A link would have to copy a kept one.
    if (env.ownsMessages === true) log.keepBelow(this.#firstUnsent(origin), this.#bodies);
    origin.forgetKeysOf(log.trim(this.#neededFrom(origin)));
    if (this.#total.bytes <= BYTES_MAX) return;
    for (const quiet of this.#quiet) {
      if (this.#total.bytes <= BYTES_MAX) break;
      if (quiet !== origin && !this.isMember(quiet.publisher)) this.#remove(quiet);
    }
    while (this.#total.bytes > BYTES_MAX && this.#trimLargest());
  }

  /** A member lacks events of this node, or may do so. */
  keepOwn(): void {
    this.#calm = undefined;
  }

  /** Lets go of the own events that are followed by a minute in which no member was behind. */
  releaseOwn(env: TopicEnv): void {
    const { own } = this;
    if (own === undefined) return;
    const { roster } = this.#view;
    const isAway = (slot: number): boolean => ['suspect', 'dead'].includes(roster.status(slot));
    const isBehind = ({ progress }: OverlayLink): boolean => progress.state !== 'flowing';
    if ([...roster.slots()].some(isAway) || [...this.#overlay.links()].some(isBehind))
      return this.keepOwn();
    if (this.#calm !== undefined) {
      if (env.now - this.#calm.sinceMs < QUIET_MS) return;
      this.#releasedTo = this.#calm.last;
      own.forgetKeysOf(own.log.trim(this.#neededFrom(own)));
    }
    this.#calm = { sinceMs: env.now, last: own.last };
  }

  /** All stored events of a topic and the gaps before them, each publisher's in order. */
  *replay(topic: string): Generator<TopicEvent> {
    for (const { unreportedGapTo, replayRange, log, publisher: origin } of this.#origins.values()) {
      const { first, last } = replayRange;
      // An unreported gap is emitted with the first event.
      if (first > 1 && unreportedGapTo === 0) {
        yield { type: 'events-missed', origin, from: 1, to: first - 1, replayed: true };
      }
      for (const item of log.peek(first, last)) {
        if (item.topic !== topic) continue;
        for (const event of unpack(log.lasting(item), first))
          yield eventPublished(origin, event, true);
      }
    }
  }

  /** Gives up missing events before `next`. */
  skipGap(env: TopicEnv, origin: OriginLog, next: number): void {
    const from = origin.unreportedGapTo > 0 ? 1 : origin.log.next;
    origin.skipTo(next);
    origin.lastEventMs = env.now; // Keeps the log, so that the gap is not reported again.
    coverageMark('events-missed');
    this.#emitMissed(env, origin, from, next - 1);
    this.deliverEvents(env, origin);
  }

  /** 32 bits, equal for members that have delivered the same events. */
  get checksum(): number {
    let sum = 0;
    for (const { hash, last } of this.#origins.values()) {
      if (last > 0) sum = (sum + mix32((hash + Math.imul(last, 0x9e3779b1)) | 0)) | 0;
    }
    return sum >>> 0;
  }

  /** Removes the logs of instances that ended ten minutes ago, and had no event since. */
  removeIdle(env: TopicEnv): void {
    const { roster, self } = this.#view;
    const slots = new Map([...roster.slots()].map((slot) => [roster.info(slot)!.nodeId, slot]));
    this.#quiet.clear();
    for (const origin of this.#origins.values()) {
      const slot = slots.get(origin.nodeId) ?? -1;
      if (origin === this.own || roster.isLive(slot)) continue;
      const endedMs = this.#endedMs(env, origin, slot);
      // A replay must not count as activity, or each new member would keep the log for the next.
      const isReplay = endedMs !== undefined && endedMs < (self.joined?.now ?? -Infinity);
      const activeMs = isReplay ? endedMs : Math.max(origin.lastEventMs, endedMs ?? -Infinity);
      if (env.now - activeMs >= IDLE_MS_MAX) this.#remove(origin);
      else if (env.now - activeMs >= QUIET_MS) this.#quiet.add(origin);
    }
  }

  /** The route to a publisher. Undefined if it is this node or not a live member. */
  peerOf({ nodeId }: OriginLog): Peer | undefined {
    const { roster, selfSlot } = this.#view;
    const slot = this.#slotOf(nodeId);
    return slot !== selfSlot && roster.isLive(slot) ? roster.info(slot)?.peer : undefined;
  }

  /** True if this is the current instance of a live member. */
  isMember({ name, nodeId }: Origin): boolean {
    const { roster, self } = this.#view;
    if (nodeId === self.info.nodeId) return true;
    const slot = roster.slot(name);
    return roster.isLive(slot) && roster.info(slot)?.nodeId === nodeId;
  }

  /**
   * Removes the log of the publisher that has been idle for longest, if it is not a live member.
   */
  #makeRoom(): boolean {
    let idle: OriginLog | undefined;
    for (const origin of this.#origins.values()) {
      if (this.isMember(origin.publisher)) continue;
      if (idle === undefined || origin.lastEventMs < idle.lastEventMs) idle = origin;
    }
    if (idle === undefined) return false;
    coverageMark('origin-replaced');
    this.#remove(idle);
    return true;
  }

  /** Time of the tombstone of a publisher, or of the start of its successor. */
  #endedMs(env: TopicEnv, origin: OriginLog, slot: number): number | undefined {
    const { roster, tombstones } = this.#view;
    if (slot >= 0) return tombstones.get(slot);
    const successor = roster.info(roster.slot(origin.publisher.name));
    if (successor !== undefined) return env.now - Math.max(0, env.wallMs - successor.generation);
    // It has only published before this node joined, and even its tombstone has expired.
    return origin.last > 0 && origin.last <= origin.replayedTo ? -Infinity : undefined;
  }

  #remove(origin: OriginLog): void {
    this.#origins.delete(origin.nodeId);
    this.#replays.delete(origin);
    this.#quiet.delete(origin);
    if (origin.last > 0) this.#removed.setNewest(origin.nodeId, origin.last);
    this.#total.bytes -= origin.log.bytes;
  }

  #emitEvents(
    env: TopicEnv,
    { publisher: origin, replayedTo }: OriginLog,
    item: PublishedEvent,
  ): void {
    if (this.emitsPacks && item.form === 'packed' && item.seq > replayedTo)
      return env.emit({ type: 'pack-published', origin, pack: item });
    if (item.form !== 'packed')
      return env.emit(eventPublished(origin, item, item.seq <= replayedTo));
    for (const event of unpack(item))
      env.emit(eventPublished(origin, event, event.seq <= replayedTo));
  }

  #emitMissed(env: TopicEnv, origin: OriginLog, from: number, to: number): void {
    origin.unreportedGapTo = 0;
    const { nodeId, name } = origin.publisher;
    const listedName = () => this.#view.roster.info(this.#slotOf(nodeId))?.name ?? '';
    const publisher: Origin = { nodeId, name: name || listedName() };
    const replayed = to <= origin.replayedTo;
    env.emit({ type: 'events-missed', origin: publisher, from, to, replayed });
  }

  /** Slot of an instance in the member list, or −1. */
  #slotOf(nodeId: NodeId): number {
    const { roster } = this.#view;
    for (const slot of roster.slots()) if (roster.info(slot)?.nodeId === nodeId) return slot;
    return -1;
  }

  /** The first event that a flowing link has still to send. */
  #firstUnsent(origin: OriginLog): number {
    let first = Infinity;
    for (const { backlog, progress } of this.#overlay.links())
      if (progress.rules.keeps === 'unsent') first = Math.min(first, backlog.firstOf(origin));
    return first;
  }

  #neededFrom(origin: OriginLog): number {
    for (const { index, progress } of this.#overlay.links())
      if (progress.rules.keeps === 'all' && origin.tree.forwardsOn(index, true)) return 0;
    const unreleased = origin === this.own ? this.#releasedTo + 1 : Infinity;
    return Math.min(unreleased, this.#firstUnsent(origin));
  }

  #trimLargest(): boolean {
    const { own } = this;
    let largest: OriginLog | undefined;
    for (const origin of this.#origins.values()) {
      if (origin !== own && origin.log.bytes > (largest?.log.bytes ?? 0)) largest = origin;
    }
    if (largest === undefined) return false;
    const hasRoom = this.#total.bytes <= BYTES_MAX + NEEDED_BYTES_MAX;
    const neededFrom = hasRoom ? this.#neededFrom(largest) : Infinity;
    const dropped = largest.log.trim(neededFrom, largest.log.bytes - 1);
    if (dropped.length === 0) return false;
    coverageMark('events-pushed-out');
    largest.forgetKeysOf(dropped);
    return true;
  }
}

function eventPublished(origin: Origin, event: PublishedEvent, replayed: boolean): TopicEvent {
  const { body, format, key, seq, topic } = event;
  return { type: 'event-published', topic, key, format, body, origin, seq, replayed };
}

/** More than the members of the largest cluster that was measured with full membership. */
export const ORIGINS_MAX = 4096;
/** The documented limit for the events of all other publishers. */
const BYTES_MAX = 64 * 1024 * 1024;
/** Enough to fetch an event a second time. */
const REPLAY_WAIT_MS_MAX = 2000;
/** Minimum time that the events of a departed publisher can be fetched. */
const IDLE_MS_MAX = 600_000;
/** Twelve rounds of anti-entropy. */
const QUIET_MS = 60_000;
/** As many as tombstones by default. About 100 bytes each. */
const REMOVED_MAX = 16_384;
