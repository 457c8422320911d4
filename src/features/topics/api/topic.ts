import { EventStream } from '../../kit/event-stream.ts';
import type { WrapPromise } from '../../../cluster/platform.ts';
import type { PublishResult, PublishOptions, TopicListener, TopicNotice } from './topic-notice.ts';
import type { TopicListeners } from './topic-listeners.ts';

export interface ListenOptions {
  /** Start with stored earlier events, marked as `replayed`. Default: false. */
  readonly replay?: boolean | undefined;
}

/**
 * Named channel for events. Any member can publish, and all listeners in the cluster get the event.
 *
 * @example
 * const deploys = cluster.topic('deploys');
 * deploys.on((notice) => console.log(notice));
 * await deploys.publish({ version: 7 });
 */
export class Topic<T> implements AsyncIterable<TopicNotice<T> | { readonly type: 'overflow' }> {
  readonly name: string;
  readonly #topics: TopicListeners;
  readonly #wrapPromise: WrapPromise;
  readonly #stopFunctions = new Set<() => void>();

  constructor(name: string, topics: TopicListeners, wrapPromise: WrapPromise) {
    this.name = name;
    this.#topics = topics;
    this.#wrapPromise = wrapPromise;
  }

  /**
   * Publishes JSON or a Uint8Array of at most 64,512 bytes. Resolves when the event is in the send
   * queue, before other members have it, to its publisher and number.
   *
   * Rejects with QUEUE_FULL (await `drained()`, then try again), NOT_RUNNING, EVENT_TOO_LARGE,
   * VALUE_UNUSABLE or BAD_OPTION.
   */
  publish(value: T, options: PublishOptions = {}): Promise<void & PublishResult> {
    // `void` keeps programs valid that return this promise as `Promise<void>`.
    return this.#wrapPromise(this.#publish(value, options)) as Promise<void & PublishResult>;
  }

  /** Resolves when the send queue has room. Rejects with NOT_RUNNING if the node stops. */
  drained(): Promise<void> {
    return this.#wrapPromise(this.#topics.drained());
  }

  /**
   * Calls `listener` with each event and gap. Returns a function that removes the listener. The
   * listener stays if the node leaves and joins again.
   */
  on(listener: TopicListener<T>, { replay = false }: ListenOptions = {}): () => void {
    const stop = this.#topics.listen(this.name, listener as TopicListener<unknown>, replay);
    const end = (): void => {
      this.#stopFunctions.delete(end);
      stop();
    };
    this.#stopFunctions.add(end);
    return end;
  }

  /**
   * Returns events and gaps for a `for await` loop, until `close()` or until the node leaves. If
   * more than `bufferMax` are unread (default: 4,096), `overflow` replaces the oldest.
   */
  events(
    options: ListenOptions & { readonly bufferMax?: number } = {},
  ): EventStream<TopicNotice<T>> {
    const { bufferMax = EVENTS_MAX, replay = false } = options;
    const end = (): void => {
      onEnd();
      stream.end();
    };
    const listener: TopicListener<unknown> = (notice) => stream.push(notice as TopicNotice<T>);
    const stop = this.#topics.listen(this.name, listener, replay, end);
    const onEnd = (): void => {
      this.#stopFunctions.delete(end);
      stop();
    };
    const stream = new EventStream<TopicNotice<T>>({
      bufferMax,
      wrapPromise: this.#wrapPromise,
      onEnd,
    });
    this.#stopFunctions.add(end);
    if (this.#topics.hasEnded) end();
    return stream;
  }

  [Symbol.asyncIterator](): EventStream<TopicNotice<T>> {
    return this.events();
  }

  /** Removes all listeners and ends all streams of this object. */
  close(): void {
    for (const end of this.#stopFunctions) end();
    this.#stopFunctions.clear();
  }

  async #publish(value: T, options: PublishOptions): Promise<PublishResult> {
    return this.#topics.publish(this.name, value, options);
  }
}

/** Number of events of one publisher that the cluster stores. */
const EVENTS_MAX = 4096;
