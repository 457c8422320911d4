/**
 * Limits how far this node may publish ahead of what its links deliver. If the limit is reached,
 * `publish` is refused, and `events-drained` is emitted once half of the backlog is gone.
 */
import { degreeTarget } from './overlay/active-view-policy.ts';
import { HearsayError, coverageMark } from '../../core/index.ts';
import { eventCount } from './event-pack.ts';
import { type TopicEnv, Timer } from './env.ts';
import { isAnyQueueFull, isHeldByRemote, isPublisherBehind, queueShare } from './backpressure.ts';
import type { LinkSender } from './overlay/link-sender.ts';
import type { TopicContext } from './topic-context.ts';

export class PublishBackpressure {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  /** The application waits for `events-drained`. */
  #isWaiting = false;

  constructor(topics: TopicContext, sender: LinkSender) {
    this.#topics = topics;
    this.#sender = sender;
  }

  /** @throws HearsayError QUEUE_FULL; `events-drained` follows */
  checkRoom(env: TopicEnv): void {
    if (!this.#isFull(env)) return;
    this.#startWaiting(env);
    this.#topics.counters.refused++;
    coverageMark('publish-refused');
    throw new HearsayError('QUEUE_FULL', QUEUE_FULL_TEXT);
  }

  /** Returns false if `publish` would be refused now. `events-drained` follows. */
  awaitRoom(env: TopicEnv): boolean {
    const isFull = this.#isFull(env);
    if (isFull) this.#startWaiting(env);
    return !isFull;
  }

  /** Call it after links have sent events. */
  emitDrainedIfRoom(env: TopicEnv): void {
    if (!this.#isWaiting || this.#isFull(env, 0.5)) return;
    this.#isWaiting = false;
    env.emit({ type: 'events-drained' });
  }

  /** Requests new reports from members with full queues, because without traffic they send none. */
  handleQueueTimer(env: TopicEnv): void {
    if (!this.#isWaiting) return;
    for (const link of this.#topics.overlay.links())
      if (isHeldByRemote(link)) this.#sender.requestAck(env, link);
    env.after(CHECK_INTERVAL_MS, Timer.PublishQueue);
  }

  #startWaiting(env: TopicEnv): void {
    if (!this.#isWaiting) env.after(CHECK_INTERVAL_MS, Timer.PublishQueue);
    this.#isWaiting = true;
  }

  /** @param share of the limits */
  #isFull(env: TopicEnv, share = 1): boolean {
    const { origins, overlay, view } = this.#topics;
    const { own } = origins;
    const isAlone = view.selfSlot >= 0 && degreeTarget(view.roster.live) === 0;
    if (own === undefined || isAlone) return false;
    if (overlay.degree === 0) {
      const waiting = [...own.log.between(own.offeredTo + 1, Infinity)];
      const events = waiting.reduce((sum, item) => sum + Math.max(1, eventCount(item)), 0);
      return (
        queueShare(
          events,
          waiting.reduce((sum, { bytes }) => sum + bytes, 0),
        ) >= share
      );
    }
    if (isAnyQueueFull(overlay.links(), share, env.now)) return true;
    const eagerLinks = [...overlay.links()].filter(({ index }) => own.tree.isEager(index));
    return isPublisherBehind(eagerLinks, share);
  }
}

export const QUEUE_FULL_TEXT =
  'publish: the send queue is full: give { wait: true }, or await drained() and publish again';
const CHECK_INTERVAL_MS = 50;
