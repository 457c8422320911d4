/**
 * Hands events over when this node leaves: its own, also those that still wait for room, and the
 * latest of other publishers, which may have left just before.
 */
import type { Peer } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/env.ts';
import type { TopicEnv } from './env.ts';
import type { Undelivered } from '../../membership/events.ts';
import type { EventAntiEntropy } from './repair/event-anti-entropy.ts';
import { RANGES_MAX } from './repair/fetch-responder.ts';
import type { OriginLog } from './origin-log.ts';
import type { TopicContext } from './topic-context.ts';

export class EventHandOver implements FeatureHandOver {
  readonly #topics: TopicContext;
  readonly #antiEntropy: EventAntiEntropy;
  readonly #waitingEvents: () => number;
  /** Publishers and their last events when the hand-over started. */
  readonly #lastEvents: ReadonlyMap<OriginLog, number>;

  constructor(
    env: TopicEnv,
    topics: TopicContext,
    antiEntropy: EventAntiEntropy,
    waitingEvents: () => number,
  ) {
    this.#topics = topics;
    this.#antiEntropy = antiEntropy;
    this.#waitingEvents = waitingEvents;
    const { own } = topics.origins;
    const recent = [...topics.origins.all()]
      .filter((origin) => origin === own || env.now - origin.lastEventMs < RECENT_MS)
      .sort((a, b) => Number(b === own) - Number(a === own) || b.lastEventMs - a.lastEventMs);
    this.#lastEvents = new Map(recent.slice(0, RANGES_MAX).map((origin) => [origin, origin.last]));
    for (const origin of this.#lastEvents.keys()) origin.markUnshared();
  }

  isDone(): boolean {
    return this.#waitingEvents() === 0 && this.#unshared().length === 0;
  }

  sendTo(env: TopicEnv, to: Peer): void {
    // A member answers each request with its ranges, also if it does not have the events.
    const ranges = this.#unshared().map(({ last, nodeId }) => ({
      nodeId,
      from: last + 1,
      to: last + 1,
    }));
    env.send(to, { type: 'topic-want', ranges });
    this.#antiEntropy.requestDigest(env, to); // It fetches what the links have not brought.
  }

  undelivered(): Partial<Undelivered> {
    const { own } = this.#topics.origins;
    const unshared = own === undefined ? 0 : Math.max(0, own.last - own.sharedTo);
    return { events: unshared + this.#waitingEvents() };
  }

  #unshared(): OriginLog[] {
    const { own } = this.#topics.origins;
    return [...this.#lastEvents].flatMap(([origin, last]) =>
      origin.sharedTo < (origin === own ? own.last : last) ? [origin] : [],
    );
  }
}

/** Longer than a publisher takes to hand over its last events. */
const RECENT_MS = 10_000;
