import type { NodeId } from '../../../core/index.ts';

/** Event of a topic, or a gap in the sequence of events. */
export type TopicNotice<T> =
  | {
      readonly type: 'event';
      readonly value: T;
      /** Option `key` of `publish`. */
      readonly key: string | undefined;
      /** Name of the publisher. It can be this node. */
      readonly origin: string;
      /** Instance of the publisher. */
      readonly nodeId: NodeId;
      /** Counts the events of this instance on all topics. Events arrive once and in this order. */
      readonly seq: number;
      /** True if it was published before this node joined or before the listener was added. */
      readonly replayed: boolean;
    }
  /**
   * Events that are lost because no reachable member still has them. They may belong to any topic.
   */
  | {
      readonly type: 'gap';
      readonly value?: undefined;
      readonly origin: string;
      readonly nodeId: NodeId;
      /** First and last missing `seq`. */
      readonly from: number;
      readonly to: number;
      /** True if they were published before. Only listeners with `replay` get such a gap. */
      readonly replayed: boolean;
    };

/** Identifies an event, for example in {@link Cluster.traced}. */
export interface PublishResult {
  /** Name of the publisher. */
  readonly origin: string;
  readonly seq: number;
}

export interface PublishOptions {
  /**
   * At most 128 bytes. A newer event with the same topic and key replaces an event that is still in
   * the send queue.
   */
  readonly key?: string | undefined;
  /** Records the path of the event to each member, for `cluster.trace` and `hearsay trace`. */
  readonly trace?: boolean | undefined;
  /** Waits for room if the send queue is full, instead of rejecting. Calls keep their order. */
  readonly wait?: boolean | undefined;
}

/** Handles the events of a topic. Errors that it throws are logged. */
export type TopicListener<T> = (notice: TopicNotice<T>) => unknown;
