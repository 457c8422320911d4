/**
 * Fetches the events from before the start of each log, in the background: one small request at a
 * time, with pauses. It hurries if a listener waits for them, or a member that has them leaves.
 *
 * Logs take their turn in the order in which this node has heard of them, so the earlier instances
 * of a publisher come first. A log that cannot go on holds the others up for two seconds.
 */
import { type Alarm, ROUNDING_MS, type Peer } from '../../../core/index.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import { keepsCopies } from '../../../membership/joining/keeps-copies.ts';
import type { TopicEnv } from '../wire/env.ts';
import { runsBytes } from '../wire/event-codec.ts';
import type { FetchRange, TopicFetch, TopicFetchReply } from '../wire/messages.ts';
import type { OriginLog, Replay } from '../origins/origin-log.ts';
import { isLarge } from '../events/published-event.ts';
import type { TopicContext } from '../store/topic-context.ts';
import { RANGE_EVENTS_MAX, RANGES_MAX } from './fetch-responder.ts';
import { GAP_MS, REPLY_MS_MAX } from '../events/times.ts';

interface Request {
  readonly peer: Peer;
  readonly ranges: readonly FetchRange[];
  readonly sentMs: number;
  /** True if the member has not claimed to have the events. */
  readonly isGuess: boolean;
  deadlineMs: number;
  /** Size of the events that have arrived. */
  bytes: number;
}

export class ReplayFetcher {
  readonly #topics: TopicContext;
  readonly #alarm: Alarm;
  #request: Request | undefined;
  /** The member that was asked last. */
  #source: Peer | undefined;
  /** End of the pause after the last reply. */
  #nextMs = -Infinity;
  /** Duration of the fastest request. */
  #distanceMs = DISTANCE_MS_MAX;
  /** Number of events that probably make `REQUEST_BYTES`. */
  #count = FIRST_COUNT;
  /** Result of the last search for a leaving member, and the versions that it holds for. */
  #leaverSearch: { readonly version: number; readonly found: boolean } | undefined;
  /** True once a listener has asked for a replay. */
  isWanted = false;

  constructor(topics: TopicContext) {
    this.#topics = topics;
    this.#alarm = topics.origins.replayAlarm;
  }

  wake(env: TopicEnv): void {
    if (this.#topics.origins.replaying.size > 0) this.#alarm.set(env, 0);
  }

  /** Call it after the events of a page were stored. */
  handlePage(env: TopicEnv, from: Peer, { ranges, runs }: TopicFetchReply): void {
    const request = this.#request;
    if (request?.peer !== from) return;
    const { origins } = this.#topics;
    const asked = runs.filter(({ origin, events }) =>
      request.ranges.some(({ nodeId, to }) => nodeId === origin.nodeId && events[0]!.seq <= to),
    );
    const isEmpty = runs.length === 0 && ranges[0]?.nodeId === request.ranges[0]!.nodeId;
    if (asked.length === 0 && !isEmpty) return;
    request.bytes += runsBytes(asked);
    request.deadlineMs = env.now + REPLY_MS_MAX;
    for (const { origin } of asked) origins.emitReplay(env, origins.get(origin.nodeId));
    const { nodeId, to } = request.ranges.at(-1)!;
    const [run, item] = [asked.at(-1), asked.at(-1)?.events.at(-1)];
    if (item && !isLarge(item) && (run?.origin.nodeId !== nodeId || item.last < to)) return;
    this.#endRequest(env, request);
    this.wake(env);
  }

  handleTimer(env: TopicEnv): void {
    const { channels, origins, view } = this.#topics;
    this.#alarm.handleTimer(env.now);
    const request = this.#request;
    if (request !== undefined) {
      const isArriving = channels.isReceivingLarge(request.peer, env.now);
      if (isArriving && env.now < request.sentMs + GAP_MS) request.deadlineMs = env.now + 100;
      if (env.now < request.deadlineMs - ROUNDING_MS)
        return this.#alarm.set(env, request.deadlineMs - env.now);
      this.#endRequest(env, request);
    }
    for (const origin of origins.replaying)
      if (origin.hasLostReplay) origins.endReplay(env, origin);
    // The state and the map come first, because `joinCluster` waits for them.
    const { firstJoinedMs = env.now } = view.progress;
    if (origins.replaying.size === 0) return;
    const isJoining = view.progress.isSyncing && env.now < firstJoinedMs + JOIN_MS_MAX;
    const isUrgent = this.isWanted || (this.#hasLeavingMember && (!isJoining || this.#isAtRisk));
    if (!isUrgent && isGuest(view.self.info)) return;
    const pauseMs = isUrgent ? 0 : isJoining ? CHECK_MS : this.#nextMs - env.now;
    if (pauseMs <= ROUNDING_MS) this.#sendRequest(env, isUrgent ? RANGE_EVENTS_MAX : this.#count);
    if (origins.replaying.size > 0)
      this.#alarm.set(env, pauseMs > ROUNDING_MS ? pauseMs : CHECK_MS);
  }

  /** True while a member other than a guest hands its data over. */
  get #hasLeavingMember(): boolean {
    const { view } = this.#topics;
    const version = view.roster.version + view.phases.version;
    if (this.#leaverSearch?.version !== version) {
      const found = [...view.liveMembers()].some(
        (one) => view.phases.isLeavingPeer(one.peer) && !isGuest(one),
      );
      this.#leaverSearch = { version, found };
    }
    return this.#leaverSearch.found;
  }

  /** True if a replay has no holder that stays. */
  get #isAtRisk(): boolean {
    const { origins, view } = this.#topics;
    return [...origins.replaying].some((origin) =>
      this.#holdersOf(origin).every((peer) => view.phases.isLeavingPeer(peer)),
    );
  }

  /** Asks one member for the next events of the first logs. */
  #sendRequest(env: TopicEnv, count: number): void {
    const { channels, counters, origins } = this.#topics;
    const ranges: FetchRange[] = [];
    let [peer, failures, left] = [undefined as Peer | undefined, 0, count];
    let isHeldUp = false;
    for (const origin of origins.replaying) {
      const replay = origin.replay!;
      const isReady = origin.start !== 'open' && env.now >= replay.retryMs - ROUNDING_MS;
      if (isReady && !isHeldUp && peer === undefined) this.#skipLost(env, origin, replay);
      if (origin.replay === undefined) continue;
      // A member answers only the latest request for each publisher.
      const source = isReady && !origin.openFetch ? this.#sourceOf(env, origin, peer) : undefined;
      if (source === undefined)
        isHeldUp ||= env.now < (replay.stalledMs ??= env.now) + ORDER_MS_MAX;
      if (source === undefined || isHeldUp) continue;
      if (source !== (peer ?? source)) break;
      const from = Math.max(replay.log.next, replay.first);
      const to = Math.min(replay.last, from + left - 1);
      if (to < from) break;
      if (peer === undefined) ({ failures } = replay);
      peer = source;
      left -= to - from + 1;
      if (ranges.push({ nodeId: origin.nodeId, from, to }) === RANGES_MAX || left === 0) break;
    }
    if (peer === undefined) return;
    const deadlineMs = env.now + REPLY_MS_MAX * Math.min(1 + failures, BACKOFF_STEPS_MAX);
    const isGuess = !this.#holdersOf(origins.get(ranges[0]!.nodeId)!).includes(peer);
    this.#request = { peer, ranges, isGuess, sentMs: env.now, deadlineMs, bytes: 0 };
    this.#source = peer;
    counters.fetches++;
    const message: TopicFetch = { type: 'topic-want', ranges };
    channels.request(env, peer, message, failures, true);
  }

  /** Emits what is stored, and gives up the events that no member seems to have. */
  #skipLost(env: TopicEnv, origin: OriginLog, replay: Replay): void {
    const { origins, view } = this.#topics;
    origins.emitReplay(env, origin);
    const { log, last, stalledMs = env.now } = replay;
    if (origin.replay === undefined) return;
    let first = log.peek(log.next, last).next().value?.seq ?? last + 1;
    for (const [peer, claim] of origin.claims)
      if (view.roster.isLivePeer(peer)) first = Math.min(first, claim.first);
    const waitMs = first > log.next ? SEARCH_MS_MAX : GAP_MS;
    const isLost = replay.failures > 0 && env.now - stalledMs >= waitMs;
    const hasLater = first <= last && first > log.next;
    if (!isLost && !hasLater && view.roster.live > 1) return;
    log.skipTo(hasLater ? first : last + 1);
    replay.stalledMs = undefined;
    origins.emitReplay(env, origin);
  }

  /** A member that has the next event, preferably one that stays. Otherwise any, which may. */
  #sourceOf(env: TopicEnv, origin: OriginLog, preferred: Peer | undefined): Peer | undefined {
    const { view } = this.#topics;
    const { failures } = origin.replay!;
    const all = this.#holdersOf(origin);
    const staying = all.filter((peer) => keepsCopies(view, peer));
    // The publisher needs its bandwidth for live events, which no other member has yet.
    const others = staying.filter((peer) => view.book.nodeIdOf(peer) !== origin.nodeId);
    const best = others.length > 0 ? others : staying;
    const peers = best.length > 0 && failures === 0 ? best : all;
    // Each is asked twice, because it may have to open a channel first.
    const same = preferred ?? (failures === 0 || failures % 2 === 1 ? this.#source : undefined);
    if (same !== undefined && peers.includes(same)) return same;
    return peers[(failures >> 1) % peers.length] ?? view.pickPeer(env.random);
  }

  /** The live members that claim to have the next event of a replay. */
  #holdersOf({ claims, replay }: OriginLog): Peer[] {
    const next = Math.max(replay!.log.next, replay!.first);
    return [...claims].flatMap(([peer, { first, last }]) =>
      first <= next && last >= next && this.#topics.view.roster.isLivePeer(peer) ? [peer] : [],
    );
  }

  #endRequest({ now }: TopicEnv, { bytes, isGuess, peer, ranges, sentMs }: Request): void {
    this.#request = undefined;
    let events = 0;
    for (const { from, nodeId, to } of ranges) {
      const origin = this.#topics.origins.get(nodeId);
      const replay = origin?.replay;
      const count = Math.max(0, (replay?.log.next ?? to + 1) - from);
      if (replay !== undefined && count > 0) {
        replay.failures = 0;
        replay.stalledMs = undefined;
      } else if (replay !== undefined && events === 0) {
        replay.stalledMs ??= sentMs;
        if (!isGuess && !this.#holdersOf(origin!).includes(peer)) continue; // It has declined.
        replay.retryMs = now + RETRY_MS * (1 << Math.min(replay.failures++, RETRY_STEPS_MAX));
      }
      events += count;
    }
    if (bytes === 0) return;
    const fitting = Math.ceil((REQUEST_BYTES * events) / bytes);
    this.#count = Math.max(1, Math.min(RANGE_EVENTS_MAX, fitting));
    // A slow link or a busy process gets as much time for other work as the reply has cost it.
    // The time that even the fastest reply takes is distance, which keeps nothing busy.
    this.#distanceMs = Math.min(this.#distanceMs, now - sentMs);
    const busyMs = Math.min(now - sentMs - this.#distanceMs, REPLY_MS_MAX);
    this.#nextMs = now + Math.max(bytes / BYTES_PER_MS, busyMs);
  }
}

/** One page. Live events wait behind it for 60 ms at 8 Mbit/s. */
const REQUEST_BYTES = 60_000;
/** While the size of the events is unknown. */
const FIRST_COUNT = 64;
/** Pace of a replay in the background. The largest replay then takes about a minute. */
const BYTES_PER_MS = 1000;
/** A round trip between continents. If every reply takes longer, the link is slow. */
const DISTANCE_MS_MAX = 250;
const BACKOFF_STEPS_MAX = 4;
/** The pause after a failure doubles from this, up to 6 s. */
const RETRY_MS = 25;
const RETRY_STEPS_MAX = 8;
const CHECK_MS = 100;
/** A replay waits this long for the first sync. A slower sync is not limited by the network. */
const JOIN_MS_MAX = 5000;
/** A stalled replay holds up the later ones until its event could be fetched a second time. */
const ORDER_MS_MAX = 2 * REPLY_MS_MAX;
/** Wait for events that no member has claimed. Seven random members can be asked in this time. */
const SEARCH_MS_MAX = 3000;
