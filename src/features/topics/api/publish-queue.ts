/** Publishes events, and holds the calls that wait for room in the send queue. */
import { HearsayError } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import type { EventToPublish } from '../event-publisher.ts';
import type { TopicFeature } from '../protocol.ts';
import { QUEUE_FULL_TEXT } from '../publish-backpressure.ts';

interface Waiter {
  /** Undefined for a call of `drained`. */
  readonly event: EventToPublish | undefined;
  readonly resolve: (seq: number) => void;
  readonly reject: (error: unknown) => void;
}

export class PublishQueue {
  readonly #handle: FeatureHandle<TopicFeature>;
  readonly #waiters = new Fifo<Waiter>();
  /** Number of waiters with an event. */
  #events = 0;

  constructor(handle: FeatureHandle<TopicFeature>) {
    this.#handle = handle;
    handle.events.on('events-drained', () => void Promise.resolve().then(() => this.#resume()));
    handle.events.on('instance-ended', () => this.#resume());
  }

  /** Returns the number of the event. @throws HearsayError QUEUE_FULL, and others of `publish` */
  publish(event: EventToPublish): number {
    return this.#handle.command('publish', (topics, env) => {
      if (this.#events > 0) throw new HearsayError('QUEUE_FULL', QUEUE_FULL_TEXT);
      return topics.publish(env, event);
    });
  }

  /** Like `publish`, but returns a promise instead of throwing QUEUE_FULL. */
  publishOrWait(event: EventToPublish): number | Promise<number> {
    const seq = this.#handle.command('publish', (topics, env) => {
      if (this.#events === 0 && topics.awaitRoom(env)) return topics.publish(env, event);
      topics.check(env, event);
      return undefined;
    });
    return seq ?? this.#wait(event);
  }

  async drained(): Promise<void> {
    const hasRoom = this.#handle.command('drained', (topics, env) => topics.awaitRoom(env));
    if (!hasRoom || this.#events > 0) await this.#wait(undefined);
  }

  #wait(event: EventToPublish | undefined): Promise<number> {
    if (event !== undefined) this.#events++;
    return new Promise((resolve, reject) => this.#waiters.push({ event, resolve, reject }));
  }

  /** Serves the waiters in order, until the queue is full again. */
  #resume(): void {
    for (let waiter = this.#waiters.head; waiter !== undefined; waiter = this.#waiters.head) {
      const { event, reject, resolve } = waiter;
      const what = event === undefined ? 'drained' : 'publish';
      try {
        const seq = this.#handle.command(what, (topics, env) => {
          if (!topics.awaitRoom(env)) return undefined;
          return event === undefined ? 0 : topics.publish(env, event);
        });
        if (seq === undefined) return;
        resolve(seq);
      } catch (error) {
        reject(error);
      }
      this.#waiters.shift();
      if (event !== undefined) this.#events--;
    }
  }
}
