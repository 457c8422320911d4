/**
 * Hands events over when this node leaves: its own, also those that still wait for room, and the
 * latest of other publishers, which may have left just before. It also stays for a moment while
 * members fetch from it, because it may be the last one with the replay.
 */
import type { Peer } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/contract/env.ts';
import type { TopicEnv } from './wire/env.ts';
import type { Undelivered } from '../../membership/contract/events.ts';
import type { EventAntiEntropy } from './repair/event-anti-entropy.ts';
import { RANGES_MAX, type FetchResponder } from './repair/fetch-responder.ts';
import type { OriginLog } from './origins/origin-log.ts';
import type { TopicContext } from './store/topic-context.ts';
import { LEAVE_TIMEOUT_MS } from '../../membership/contract/config.ts';
import { keepsCopies } from '../../membership/joining/keeps-copies.ts';

export class EventHandOver implements FeatureHandOver {
  readonly #topics: TopicContext;
  readonly #antiEntropy: EventAntiEntropy;
  readonly #responder: FetchResponder;
  readonly #startMs: number;
  /** The first own event that a newcomer would fetch. */
  readonly #replayFirst: number;
  /** Time of the last round. */
  #nowMs: number;
  /** Members that got the latest events unasked. */
  readonly #pushedTo = new Set<Peer>();
  readonly #waitingEvents: () => number;
  /** Publishers and their last events when the hand-over started. */
  readonly #lastEvents: ReadonlyMap<OriginLog, number>;

  constructor(
    env: TopicEnv,
    topics: TopicContext,
    antiEntropy: EventAntiEntropy,
    responder: FetchResponder,
    waitingEvents: () => number,
  ) {
    this.#responder = responder;
    this.#startMs = this.#nowMs = env.now;
    this.#topics = topics;
    this.#antiEntropy = antiEntropy;
    this.#waitingEvents = waitingEvents;
    const { own } = topics.origins;
    this.#replayFirst = own?.replayRange.first ?? 1;
    const recent = [...topics.origins.all()]
      .filter((origin) => origin === own || env.now - origin.lastEventMs < RECENT_MS)
      .sort((a, b) => Number(b === own) - Number(a === own) || b.lastEventMs - a.lastEventMs);
    this.#lastEvents = new Map(
      recent.slice(0, RANGES_MAX).map((origin) => [origin, origin.range.last]),
    );
    for (const origin of this.#lastEvents.keys()) origin.markUnshared();
    for (const { peer } of topics.overlay.links()) topics.view.sendPhase(env, peer, 'tell');
  }

  isDone(): boolean {
    const isFetched = this.#nowMs < this.#topics.askedMs + ASKED_MS || this.#holdsOnlyReplay;
    const isServing = isFetched && this.#nowMs < this.#startMs + SERVING_MS_MAX;
    return !isServing && this.#waitingEvents() === 0 && this.#unshared().length === 0;
  }

  sendTo(env: TopicEnv, to: Peer): void {
    this.#nowMs = env.now;
    const logs = this.#holdsOnlyReplay ? [...this.#lastEvents.keys()] : this.#unshared();
    if (logs.length === 0) return;
    if (env.now >= this.#startMs + PUSH_MS) this.#push(env, to);
    // A member answers each request with its ranges, also if it does not have the events.
    const ranges = logs.map(({ last, nodeId }) => ({ nodeId, from: last + 1, to: last + 1 }));
    env.send(to, { type: 'topic-want', ranges });
    this.#antiEntropy.requestDigest(env, to); // It fetches what the links have not brought.
  }

  undelivered(): Partial<Undelivered> {
    const { own } = this.#topics.origins;
    const unshared = own === undefined ? 0 : Math.max(0, own.last - own.sharedTo);
    return { events: unshared + this.#waitingEvents() };
  }

  /** A member that is busy cannot fetch, but finds these events when it reads its sockets again. */
  #push(env: TopicEnv, to: Peer): void {
    const { own } = this.#topics.origins;
    if (own === undefined || own.sharedTo >= own.last || this.#pushedTo.has(to)) return;
    this.#pushedTo.add(to);
    const known = Math.max(own.claims.get(to)?.last ?? 0, own.timeline.lastAt(env.now - RECENT_MS));
    const from = Math.max(known, own.last - PUSHED_EVENTS_MAX) + 1;
    if (from <= own.last)
      this.#responder.sendPages(env, to, [{ nodeId: own.nodeId, from, to: own.last }]);
  }

  /** True if members have just fetched, and none has the first own events. They may be blocked. */
  get #holdsOnlyReplay(): boolean {
    const { askedMs, origins, view } = this.#topics;
    if (origins.own === undefined || askedMs < this.#startMs - SERVING_MS_MAX) return false;
    return ![...origins.own.claims].some(
      ([peer, { first, last }]) =>
        last > 0 &&
        first <= this.#replayFirst &&
        view.roster.isLivePeer(peer) &&
        keepsCopies(view, peer),
    );
  }

  #unshared(): OriginLog[] {
    const { own } = this.#topics.origins;
    return [...this.#lastEvents].flatMap(([origin, last]) =>
      origin.sharedTo < (origin === own ? own.last : last) ? [origin] : [],
    );
  }
}

/** A leaving node stays this long after a fetch, because a replay pauses between its requests. */
const ASKED_MS = 600;
/** A leaving node serves fetches for at most this time, which is enough for 20 MB. */
const SERVING_MS_MAX = LEAVE_TIMEOUT_MS / 2;
/** A member that has not confirmed the events by then is probably busy. */
const PUSH_MS = 500;
/** A leaving node pushes as many events as one reply holds, if they are small. */
const PUSHED_EVENTS_MAX = 1024;
/** Logs with events this recent are handed over. It outlasts the hand-over of their publisher. */
const RECENT_MS = 2 * LEAVE_TIMEOUT_MS;
