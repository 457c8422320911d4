/**
 * Publishes events, and holds the calls that wait for room in the send queue.
 *
 * Waiting calls keep the queue full. So that they do not shut other topics out, calls that cannot
 * wait have a reserve beyond the limit. It is renewed as waiting calls proceed.
 */
import { HearsayError, stoppedError } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { queueShare } from '../sending/backpressure.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { EventToPublish } from '../sending/event-publisher.ts';
import type { TopicFeature } from '../protocol.ts';
import { streamedBytesMax } from '../events/published-event.ts';
import { QUEUE_FULL_TEXT } from '../sending/publish-backpressure.ts';
import { ConfirmedEvents } from './confirmed-events.ts';

interface Waiter {
  /** Undefined for a call of `drained`. */
  readonly event: EventToPublish | undefined;
  readonly resolve: (seq: number) => void;
  readonly reject: (error: unknown) => void;
}

export class PublishQueue {
  readonly confirmed: ConfirmedEvents;
  readonly #handle: FeatureHandle<TopicFeature>;
  readonly #waiters = new Fifo<Waiter>();
  /** Number of waiting events by topic. */
  readonly #waiting = new Map<string, number>();
  /** Share of the limits of a queue that calls without `wait` may take, even if it is full. */
  #reserve = 0;
  /** Size of the waiting events that are large. */
  #largeBytes = 0;
  #nextYieldMs = -Infinity;

  constructor(handle: FeatureHandle<TopicFeature>) {
    this.#handle = handle;
    this.confirmed = new ConfirmedEvents(handle);
    handle.events.on('events-drained', () => void Promise.resolve().then(() => this.#resume()));
    handle.events.on('instance-ended', () => this.#rejectAll());
  }

  /** Returns the number of the event. @throws HearsayError QUEUE_FULL, and others of `publish` */
  publish(event: EventToPublish): number {
    return this.#handle.command('publish', (topics, env) => {
      const hasReserve = this.#reserve > 0;
      if (topics.waitingEvents > 0 && (!hasReserve || this.#waiting.has(event.topic)))
        throw new HearsayError('QUEUE_FULL', QUEUE_FULL_TEXT);
      const seq = topics.publish(env, event, hasReserve);
      if (hasReserve) this.#reserve -= queueShare(1, event.body.length);
      return seq;
    });
  }

  /** Like `publish`, but returns a promise instead of throwing QUEUE_FULL. */
  publishOrWait(event: EventToPublish): number | Promise<number> {
    const seq = this.#handle.command('publish', (topics, env) => {
      if (topics.waitingEvents === 0) {
        this.#reserve = RESERVE;
        if (topics.awaitRoom(env)) return topics.publish(env, event, true);
      }
      topics.check(env, event);
      if (this.#largeBytes + largeBytes(event) > LARGE_BYTES_MAX) {
        topics.counters.refused++;
        throw new HearsayError('QUEUE_FULL', TOO_MANY_TEXT);
      }
      this.#count(topics, event, 1);
      return undefined;
    });
    return seq ?? this.#wait(event);
  }

  async drained(): Promise<void> {
    const hasRoom = this.#handle.command('drained', (topics, env) => topics.awaitRoom(env));
    if (!hasRoom || this.#waiting.size > 0) await this.#wait(undefined);
    else await this.yieldIfBusy();
  }

  /** A loop that always finds room must await this, or it would keep timers and probes waiting. */
  yieldIfBusy(): Promise<void> | undefined {
    const { platform } = this.#handle.node;
    const now = platform.now();
    if (now < this.#nextYieldMs) return undefined;
    const pause = platform.yieldIfBusy?.();
    if (pause === undefined) this.#nextYieldMs = now + TURN_MS;
    return pause;
  }

  #wait(event: EventToPublish | undefined): Promise<number> {
    return new Promise((resolve, reject) => this.#waiters.push({ event, resolve, reject }));
  }

  /** Serves the waiters in order, until the queue is full again. */
  #resume(): void {
    const complete = this.#handle.later({ whileLeaving: true });
    for (let waiter = this.#waiters.head; waiter !== undefined; waiter = this.#waiters.head) {
      complete((topics, env) => this.#serveNext(topics, env));
      if (this.#waiters.head === waiter) return;
    }
  }

  #serveNext(topics: TopicFeature, env: TopicEnv): void {
    if (!topics.awaitRoom(env)) return;
    const { event, reject, resolve } = this.#waiters.shift()!;
    if (event === undefined)
      return this.#handle.isRunning ? resolve(0) : reject(stoppedError('drained'));
    this.#count(topics, event, -1);
    this.#reserve = RESERVE;
    try {
      resolve(topics.publish(env, event, true));
    } catch (error) {
      reject(error);
    }
  }

  #rejectAll(): void {
    this.#waiting.clear();
    this.#reserve = 0;
    this.#largeBytes = 0;
    for (const { event, reject } of this.#waiters.clear())
      reject(stoppedError(event === undefined ? 'drained' : 'publish'));
  }

  #count(topics: TopicFeature, event: EventToPublish, change: 1 | -1): void {
    const { topic } = event;
    this.#largeBytes += change * largeBytes(event);
    topics.waitingEvents += change;
    const count = (this.#waiting.get(topic) ?? 0) + change;
    if (count === 0) this.#waiting.delete(topic);
    else this.#waiting.set(topic, count);
  }
}

/** Smaller events do not count, because programs rely on any number of them waiting. */
function largeBytes({ body }: EventToPublish): number {
  return body.length > streamedBytesMax(false) ? body.length : 0;
}

/** As much as a `for await` loop may leave unread. */
const LARGE_BYTES_MAX = 64 * 2 ** 20;
const TOO_MANY_TEXT =
  'publish: 64 MiB of large events are already queued: await each call before the next one';
/**
 * Time for which a loop publishes before it yields. It fills several packs, because small packs
 * cost a cluster of 32 members a third of its rate.
 */
const TURN_MS = 20;
/** 512 events or 3 MB. With it, a full queue still holds less than a log keeps. */
const RESERVE = 1 / 2;
