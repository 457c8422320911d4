/**
 * The logs of all publishers, and the delivery of their events to the application.
 *
 * The number of publishers and the total size are limited. If the size is exceeded, the logs of
 * departed publishers go first. Then the largest log loses its oldest events. `EventBudget` may
 * ask for less.
 *
 * A log holds a replay, and more while a link needs it. The publisher holds more for all members,
 * because one that was away has no link, and asks the publisher before it reports a gap.
 */
import { Alarm, BoundedMap, coverageMark, mix32, type NodeId } from '../../../core/index.ts';
import { BodyStore } from '../events/body-store.ts';
import { EventBudget } from '../origins/event-budget.ts';
import { Timer, type TopicEnv, type TopicEvent } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { EventRange } from '../wire/messages.ts';
import type { Origin, PublishedEvent } from '../events/published-event.ts';
import { unpack } from '../events/event-pack.ts';
import { OriginLog } from '../origins/origin-log.ts';
import type { Overlay } from '../overlay/overlay.ts';
import type { OverlayLink } from '../overlay/overlay-link.ts';
import { NEEDED_BYTES_MAX } from '../events/publisher-event-log.ts';
import { ENDED_MAX, Publishers } from '../origins/publishers.ts';
import { ANTI_ENTROPY_MS } from '../events/times.ts';

export class OriginLogs {
  readonly #view: FeatureView;
  readonly #overlay: Overlay;
  readonly #origins = new Map<NodeId, OriginLog>();
  /** The last delivered event of each removed log. Members that still have the log offer it. */
  readonly #removed = new BoundedMap<NodeId, number>(ENDED_MAX);
  /** Logs of departed publishers that all members have had time to fetch. */
  readonly #quiet = new Set<OriginLog>();
  /** Without the own log. */
  readonly #total = { bytes: 0 };
  /** All members have had time to fetch the own events up to this one. */
  #releasedTo = 0;
  /** The time since which no member was behind, and the last own event before it. */
  #calm: { readonly sinceMs: number; readonly last: number } | undefined;
  readonly #bodies = new BodyStore();
  readonly #budget: EventBudget;
  readonly publishers: Publishers;
  /** Logs with an incomplete replay. Earlier instances come first, as in the greeting. */
  readonly replaying = new Set<OriginLog>();
  /** Runs `ReplayFetcher`. */
  readonly replayAlarm = new Alarm(Timer.ReplayFetch);
  /** True once the application has added a listener. New packs are then emitted whole. */
  hasListened = false;

  constructor(view: FeatureView, overlay: Overlay) {
    this.#overlay = overlay;
    this.#view = view;
    this.publishers = new Publishers(view);
    this.#budget = new EventBudget(this, view.config.eventBytesMax);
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
      if (!this.publishers.isMember(publisher) || !this.#makeRoom()) return undefined;
    }
    const origin = new OriginLog(publisher, isOwn ? undefined : this.#total, this.#view);
    const delivered = this.#removed.get(nodeId);
    if (delivered !== undefined) origin.log.skipTo(delivered + 1);
    if (delivered !== undefined) origin.timeline.add(delivered, -Number.MAX_SAFE_INTEGER);
    if (delivered !== undefined || isOwn) origin.start = 'known';
    this.#origins.set(nodeId, origin);
    return origin;
  }

  /** Like `getOrCreate`, but a log that was removed returns only for later events. */
  getIfNew({ nodeId, last }: EventRange): OriginLog | undefined {
    return last > (this.#removed.get(nodeId) ?? 0) ? this.getOrCreate(nodeId) : this.get(nodeId);
  }

  /** Marks the events of a range, and all before it, as a replay. They existed at `atMs`. */
  markOld(env: TopicEnv, origin: OriginLog, range: EventRange, atMs: number): void {
    const { last, nodeId } = range;
    if (origin.last > origin.replayedTo || last === 0) return;
    origin.timeline.add(last, atMs);
    const isLater = last > origin.replayedTo;
    origin.replayedTo = Math.max(origin.replayedTo, last);
    // After a complete replay, further old events are simply delivered in order.
    if (origin.log.first < origin.log.next || !(isLater || origin.replay)) return;
    origin.startAfter(range);
    this.replaying.add(origin);
    // With an open start, the end of its search sets the alarm.
    if (origin.start !== 'open') this.replayAlarm.set(env, 0);
    if (isLater) env.emit({ type: 'events-replaying', nodeId, to: last });
  }

  /** Makes events a replay that may be new, and reports them as a gap to other listeners. */
  markUnsure(env: TopicEnv, origin: OriginLog, range: EventRange): void {
    if (range.last <= origin.replayedTo || origin.last > origin.replayedTo) return;
    coverageMark('events-unsure');
    const gap = this.#missed(origin, origin.replayedTo + 1, range.last);
    env.emit({ ...gap, isUnsure: true });
    this.markOld(env, origin, range, env.now);
  }

  /** Sends the application all events that are next in order, once the start is found. */
  deliverEvents(env: TopicEnv, origin: OriginLog): void {
    if (origin.start !== 'open' && this.emitNext(env, origin)) this.trim(env, origin);
  }

  /** Sends the application the next events of an incomplete replay. */
  emitReplay(env: TopicEnv, origin: OriginLog | undefined): void {
    if (origin?.replay === undefined) return;
    const { replay } = origin;
    const { log } = replay;
    log.skipTo(replay.first);
    for (let item = log.deliver(); item !== undefined; item = log.deliver()) {
      // A gap waits for the event after it, which brings the name of the publisher.
      if (item.seq > replay.reportedTo + 1)
        this.#emitMissed(env, origin, replay.reportedTo + 1, item.seq - 1);
      replay.reportedTo = item.last;
      if (item.form !== 'skipped') this.#emitEvents(env, origin, item);
    }
    log.trim();
    if (log.next > replay.last) this.endReplay(env, origin);
    else if (this.#budget.count(origin)) this.#budget.makeRoom(env.now);
  }

  /** Ends a replay, with a gap for the events that have not come. */
  endReplay(env: TopicEnv, origin: OriginLog): void {
    const { last, reportedTo } = origin.replay!;
    if (reportedTo < last) this.#emitMissed(env, origin, reportedTo + 1, last);
    origin.endReplay();
    this.replaying.delete(origin);
    env.emit({ type: 'events-replayed', nodeId: origin.nodeId });
    if (this.get(origin.nodeId) === origin) this.trim(env, origin);
  }

  /** Emits the events that are next in order. Returns true if there are any. */
  emitNext(env: TopicEnv, origin: OriginLog): boolean {
    let event = origin.log.deliver();
    if (event === undefined) return false;
    origin.lastEventMs = env.now;
    origin.missingSinceMs = undefined;
    origin.failedFetches = 0;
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
    if (env.ownsMessages === true) log.keepBelow(this.firstUnsent(origin), this.#bodies);
    origin.forgetKeysOf(log.trim(this.neededFrom(origin)));
    if (this.#budget.count(origin)) this.#budget.makeRoom(env.now);
    if (this.#total.bytes <= BYTES_MAX) return;
    for (const quiet of this.#quiet) {
      if (this.#total.bytes <= BYTES_MAX) break;
      if (quiet !== origin && !this.publishers.isMember(quiet.publisher)) this.#remove(quiet);
    }
    while (this.#total.bytes > BYTES_MAX && this.#trimLargest());
  }

  /** Drops the events that the budget has spared only because they were recent. */
  checkBudget({ now }: TopicEnv): void {
    this.#budget.makeRoom(now);
  }

  /** A member lacks events of this node, or may do so. */
  keepOwn(): void {
    this.#calm = undefined;
  }

  /** Lets go of the own events that are followed by a minute in which no member was behind. */
  releaseOwn(env: TopicEnv): void {
    const { own } = this;
    if (own === undefined) return;
    const isBehind = ({ progress }: OverlayLink): boolean => progress.state !== 'flowing';
    if (this.publishers.hasAbsentMember || [...this.#overlay.links()].some(isBehind))
      return this.keepOwn();
    if (this.#calm !== undefined) {
      if (env.now - this.#calm.sinceMs < QUIET_MS) return;
      this.#releasedTo = this.#calm.last;
      own.forgetKeysOf(own.log.trim(this.neededFrom(own)));
    }
    this.#calm = { sinceMs: env.now, last: own.last };
  }

  /** All stored events of a topic and the gaps before them, each publisher's in order. */
  *replay(topic: string): Generator<TopicEvent> {
    for (const origin of this.#origins.values()) {
      const { log, nodeId, publisher, replay, replayRange } = origin;
      if (replay !== undefined) yield { type: 'events-replaying', nodeId, to: replay.last };
      const lostTo = replay && Math.min(replay.log.first - 1, replay.reportedTo);
      const gaps = [[1, lostTo ?? replayRange.first - 1]];
      if (replay !== undefined) gaps.push([replay.last + 1, replayRange.first - 1]);
      for (const [from = 1, to = 0] of gaps)
        if (to >= from) yield { ...this.#missed(origin, from, to), replayed: true };
      const parts = [{ log, ...replayRange }];
      if (replay) parts.unshift({ log: replay.log, nodeId, first: 1, last: replay.reportedTo });
      for (const part of parts) {
        for (const item of part.log.peek(part.first, part.last)) {
          if (item.topic !== topic) continue;
          for (const event of unpack(part.log.lasting(item), part.first))
            yield eventPublished(publisher, event, true);
        }
      }
    }
  }

  /** Gives up missing events before `next`. */
  skipGap(env: TopicEnv, origin: OriginLog, next: number): void {
    const from = origin.log.next;
    origin.skipTo(next);
    origin.lastEventMs = env.now; // Keeps the log, so that the gap is not reported again.
    coverageMark('events-missed');
    // Listeners without `replay` either aren't owed old events, or already have a gap for them.
    const firstNew = Math.min(Math.max(from, origin.replayedTo + 1), next);
    if (from < firstNew) this.#emitMissed(env, origin, from, firstNew - 1);
    if (firstNew < next) this.#emitMissed(env, origin, firstNew, next - 1);
    this.deliverEvents(env, origin);
  }

  /** 32 bits, equal for members that have delivered the same events. */
  get checksum(): number {
    let sum = 0;
    for (const { hash, range } of this.#origins.values()) {
      const { last } = range;
      if (last > 0) sum = (sum + mix32((hash + Math.imul(last, 0x9e3779b1)) | 0)) | 0;
    }
    return sum >>> 0;
  }

  /**
   * Removes the logs of instances that ended ten minutes ago, and had no event since.
   *
   * @param isListComplete false during a join, when a publisher may not be listed yet
   */
  removeIdle(env: TopicEnv, isListComplete = true): void {
    const { progress, roster } = this.#view;
    const slots = new Map([...roster.slots()].map((slot) => [roster.info(slot)!.nodeId, slot]));
    this.#quiet.clear();
    for (const origin of this.#origins.values()) {
      const slot = slots.get(origin.nodeId) ?? -1;
      if (origin === this.own || roster.isLive(slot)) continue;
      if (slot < 0 && !isListComplete) continue;
      const endedMs = this.publishers.endedMs(env, origin, slot);
      // A replay must not count as activity, or each new member would keep the log for the next.
      const isReplay = endedMs !== undefined && endedMs < (progress.joined?.now ?? -Infinity);
      const activeMs = isReplay ? endedMs : Math.max(origin.lastEventMs, endedMs ?? -Infinity);
      if (env.now - activeMs >= IDLE_MS_MAX) this.#remove(origin);
      else if (env.now - activeMs >= QUIET_MS) this.#quiet.add(origin);
    }
  }

  /**
   * Removes the log of the publisher that has been idle for longest, if it is not a live member.
   */
  #makeRoom(): boolean {
    let idle: OriginLog | undefined;
    for (const origin of this.#origins.values()) {
      if (this.publishers.isMember(origin.publisher)) continue;
      if (idle === undefined || origin.lastEventMs < idle.lastEventMs) idle = origin;
    }
    if (idle === undefined) return false;
    coverageMark('origin-replaced');
    this.#remove(idle);
    return true;
  }

  #remove(origin: OriginLog): void {
    this.#origins.delete(origin.nodeId);
    this.#quiet.delete(origin);
    if (origin.last > 0) this.#removed.setNewest(origin.nodeId, origin.last);
    origin.dropAll();
    this.#budget.count(origin, 0);
  }

  #emitEvents(
    env: TopicEnv,
    { publisher: origin, replayedTo }: OriginLog,
    item: PublishedEvent,
  ): void {
    if (this.hasListened && item.form === 'packed' && item.seq > replayedTo)
      return env.emit({ type: 'pack-published', origin, pack: item });
    if (item.form !== 'packed')
      return env.emit(eventPublished(origin, item, item.seq <= replayedTo));
    for (const event of unpack(item))
      env.emit(eventPublished(origin, event, event.seq <= replayedTo));
  }

  #emitMissed(env: TopicEnv, origin: OriginLog, from: number, to: number): void {
    env.emit(this.#missed(origin, from, to));
  }

  #missed(origin: OriginLog, from: number, to: number): TopicEvent & { type: 'events-missed' } {
    const publisher: Origin = { nodeId: origin.nodeId, name: this.publishers.nameOf(origin) };
    const replayed = to <= origin.replayedTo;
    return { type: 'events-missed', origin: publisher, from, to, replayed };
  }

  /** The first event that a flowing link has still to send. */
  firstUnsent(origin: OriginLog): number {
    let first = Infinity;
    for (const { backlog, progress } of this.#overlay.links())
      if (progress.rules.keeps === 'unsent') first = Math.min(first, backlog.firstOf(origin));
    return first;
  }

  neededFrom(origin: OriginLog): number {
    for (const { index, progress } of this.#overlay.links())
      if (progress.rules.keeps === 'all' && origin.tree.forwardsOn(index, true)) return 0;
    const unreleased = origin === this.own ? this.#releasedTo + 1 : Infinity;
    return Math.min(unreleased, this.firstUnsent(origin));
  }

  #trimLargest(): boolean {
    const { own } = this;
    let largest: OriginLog | undefined;
    for (const origin of this.#origins.values()) {
      if (origin !== own && origin.log.bytes > (largest?.log.bytes ?? 0)) largest = origin;
    }
    if (largest === undefined) return false;
    const hasRoom = this.#total.bytes <= BYTES_MAX + NEEDED_BYTES_MAX;
    const neededFrom = hasRoom ? this.neededFrom(largest) : Infinity;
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
/** Minimum time that the events of a departed publisher can be fetched. */
const IDLE_MS_MAX = 600_000;
/** Time without events after which all members have had enough rounds to fetch a log. */
const QUIET_MS = 12 * ANTI_ENTROPY_MS;
