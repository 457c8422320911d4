/**
 * Limits how far this node may publish ahead of what its links deliver. If the limit is reached,
 * `publish` is refused or waits, and `events-drained` is emitted once the backlog has shrunk.
 */
import { degreeTarget } from '../overlay/active-view-policy.ts';
import { Alarm, HearsayError, coverageMark } from '../../../core/index.ts';
import { eventCount } from '../events/event-pack.ts';
import { type TopicEnv, Timer } from '../wire/env.ts';
import { areMostFull, holdsPublishers, isHeldByRemote, queueShare } from './backpressure.ts';
import { FILL_LEVELS, type FillLevel } from './backpressure.ts';
import type { LinkSender } from './link-sender.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { TopicContext } from '../store/topic-context.ts';

export class PublishBackpressure {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  /** The application waits for `events-drained`. */
  #isWaiting = false;
  readonly #checks = new Alarm(Timer.PublishQueue);

  constructor(topics: TopicContext, sender: LinkSender) {
    this.#topics = topics;
    this.#sender = sender;
  }

  /** @throws HearsayError QUEUE_FULL; `events-drained` follows */
  checkRoom(env: TopicEnv): void {
    if (!this.#isFull(env, FILL_LEVELS.refuse)) return;
    this.#startWaiting(env);
    this.#topics.counters.refused++;
    coverageMark('publish-refused');
    throw new HearsayError('QUEUE_FULL', QUEUE_FULL_TEXT);
  }

  /** Returns false if a publisher that can wait should do so. `events-drained` follows. */
  awaitRoom(env: TopicEnv): boolean {
    const isFull = this.#isFull(env, FILL_LEVELS.wait);
    if (isFull) this.#startWaiting(env);
    return !isFull;
  }

  notePublished(bytes: number): void {
    if (this.#topics.grace > 0) this.#topics.grace -= queueShare(1 / GRACE_QUEUES, bytes);
  }

  /** Call it after links have sent events. */
  emitDrainedIfRoom(env: TopicEnv): void {
    if (!this.#isWaiting || this.#isFull(env, FILL_LEVELS.resume)) return;
    this.#isWaiting = false;
    env.emit({ type: 'events-drained' });
  }

  /** Requests new reports from members with full queues, because without traffic they send none. */
  handleQueueTimer(env: TopicEnv): void {
    this.#checks.handleTimer(env.now);
    if (!this.#isWaiting) return;
    for (const link of this.#topics.overlay.links())
      if (isHeldByRemote(link)) this.#sender.requestAck(env, link);
    this.#checks.set(env, CHECK_INTERVAL_MS);
  }

  #startWaiting(env: TopicEnv): void {
    this.#checks.set(env, CHECK_INTERVAL_MS);
    this.#isWaiting = true;
  }

  #isFull(env: TopicEnv, level: FillLevel): boolean {
    const { grace, origins, overlay, view } = this.#topics;
    const { own } = origins;
    // No member takes events from a node that has announced that it leaves.
    if (view.selfSlot >= 0 && !view.roster.isLive(view.selfSlot)) return true;
    const isAlone = view.selfSlot >= 0 && degreeTarget(view.roster.live) === 0;
    if (own === undefined || isAlone) return false;
    // A call that cannot wait is not refused for the sake of one new member.
    const lacksLinks =
      level === FILL_LEVELS.refuse ? overlay.degree === 0 : overlay.isIncomplete(env.now);
    if (lacksLinks && unofferedShare(own, level.bytesMax) >= level.share) return true;
    if (areMostFull(overlay.links(), own.tree, level)) return true;
    if (level === FILL_LEVELS.refuse && grace > 0) return false;
    for (const link of overlay.links()) if (holdsPublishers(link, level, env.now)) return true;
    return false;
  }
}

/** The share of the limits of a queue that the events take which wait for a link. */
function unofferedShare({ log, offeredTo }: OriginLog, bytesMax: number): number {
  let [events, bytes] = [0, 0];
  for (const item of log.newest()) {
    if (item.last <= offeredTo) break;
    events += Math.max(1, eventCount(item));
    bytes += item.bytes;
  }
  return queueShare(events, bytes, bytesMax);
}

export const QUEUE_FULL_TEXT =
  'publish: the send queue is full: pass { wait: true }, or await drained() and publish again';
/** The grace lasts for 8,192 events or 6 MiB, which is a quarter of what a publisher keeps. */
const GRACE_QUEUES = 8;
const CHECK_INTERVAL_MS = 50;
